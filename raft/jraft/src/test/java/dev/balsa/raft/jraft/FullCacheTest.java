package dev.balsa.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.raft.RaftConfig;
import dev.balsa.testkit.Integration;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
class FullCacheTest {
    /** Less than any entry takes. */
    private static final long CACHE_BYTES = 16;

    private static RaftConfig withTinyCache(RaftConfig config) {
        return new RaftConfig(
                config.group(),
                config.directory(),
                config.self(),
                config.initialPeers(),
                config.elections(),
                new RaftConfig.Log(config.log().store(), CACHE_BYTES),
                config.limits());
    }

    @Test
    void a_follower_whose_cache_is_full_of_uncommitted_entries_accepts_those_of_the_next_leader(@TempDir Path root) {
        try (TestCluster cluster = new TestCluster(root, "full-cache", 4, FullCacheTest::withTinyCache)) {
            cluster.members.forEach(TestCluster.Member::restart);
            cluster.write(1);
            cluster.members.forEach(member -> member.awaitValue(1));
            TestCluster.Member leader = cluster.calm().leader();
            List<TestCluster.Member> followers =
                    cluster.members.stream().filter(member -> member != leader).toList();
            followers.subList(1, 3).forEach(TestCluster.Member::close);
            long committed = leader.group().status().lastIndex();

            var _ = TestCluster.propose(leader.group(), 2);
            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> followers.getFirst().group().status().lastIndex() > committed);
            cluster.hasty();
            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> !leader.group().leadership().isLeader());
            followers.getLast().restart();

            cluster.write(3);
            assertThat(cluster.leader().machine.values()).contains(2L, 3L);
        }
    }
}
