package dev.balsa.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Integration;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
class SlowApplyTest {
    @Test
    void the_read_index_of_a_leader_that_applies_slowly_covers_what_its_followers_have_applied(@TempDir Path root) {
        try (TestCluster cluster = TestCluster.calm(root, "slow-apply", 3)) {
            TestCluster.Member leader = cluster.leader();
            TestCluster.Member follower = cluster.follower();
            leader.machine.capacity = new CompletableFuture<>();
            try {
                for (long value = 1; value <= 3; value++) {
                    var _ = TestCluster.propose(leader.group(), value);
                    follower.awaitValue(value);
                }

                long visible = follower.group().localReads().deliveredIndex();
                assertThat(leader.group().committedIndex()).as("of a round").isEqualTo(visible);
                assertThat(leader.group().localReads().commitIndex())
                        .as("of a lease or a witness")
                        .isEqualTo(visible);
            } finally {
                leader.machine.capacity.complete(true);
            }
        }
    }
}
