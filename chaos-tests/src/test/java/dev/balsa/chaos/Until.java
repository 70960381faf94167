package dev.balsa.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Waits for what must become true of a cluster, two minutes at most. Functions. */
public final class Until {
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private Until() {}

    public static void allServe(TestCluster cluster) {
        await().atMost(TIMEOUT).until(() -> cluster.nodes().stream().allMatch(TestCluster::serves));
    }

    static void serves(NodeProcess node) {
        await().atMost(TIMEOUT).until(() -> TestCluster.serves(node));
    }

    /** Until somebody leads the group of slot 0; who it is. */
    static NodeProcess oneLeads(TestCluster cluster) {
        return cluster.node(await().atMost(TIMEOUT).until(cluster::leader, number -> number > 0));
    }

    /** Until so many more writes have been acknowledged. */
    static void acknowledged(AcknowledgedWrites writes, long count) {
        long from = writes.acknowledged();
        await().atMost(TIMEOUT).until(() -> writes.acknowledged() >= from + count);
    }

    /** Until all replicas have applied the same and hold the same. */
    static void allAreSame(TestCluster cluster) {
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            List<String> digests = new ArrayList<>();
            for (NodeProcess node : cluster.nodes()) {
                digests.add(TestCluster.digest(node));
            }
            assertThat(digests).as(cluster.logs()).containsOnly(digests.getFirst());
        });
    }
}
