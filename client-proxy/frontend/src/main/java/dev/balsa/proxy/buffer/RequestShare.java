package dev.balsa.proxy.buffer;

import java.util.concurrent.TimeUnit;

/** A connection's share of {@link RequestMemory}, needed only for large requests. Owned by its event loop. */
public final class RequestShare {
    /** Requests up to this size need no reservation. */
    public static final int SHORT_MAX_BYTES = 1 << 20;

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final RequestMemory memory;
    private long bytes;
    private long waitingSinceNanos;
    private boolean waits;

    public RequestShare(RequestMemory memory) {
        this.memory = memory;
    }

    /** Reserves memory for a request of the given size. Returns false if the connection must wait. */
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

    /** Called when a request has arrived completely, possibly without a reservation because it was read ahead. */
    public void arrived() {
        waits = false;
    }

    public boolean waits() {
        return waits;
    }

    /** True if the wait has timed out, which suggests that the connections holding the memory are deadlocked. */
    public boolean isHopeless() {
        return waits && bytes > 0 && System.nanoTime() - waitingSinceNanos > TIMEOUT_NANOS;
    }

    /** True if other connections are waiting for memory that this one holds. */
    public boolean isWanted() {
        return bytes > 0 && !waits && memory.isWanted();
    }

    /** Releases the reservation beyond {@code needed} bytes. */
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
