package dev.balsa.proxy.buffer;

import java.util.concurrent.TimeUnit;

/**
 * A connection's part of {@link RequestMemory}: only for long requests is there one. Owned by the connection's loop.
 */
public final class RequestShare {
    /** Requests up to this need none. */
    public static final int SHORT_MAX_BYTES = 1 << 20;

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final RequestMemory memory;
    private long bytes;
    private long waitingSinceNanos;
    private boolean waits;

    public RequestShare(RequestMemory memory) {
        this.memory = memory;
    }

    /** Takes what a request of so many bytes needs; false: it has to wait. */
    public boolean covers(long requestBytes) {
        if (requestBytes <= Math.max(SHORT_MAX_BYTES, bytes)) {
            waits = false;
        } else if (memory.take(requestBytes - bytes)) {
            bytes = requestBytes;
            waits = false;
        } else if (!waits) {
            waits = true;
            waitingSinceNanos = System.nanoTime();
        }
        return !waits;
    }

    /** A request is there as a whole, though perhaps nobody gave it leave: it was read ahead. */
    public void arrived() {
        waits = false;
    }

    public boolean waits() {
        return waits;
    }

    /** Whether it has waited for so long that those who have the memory may be waiting for each other. */
    public boolean isHopeless() {
        return waits && bytes > 0 && System.nanoTime() - waitingSinceNanos > TIMEOUT_NANOS;
    }

    /** Whether others wait for what this connection has. */
    public boolean isWanted() {
        return bytes > 0 && !waits && memory.isWanted();
    }

    /** Gives back what is more than {@code needed} bytes. */
    public void keep(long needed) {
        waits = false;
        long kept = needed > SHORT_MAX_BYTES ? Math.min(needed, bytes) : 0;
        if (bytes > kept) {
            memory.giveBack(bytes - kept);
            bytes = kept;
        }
    }

    public void end() {
        keep(0);
    }
}
