package dev.balsa.proxy.buffer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory budget shared by the large requests of all clients on one kind of port. A request is counted from the
 * announcement of its size until its reply. A connection reserves its share before it continues reading
 * ({@link RequestShare}), and waits if none is available. Many clients with large requests therefore slow each other
 * down but cannot exhaust the process's memory.
 *
 * <p>Non-cluster ports and cluster ports have separate budgets, because a request on a non-cluster port may wait for
 * memory on another node's cluster port. A request on a cluster port never waits for another node, so two nodes cannot
 * deadlock. Thread-safe.
 */
public final class RequestMemory {
    /** The budget in sixteenths of the heap: both kinds of ports together get three eighths. */
    private static final int SIXTEENTHS = 3;
    /** Heap divisor that caps the allowance for a request with a 64 MB value. */
    private static final int SHARE_OF_LEAST = 4;
    /** Heap divisor for a single request: replicas hold one request per group while it passes through the log. */
    private static final int SHARE_OF_ONE = 8;
    /** A value of 64 MB fits, unless the heap is very small. */
    private static final long LEAST_BYTES = 72L << 20;

    private static final long WANTED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final AtomicLong taken = new AtomicLong();
    private final long maxBytes;
    private final long longestBytes;
    private volatile long refusedNanos = System.nanoTime() - WANTED_NANOS;

    public RequestMemory() {
        this(Runtime.getRuntime().maxMemory());
    }

    public RequestMemory(long heapBytes) {
        longestBytes = Math.max(Math.min(LEAST_BYTES, heapBytes / SHARE_OF_LEAST), heapBytes / SHARE_OF_ONE);
        maxBytes = Math.max(heapBytes / 16 * SIXTEENTHS, longestBytes);
    }

    /** The maximum size of a request. */
    public long longestBytes() {
        return longestBytes;
    }

    /** The number of bytes reserved. */
    public long bytes() {
        return taken.get();
    }

    public boolean take(long bytes) {
        while (true) {
            long now = taken.get();
            if (now + bytes > maxBytes) {
                refusedNanos = System.nanoTime();
                return false;
            }
            if (taken.compareAndSet(now, now + bytes)) {
                return true;
            }
        }
    }

    public void giveBack(long bytes) {
        taken.addAndGet(-bytes);
    }

    /** True if a connection is waiting for memory. */
    boolean isWanted() {
        return System.nanoTime() - refusedNanos < WANTED_NANOS;
    }
}
