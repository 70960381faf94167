package dev.balsa.proxy.buffer;

import io.netty.buffer.ByteBuf;

/**
 * A FIFO queue of received bytes that are not yet processed. Grows geometrically with the data actually received. Owned
 * by one thread.
 */
public final class ByteQueue {
    private static final byte[] NOTHING = {};
    private static final int FIRST_BYTES = 512;
    private static final int KEPT_BYTES = 16 << 10;
    /** Once 1/AHEAD of the expected bytes has arrived, space is allocated for all of them. */
    private static final int AHEAD = 8;

    /** A larger array is released as soon as it is empty. */
    private final int keptBytes;

    private byte[] array = NOTHING;
    private int from;
    private int to;
    private long expected;

    public ByteQueue() {
        this(KEPT_BYTES);
    }

    /** @param keptBytes the largest capacity that an empty queue keeps */
    public ByteQueue(int keptBytes) {
        this.keptBytes = keptBytes;
    }

    public boolean isEmpty() {
        return from == to;
    }

    public int size() {
        return to - from;
    }

    public int capacity() {
        return array.length;
    }

    public byte[] array() {
        return array;
    }

    public int from() {
        return from;
    }

    public int to() {
        return to;
    }

    public void append(byte[] bytes, int offset, int length) {
        ensureCapacity(length);
        System.arraycopy(bytes, offset, array, to, length);
        to += length;
    }

    public void append(ByteBuf bytes) {
        int length = bytes.readableBytes();
        ensureCapacity(length);
        bytes.readBytes(array, to, length);
        to += length;
    }

    /** Announces the size of the incoming data, so that the queue grows to it in few steps and no further. */
    public void expect(long bytes) {
        expected = bytes;
    }

    /** True if {@link #expect} is still in effect, that is, nothing was consumed since. */
    public boolean expectsMore() {
        return expected > 0;
    }

    /** Discards the first {@code length} bytes. */
    public void consumed(int length) {
        expected = length > 0 ? 0 : expected;
        from += length;
        if (from == to) {
            from = 0;
            to = 0;
            if (array.length > keptBytes) {
                array = NOTHING;
            }
        }
    }

    /** Releases the array if the queue is empty. */
    public void trim() {
        if (isEmpty()) {
            clear();
        }
    }

    public void clear() {
        array = NOTHING;
        from = 0;
        to = 0;
        expected = 0;
    }

    private void ensureCapacity(int more) {
        if (array.length - to >= more) {
            return;
        }
        int size = size();
        long needed = (long) size + more;
        if (needed <= array.length && from >= array.length / 2) {
            System.arraycopy(array, from, array, 0, size);
        } else {
            long larger = Math.max(Math.max(FIRST_BYTES, needed), array.length * 2L);
            if (expected >= needed) {
                larger = needed * AHEAD >= expected ? expected : Math.min(larger, expected);
            }
            if (needed > Integer.MAX_VALUE - 16) {
                throw new IllegalStateException("request buffer too large: " + needed + " bytes");
            }
            byte[] grown = new byte[(int) Math.min(larger, Integer.MAX_VALUE - 16)];
            System.arraycopy(array, from, grown, 0, size);
            array = grown;
        }
        from = 0;
        to = size;
    }
}
