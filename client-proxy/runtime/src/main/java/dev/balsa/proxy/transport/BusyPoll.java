package dev.balsa.proxy.transport;

import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.function.LongSupplier;

/**
 * Polls for the next request of a single, nearby client instead of sleeping (adaptive busy polling). Going to sleep and
 * being woken take longer than a short command. A loop with several active clients or a slower one never polls. Each
 * event loop has its own instance.
 */
public final class BusyPoll {
    /** The prompt requests after which the next one is expected. This bounds the share of polls that are in vain. */
    static final int STREAK_MIN = 16;

    /** The window of a request that reads from a disk. A slower disk makes the cost of waking up negligible. */
    static final long DISK_WINDOW_NANOS = 1_000_000;

    private static final FastThreadLocal<BusyPoll> OWN = new FastThreadLocal<>() {
        @Override
        protected BusyPoll initialValue() {
            return new BusyPoll(System::nanoTime);
        }
    };

    private static final IoHandlerContext NOT_BLOCKING = new IoHandlerContext() {
        @Override
        public boolean canBlock() {
            return false;
        }

        @Override
        public long delayNanos(long currentTimeNanos) {
            return 0;
        }

        @Override
        public long deadlineNanos() {
            return 0;
        }
    };

    private final LongSupplier nanos;
    private long lastClient;
    private long deadlineNanos;
    private long windowNanos;
    private int streak;

    BusyPoll(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Returns the instance of the current event loop. */
    public static BusyPoll current() {
        return OWN.get();
    }

    /** @param windowNanos the longest interval between requests for which polling pays; 0 for none */
    public void received(long client, long nowNanos, long windowNanos) {
        boolean isPrompt = client == lastClient && nowNanos - deadlineNanos < 0;
        streak = isPrompt ? Math.min(streak + 1, STREAK_MIN) : 0;
        lastClient = client;
        deadlineNanos = nowNanos + windowNanos;
        this.windowNanos = windowNanos;
    }

    /** Extends the window of the last request, so that the loop also polls while another thread reads for it. */
    public void extendForDiskRead() {
        if (windowNanos > 0 && windowNanos < DISK_WINDOW_NANOS) {
            deadlineNanos += DISK_WINDOW_NANOS - windowNanos;
            windowNanos = DISK_WINDOW_NANOS;
        }
    }

    /** Like {@link IoHandler#run}, but polls first if a request is expected. */
    @SuppressWarnings("ThreadPriorityCheck") // only latency depends on the yield
    int run(IoHandler handler, IoHandlerContext context) {
        while (streak == STREAK_MIN && context.canBlock() && nanos.getAsLong() - deadlineNanos < 0) {
            int events = handler.run(NOT_BLOCKING);
            if (events > 0) {
                return events;
            }
            // The client may be waiting for this processor.
            Thread.yield();
        }
        return handler.run(context);
    }
}
