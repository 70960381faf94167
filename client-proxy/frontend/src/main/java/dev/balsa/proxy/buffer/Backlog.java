package dev.balsa.proxy.buffer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;

/**
 * A queue of bytes that were received long before they can be processed. They are stored off-heap in chunks, so a large
 * backlog is not copied as it grows and does not burden the garbage collector. Owned by one thread.
 */
public final class Backlog {
    private static final int PIECE_BYTES = 64 << 10;

    private final ArrayDeque<ByteBuf> pieces = new ArrayDeque<>();
    private long capacity;

    public boolean isEmpty() {
        return pieces.isEmpty();
    }

    /** The allocated memory, in bytes. */
    public long capacity() {
        return capacity;
    }

    /** Appends all readable bytes of {@code bytes}, starting a new chunk whenever the last one is full. */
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

    /** Moves the oldest chunk, if there is one, to {@code queue}. */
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
