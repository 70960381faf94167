package dev.balsa.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.proxy.config.ConfigFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeConfigTest {
    private static final String ID = "0123456789abcdef0123456789abcdef01234567";

    private static NodeConfig of(String text) {
        return NodeConfig.of(ConfigFile.parse(text, "node.conf"), null);
    }

    @Test
    void nothing_given_means_the_defaults() {
        NodeConfig config = of("");
        assertThat(config.port()).isEqualTo(6379);
        assertThat(config.clusterPort()).isZero();
        assertThat(config.raftPort()).isEqualTo(16_379);
        assertThat(config.databases()).isEqualTo(16);
        assertThat(config.value("appendfsync")).isEqualTo("always");
        assertThat(config.bind()).containsExactly("*", "-::*");
        assertThat(config.value("protected-mode")).isEqualTo("yes");
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void the_event_loops_follow_the_groups_and_the_processors_unless_they_are_set() {
        assertThat(of("").ioThreads(1, 16)).isEqualTo(1);
        assertThat(of("").ioThreads(9, 16)).isEqualTo(9);
        assertThat(of("").ioThreads(9, 4)).isEqualTo(3);
        assertThat(of("").ioThreads(0, 1)).isEqualTo(1);
        assertThat(of("io-threads 4").ioThreads(1, 2)).isEqualTo(4);
    }

    @Test
    void a_cluster_whose_clients_must_use_tls_has_no_plaintext_port() {
        String tlsOnly = "port 0\ntls-port 6379\n";
        String member = "cluster-members a,b\nnode-name a\n";
        String line = "node-id %1$s\ncluster-node %1$s a 6379 6479 16379".formatted("1".repeat(40));
        for (String cluster : List.of(member, line, "join a:6479", "cluster-port 6479")) {
            assertThat(links(tlsOnly + cluster)).as(cluster).isEqualTo("yes yes");
        }
        assertThat(links(tlsOnly + member + "tls-cluster optional\ntls-replication no"))
                .isEqualTo("optional no");
        assertThat(links("tls-port 6380\n" + member)).isEqualTo("no no");
        assertThat(links(tlsOnly)).isEqualTo("no no");
    }

    private static String links(String text) {
        return of(text).value("tls-cluster") + " " + of(text).value("tls-replication");
    }

    @Test
    void no_bind_line_turns_protected_mode_off() {
        for (String addresses : List.of("127.0.0.1 -::1", "10.0.0.1 127.0.0.1", "*", "0.0.0.0")) {
            assertThat(of("bind " + addresses).value("protected-mode")).isEqualTo("yes");
        }
        assertThat(of("protected-mode no").value("protected-mode")).isEqualTo("no");
    }

    @Test
    void a_cluster_on_this_machine_alone_stays_there() {
        assertThat(of("node-id " + ID + "\ncluster-node " + ID + " 127.0.0.1 1 2 3")
                        .bind())
                .containsExactly("127.0.0.1", "-::1");
        assertThat(of("node-id " + ID + "\ncluster-node " + ID + " 10.0.0.1 1 2 3")
                        .bind())
                .containsExactly("*", "-::*");
    }

    @Test
    void an_argument_wins_over_the_file(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("node.conf");
        Files.writeString(file, "port 7000\nmaxmemory 1gb\n");
        NodeConfig config = NodeConfig.load(file, List.of("--port", "7001"));
        assertThat(config.port()).isEqualTo(7001);
        assertThat(config.maxMemoryBytes()).isEqualTo(1L << 30);
        assertThat(config.file()).isEqualTo(file);
    }

    @Test
    void an_unknown_directive_is_an_error_with_its_line_and_the_nearest_name() {
        assertThatThrownBy(() -> of("port 1\n\nmaxmemroy 1gb\n"))
                .hasMessageContaining("node.conf:3")
                .hasMessageContaining("'maxmemroy'")
                .hasMessageContaining("did you mean 'maxmemory'?");
    }

    @Test
    void a_bad_value_is_an_error_that_says_what_is_allowed() {
        assertThatThrownBy(() -> of("port 70000"))
                .hasMessageContaining("node.conf:1")
                .hasMessageContaining("from 0 to 65535");
        assertThatThrownBy(() -> of("appendfsync sometimes")).hasMessageContaining("always, everysec, no");
        assertThatThrownBy(() -> of("maxmemory much")).hasMessageContaining("1kb = 1024");
        assertThatThrownBy(() -> of("port")).hasMessageContaining("takes one value");
    }

    @Test
    void a_setting_that_would_break_a_guarantee_is_refused_with_a_remedy() {
        assertThatThrownBy(() -> of("replicaof 10.0.0.1 6379")).hasMessageContaining("cluster-members");
        assertThatThrownBy(() -> of("cluster-enabled yes")).hasMessageContaining("cluster-members");
        assertThatThrownBy(() -> of("maxmemory-policy lru")).hasMessageContaining("allkeys-lru");
        assertThat(of("appendonly yes\nreplicaof no one\nslaveof \"\"\nmaxmemory-policy noeviction")
                        .warnings())
                .isEmpty();
    }

    @Test
    void classes_of_key_events_are_shown_in_the_order_of_redis() {
        assertThat(of("notify-keyspace-events KEA").value("notify-keyspace-events"))
                .isEqualTo("AKE");
        assertThat(of("notify-keyspace-events Elm$").value("notify-keyspace-events"))
                .isEqualTo("$lEm");
        assertThatThrownBy(() -> of("notify-keyspace-events KEq")).hasMessageContaining("event class character");
    }

    @Test
    void harmless_directives_are_accepted_with_a_warning() {
        NodeConfig config = of("rdbchecksum yes\ntcp-backlog 511\nslave-priority 64\n");
        assertThat(config.warnings()).singleElement().asString().contains("rdbchecksum (", "slave-priority (");
        assertThat(config.value("replica-priority")).isEqualTo("64");
    }

    @Test
    void all_errors_are_reported_together_except_those_of_overridden_lines() {
        assertThatThrownBy(() -> of("""
                rename-command FLUSHALL ""
                cluster-enabled yes
                prot 1
                port x
                rename-command CONFIG dummy
                replicaof 10.0.0.1 6379
                """))
                .hasMessageContainingAll(
                        "node.conf:1, node.conf:5: 'rename-command'",
                        "-flushall -config",
                        "node.conf:2",
                        "node.conf:3",
                        "node.conf:4",
                        "node.conf:6")
                .hasMessageNotContaining("dummy");
        assertThat(of("""
                replicaof 10.0.0.1 6379
                slaveof no one
                cluster-enabled yes
                cluster-enabled no
                daemonize yes
                daemonize no
                """).warnings()).isEmpty();
    }

    @Test
    void a_server_may_have_a_socket_and_no_port() {
        NodeConfig config = of("port 0\nunixsocket /run/a.sock");
        assertThat(config.raftPort())
                .isBetween(1024, 65_535)
                .isNotEqualTo(of("port 0\nunixsocket /run/b.sock").raftPort());
        assertThatThrownBy(() -> of("bind \"\"")).hasMessageContaining("no client could connect");
    }

    @Test
    void limits_of_encodings_are_by_default_those_of_the_engine() {
        NodeConfig config = of("");
        for (int i = 0; i < EncodingLimits.DIRECTIVES.size(); i++) {
            String name = EncodingLimits.DIRECTIVES.get(i);
            assertThat(config.value(name))
                    .as(name)
                    .isEqualTo(EncodingLimits.DEFAULT.values().get(i).toString());
        }
    }

    @Test
    void limits_of_encodings_take_redis_older_names() {
        NodeConfig config = of("hash-max-ziplist-entries 64\n");
        assertThat(config.warnings()).isEmpty();
        assertThat(config.value("hash-max-listpack-entries")).isEqualTo("64");
    }

    @Test
    void output_limits_of_several_lines_add_up() {
        NodeConfig config =
                of("client-output-buffer-limit replica 1mb 0 0\nclient-output-buffer-limit pubsub 2k " + "1kb 7\n");
        assertThat(config.value("client-output-buffer-limit"))
                .isEqualTo("normal 0 0 0 slave 1048576 0 0 pubsub 2000 1024 7");
    }

    @Test
    void save_points_of_several_lines_add_up_and_an_empty_one_forgets_them() {
        assertThat(of("").value("save")).isEqualTo("3600 1");
        assertThat(of("save 900 1\nsave 300  10\nsave 60 10000").value("save")).isEqualTo("900 1 300 10 60 10000");
        assertThat(of("save 900 1 300 10\nsave \"\"").value("save")).isEmpty();
        assertThat(of("save \"\"\nsave 60 5").value("save")).isEqualTo("60 5");
        assertThatThrownBy(() -> of("save 900")).hasMessageContaining("Invalid save parameters");
    }

    @Test
    void a_member_takes_its_ports_from_its_own_line() {
        NodeConfig config = of("node-id " + ID + "\ncluster-node " + ID + " 10.0.0.1 7001 7002 7003\ngroups 3\n");
        assertThat(config.port()).isEqualTo(7001);
        assertThat(config.clusterPort()).isEqualTo(7002);
        assertThat(config.raftPort()).isEqualTo(7003);
        assertThat(config.members()).hasSize(1);
    }

    @Test
    void a_member_that_is_not_in_the_list_is_an_error() {
        String line = "cluster-node " + ID + " 10.0.0.1 7001 7002 7003\n";
        assertThatThrownBy(() -> of(line)).hasMessageContaining("require node-id");
        assertThatThrownBy(() -> of(line + "node-id " + ID.replace('0', '9')))
                .hasMessageContaining("does not appear in any cluster-node line");
        assertThatThrownBy(() -> of("cluster-node x 10.0.0.1 1 2 3")).hasMessageContaining("40 hex digits");
    }

    @Test
    void no_port_at_all_is_an_error() {
        assertThatThrownBy(() -> of("port 0")).hasMessageContaining("no client could connect");
    }
}
