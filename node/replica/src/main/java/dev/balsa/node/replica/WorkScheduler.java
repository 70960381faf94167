package dev.balsa.node.replica;

import dev.balsa.node.replica.BackgroundWork.Priority;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link BackgroundWork} of a group round robin, for one time slice in each iteration of the loop, and never
 * while a script is suspended. The slice grows with the time that the loop has spent on clients, so the work keeps up
 * under load and delays a single client little. Owned by the group's loop.
 */
final class WorkScheduler {
    private static final long SLICE_MIN_NANOS = 100_000;
    private static final long SLICE_MAX_NANOS = 1_000_000;
    /** The pause before a slice of work without high priority. */
    private static final long REST_NANOS = 1_000_000;
    /** Work of low priority rests this many times as long as clients have delayed its last slice. */
    private static final int LOW_PRIORITY_FACTOR = 50;
    /** Ends a slice even if the clock does not advance. */
    private static final int STEPS_MAX = 512;

    private final GroupContext group;
    private final List<BackgroundWork> works = new ArrayList<>();
    private final Runnable slice = this::slice;
    private Runnable onSlice = () -> {};
    private int next;
    private long dueNanos;
    private long sliceNanos;
    private boolean scheduled;
    private @Nullable Future<?> longRest;
    private boolean closed;

    WorkScheduler(GroupContext group) {
        this.group = group;
    }

    void add(BackgroundWork work) {
        works.add(work);
    }

    void onSlice(Runnable listener) {
        onSlice = listener;
    }

    /** Schedules a slice if there is work. Other work does not wait for the long rest of work with low priority. */
    void wake() {
        if (longRest != null && restNanos() <= REST_NANOS) {
            longRest.cancel(false);
            longRest = null;
            scheduled = false;
        }
        if (!scheduled && mayRun() && findWork()) {
            scheduled = true;
            long restNanos = restNanos();
            dueNanos = group.runner.nanos() + restNanos;
            // Not execute(): a task that resubmits itself starves socket I/O, in Netty for up to a second.
            Future<?> timer = group.loop.schedule(slice, restNanos, TimeUnit.NANOSECONDS);
            longRest = restNanos > REST_NANOS ? timer : null;
        }
    }

    private long restNanos() {
        long least = Long.MAX_VALUE;
        for (BackgroundWork work : works) {
            if (work.hasWork()) {
                least = Math.min(least, restNanos(work.priority()));
            }
        }
        return least;
    }

    private long restNanos(Priority priority) {
        return switch (priority) {
            case HIGH -> 0;
            case NORMAL -> REST_NANOS;
            case LOW -> Math.max(REST_NANOS, LOW_PRIORITY_FACTOR * (sliceNanos - SLICE_MIN_NANOS));
        };
    }

    private boolean mayRun() {
        return !closed && !group.scripts.isRunning();
    }

    private boolean findWork() {
        for (int tried = 0; tried < works.size(); tried++, next = (next + 1) % works.size()) {
            if (works.get(next).hasWork()) {
                return true;
            }
        }
        return false;
    }

    private void slice() {
        scheduled = false;
        longRest = null;
        onSlice.run();
        if (!mayRun()) {
            return;
        }
        EntryRunner runner = group.runner;
        runner.keyspace().time(runner.logMillis(), runner.logMillis());
        long now = runner.nanos();
        sliceNanos = Math.clamp(now - dueNanos, SLICE_MIN_NANOS, SLICE_MAX_NANOS);
        long end = now + sliceNanos;
        for (int steps = 0; steps < STEPS_MAX && now - end < 0 && findWork(); steps++, now = runner.nanos()) {
            works.get(next).step();
            runner.keyspace().tier().settle(0);
            next = (next + 1) % works.size();
        }
        wake();
    }

    boolean holdsBackWrites() {
        for (BackgroundWork work : works) {
            if (work.holdsBackWrites()) {
                return true;
            }
        }
        return false;
    }

    /** Runs a step of the work that holds back writes. */
    void catchUp() {
        works.stream().filter(BackgroundWork::holdsBackWrites).forEach(BackgroundWork::catchUp);
        group.runner.keyspace().tier().settle(0);
    }

    void close() {
        closed = true;
    }
}
