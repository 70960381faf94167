package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.bootstrap.NodeIdentity;
import dev.balsa.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The directory of {@code balsa up} when the options differ from those of the previous run. */
final class UpFilesTest {
    @TempDir
    Path directory = Path.of("");

    private UpOptions at(int port) {
        return new UpOptions(3, 2, port, "127.0.0.1", directory, false, false);
    }

    /** Depends on this machine, whose ephemeral port range may include the usual ports. */
    private int raftPort(int i) {
        return at(8000).raftPort(i, PortRange.outgoing());
    }

    /** Marks a node as started; a directory in which none has started is bootstrapped again. */
    private void begun() throws IOException {
        Files.writeString(directory.resolve("node1").resolve(NodeIdentity.FILE), "");
    }

    @Test
    void another_port_moves_the_cluster_and_leaves_the_rest_of_its_configurations_alone() throws IOException {
        List<String> ids;
        try (UpFiles files = UpFiles.open(at(7000))) {
            ids = files.configs().stream().map(NodeConfig::nodeId).toList();
            Files.writeString(files.config(2), "maxmemory 100mb\n", StandardOpenOption.APPEND);
            begun();
        }
        List<String> before = Files.readAllLines(directory.resolve("node2/node.conf"));
        try (UpFiles files = UpFiles.open(at(8000))) {
            for (int i = 1; i <= 3; i++) {
                NodeConfig config = files.configs().get(i - 1);
                assertThat(config.nodeId()).isEqualTo(ids.get(i - 1));
                assertThat(List.of(config.port(), config.clusterPort(), config.raftPort()))
                        .containsExactly(8000 + i, 8100 + i, raftPort(i));
                assertThat(config.members().getLast().raftPort()).isEqualTo(raftPort(3));
            }
        }
        List<String> after = Files.readAllLines(directory.resolve("node2/node.conf"));
        assertThat(after).hasSameSizeAs(before).contains("maxmemory 100mb");
        before.removeIf(line -> line.startsWith("cluster-node "));
        assertThat(after).containsAll(before);
    }

    @Test
    void more_nodes_than_before_have_configurations_like_the_others_and_name_all() throws IOException {
        List<String> ids;
        try (UpFiles files = UpFiles.open(at(7000))) {
            ids = files.configs().stream().map(NodeConfig::nodeId).toList();
            Files.writeString(files.config(3), "maxmemory 100mb\n", StandardOpenOption.APPEND);
            begun();
        }
        UpOptions five = new UpOptions(5, 2, 7000, "127.0.0.1", directory, false, false);
        for (int again = 0; again < 2; again++) {
            try (UpFiles files = UpFiles.open(five)) {
                assertThat(files.configs()).hasSize(5);
                assertThat(files.configs().subList(0, 3))
                        .extracting(NodeConfig::nodeId)
                        .isEqualTo(ids);
                NodeConfig last = files.configs().getLast();
                assertThat(last.members())
                        .hasSize(5)
                        .last()
                        .extracting(node -> node.id())
                        .isEqualTo(last.nodeId());
                assertThat(List.of(last.port(), last.clusterPort())).containsExactly(7005, 7105);
                assertThat(last.clusterSecret())
                        .isEqualTo(files.configs().getFirst().clusterSecret());
                assertThat(last.value("maxmemory")).isEqualTo("104857600");
            }
        }
        // Shrinking requires choosing the nodes to remove, which is the job of 'balsa cluster remove'.
        assertThatThrownBy(() -> UpFiles.open(at(7000))).hasMessageContaining("5 nodes");
    }

    @Test
    void a_move_that_was_interrupted_is_finished() throws IOException {
        UpFiles.open(at(7000)).close();
        begun();
        byte[] first = Files.readAllBytes(directory.resolve("node1/node.conf"));
        UpFiles.open(at(8000)).close();
        // The first node's configuration is written last.
        Files.write(directory.resolve("node1/node.conf"), first);
        try (UpFiles files = UpFiles.open(at(8000))) {
            assertThat(files.configs())
                    .extracting(NodeConfig::raftPort)
                    .containsExactly(raftPort(1), raftPort(2), raftPort(3));
        }
    }

    @Test
    void a_new_directory_has_one_group_and_an_old_one_those_that_it_began_with() throws IOException {
        UpOptions unspecified = at(7000).withGroups(UpOptions.AS_BOOTSTRAPPED);
        UpFiles.open(at(7000)).close();
        try (UpFiles files = UpFiles.open(unspecified)) {
            // No node has started in this directory.
            assertThat(files.configs().getFirst().groups())
                    .isEqualTo(files.options().groups())
                    .isEqualTo(1);
        }
        UpFiles.open(at(7000).withGroups(3)).close();
        begun();
        try (UpFiles files = UpFiles.open(unspecified)) {
            assertThat(files.configs().getFirst().groups())
                    .isEqualTo(files.options().groups())
                    .isEqualTo(3);
        }
        assertThatThrownBy(() -> UpFiles.open(at(7000))).hasMessageContaining("--groups 3");
    }

    @Test
    void directives_apply_to_every_node_unless_they_must_differ() {
        try (UpFiles files = UpFiles.open(at(7000))) {
            assertThat(files.configs(List.of("--maxmemory", "1gb")))
                    .hasSize(3)
                    .allMatch(node -> node.maxMemoryBytes() == 1 << 30);
        }
        assertThat(Tool.run("up", "--dir", directory.toString(), "--", "--raft-port", "1"))
                .contains("'raft-port' cannot be set for all nodes");
    }
}
