package dev.balsa.chaos.scaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A node that joins, or that catches up from a snapshot, is routine and causes no warning. */
@Nightly
class QuietJoinTest {
    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void a_join_and_a_resynchronization_log_no_warning() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 3, 2, "election-timeout-millis 5000")) {
            cluster.startAll();
            Until.allServe(cluster);
            NodeProcess first = cluster.node(1);
            Cli.cluster(first, "lead", "0", "127.0.1.1", "--wait", "60");
            Cli.cluster(first, "lead", "1", "127.0.1.1", "--wait", "60");
            compact(first);
            Map<NodeProcess, Integer> before = lengths(cluster);

            NodeProcess added = cluster.addNode(first);
            added.start();
            Until.serves(added);
            awaitSame(cluster);
            List<String> warnings = new ArrayList<>(warnings(cluster, before));

            added.stop();
            compact(first);
            before = lengths(cluster);
            added.start();
            Until.serves(added);
            awaitSame(cluster);
            warnings.addAll(warnings(cluster, before));

            assertThat(Files.readString(added.log()).substring(Objects.requireNonNull(before.get(added))))
                    .contains("receiving snapshot");
            assertThat(warnings).isEmpty();
        }
    }

    /** Two snapshots remove the entries that a new or returning replica would need. */
    private static void compact(NodeProcess leader) throws IOException {
        for (int round = 0; round < 2; round++) {
            try (RespSocket socket = leader.ports().connect(60_000)) {
                for (int i = 0; i < 100; i++) {
                    assertThat(socket.call("INCR", "key:" + i)).startsWith(":");
                }
            }
            await().atMost(Until.TIMEOUT).until(() -> leader.ports().ask("SAVE").equals("+OK"));
        }
    }

    private static void awaitSame(TestCluster cluster) {
        Cli.cluster(cluster.node(1), "replicas", "all", "--wait", "60");
        Until.allAreSame(cluster);
    }

    private static Map<NodeProcess, Integer> lengths(TestCluster cluster) throws IOException {
        Map<NodeProcess, Integer> lengths = new HashMap<>();
        for (NodeProcess node : cluster.nodes()) {
            lengths.put(node, Files.readString(node.log()).length());
        }
        return lengths;
    }

    private static List<String> warnings(TestCluster cluster, Map<NodeProcess, Integer> before) throws IOException {
        List<String> warnings = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            Files.readString(node.log())
                    .substring(before.getOrDefault(node, 0))
                    .lines()
                    .filter(line -> line.matches("\\S+ (WARN|ERROR) .*"))
                    .forEach(line -> warnings.add(node.ports().host() + " " + line));
        }
        return warnings;
    }
}
