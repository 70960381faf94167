package dev.balsa.node.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {
    private static final long DAY = 86_400_000;
    private static final long DOWN = Long.MIN_VALUE;
    private static final int TICK = ClockExchange.TICK_MILLIS;
    private static final long STEP = ClusterClock.STEP_DELAY_MILLIS + TICK;

    private long trueMillis = 1_800_000_000_000L;
    private long nanos = -5_000_000_000L;
    private long ownError;
    private ClusterClock clock = start();

    private ClusterClock start() {
        return new ClusterClock(() -> trueMillis + ownError, () -> nanos);
    }

    private void pass(long millis) {
        trueMillis += millis;
        nanos += millis * 1_000_000;
    }

    /** Votes for a time, while the clocks of the other nodes have these errors. */
    private void run(long millis, long... errors) {
        List<String> others = List.of("a", "b", "c", "d").subList(0, errors.length);
        for (long passed = 0; passed < millis; passed += TICK) {
            pass(TICK);
            for (int i = 0; i < errors.length; i++) {
                if (errors[i] != DOWN) {
                    clock.record(others.get(i), trueMillis + errors[i], clock.monotonicMillis());
                }
            }
            var _ = clock.vote(others);
        }
    }

    private long error() {
        return clock.millis() - trueMillis;
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY, -DAY})
    void one_wrong_clock_is_reported_and_does_not_move_the_time(long wrong) {
        run(TICK, 0, 0);
        ownError = wrong;
        assertThat(error()).isZero();
        run(60_000, 0, 0);
        assertThat(error()).isZero();
        assertThat(clock.errorMillis()).isEqualTo(wrong);
        run(60_000, 0, DOWN);
        assertThat(error()).isZero();
        ownError = 0;
        run(60_000, wrong, DOWN);
        assertThat(error()).isZero();
        assertThat(clock.errorMillis()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY, -DAY})
    void the_time_follows_a_lasting_step_of_the_majority_and_its_correction(long wrong) {
        run(TICK, 0, 0);
        run(STEP, wrong, wrong);
        assertThat(error()).isEqualTo(wrong);
        run(STEP, 0, DOWN);
        assertThat(error()).isZero();
        assertThat(clock.latestMillis()).isEqualTo(trueMillis);
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY, -DAY})
    void a_standalone_server_ignores_a_brief_step_and_follows_a_lasting_one(long wrong) {
        run(TICK);
        ownError = wrong;
        run(1_000);
        assertThat(error()).isZero();
        assertThat(clock.latestMillis()).isGreaterThanOrEqualTo(trueMillis);
        ownError = 0;
        run(TICK);
        ownError = wrong;
        run(ClusterClock.STEP_DELAY_MILLIS);
        assertThat(error()).isZero();
        run(TICK);
        assertThat(error()).isEqualTo(wrong);
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY, -DAY})
    void a_node_that_starts_with_a_wrong_clock_does_not_lead_by_it(long wrong) {
        ownError = wrong;
        clock = start();
        run(TICK, DOWN, DOWN);
        assertThat(clock.tryConfirm()).isFalse();
        assertThat(clock.latestMillis()).isEqualTo(Long.MAX_VALUE);
        run(TICK, 0, DOWN);
        assertThat(clock.tryConfirm()).isFalse();
        run(TICK, 0, 0);
        assertThat(clock.tryConfirm()).isTrue();
        assertThat(error()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY, -DAY})
    void two_clocks_that_differ_at_the_start_neither_expire_keys_nor_rewind_the_log(long wrong) {
        ownError = wrong;
        clock = start();
        assertThat(clock.tryConfirm()).isFalse();
        run(ClusterClock.CONFIRM_MILLIS, 0, DOWN);
        assertThat(clock.tryConfirm()).isTrue();
        assertThat(error()).isNotPositive();
        assertThat(clock.latestMillis()).isGreaterThanOrEqualTo(trueMillis);
    }

    @Test
    void a_clock_that_creeps_away_is_brought_back() {
        for (int second = 0; second < 600; second++) {
            ownError += 100;
            run(1_000, 0, 0);
            assertThat(error()).isBetween(0L, 2 * ClusterClock.TOLERANCE_MILLIS);
        }
    }

    @Test
    void slow_replies_are_no_disagreement() {
        for (int round = 0; round < 10; round++) {
            long askedAt = clock.monotonicMillis();
            long read = trueMillis;
            pass(4_000);
            clock.record("a", read, askedAt);
            clock.record("b", read, askedAt);
            assertThat(clock.vote(List.of("a", "b"))).isFalse();
        }
        assertThat(error()).isZero();
        assertThat(clock.tryConfirm()).isTrue();
    }
}
