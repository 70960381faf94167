package dev.balsa.raft.jraft.timing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ElectionTimingTest {
    private static final int CONFIGURED = 350;
    private static final long TERM = 1;

    private final HostDelays host = new HostDelays();
    private final ElectionTiming timing = new ElectionTiming(host, () -> CONFIGURED);
    private long now = System.nanoTime();

    private void pass(long millis) {
        now += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private void vote(long millis) {
        timing.onVoteWriting(now);
        pass(millis);
        timing.onVoteWritten(TERM, now);
    }

    private void receiveHeartbeats(int times, long everyMillis) {
        for (int i = 0; i < times; i++) {
            pass(everyMillis);
            timing.onLeaderContact(TERM, now);
        }
    }

    private void assertConfigured() {
        assertThat(new int[] {timing.followerMillis(now), timing.electionMillis(now), timing.leaderMillis(now)})
                .containsOnly(CONFIGURED);
        assertThat(host.extraWaitMillis(now)).isZero();
    }

    @Test
    void a_healthy_replica_keeps_the_configured_timeout() {
        vote(30);
        host.voteReplies().record(TimeUnit.MILLISECONDS.toNanos(60), now);
        for (int i = 0; i < 100; i++) {
            receiveHeartbeats(1, 80 + i % 60);
            host.onStalled(TimeUnit.MILLISECONDS.toNanos(i % 30), now);
            assertConfigured();
        }
    }

    @Test
    void single_pauses_and_long_outages_do_not_delay_the_next_failover() {
        vote(1);
        receiveHeartbeats(10, 80);
        receiveHeartbeats(1, 2_000);
        host.onStalled(TimeUnit.SECONDS.toNanos(2), now);
        receiveHeartbeats(5, 5_000);
        assertConfigured();
        assertThat(host.slowness(0, now).starvedMillis()).isZero();
    }

    @Test
    void a_candidate_waits_for_voters_as_slow_as_itself_while_it_is_still_writing() {
        timing.onVoteWriting(now);
        pass(4_000);
        assertThat(timing.electionMillis(now)).isGreaterThan(3 * 4_000);
    }

    @Test
    void a_slow_candidate_tries_again_soon_after_its_last_voter_has_refused() {
        pass(1);
        long begun = now;
        vote(4_000);
        assertThat(timing.hasLost(begun, CONFIGURED, now)).isFalse();
        timing.onVoteRequested();
        pass(8_000);
        assertThat(timing.hasLost(begun, CONFIGURED, now)).isFalse();
        timing.onVoteAnswered(now);
        pass(CONFIGURED);
        assertThat(timing.hasLost(begun, CONFIGURED, now)).isTrue();
        assertThat(timing.hasLost(now, CONFIGURED, now))
                .as("the next candidacy")
                .isFalse();
    }

    @Test
    void a_fast_candidate_learns_from_the_late_reply_of_a_slow_voter() {
        vote(1);
        host.voteReplies().record(TimeUnit.SECONDS.toNanos(8), now);
        assertThat(timing.electionMillis(now)).isGreaterThan(8_000);
    }

    @Test
    void a_follower_adapts_to_rare_heartbeats_and_recovers_within_a_minute() {
        vote(1);
        receiveHeartbeats(10, 1_500);
        assertThat(timing.followerMillis(now)).isGreaterThan(3_000);
        receiveHeartbeats(61_000 / 80, 80);
        assertConfigured();
    }

    @Test
    void a_slow_disk_is_reported_until_it_recovers() {
        vote(1_000);
        vote(1_000);
        assertThat(host.slowness(0, now).syncMillis()).isEqualTo(500);
        assertThat(host.extraWaitMillis(now)).isGreaterThan(3_000);
        vote(2);
        vote(2);
        assertThat(host.slowness(0, now).syncMillis()).isOne();
        pass(61_000);
        assertConfigured();
    }
}
