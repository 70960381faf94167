package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The TTL of a hash field is honored wherever that of a key is. {@code ChangeStreamTest} covers the change stream, and
 * {@code BackupCommandTest} the restore.
 */
@Integration
class FieldTtlTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long FAR_FUTURE = 4_000_000_000_000L;
    private static final int CLUSTER_PORT = Ports.free();

    @TempDir
    static Path directory;

    private static LocalNode node;

    @BeforeAll
    static void start() throws IOException {
        node = LocalNode.start(
                directory, "--groups", "3", "--cluster-port", "" + CLUSTER_PORT, "--notify-keyspace-events", "KA");
        try (RawClient client = RawClient.connect(node.port())) {
            await().atMost(TIMEOUT).until(() -> client.call("DBSIZE").startsWith(":"));
        }
    }

    @AfterAll
    static void stop() throws Exception {
        node.stop();
    }

    @Test
    void a_field_expires_without_being_read_and_notifies_subscribers() throws IOException {
        try (RawClient client = RawClient.connect(node.port());
                RawClient events = RawClient.connect(node.port())) {
            client.call("HSET notified f 1 g 2");
            events.call("SUBSCRIBE __keyspace@0__:notified");
            client.call("HPEXPIRE notified 20 FIELDS 1 f");
            assertThat(events.replies(2).getLast()).contains("hexpired");
            client.call("HPEXPIRE notified 20 FIELDS 1 g");
            assertThat(events.replies(3))
                    .satisfiesExactly(
                            first -> assertThat(first).contains("hexpire"),
                            second -> assertThat(second).contains("hexpired"),
                            third -> assertThat(third).contains("del"));
        }
    }

    @Test
    void an_expired_field_invalidates_client_side_caches() throws IOException {
        try (RawClient client = RawClient.connect(node.port());
                RawClient cache = RawClient.connect(node.port())) {
            client.call("HSET cached f 1 g 2");
            cache.call("HELLO 3");
            cache.call("CLIENT TRACKING ON BCAST PREFIX cached");
            client.call("HPEXPIRE cached 300 FIELDS 1 f");
            // One message is for the command, and one for the expiration.
            assertThat(cache.replies(2))
                    .allSatisfy(message -> assertThat(message).contains("invalidate", "cached"));
        }
    }

    @Test
    void an_expired_field_aborts_a_transaction_that_watches_its_key() throws IOException {
        try (RawClient client = RawClient.connect(node.port())) {
            client.call("HSET watched f 1 g 2");
            // The attempt counts only if WATCH ran before the field expired.
            await().atMost(TIMEOUT).until(() -> {
                client.call("UNWATCH");
                client.call("HSETEX watched PX 300 FIELDS 1 f 1");
                client.call("WATCH watched");
                return client.call("HEXISTS watched f").equals(":1");
            });
            await().atMost(TIMEOUT).until(() -> client.call("HEXISTS watched f").equals(":0"));
            client.call("MULTI");
            client.call("HSET watched g 3");
            client.call("EXEC");
            assertThat(client.call("HGET watched g")).isEqualTo("$1 2");
        }
    }

    @Test
    void the_expiry_time_survives_other_groups_slot_migrations_and_restarts() throws Exception {
        try (RawClient client = RawClient.connect(node.port())) {
            // Each of these tags is in another group.
            client.call("HSETEX {a}first PXAT " + FAR_FUTURE + " FIELDS 1 f 1");
            assertThat(client.call("COPY {a}first {b}copy")).isEqualTo(":1");
            assertThat(client.call("RENAME {b}copy {c}renamed")).isEqualTo("+OK");
            assertExpiryTime(client, "{c}renamed");
            String slot = client.call("CLUSTER KEYSLOT {c}").substring(1);
            assertThat(Balsa.commandLine()
                            .execute(
                                    "cluster",
                                    "move",
                                    slot + "-" + slot,
                                    "--to",
                                    "0",
                                    "--wait",
                                    "60",
                                    "--addr",
                                    "127.0.0.1:" + CLUSTER_PORT))
                    .isZero();
            assertExpiryTime(client, "{c}renamed");
        }
        stop();
        start();
        try (RawClient client = RawClient.connect(node.port())) {
            assertExpiryTime(client, "{a}first");
            assertExpiryTime(client, "{c}renamed");
        }
    }

    private static void assertExpiryTime(RawClient client, String key) throws IOException {
        assertThat(client.call("HPEXPIRETIME " + key + " FIELDS 1 f")).contains(":" + FAR_FUTURE);
    }
}
