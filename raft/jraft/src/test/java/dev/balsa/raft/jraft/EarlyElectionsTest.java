package dev.balsa.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.raft.jraft.TestCluster.Member;
import dev.balsa.testkit.Integration;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Integration
final class EarlyElectionsTest {
    private static final int LONGER_THAN_THE_TEST_MILLIS = 600_000;

    @Test
    void four_followers_replace_a_leader_whose_port_has_closed_before_their_timeout(@TempDir Path root) {
        assertThat(termsUntilReplaced(5, root)).isPositive();
    }

    @RepeatedTest(5)
    void two_followers_that_campaign_at_once_do_not_split_the_vote(@TempDir Path root) {
        assertThat(termsUntilReplaced(3, root)).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_follower_that_prefers_to_follow_lets_the_other_win_at_once(int reluctant, @TempDir Path root) {
        try (var cluster = TestCluster.calm(root, "reluctant", 3)) {
            Member old = cluster.leader();
            List<Member> followers = cluster.members.stream()
                    .filter(member -> !member.equals(old))
                    .toList();
            followers.get(reluctant).machine.prefersToFollow = true;

            assertThat(termsUntilReplaced(cluster)).isOne();
            assertThat(cluster.leader()).isEqualTo(followers.get(1 - reluctant));
        }
    }

    private static long termsUntilReplaced(int count, Path root) {
        try (var cluster = TestCluster.calm(root, "ended" + count, count)) {
            return termsUntilReplaced(cluster);
        }
    }

    private static long termsUntilReplaced(TestCluster cluster) {
        cluster.write(1);
        cluster.members.forEach(member -> member.awaitValue(1));
        Member old = cluster.leader();
        long term = old.group().leadership().term();
        cluster.members.forEach(member ->
                Objects.requireNonNull(member.group().node()).resetElectionTimeoutMs(LONGER_THAN_THE_TEST_MILLIS));

        // The port closes first, so that the leader cannot hand over its leadership.
        Objects.requireNonNull(old.host).port().close();
        old.close();

        await().atMost(TestCluster.TIMEOUT)
                .until(() -> cluster.members.stream()
                        .anyMatch(member ->
                                member.isOpen() && member.group().leadership().isLeader()));
        cluster.write(2);
        return cluster.leader().group().leadership().term() - term;
    }
}
