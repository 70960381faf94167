package dev.balsa.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.proto.cluster.ClusterMap;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code cluster-members}: one line that is the same on every node. */
final class NamedMembersTest {
    private static final String LINE = "balsa-0.balsa,balsa-1.balsa,balsa-2.balsa";

    private static NodeConfig load(String... arguments) {
        return NodeConfig.load(null, List.of(arguments));
    }

    @Test
    void every_node_reads_the_same_members_and_finds_itself_by_its_name() {
        List<NodeConfig> configs = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            configs.add(load("--cluster-members", LINE, "--node-name", "balsa-" + i));
        }
        assertThat(configs)
                .allSatisfy(config -> assertThat(config.members())
                        .isEqualTo(configs.getFirst().members()));
        assertThat(configs)
                .extracting(NodeConfig::nodeId)
                .isEqualTo(configs.getFirst().members().stream()
                        .map(ClusterMap.Node::id)
                        .toList())
                .doesNotHaveDuplicates();
        NodeConfig second = configs.get(1);
        assertThat(second.members().get(1))
                .isEqualTo(new ClusterMap.Node(second.nodeId(), "balsa-1.balsa", 6379, 6479, 16379));
        assertThat(List.of(second.port(), second.clusterPort(), second.raftPort()))
                .containsExactly(6379, 6479, 16379);
        assertThat(second.raftBind()).isEqualTo("0.0.0.0");
        assertThat(load("--cluster-members", LINE, "--node-name", "balsa-1.balsa.default.svc.cluster.local")
                        .nodeId())
                .isEqualTo(second.nodeId());
    }

    @Test
    void bind_applies_to_the_raft_port_unless_raft_bind_is_set() {
        String members = "10.0.0.1,10.0.0.2,10.0.0.3";
        assertThat(load("--cluster-members", members, "--node-name", "10.0.0.2", "--bind", "127.0.0.1", "10.0.0.2")
                        .raftBind())
                .isEqualTo("10.0.0.2");
        assertThat(load(
                                "--cluster-members",
                                members,
                                "--node-name",
                                "10.0.0.2",
                                "--bind",
                                "10.0.0.2",
                                "--raft-bind",
                                "10.1.0.2")
                        .raftBind())
                .isEqualTo("10.1.0.2");
    }

    @Test
    void an_id_stays_when_other_members_or_ports_change() {
        NodeConfig other =
                load("--cluster-members", "balsa-3.balsa, BALSA-1.balsa", "--port", "7000", "--node-name", "balsa-1");
        assertThat(other.nodeId())
                .isEqualTo(load("--cluster-members", LINE, "--node-name", "balsa-1")
                        .nodeId());
    }

    @Test
    void members_may_have_ports_of_their_own() {
        NodeConfig config =
                load("--cluster-members", "localhost:7001,localhost:60002", "--node-name", "localhost:60002");
        assertThat(List.of(config.port(), config.clusterPort(), config.raftPort()))
                .containsExactly(60_002, 60_102, 50_002);
        assertThat(config.members().getFirst().raftPort()).isEqualTo(17_001);
        assertThat(config.bind()).contains("127.0.0.1");
    }

    @Test
    void an_error_is_one_sentence_with_its_remedy() {
        assertThatThrownBy(() -> load("--cluster-members", LINE, "--node-name", "db1"))
                .hasMessageContaining("node-name is db1, which is not among the cluster-members balsa-0.balsa:6379, ")
                .hasMessageContaining("set node-name to one of them");
        assertThatThrownBy(() -> load("--cluster-members", "a:1,a:2", "--node-name", "a"))
                .hasMessageContaining("matches several");
        assertThatThrownBy(() -> load("--cluster-members", "a,b,a", "--node-name", "a"))
                .hasMessageContaining("names a twice");
        assertThatThrownBy(() -> load("--cluster-members", "a,b/c", "--node-name", "a"))
                .hasMessageContaining("'b/c' is not a valid host");
        assertThatThrownBy(() -> load("--cluster-members", "a,b", "--node-id", "0".repeat(40)))
                .hasMessageContaining("use either");
    }
}
