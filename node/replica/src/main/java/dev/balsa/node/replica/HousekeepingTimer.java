package dev.balsa.node.replica;

import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Has the housekeeping done a tenth of a second after the first of any number of changes, and again when the run before
 * has asked for one. Nothing wakes up while nothing happens. Owned by its loop.
 */
final class HousekeepingTimer {
    /** No run until something changes. */
    static final long NEVER = Long.MAX_VALUE;

    private static final long PERIOD_MILLIS = 100;
    /** What is waited for is a wall clock's time, and a wall clock may be set forward meanwhile. */
    private static final long WAIT_MAX_MILLIS = 10_000;

    private final EventLoop loop;
    private final LongSupplier work;
    private @Nullable Future<?> next;
    private boolean soon;
    private boolean closed;

    /**
     * @param work what is to be done; returns after how many milliseconds again if nothing changes, or {@link #NEVER}
     */
    HousekeepingTimer(EventLoop loop, LongSupplier work) {
        this.loop = loop;
        this.work = work;
    }

    /** Something has changed. Cheap when something had changed before. */
    void changed() {
        if (!soon && !closed) {
            soon = true;
            cancel();
            next = loop.schedule(this::run, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void run() {
        soon = false;
        next = null;
        long millis = work.getAsLong();
        if (millis != NEVER && !soon && !closed) {
            long wait = Math.clamp(millis, PERIOD_MILLIS, WAIT_MAX_MILLIS);
            next = loop.schedule(this::run, wait, TimeUnit.MILLISECONDS);
        }
    }

    private void cancel() {
        if (next != null) {
            next.cancel(false);
        }
    }

    void close() {
        closed = true;
        cancel();
    }
}
