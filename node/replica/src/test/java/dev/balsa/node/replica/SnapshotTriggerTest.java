package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The conditions under which a group takes a snapshot automatically. */
class SnapshotTriggerTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long GIGABYTE = 1L << 30;

    private final AtomicInteger snapshots = new AtomicInteger();
    private final SnapshotTrigger trigger = new SnapshotTrigger(() -> 1000, snapshots::incrementAndGet);

    @Test
    void the_log_is_to_be_longer_than_the_bound_and_than_the_data() {
        trigger.applied(900, 0, 0);
        trigger.applied(900, 0, 2000);
        assertThat(snapshots).hasValue(0);
        trigger.applied(200, 0, 2000);
        assertThat(snapshots).hasValue(1);
    }

    @Test
    void commands_that_took_a_second_are_not_to_run_again_at_each_start() {
        for (int i = 0; i < 5; i++) {
            trigger.applied(10, 180 * MILLISECOND, 100);
        }
        assertThat(snapshots).hasValue(0);
        trigger.applied(10, 180 * MILLISECOND, 100);
        assertThat(snapshots).hasValue(1);
    }

    @Test
    void but_for_data_that_takes_longer_to_load() {
        for (int i = 0; i < 42; i++) {
            trigger.applied(10, 1000 * MILLISECOND, GIGABYTE);
        }
        assertThat(snapshots).hasValue(0);
        trigger.applied(10, 1000 * MILLISECOND, GIGABYTE);
        assertThat(snapshots).hasValue(1);
    }

    @Test
    void one_at_a_time_and_then_counted_anew() {
        trigger.applied(1000, 0, 0);
        trigger.applied(1000, 4000 * MILLISECOND, 0);
        assertThat(snapshots).hasValue(1);
        trigger.saved();
        trigger.applied(999, 999 * MILLISECOND, 0);
        assertThat(snapshots).hasValue(1);
        trigger.applied(0, MILLISECOND, 0);
        assertThat(snapshots).hasValue(2);
    }
}
