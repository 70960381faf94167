package dev.balsa.chaos.failover;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A read-only script runs on one replica only, and can be killed even if that replica does not lead. */
@Integration
class ScriptKillTest {
    private static final String ENDLESS = "while true do redis.call('EXISTS', 'k') end";

    @TempDir(cleanup = CleanupMode.NEVER)
    static Path directory;

    private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.create(directory, 3, 1, "spread-leaders-after-millis 0", "busy-reply-threshold 100");
        cluster.startAll();
        Until.allServe(cluster);
        assertThat(cluster.node(1)
                        .ports()
                        .ask(
                                "FUNCTION",
                                "LOAD",
                                "#!lua name=library\nredis.register_function{"
                                        + "function_name='endless', flags={'no-writes'}, callback=function() " + ENDLESS
                                        + " end}"))
                .contains("library");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"SCRIPT, false", "FUNCTION, false", "SCRIPT, true"})
    void the_script_of_a_deposed_leader_moves_to_the_new_one(String kind, boolean transaction) throws Exception {
        NodeProcess old = Until.oneLeads(cluster);
        NodeProcess other = cluster.node(old.number() % 3 + 1);
        try (RawClient client = connect(old, old.ports().plain())) {
            if (transaction) {
                client.call("MULTI");
            }
            startScript(client, kind);
            if (transaction) {
                assertThat(client.reply()).isEqualTo("+QUEUED");
                client.send("EXEC");
            }
            awaitBusy(old, true);
            old.pause();
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> other.ports().ask("SET", "k", "v").equals("+OK"));
            old.resume();

            await().atMost(TIMEOUT)
                    .until(() ->
                            client.hasMore() || other.ports().ask(kind, "KILL").equals("+OK"));

            assertThat(client.reply()).contains("killed by user");
            awaitBusy(old, false);
        }
    }

    @ParameterizedTest
    @CsvSource({"SCRIPT, false", "SCRIPT, true", "FUNCTION, false", "FUNCTION, true"})
    void the_script_of_a_follower_is_killed_through_each_of_its_ports(String kind, boolean plain) throws IOException {
        NodeProcess follower = cluster.node(Until.oneLeads(cluster).number() % 3 + 1);
        try (RawClient client = connect(follower, follower.ports().cluster());
                RawClient killer = connect(
                        follower,
                        plain ? follower.ports().plain() : follower.ports().cluster())) {
            client.call("READONLY");
            startScript(client, kind);
            awaitBusy(follower, true);

            assertThat(killer.call(kind + " KILL")).isEqualTo("+OK");

            assertThat(client.reply()).contains("killed by user");
            assertThat(killer.call(kind + " KILL")).startsWith("-NOTBUSY");
            assertThat(killer.call("EXISTS k")).matches(plain ? ":[01]" : "-MOVED .*");
        }
    }

    private static RawClient connect(NodeProcess node, int port) throws IOException {
        return new RawClient(new Socket(node.ports().host(), port));
    }

    private static void startScript(RawClient client, String kind) throws IOException {
        boolean script = kind.equals("SCRIPT");
        client.send(script ? "EVAL_RO" : "FCALL_RO", script ? ENDLESS : "endless", "1", "k");
    }

    private static void awaitBusy(NodeProcess node, boolean busy) {
        await().atMost(TIMEOUT).until(() -> {
            try (RespSocket socket = node.ports().connectCluster((int) TIMEOUT.toMillis())) {
                return socket.call("EXISTS", "k").startsWith("-BUSY") == busy;
            }
        });
    }
}
