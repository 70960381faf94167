package dev.balsa.proxy.buffer;

import io.netty.util.internal.PlatformDependent;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Accounts for and limits the memory of replies that clients have not read yet, for the whole process. Each connection
 * reports its share. The more is in use, the less a client may buffer before it is paused. If the total still exceeds
 * the limit, the event loop that detects it closes its connection with the largest share. Slow readers can therefore
 * lose their connections but cannot exhaust the process's memory. Thread-safe.
 */
public final class ReplyMemory {
    /**
     * Divisor of direct memory, which holds replies in socket buffers, and of the heap, which holds replies that await
     * reordering.
     */
    private static final int SHARE = 4;

    private static final long WINDOW_MAX_BYTES = 16 << 20;
    private static final long WINDOW_MIN_BYTES = 64 << 10;
    /** One client may use 1/WINDOWS of the remaining budget. */
    private static final int WINDOWS = 32;

    private final AtomicLong bytes = new AtomicLong();
    private final long maxBytes;

    /** Uses a quarter of the JVM's memory limit. */
    public ReplyMemory() {
        this(Math.min(PlatformDependent.maxDirectMemory(), Runtime.getRuntime().maxMemory()) / SHARE);
    }

    public ReplyMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    public void add(long delta) {
        bytes.addAndGet(delta);
    }

    public boolean isExceeded() {
        return bytes.get() > maxBytes;
    }

    public long bytes() {
        return bytes.get();
    }

    /** The number of bytes that one client may buffer before it is paused. */
    public long windowBytes() {
        return Math.clamp((maxBytes - bytes.get()) / WINDOWS, WINDOW_MIN_BYTES, WINDOW_MAX_BYTES);
    }
}
