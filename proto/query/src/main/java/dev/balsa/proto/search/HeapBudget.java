package dev.balsa.proto.search;

/** Limits the heap that the intermediate result of one search takes. Owned by one thread. */
public final class HeapBudget {
    public static final long MAX_BYTES = 128 << 20;

    private final long maxBytes;
    private long bytes;

    /** @param availableBytes lowers {@link #MAX_BYTES} */
    public HeapBudget(long availableBytes) {
        maxBytes = Math.min(MAX_BYTES, availableBytes);
    }

    long maxBytes() {
        return maxBytes;
    }

    /** Returns an unused budget of the same size. */
    public HeapBudget another() {
        return new HeapBudget(maxBytes);
    }

    /** @param more negative for memory that is released */
    public void spend(long more) {
        bytes += more;
        require(0);
    }

    /** Refuses the search unless this much more would fit. */
    public void require(long more) {
        if (bytes + more > maxBytes) {
            throw SearchException.limit("ERR the result needs more than " + (maxBytes >> 20)
                    + " MB: narrow the query, load fewer fields, or use a smaller LIMIT");
        }
    }
}
