package dev.balsa.node.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.bootstrap.Joining;
import dev.balsa.node.bootstrap.VersionFile;
import dev.balsa.node.cli.Tool;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.node.testkit.ReleasedDirectory;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.EntryHeader;
import dev.balsa.raft.log.LogRecord;
import dev.balsa.raft.log.RecordType;
import dev.balsa.raft.log.SegmentLogReader;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A data directory of an earlier release stays readable by that release until the upgrade is finalized. */
@Integration
class FinalizeUpgradeTest {
    /** The only entry flag that the first release knows. */
    private static final int FIRST_FLAGS = 1;

    private static final int LEVEL_3_FLAG = 64;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final String[] ports = {
        "--port", "" + Ports.free(), "--cluster-port", "" + Ports.free(), "--raft-port", "" + Ports.free()
    };

    @Test
    void nothing_new_is_written_until_the_level_is_raised() throws Exception {
        ReleasedDirectory.oneGroup(directory);
        for (int start = 0; start < 2; start++) {
            LocalNode node = startAndWrite();
            assertThat(Tool.at(node.port(), "status"))
                    .contains("upgrade: the upgrade is not finalized (cluster version 1)");
            assertThat(Tool.at(node.port(), "cluster", "groups", "2"))
                    .contains("(cluster version 1); run 'balsa cluster finalize-upgrade'");
            assertThat(Tool.at(node.port(), "cluster", "level", "6"))
                    .contains("the cluster version must be from 1 to 5, not 6");
            assertThat(Tool.at(node.port(), "cluster", "level", "2", "--dry-run"))
                    .contains("support cluster version 2");
            node.stop();
            assertThat(flags() & ~FIRST_FLAGS).isZero();
        }
        LocalNode node = startAndWrite();
        assertThat(Tool.at(node.port(), "cluster", "level", "2")).contains("all nodes are at cluster version 2");
        assertThat(Tool.at(node.port(), "cluster", "level", "2")).contains("nothing to do");
        assertThat(Tool.at(node.port(), "cluster", "level", "1")).contains("cannot be lowered");
        assertThat(Tool.at(node.port(), "cluster", "groups", "2", "--wait", "60"))
                .contains("done");
        node.stop();
        node = startAndWrite();
        assertThat(Tool.at(node.port(), "status"))
                .contains("(cluster version 2); run 'balsa cluster finalize-upgrade'");
        try (RawClient client = RawClient.connect(node.port())) {
            assertThat(client.call("CONFIG SET feed-max-bytes 1mb")).isEqualTo("+OK");
            assertThat(Tool.at(node.port(), "cluster", "move", "0", "--to", "1", "--dry-run"))
                    .contains("while the change feed is enabled and the upgrade is not finalized");
            assertThat(client.call("BALSA FEEDS GROUPS")).contains("the upgrade is not finalized");
            assertThat(client.call("BALSA FEEDS")).contains("balsa:feed:{0} ");
            assertThat(client.call("CONFIG SET feed-max-bytes 0mb")).isEqualTo("+OK");
            assertThat(client.call("BALSA STATUS")).doesNotContain("change feed");
            assertThat(client.call("INCREX n")).contains("needs cluster version 3");
            client.call("MULTI");
            client.call("SET {n}half 1");
            client.call("INCREX n");
            assertThat(client.call("EXEC")).startsWith("-").contains("needs cluster version 3");
            assertThat(client.call("EXISTS {n}half")).isEqualTo(":0");
            assertThat(client.call("BITOP ONE d n")).isEqualTo("-ERR syntax error");
            assertThat(client.call("XADD s ACKED * f v")).contains("Invalid stream ID");
            assertThat(client.call("EVAL redis.call('DELIFEQ',KEYS[1],1) 1 n")).contains("Unknown Redis command");
            assertThat(client.call("EVAL server.call('SET',KEYS[1],1) 1 n")).contains("nonexistent global variable");
        }
        node.stop();
        assertThat(flags() & ~FIRST_FLAGS).isNotZero();
        assertThat(flags() & LEVEL_3_FLAG).isZero();
        node = startAndWrite();
        assertSeedsClusterClients(node);
        assertThat(Tool.at(node.port(), "cluster", "level", "3")).contains("all nodes are at cluster version 3");
        assertThat(Tool.at(node.port(), "status")).contains("not finalized (cluster version 3)");
        try (RawClient client = RawClient.connect(node.port())) {
            assertThat(client.call("BALSA CONFIG SET maxmemory-samples 7")).isEqualTo("+OK");
            assertThat(client.call("EVAL server.call('SET',KEYS[1],1) 1 n")).isEqualTo("$-1");
            assertThat(client.call("DELIFEQ n 1")).isEqualTo(":1");
            assertThat(client.call("ACL SETUSER tenant db=1")).contains("needs cluster version 4");
        }
        node.stop();

        node = startAndWrite();
        assertSeedsClusterClients(node);
        assertThat(Tool.at(node.port(), "cluster", "finalize-upgrade")).contains("all nodes are at cluster version 5");
        assertThat(Tool.at(node.port(), "status")).doesNotContain("upgrade", "cluster version");
        node.stop();
    }

    @Test
    void a_finalization_that_was_interrupted_after_the_last_node_is_completed_by_the_next() throws Exception {
        Files.writeString(directory.resolve("level"), "2\n");
        LocalNode node = startAndWrite();
        try (RawClient client = RawClient.connect(node.port())) {
            assertThat(client.call("BALSA LEVEL " + ClusterVersion.NEWEST.number()))
                    .isEqualTo("+OK");
        }
        node.stop();

        node = startAndWrite();
        try (RawClient client = RawClient.connect(node.port())) {
            assertSeedsClusterClients(node);
            assertThat(Tool.at(node.port(), "cluster", "finalize-upgrade")).contains("info-cluster-enabled is now yes");
            assertThat(client.call("CONFIG GET info-cluster-enabled")).endsWith("yes");
            assertThat(Tool.at(node.port(), "cluster", "finalize-upgrade")).contains("nothing to do");
        } finally {
            node.stop();
        }
    }

    /** The digests are those that the releases compute for the directories. */
    @ParameterizedTest
    @CsvSource({
        "2, e83d1800205af262532140d7ddfd918600000000",
        "3, b8e28be54417e55910f032027fc2b50a00000000",
        "4, 2c0da31234d379eaa23edfe78a980e3d00000000"
    })
    void released_directory_keeps_its_data_through_the_finalization(int version, String digest) throws Exception {
        ReleasedDirectory.atVersion(version, directory);
        for (int expected : new int[] {version, ClusterVersion.NEWEST.number()}) {
            LocalNode node = LocalNode.start(directory, "--enable-debug-command", "yes");
            try (RawClient client = RawClient.connect(node.port())) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> client.call("DBSIZE").startsWith(":"));
                assertThat(client.call("DEBUG DIGEST")).contains(digest);
                assertThat(client.call("BALSA STATUS")).contains("level :" + expected);
                assertThat(Tool.at(node.port(), "cluster", "finalize-upgrade")).contains("at cluster version 5");
                assertThat(client.call("DEL missing")).isEqualTo(":0");
            }
            node.stop();
        }
    }

    @Test
    void joining_node_takes_the_version_of_an_upgrade_that_is_not_finalized(@TempDir Path joiner) throws Exception {
        Files.writeString(directory.resolve("level"), "3\n");
        LocalNode node = startAndWrite();
        Joining.of(NodeConfig.load(
                        null,
                        List.of(
                                "--dir",
                                joiner.toString(),
                                "--bind",
                                "127.0.0.1",
                                "--port",
                                "" + Ports.free(),
                                "--cluster-port",
                                "" + Ports.free(),
                                "--raft-port",
                                "" + Ports.free(),
                                "--join",
                                "127.0.0.1:" + ports[3])))
                .announce();

        assertThat(VersionFile.of(joiner).get()).isEqualTo(ClusterVersion.V3);
        node.stop();
    }

    /** The cluster client of redis-py 4 requires this field of its seed. */
    private static void assertSeedsClusterClients(LocalNode node) throws IOException {
        try (RawClient client = RawClient.connect(node.port())) {
            assertThat(client.call("INFO")).contains("redis_mode:standalone", "cluster_enabled:1");
        }
    }

    @Test
    void a_new_directory_has_the_newest_level_and_one_of_a_later_version_is_refused() throws Exception {
        LocalNode node = startAndWrite();
        assertThat(Tool.at(node.port(), "cluster", "level", "2")).contains("nothing to do");
        node.stop();
        Files.writeString(directory.resolve("level"), "6\r\n");
        assertThatThrownBy(() -> VersionFile.of(directory))
                .hasMessageContaining("start the release that finalized the upgrade");
    }

    private LocalNode startAndWrite() throws IOException {
        LocalNode node = LocalNode.start(directory, ports);
        try (RawClient client = RawClient.connect(node.port())) {
            client.socket().setSoTimeout(60_000);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.call("DBSIZE").startsWith(":"));
            client.send("SET", "long", "x".repeat(3 << 20));
            assertThat(client.reply()).isEqualTo("+OK");
            assertThat(client.call("EVAL redis.call('INCR',KEYS[1]) 1 starts")).isEqualTo("$-1");
        }
        return node;
    }

    /** Returns the union of the flags of all entries in the log of the metadata group. */
    private int flags() throws IOException {
        int flags = 0;
        try (SegmentLogReader log = SegmentLogReader.open(directory.resolve("g0/log"))) {
            for (LogRecord record = log.next(); record != null; record = log.next()) {
                flags |= record.type() == RecordType.DATA ? record.payload()[EntryHeader.FLAGS_AT] : 0;
            }
        }
        return flags;
    }
}
