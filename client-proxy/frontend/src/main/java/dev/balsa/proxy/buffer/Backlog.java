package dev.balsa.proxy.buffer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;

/**
 * Bytes that were received long before anybody can do anything with them, in order. They lie outside the heap and in
 * pieces, so much of it is neither copied as it grows nor a burden to the collector. Owned by one thread.
 */
public final class Backlog {
    private static final int PIECE_BYTES = 64 << 10;

    private final ArrayDeque<ByteBuf> pieces = new ArrayDeque<>();
    private long capacity;

    public boolean isEmpty() {
        return pieces.isEmpty();
    }

    /** What it takes. */
    public long capacity() {
        return capacity;
    }

    /** Adds everything that can be read from {@code bytes}; what does not fit into the last piece begins another. */
    public void append(ByteBuf bytes, ByteBufAllocator allocator) {
        while (bytes.isReadable()) {
            ByteBuf last = pieces.peekLast();
            if (last == null || !last.isWritable()) {
                last = allocator.directBuffer(PIECE_BYTES, PIECE_BYTES);
                pieces.addLast(last);
                capacity += PIECE_BYTES;
            }
            last.writeBytes(bytes, Math.min(bytes.readableBytes(), last.writableBytes()));
        }
    }

    /** Moves the oldest piece, if there is one. */
    public void moveTo(ByteQueue queue) {
        ByteBuf first = pieces.pollFirst();
        if (first != null) {
            capacity -= PIECE_BYTES;
            queue.append(first);
            first.release();
        }
    }

    public void clear() {
        pieces.forEach(ByteBuf::release);
        pieces.clear();
        capacity = 0;
    }
}
