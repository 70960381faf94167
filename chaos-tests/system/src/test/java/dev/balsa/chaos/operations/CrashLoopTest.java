package dev.balsa.chaos.operations;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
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
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Follows the runbook for a command that ends every node at each replay. A smaller heap stands in for a bug. */
@Nightly
class CrashLoopTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void skipping_the_command_that_the_log_names_keeps_all_other_writes() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 3, 1, "script-memory-max-bytes 128mb")) {
            cluster.jvmOptions(List.of("-Xmx1g"));
            cluster.startAll();
            Until.allServe(cluster);
            try (RespSocket client = Until.oneLeads(cluster).ports().connect((int) TIMEOUT.toMillis())) {
                // With little data, one second in the script would trigger a snapshot, and nothing would be replayed.
                for (int i = 0; i < 32; i++) {
                    assertThat(client.call("SETRANGE", "ballast:" + i, "3999999", "x"))
                            .isEqualTo(":4000000");
                }
                assertThat(client.calls(List.of(
                                List.of("RPUSH", "k", "before"),
                                List.of("EVAL", "return redis.call('RPUSH', 'k', #('x'):rep(1e3):rep(7e4))", "1", "k"),
                                List.of("RPUSH", "k", "after"))))
                        .containsExactly(":1", ":2", ":3");
            }
            cluster.nodes().forEach(NodeProcess::kill);
            cluster.jvmOptions(List.of("-Xmx64m", "-Xmn12m"));

            Matcher report = await().atMost(TIMEOUT).until(() -> restartAndReadLogs(cluster), Matcher::find);
            restart(cluster, Map.of("BALSA_SKIP_COMMANDS", report.group(1)));
            for (NodeProcess node : cluster.nodes()) {
                await().atMost(TIMEOUT).until(() -> node.ports().ask("SAVE"), "+OK"::equals);
            }
            restart(cluster, Map.of("BALSA_SKIP_COMMANDS", ""));
        }
    }

    @Test
    void the_verdict_names_a_replica_that_has_executed_a_skipped_command() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 3, 1)) {
            cluster.startAll();
            Until.allServe(cluster);
            assertThat(Until.oneLeads(cluster).ports().ask("RPUSH", "k", "once"))
                    .isEqualTo(":1");
            Until.allAreSame(cluster);
            String position = "g0:" + TestCluster.applied(cluster.node(1)).getFirst() + ":1";

            // The second restart loads a snapshot, and has no directive.
            for (String skipped : List.of(position, "")) {
                for (NodeProcess node : List.of(cluster.node(1), cluster.node(2))) {
                    node.kill();
                    node.environment(Map.of("BALSA_SKIP_COMMANDS", skipped));
                }
                cluster.startAll();
                awaitStatus(cluster, "127.0.1.3 has executed the command at " + position);
                for (NodeProcess node : cluster.nodes()) {
                    await().atMost(TIMEOUT).until(() -> node.ports().ask("SAVE"), "+OK"::equals);
                }
            }

            cluster.node(3).kill();
            cluster.node(3).wipe();
            cluster.node(3).start();
            awaitStatus(cluster, "OK: all groups accept writes; 1 node may fail");
        }
    }

    private static void awaitStatus(TestCluster cluster, String text) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(Cli.balsa(
                                "status", "--addr", cluster.node(1).ports().clusterAddress()))
                        .containsIgnoringWhitespaces(text));
    }

    /** Acts as the service manager. */
    private static Matcher restartAndReadLogs(TestCluster cluster) throws IOException {
        StringBuilder logs = new StringBuilder();
        for (NodeProcess node : cluster.nodes()) {
            if (!node.isAlive()) {
                node.mayHaveEnded();
                node.start();
            }
            logs.append(Files.readString(node.log()));
        }
        return Pattern.compile("previous run ended in command \\d+ \\(EVAL\\).* position is (\\S+)")
                .matcher(logs);
    }

    private static void restart(TestCluster cluster, Map<String, String> environment) throws IOException {
        for (NodeProcess node : cluster.nodes()) {
            node.kill();
            node.mayHaveEnded();
            node.environment(environment);
        }
        cluster.startAll();
        Until.allServe(cluster);
        Until.allAreSame(cluster);
        assertThat(cluster.node(1).ports().ask("LRANGE", "k", "0", "-1"))
                .contains("before", "after")
                .doesNotContain("70000000");
    }
}
