package dev.balsa.chaos.operations;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that return with less than they had. {@code OldCopiesTest} has the cases of one group. */
class OldDirectoryTest {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    @Nightly
    void a_minority_of_old_copies_rejoins_and_a_majority_is_recovered() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory.resolve("cluster"), 3, 2)) {
            cluster.startAll();
            Until.allServe(cluster);
            List<NodeProcess> copied = List.of(cluster.node(1), cluster.node(2));
            copied.forEach(NodeProcess::stop);
            for (NodeProcess node : copied) {
                copyTree(node.home(), copyOf(node));
            }
            cluster.startAll();
            Until.allServe(cluster);
            assertThat(cluster.node(3).ports().ask("MSET", "a", "1", "b", "2")).isEqualTo("+OK");
            Until.allAreSame(cluster);

            restore(cluster.node(2));
            cluster.node(2).start();
            await().atMost(TIMEOUT)
                    .until(() -> Files.readString(cluster.node(2).log()).contains("was admitted again"));
            awaitStatus(cluster.node(2), "OK: all groups accept writes; 1 node may fail");
            Until.allAreSame(cluster);

            copied.forEach(NodeProcess::stop);
            for (NodeProcess node : copied) {
                restore(node);
            }
            cluster.startAll();
            awaitStatus(cluster.node(3), "its directory is an old copy");
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(Cli.cluster(cluster.node(3), "recover", "--yes"))
                            .contains("continues from"));
            Until.allServe(cluster);
            awaitStatus(cluster.node(1), "OK: all groups accept writes; 1 node may fail");
            assertThat(cluster.node(1).ports().ask("MGET", "a", "b")).contains("1", "2");
        }
    }

    @Test
    @Integration
    void a_member_that_began_as_a_standalone_server_does_not_become_one_again() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory.resolve("cluster"), 1, 1)) {
            NodeProcess first = cluster.node(1);
            Path config = first.home().resolve("node.conf");
            Files.write(
                    config,
                    Files.readAllLines(config).stream()
                            .filter(line -> !line.startsWith("cluster-node") && !line.startsWith("node-id"))
                            .toList());
            Path log = directory.resolve("server.log");
            Process server = Cli.start(log, List.of(), "server", config.toString());
            try {
                await().atMost(TIMEOUT).until(() -> TestCluster.serves(first));
                assertThat(first.ports().ask("SET", "kept", "1")).isEqualTo("+OK");
                cluster.addNode(first).start();
                cluster.addNode(first).start();
                awaitStatus(first, "1 node may fail");
            } finally {
                server.destroyForcibly().waitFor();
            }

            first.wipe();
            Process empty = Cli.start(log, List.of(), "server", config.toString());
            try {
                await().atMost(TIMEOUT).until(() -> !empty.isAlive() || TestCluster.serves(first));
                assertThat(empty.isAlive()).as("it serves without data").isFalse();
                assertThat(log).content().contains("counts on a member of its cluster");
            } finally {
                empty.destroyForcibly().waitFor();
            }

            first.configure("join " + cluster.node(2).ports().clusterAddress());
            first.start();
            Until.serves(first);
            assertThat(first.ports().ask("GET", "kept")).isEqualTo("$1");
        }
    }

    private static void awaitStatus(NodeProcess at, String text) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(
                                Cli.balsa("status", "--addr", at.ports().clusterAddress()))
                        .containsIgnoringWhitespaces(text));
    }

    private Path copyOf(NodeProcess node) {
        return directory.resolve("copy" + node.number());
    }

    private void restore(NodeProcess node) throws IOException {
        if (node.isAlive()) {
            node.stop();
        }
        node.wipe();
        copyTree(copyOf(node), node.home());
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file));
                if (!Files.isDirectory(target)) {
                    Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }
}
