package dev.balsa.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proxy.config.ConfigFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartMapTest {
    private static final String SELF = "a".repeat(40);
    private static final String OTHER = "b".repeat(40);

    @TempDir
    private Path directory;

    @Test
    void the_configuration_counts_until_nodes_have_come_or_gone() throws Exception {
        NodeConfig config = NodeConfig.load(
                null,
                List.of(
                        "--dir",
                        directory.toString(),
                        "--port",
                        "6379",
                        "--cluster-port",
                        "6479",
                        "--raft-port",
                        "16379"));
        assertThat(StartMap.of(config, SELF).epoch()).isEqualTo(1);
        StartMap.keep(directory, map(4, SELF, OTHER));
        assertThat(StartMap.of(config, SELF)).isEqualTo(map(4, SELF, OTHER));
        // The node's own configuration overrides its address in the map.
        NodeConfig moved = NodeConfig.load(null, List.of("--dir", directory.toString(), "--port", "7000"));
        assertThat(StartMap.of(moved, SELF).node(SELF)).isEqualTo(new ClusterMap.Node(SELF, "hosta", 7000, 0, 17_000));
        StartMap.keep(directory, map(5, OTHER));
        assertThatThrownBy(() -> StartMap.of(config, SELF))
                .isInstanceOf(ConfigFile.ConfigException.class)
                .hasMessageContaining("removed from its cluster")
                .hasMessageContaining("join");
    }

    @Test
    void a_group_that_has_given_its_slots_away_is_there_after_a_restart() throws Exception {
        NodeConfig config = NodeConfig.load(
                null,
                List.of(
                        "--dir",
                        directory.toString(),
                        "--port",
                        "6379",
                        "--cluster-port",
                        "6479",
                        "--raft-port",
                        "16379"));
        ClusterMap map =
                new ClusterMap(4, map(4, SELF).nodes(), List.of(new ClusterMap.Group(0, List.of(), List.of(SELF))));
        StartMap.keep(directory, map);
        assertThat(StartMap.of(config, SELF)).isEqualTo(map);
    }

    @Test
    void a_leader_that_was_announced_before_its_node_is_known_when_the_map_names_it() {
        LeaderTable leaders = new LeaderTable(map(1, SELF));
        leaders.onLeader(0, 7, "hostb:16379");
        assertThat(leaders.leader(0)).isNull();
        leaders.take(map(2, SELF, OTHER));
        assertThat(leaders.leader(0)).isEqualTo(map(2, OTHER).node(OTHER));
        leaders.take(map(1, SELF));
        assertThat(leaders.map().epoch()).isEqualTo(2);
        assertThat(leaders.leaderChanges(0)).isEqualTo(1);
    }

    private static ClusterMap map(long epoch, String... nodes) {
        return new ClusterMap(
                epoch,
                List.of(nodes).stream()
                        .map(id -> new ClusterMap.Node(id, "host" + id.charAt(0), 6379, 6479, 16379))
                        .toList(),
                List.of(new ClusterMap.Group(0, List.of(new SlotRange(0, 16_383)), List.of(nodes))));
    }
}
