package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GroupTimesTest {
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private final GroupTimes times = new GroupTimes();

    private static long sum(GroupTimes.Steps steps) {
        return steps.queue() + steps.log() + steps.sync() + steps.majority() + steps.apply();
    }

    @Test
    void the_steps_of_a_write_are_its_whole_way() {
        long now = System.nanoTime();
        times.synced(3 * MILLI);
        times.committed(10 * MILLI);
        times.applies(times.committedTimeline());
        GroupTimes.Steps steps = times.steps(now - 12 * MILLI, now + 5 * MILLI);
        assertThat(sum(steps)).isEqualTo(17 * MILLI);
        assertThat(steps.sync()).isEqualTo(3 * MILLI);
        assertThat(steps.queue()).isBetween(2 * MILLI, 12 * MILLI);
        assertThat(steps.log()).isPositive();
    }

    @Test
    void a_read_waits_for_its_round_and_later_requests_only_for_their_turn() {
        long now = System.nanoTime();
        times.confirmed(4 * MILLI);
        GroupTimes.Steps steps = times.steps(now - 6 * MILLI, now + MILLI);
        assertThat(steps.majority()).isBetween(3 * MILLI, 4 * MILLI);
        assertThat(steps.sync()).isZero();
        long later = System.nanoTime();
        assertThat(times.steps(later, later + MILLI)).isEqualTo(new GroupTimes.Steps(MILLI, 0, 0, 0, 0));
    }
}
