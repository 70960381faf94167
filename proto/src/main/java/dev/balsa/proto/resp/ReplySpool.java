package dev.balsa.proto.resp;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;

/** The bytes of a reply that is too long for the heap, in native memory. Owned by the thread that created it. */
public final class ReplySpool implements AutoCloseable {
    /** Positions in a reply are ints. */
    private static final long MAX_BYTES = 2_000L << 20;

    private static final int BLOCK_BYTES = 1 << 20;

    private final Arena arena = Arena.ofConfined();
    private final List<MemorySegment> blocks = new ArrayList<>();
    private final Memory memory;
    private long reserved;
    private int size;
    private int sent;

    /** Accounts for the memory of all spools. */
    public interface Memory {
        boolean tryReserve(long bytes);

        void release(long bytes);
    }

    ReplySpool(Memory memory) {
        this.memory = memory;
    }

    int size() {
        return size;
    }

    /** Returns false if there is no memory for the bytes. */
    boolean append(MemorySegment bytes) {
        long length = bytes.byteSize();
        if (reserved + length > MAX_BYTES || !memory.tryReserve(length)) {
            return false;
        }
        reserved += length;
        size += (int) length;
        for (long at = 0; at < length; at += BLOCK_BYTES) {
            blocks.add(arena.allocateFrom(
                    ValueLayout.JAVA_BYTE, bytes, ValueLayout.JAVA_BYTE, at, Math.min(BLOCK_BYTES, length - at)));
        }
        return true;
    }

    /** Replaces a range with a few other bytes. */
    void replace(int from, int to, byte[] with) {
        int first = split(from);
        int end = split(to);
        blocks.subList(first, end).clear();
        blocks.add(first, MemorySegment.ofArray(with));
        size += with.length - (to - from);
    }

    /** Makes a block begin at a position, and returns its index. */
    private int split(int position) {
        int index = blocks.size();
        long start = size;
        while (start > position) {
            start -= blocks.get(--index).byteSize();
        }
        if (start < position) {
            MemorySegment block = blocks.get(index);
            blocks.set(index++, block.asSlice(0, position - start));
            blocks.add(index, block.asSlice(position - start));
        }
        return index;
    }

    /** Moves at least one byte and at most {@code most} to a writer; returns false if they were the last. */
    public boolean next(RespWriter out, int most) {
        while (blocks.get(sent).byteSize() == 0) {
            sent++;
        }
        MemorySegment block = blocks.get(sent);
        int length = (int) Math.min(most, block.byteSize());
        out.raw(block, 0, length);
        blocks.set(sent, block.asSlice(length));
        size -= length;
        return size > 0;
    }

    @Override
    public void close() {
        arena.close();
        memory.release(reserved);
    }
}
