package dev.balsa.node.replica;

import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs housekeeping 100 ms after the first of any number of changes, and again when the previous run requests it. An
 * idle group causes no wakeups. Owned by its loop.
 */
final class HousekeepingTimer {
    /** Requests no further run until the next change. */
    static final long NEVER = Long.MAX_VALUE;

    private static final long PERIOD_MILLIS = 100;
    /** Caps the delay, because it is derived from the wall clock, which may be set forward. */
    private static final long WAIT_MAX_MILLIS = 10_000;

    private final EventLoop loop;
    private final LongSupplier work;
    private @Nullable Future<?> next;
    private boolean soon;
    private boolean closed;

    /** @param work the task; returns the milliseconds until its next run if nothing changes, or {@link #NEVER} */
    HousekeepingTimer(EventLoop loop, LongSupplier work) {
        this.loop = loop;
        this.work = work;
    }

    /** Schedules a run. Cheap if one is already pending. */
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
