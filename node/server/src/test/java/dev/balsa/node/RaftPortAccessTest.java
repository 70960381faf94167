package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.bootstrap.FirstSlots;
import dev.balsa.node.bootstrap.Joining;
import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.bootstrap.Recovery;
import dev.balsa.node.bootstrap.StaticMap;
import dev.balsa.node.bootstrap.VersionFile;
import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.config.ConfigFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A Raft peer can read and write all data. No socket is opened here. */
class RaftPortAccessTest {
    private static final String ID = "1".repeat(40);
    private static final String NAMED = "cluster-members db1,db2\nnode-name db1\n";
    private static final InetSocketAddress REMOTE = new InetSocketAddress("192.0.2.9", 1);
    private static final InetSocketAddress LOCAL = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    @TempDir
    Path directory;

    private NodeConfig config(String lines) {
        return NodeConfig.of(ConfigFile.parse("dir " + directory + "\n" + lines, "balsa.conf"), null);
    }

    /** A member with data contacts no other node here. */
    private Joining restart(String lines) throws IOException {
        Files.createDirectories(directory.resolve("g0"));
        return Joining.of(config(lines));
    }

    @Test
    void a_member_that_would_admit_any_host_does_not_start() {
        String line = "node-id " + ID + "\ncluster-node " + ID + " %s 6379 6479 16379\n";
        for (String lines : List.of(
                NAMED,
                NAMED + "tls-replication optional",
                line.formatted("192.0.2.1"),
                line.formatted("127.0.0.1") + "raft-bind 0.0.0.0")) {
            assertThatThrownBy(() -> restart(lines), lines).hasMessageContaining("set cluster-secret");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster-secret secret",
                "requirepass secret",
                "tls-replication yes",
                "raft-bind 127.0.0.1",
                "protected-mode no"
            })
    void a_member_starts_with(String line) throws IOException {
        assertThat(restart(NAMED + line).config().members()).hasSize(2);
    }

    @Test
    void protected_mode_keeps_remote_peers_from_a_server_without_a_secret() throws IOException {
        String server = "bind 192.0.2.1\ncluster-port 6479\n";
        assertThat(credentials(server).admitsRaftPeer(REMOTE)).isFalse();
        assertThat(credentials(server).admitsRaftPeer(LOCAL)).isTrue();
        assertThat(credentials(server + "protected-mode no").admitsRaftPeer(REMOTE))
                .isTrue();
        assertThat(credentials(server + "cluster-secret secret").admitsRaftPeer(REMOTE))
                .isTrue();
    }

    @Test
    void a_server_without_a_cluster_port_admits_no_peer() throws IOException {
        ClusterCredentials server = credentials("bind 192.0.2.1\nport 0\ntls-port 6379\nprotected-mode no");
        assertThat(List.of(REMOTE, LOCAL)).noneMatch(server::admitsRaftPeer);
    }

    private ClusterCredentials credentials(String lines) throws IOException {
        NodeConfig config = config(lines);
        ClusterMap map = StaticMap.of(config, ID);
        var member = new LocalMember(
                ID, new LeaderTable(map), VersionFile.of(directory), FirstSlots.of(directory, map), Recovery.NONE);
        var credentials = new ClusterCredentials(config, config.settings(), member);
        credentials.usersLoaded(new Users(new CommandIndex(List.of())).links());
        return credentials;
    }
}
