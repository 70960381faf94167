package dev.balsa.node.psync;

import static dev.balsa.node.testkit.LocalServer.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import dev.balsa.testkit.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stock redis-server replicates a node and holds the same data. */
@Integration
class PsyncServerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Covers each way of replicating a write: verbatim, with its time, by its effect, and by its result. */
    private static final String WRITES = """
            SET {a}s 41 PX 60
            INCR {a}n
            SET {a}n2 7 EX 5000 NX
            GETEX {a}n2 PX 900000
            RPUSH {a}l a b c d e
            BLPOP {a}l 0
            BLMOVE {a}l {a}m LEFT RIGHT 0.01
            SADD {a}t 1 2 3 4 5 6 7 8 9
            SPOP {a}t 4
            SPOP {a}t
            SADD {a}gone x
            SPOP {a}gone
            ZADD {a}z 1 a 2 b 3 c
            BZPOPMIN {a}z 0
            HSET {a}h f 1 g 2
            HINCRBYFLOAT {a}h f 0.1
            XADD {a}x * f v
            XADD {a}x MAXLEN 5 * f w
            XGROUP CREATE {a}x g 0
            XREADGROUP GROUP g c COUNT 1 STREAMS {a}x >
            XAUTOCLAIM {a}x g d 0 0
            MULTI
            INCR {a}n
            LPOP {a}m
            SPOP {a}t
            EXEC
            EVAL redis.call('INCR',KEYS[1]);redis.call('SPOP',KEYS[2]);redis.pcall('INCR',KEYS[2]);return(1) 2 {a}n {a}t
            EVAL redis.call('INCR',KEYS[1]);error('x') 1 {a}n
            SET {a}s 1 PX 1
            PEXPIRE {a}s 1 GT
            EXPIRE {a}h -1
            INCR {a}s
            COPY {a}n {a}copied
            SELECT 2
            SET {a}there 1
            MOVE {a}there 3
            SELECT 0
            """;

    @TempDir
    private Path directory;

    private Path redisDirectory;

    @BeforeEach
    void prepare() throws IOException {
        RedisServer.require();
        redisDirectory = Files.createDirectory(directory.resolve("redis"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void a_redis_server_that_follows_has_the_same_after_all_kinds_of_commands(int groups) throws Exception {
        LocalNode node = LocalNode.start(directory, "--groups", "" + groups);
        try (RespClient balsa = connect(node.port());
                RedisServer redis = follower(node);
                RespClient follower = connect(redis.port())) {
            balsa.ask("FUNCTION", "LOAD", "#!lua name=one\nredis.register_function('one', function() return 1 end)");
            write(balsa, "{a}");
            awaitSame(balsa, follower, "1");
            follower.ask("CLIENT", "KILL", "TYPE", "master");
            write(balsa, "{b}");
            awaitSame(balsa, follower, "2");
            assertThat(Files.readString(redisDirectory.resolve("redis.log")))
                    .contains("Successful partial resynchronization")
                    .doesNotContain("CRITICAL");
            balsa.ask("FLUSHALL");
            write(balsa, "{c}");
            awaitSame(balsa, follower, "3");
            assertThat(follower.ask("FUNCTION", "LIST").toString()).contains("one");
            balsa.ask("SAVE");
            assertThat(digest(follower)).isEqualTo(digestOfDump());
            await().untilAsserted(
                            () -> assertThat(balsa.ask("INFO", "replication").toString())
                                    .contains("redis_followers:1", "state=online"));
        } finally {
            node.stop();
        }
    }

    @Test
    void a_user_without_full_read_access_gets_nothing() throws Exception {
        LocalNode node = LocalNode.start(directory);
        try (RespClient balsa = connect(node.port());
                RespClient half = connect(node.port())) {
            balsa.ask("ACL", "SETUSER", "half", "on", ">p", "+@all", "~a*");
            balsa.ask("ACL", "SETUSER", "none", "on", ">p", "+@all", "-@dangerous", "~*");
            half.ask("AUTH", "half", "p");
            assertThatThrownBy(() -> half.ask("PSYNC", "?", "-1"))
                    .isInstanceOf(UserError.class)
                    .hasMessageContaining("NOPERM")
                    .hasMessageContaining("%R~*");
            half.ask("AUTH", "none", "p");
            assertThatThrownBy(() -> half.ask("PSYNC", "?", "-1")).hasMessageContaining("NOPERM");
            assertThat(half.ask("GET", "a1").toString()).isNotEmpty();
        } finally {
            node.stop();
        }
    }

    @Test
    void the_address_that_a_replica_announces_stays_one_field_of_info() throws Exception {
        LocalNode node = LocalNode.start(directory);
        try (RespClient balsa = connect(node.port());
                RawClient replica = new RawClient(node.port())) {
            beginReplication(replica, "ip-address", "a,port=1\r\nrole:forged");
            assertThat(((RespReply.Bulk) balsa.ask("INFO", "replication")).text())
                    .contains("redis_followers:1")
                    .doesNotContain("\nrole:forged", "a,port=1");
        } finally {
            node.stop();
        }
    }

    @Test
    void a_reader_is_disconnected_if_slots_arrive_from_a_group_that_this_node_lacks() throws Exception {
        int clusterPort = Ports.free();
        LocalNode node = LocalNode.start(directory, "--groups", "2", "--cluster-port", "" + clusterPort);
        try (RespClient balsa = connect(node.port());
                RawClient reader = new RawClient(node.port());
                RespClient source = connect(clusterPort)) {
            beginReplication(reader, "balsa-keeps", "1");
            assertThat(balsa.ask("INFO", "replication").toString()).contains("redis_followers:1");

            // A node that replays its log after the removal of group 7 applies such entries.
            source.ask("BALSA GROUP 1 BALSA SLOTIN TAKE 8192-16383 7 1 1 0".split(" "));
            source.ask("BALSA GROUP 1 BALSA SLOTS OWN 7 1 1 0 0".split(" "));

            await().atMost(TIMEOUT.dividedBy(2))
                    .untilAsserted(
                            () -> assertThat(balsa.ask("INFO", "replication").toString())
                                    .doesNotContain("redis_followers:1"));
        } finally {
            node.stop();
        }
    }

    // -- servers --------------------------------------------------------------------------------------------------

    private static void beginReplication(RawClient replica, String option, String value) throws IOException {
        replica.send("REPLCONF", option, value);
        assertThat(replica.reply()).isEqualTo("+OK");
        replica.send("PSYNC", "?", "-1");
        // Line feeds may precede the reply as a keepalive.
        int first;
        do {
            first = replica.socket().getInputStream().read();
        } while (first == '\n');
        assertThat(first).isEqualTo('+');
    }

    private RedisServer follower(LocalNode node) throws IOException {
        return RedisServer.start(redisDirectory, "--replicaof", "127.0.0.1", "" + node.port());
    }

    private static void write(RespClient balsa, String tag) throws IOException {
        for (String line : WRITES.replace("{a}", tag).lines().toList()) {
            try {
                balsa.ask(line.split(" "));
            } catch (UserError refused) {
                assertThat(line).contains("error('x')");
            }
        }
    }

    /** Waits until the marker, and so every earlier write, is replicated and the short-lived keys have expired. */
    private static void awaitSame(RespClient balsa, RespClient follower, String mark) throws IOException {
        Awaitility.await().atMost(TIMEOUT).until(() -> {
            balsa.ask("SET", "mark", mark);
            return follower.ask("GET", "mark").toString().contains(mark)
                    && follower.ask("DBSIZE").equals(balsa.ask("DBSIZE"));
        });
    }

    private static String digest(RespClient redis) throws IOException {
        return redis.ask("DEBUG", "DIGEST").toString();
    }

    private String digestOfDump() throws IOException {
        Path loaded = Files.createDirectory(directory.resolve("loaded"));
        Files.copy(directory.resolve("dump.rdb"), loaded.resolve("dump.rdb"));
        try (RedisServer redis = RedisServer.start(loaded);
                RespClient client = connect(redis.port())) {
            return digest(client);
        }
    }
}
