package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timer;
import dev.balsa.raft.jraft.timing.ElectionTiming;
import dev.balsa.raft.jraft.timing.VoteTimer;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The timer factory that JRaft's service loader finds. It uses JRaft's timers, but aligns them so that the heartbeats
 * of all groups and followers of a process are sent together.
 *
 * <p>JRaft runs a timer for each follower of each group. Unaligned timers drift apart, and every heartbeat then wakes
 * two timer threads, the transport's event loop, and the event loop of the other process. Each delay therefore has a
 * grid whose period is slightly shorter than the delay. A timer that is due within a quarter of its delay after a grid
 * line fires on the line instead. Other timers fire as requested, slightly later relative to the grid in each round,
 * until they too reach a line; from then on, all timers with the same delay fire together. This is the timer slack of
 * operating systems, but early rather than late: a heartbeat is sent after 64 ms instead of 70.
 *
 * <p>Delays are capped at the longest that JRaft intends. JRaft computes them as the difference of two wall clock
 * readings, so setting the clock back by an hour between the two would leave a follower without heartbeats or entries
 * for an hour.
 *
 * <p>JRaft's election and vote timers are not aligned, because their randomization prevents split votes. Thread-safe.
 */
@SPI(name = "balsa-aligned", priority = 100)
public final class AlignedTimers extends DefaultRaftTimerFactory {
    private static final long GRID_STEP_MILLIS = 8;
    /** JRaft retries a snapshot chunk request after one second. */
    private static final long RETRY_MILLIS = 1_000;

    /** JRaft creates the timers of a node while it starts, and does not say for which. */
    private static final ScopedValue<ElectionTiming> STARTING = ScopedValue.newInstance();

    /** Runs the start of a node, whose timers then follow its timeouts. */
    static <T> T starting(ElectionTiming timing, Supplier<T> start) {
        return ScopedValue.where(STARTING, timing).call(start::get);
    }

    @Override
    public Timer getVoteTimer(boolean shared, String name) {
        Timer timer = super.getVoteTimer(shared, name);
        return STARTING.isBound() ? new VoteTimer(timer, STARTING.get()) : timer;
    }

    @Override
    public Scheduler getRaftScheduler(boolean shared, int workers, String name) {
        return new Aligned(super.getRaftScheduler(shared, workers, name), STARTING.isBound() ? STARTING.get() : null);
    }

    /**
     * @param now milliseconds on any clock that all timers share
     * @param delay milliseconds
     * @return between three quarters of {@code delay} and all of it
     */
    static long aligned(long now, long delay) {
        // JRaft subtracts the time elapsed since it read the clock, so equal delays differ by a millisecond or two.
        // Rounding gives them the same grid.
        long grid = (delay + GRID_STEP_MILLIS / 2 - 1) / GRID_STEP_MILLIS * GRID_STEP_MILLIS - GRID_STEP_MILLIS;
        if (grid <= 0) {
            return delay;
        }
        long latest = now + delay;
        long late = Math.floorMod(latest, grid);
        return late <= delay / 4 ? delay - late : delay;
    }

    private record Aligned(Scheduler timers, @Nullable ElectionTiming timing) implements Scheduler {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            long now = System.nanoTime();
            long meant = unit.toMillis(delay);
            if (meant > RETRY_MILLIS) {
                meant = Math.min(meant, Math.max(RETRY_MILLIS, timing == null ? 0 : timing.leaderMillis(now)));
            }
            return timers.schedule(task, aligned(TimeUnit.NANOSECONDS.toMillis(now), meant), TimeUnit.MILLISECONDS);
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
            return timers.scheduleAtFixedRate(task, first, period, unit);
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
            return timers.scheduleWithFixedDelay(task, first, delay, unit);
        }

        @Override
        public void shutdown() {
            timers.shutdown();
        }
    }
}
