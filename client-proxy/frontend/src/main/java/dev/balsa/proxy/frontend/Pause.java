package dev.balsa.proxy.frontend;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** CLIENT PAUSE: suspends all commands, or those that may write, until a given time. Thread-safe. */
public final class Pause {
    /** Immutable, replaced as a whole. */
    private record Span(long endNanos, boolean writesOnly, boolean links) {}

    private static final Span NONE = new Span(0, true, false);
    private static final long LONGEST_MILLIS = Long.MAX_VALUE / 4_000_000;

    private volatile Span span = NONE;
    private volatile Consumer<Boolean> listener = _ -> {};

    /** Sets the listener for the start and the end of a pause. */
    public void onChange(Consumer<Boolean> to) {
        listener = to;
    }

    public boolean active() {
        return !span.equals(NONE);
    }

    /**
     * Starts a pause. An active pause is neither shortened nor made less restrictive.
     *
     * @param links whether the links of other processes are paused too; not needed if they pause their own clients
     * @param clock schedules the check for the end of the pause
     */
    public synchronized void start(long millis, boolean writesOnly, boolean links, EventExecutor clock) {
        long wanted = Math.min(millis, LONGEST_MILLIS);
        long end = System.nanoTime() + wanted * 1_000_000;
        Span now = span;
        boolean first = now.equals(NONE);
        boolean longer = first || end - now.endNanos > 0;
        span = new Span(longer ? end : now.endNanos, writesOnly && now.writesOnly, links || now.links);
        if (first) {
            listener.accept(true);
        }
        if (longer) {
            var _ = clock.schedule(this::tick, wanted + 1, TimeUnit.MILLISECONDS);
        }
    }

    public synchronized void stop() {
        if (active()) {
            span = NONE;
            listener.accept(false);
        }
    }

    private synchronized void tick() {
        if (active() && span.endNanos - System.nanoTime() <= 0) {
            stop();
        }
    }

    /** The time that a command must wait, in milliseconds; 0 if it is not paused. */
    public long millisLeft(boolean mayWrite, boolean ofLink) {
        Span now = span;
        if (now.equals(NONE) || now.writesOnly && !mayWrite || ofLink && !now.links) {
            return 0;
        }
        long left = now.endNanos - System.nanoTime();
        return left <= 0 ? 0 : Math.max(1, left / 1_000_000);
    }
}
