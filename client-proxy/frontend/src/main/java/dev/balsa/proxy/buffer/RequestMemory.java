package dev.balsa.proxy.buffer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the long requests of all clients of a kind of port may take together, from their announcement until they are
 * answered. Each connection takes its part before it reads on ({@link RequestShare}); for whom there is none, it waits.
 * So many clients that send much cost each other time, and never the process its memory.
 *
 * <p>Plain ports and cluster ports have one each, because a request from a plain port may have to wait for memory of
 * another node, behind its cluster port. Nobody there waits for another node, so no two nodes wait for each other.
 * Thread-safe.
 */
public final class RequestMemory {
    /** Of the heap, in sixteenths: both kinds of ports together have three eighths. */
    private static final int SIXTEENTHS = 3;
    /** Of the heap, for one whose value has 64 MB. */
    private static final int SHARE_OF_LEAST = 4;
    /** Of the heap, for one: replicas keep one of each group while it comes through the log. */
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

    /** No request may be longer. */
    public long longestBytes() {
        return longestBytes;
    }

    /** What is taken. */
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

    /** Whether somebody waits for it. */
    boolean isWanted() {
        return System.nanoTime() - refusedNanos < WANTED_NANOS;
    }
}
