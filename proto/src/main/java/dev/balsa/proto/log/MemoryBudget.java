package dev.balsa.proto.log;

/**
 * The memory that commands may take beyond their arguments. A leader derives it from its free memory and writes it into
 * each entry, so that all replicas refuse the same commands.
 *
 * @param dataBytes for all results and temporary data outside the heap
 * @param heapBytes for each temporary structure on the heap; new streams and similar objects may keep half of it
 */
public record MemoryBudget(long dataBytes, long heapBytes) {
    public static final MemoryBudget UNLIMITED = new MemoryBudget(Long.MAX_VALUE, Long.MAX_VALUE);
    /** The unit in which an entry states a budget, and the smallest budget. */
    public static final long UNIT_BYTES = 1 << 20;

    static int units(long bytes) {
        return Math.clamp(bytes / UNIT_BYTES, 1, Integer.MAX_VALUE);
    }
}
