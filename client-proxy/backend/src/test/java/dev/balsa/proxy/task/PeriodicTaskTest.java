package dev.balsa.proxy.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {
    private static final long PERIOD_NANOS = TimeUnit.HOURS.toNanos(1);

    private final List<Runnable> scheduled = new ArrayList<>();
    private final List<Long> deadlines = new ArrayList<>();
    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(0) {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            scheduled.add(task);
            deadlines.add(System.nanoTime() + unit.toNanos(delay));
            return super.schedule(() -> {}, 0, unit);
        }
    };

    @Test
    void a_task_is_due_at_a_multiple_of_its_period() {
        var _ = PeriodicTask.start(executor, TimeUnit.NANOSECONDS.toMillis(PERIOD_NANOS), "test", () -> {});

        assertThat(Math.floorMod(deadlines.getFirst(), PERIOD_NANOS)).isLessThan(TimeUnit.SECONDS.toNanos(10));
    }

    @Test
    void a_task_runs_again_after_a_failure_until_it_is_closed() {
        AtomicInteger runs = new AtomicInteger();
        PeriodicTask task = PeriodicTask.start(executor, 1_000, "test", () -> {
            throw new IllegalStateException("run " + runs.incrementAndGet());
        });

        scheduled.removeFirst().run();
        scheduled.removeFirst().run();
        task.close();
        scheduled.removeFirst().run();

        assertThat(BackgroundFailures.last()).endsWith("run 2");
        assertThat(scheduled).isEmpty();
    }
}
