package dev.balsa.node.replica;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.AbstractEventExecutor;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes committed entries from the Raft thread to the group's event loop, in order, together with tasks that must run
 * after them, such as a read that waited for an entry ({@link #execute}). The loop serves its sockets between time
 * slices, so a lagging replica stays responsive. The queue is bounded: when the loop is too many bytes behind (during
 * the replay after a restart), the Raft thread blocks. Thread-safe: the Raft thread and callers of {@code execute} add
 * tasks, and the loop runs them.
 */
final class ApplyQueue implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(ApplyQueue.class);

    /** Permits are units of 256 bytes, so that int permits reach 512 GiB. */
    private static final int UNIT_BYTES = 256;

    /** Bytes that may be queued without waking the loop: a few hundred commands, or under a millisecond of work. */
    private static final int LAZY_BYTES_MAX = 32 * 1024;

    /** The longest time that a lazily queued task waits. */
    private static final int LINGER_MILLIS = 20;

    /** The loop serves its sockets after this much work. An entry is never split. */
    private static final long SLICE_NANOS = 1_000_000;

    /** Longer than any task waits on a replica that keeps up. */
    private static final long BEHIND_NANOS = 250_000_000;
    /** The interval at which a blocked task is tried. */
    private static final int BLOCKED_MILLIS = 5;

    private final EventLoop loop;
    private final LongSupplier nanos;
    private final Semaphore room;
    private final int units;
    private final Queue<Work> works = new ConcurrentLinkedQueue<>();
    private final Runnable drain = this::drain;
    /** True if a drain task is scheduled on the loop. */
    private final AtomicBoolean announced = new AtomicBoolean();
    /** Bytes queued since the loop was last woken. Owned by the thread that calls {@link #putLazily}. */
    private int lazyBytes;
    /** True while the linger timer is set to wake the loop. Written by the loop. */
    private volatile boolean lingering;
    /** True while the queue is being drained. Owned by the loop. */
    private boolean draining;
    /** True if a task has run since the linger timer was set. Owned by the loop. */
    private boolean ran;

    /** The permits that {@link #exceedLimit} has added and that are not withdrawn yet. Owned by the loop. */
    private int excessUnits;
    /** The task that has begun and is not done. Owned by the loop. */
    private @Nullable Work unfinished;

    /** The timer of a blocked task. Owned by the loop. */
    private @Nullable Future<?> pause;

    /** The state of a task after a step. */
    enum Progress {
        DONE,
        /** The next step may run at once, or in the loop's next iteration. */
        MORE,
        /** The next step is tried after a pause. */
        BLOCKED
    }

    /** Work that takes several steps. Later tasks wait until it is done. */
    @FunctionalInterface
    interface Task {
        Progress step();

        /** Returns the log entry that the task applies, if any. */
        default @Nullable ByteBuffer entry() {
            return null;
        }

        static Task of(Runnable work) {
            return () -> {
                work.run();
                return Progress.DONE;
            };
        }
    }

    /**
     * @param lingers whether the task starts the linger timer
     * @param units the permits to release after the task has run
     */
    private record Work(Task task, boolean lingers, int units, long sinceNanos) {}

    ApplyQueue(EventLoop loop, long maxBytes, LongSupplier nanos) {
        this.nanos = nanos;
        this.loop = loop;
        this.units = (int) Math.max(1, maxBytes / UNIT_BYTES);
        this.room = new Semaphore(units);
    }

    /** Runs {@code work} on the loop after all earlier tasks. Blocks until {@code bytes} fit in the queue. */
    void put(int bytes, Runnable work) {
        putTask(bytes, Task.of(work));
    }

    void putTask(int bytes, Task task) {
        add(bytes, task, false);
        lazyBytes = 0;
        var _ = announce(true);
    }

    /** Unblocks the Raft thread, because the running task waits for a later entry. Runs on the loop. */
    void exceedLimit() {
        int missing = units - room.availablePermits();
        if (missing > 0 && room.hasQueuedThreads()) {
            excessUnits += missing;
            room.release(missing);
        }
    }

    /** Returns whether the oldest task has waited a long time, as happens during a replay. */
    boolean isBehind() {
        Work oldest = works.peek();
        return oldest != null && nanos.getAsLong() - oldest.sinceNanos > BEHIND_NANOS;
    }

    /** Returns the log entries behind the running task, in order. */
    Stream<ByteBuffer> waitingEntries() {
        return works.stream().map(work -> work.task.entry()).filter(Objects::nonNull);
    }

    /** Returns whether {@link #put} would accept this many tasks and bytes without blocking. */
    boolean hasCapacity(int works, long bytes) {
        return room.availablePermits() >= works + bytes / UNIT_BYTES;
    }

    /**
     * Runs {@code work} on the loop after all earlier tasks. Never blocks.
     *
     * @throws RejectedExecutionException if the loop has shut down
     */
    @Override
    public void execute(Runnable work) {
        works.add(new Work(Task.of(work), false, 0, nanos.getAsLong()));
        if (!announce(true)) {
            throw new RejectedExecutionException("the event loop has shut down");
        }
    }

    /**
     * Like {@link #put}, for entries that no client is waiting for. Most calls do not wake the loop. The task runs in
     * the loop's next iteration, which a timer starts every {@value #LINGER_MILLIS} ms as long as such tasks arrive.
     */
    void putLazily(int bytes, Task task) {
        lazyBytes += bytes;
        boolean wake = !lingering || lazyBytes > LAZY_BYTES_MAX;
        add(bytes, task, wake);
        if (wake) {
            lazyBytes = 0;
        }
        var _ = announce(wake);
        if (!wake && !lingering) {
            // The timer stopped between the two checks and may have missed this task.
            var _ = announce(true);
        }
    }

    private void add(int bytes, Task task, boolean lingers) {
        int wanted = Math.min(units, 1 + bytes / UNIT_BYTES);
        if (!room.tryAcquire(wanted)) {
            var _ = announce(true);
            room.acquireUninterruptibly(wanted);
        }
        works.add(new Work(task, lingers, wanted, nanos.getAsLong()));
    }

    /** Schedules a drain, and wakes the loop if {@code wake} is set. Returns false if the loop has shut down. */
    private boolean announce(boolean wake) {
        try {
            if (announced.compareAndSet(false, true)) {
                if (!wake && loop instanceof AbstractEventExecutor executor) {
                    executor.lazyExecute(drain);
                } else {
                    loop.execute(drain);
                }
            } else if (wake) {
                loop.execute(ApplyQueue::nothing);
            }
            return true;
        } catch (RejectedExecutionException closed) {
            // The process is shutting down. Committed entries are applied after the next start.
            for (Work work = works.poll(); work != null; work = works.poll()) {
                room.release(work.units);
            }
            return false;
        }
    }

    /** Ends the pause of a blocked task. Runs on the loop. */
    void retry() {
        if (pause != null && pause.cancel(false)) {
            pause = null;
            drain();
        }
    }

    private static void nothing() {}

    private void drain() {
        if (draining) {
            // Reentrant call from a running script: later tasks wait until the script ends.
            return;
        }
        draining = true;
        try {
            drainSlice();
        } finally {
            draining = false;
        }
    }

    private void drainSlice() {
        long began = nanos.getAsLong();
        while (true) {
            Work work = unfinished == null ? works.poll() : unfinished;
            if (work == null) {
                announced.set(false);
                if (works.isEmpty() || !announced.compareAndSet(false, true)) {
                    return;
                }
                continue;
            }
            if (step(work) == Progress.BLOCKED) {
                pause = loop.schedule(drain, BLOCKED_MILLIS, TimeUnit.MILLISECONDS);
                return;
            }
            if (nanos.getAsLong() - began > SLICE_NANOS) {
                // A scheduled task runs in the loop's next iteration, after socket I/O.
                var _ = loop.schedule(drain, 0, TimeUnit.NANOSECONDS);
                return;
            }
        }
    }

    private Progress step(Work work) {
        Progress progress = Progress.DONE;
        try {
            progress = work.lingers ? linger(work.task) : work.task.step();
        } catch (RuntimeException | Error failure) {
            // Later tasks must still run. A failing entry stops the replica before it gets here.
            LOG.error("a task in a group's apply queue failed", failure);
        }
        unfinished = progress == Progress.DONE ? null : work;
        if (unfinished == null) {
            int repaid = Math.min(excessUnits, work.units);
            excessUnits -= repaid;
            room.release(work.units - repaid);
        }
        return progress;
    }

    private Progress linger(Task task) {
        if (lingering) {
            ran = true;
        } else {
            lingering = true;
            setTimer();
        }
        return task.step();
    }

    private void setTimer() {
        ran = false;
        var _ = loop.schedule(this::ring, LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void ring() {
        if (ran) {
            setTimer();
        } else {
            lingering = false;
        }
    }
}
