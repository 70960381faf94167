package dev.balsa.node.system.connections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A proxy loses its links to nodes and leadership is transferred, transparently to its clients. */
@Integration
class SessionRecoveryTest {
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int CUTS = 30;
    private static final int CHANGES = 4;
    private static final int PIPELINE = 20;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final EventLoopGroup loops = RespServer.newLoops(1);
    private final List<Integer> clusterPorts = new ArrayList<>();
    private final List<String[]> options = new ArrayList<>();
    private final List<LocalNode> nodes = new ArrayList<>();
    private long sum;

    @AfterEach
    void end() {
        var _ = loops.shutdownGracefully();
        for (int port : clusterPorts) {
            try (RawClient last = RawClient.connect(port)) {
                last.socket().setSoTimeout(60_000);
                last.call("SHUTDOWN NOW NOSAVE FORCE");
            } catch (IOException ended) {
                assertThat(ended).isNotNull();
            }
        }
    }

    private Proxy proxy() throws IOException {
        return Proxy.start(
                ProxyConfig.read(List.of(
                        "--seeds",
                        HOST + ":" + clusterPorts.getFirst(),
                        "--bind",
                        HOST,
                        "--port",
                        "0",
                        "--resume-writes-millis",
                        "100000",
                        "--route-timeout-millis",
                        "100000")),
                loops,
                () -> {});
    }

    private static RawClient client(int port) throws IOException {
        RawClient client = RawClient.connect(port);
        client.socket().setSoTimeout(100_000);
        return client;
    }

    /** Pipelines writes, and sends another command in the middle of them. */
    private void write(RawClient client, RawClient other, String... meanwhile) throws IOException {
        for (int i = 0; i < PIPELINE; i++) {
            client.send("INCR", "n");
            client.send("APPEND", "text", "x");
            if (i == PIPELINE / 2) {
                other.send(meanwhile);
            }
        }
        for (int i = 0; i < PIPELINE; i++) {
            sum++;
            assertThat(client.reply()).isEqualTo(":" + sum);
            assertThat(client.reply()).isEqualTo(":" + sum);
        }
    }

    @Test
    void a_lost_link_costs_no_write_and_no_connection() throws Exception {
        clusterPorts.add(Ports.free());
        LocalNode.start(directory, "--cluster-port", clusterPorts.getFirst().toString());
        try (Proxy proxy = proxy();
                RawClient client = client(proxy.port());
                RawClient other = client(clusterPorts.getFirst())) {
            for (int cut = 0; cut < CUTS; cut++) {
                write(client, other, "CLIENT", "KILL", "TYPE", "normal");
                other.reply();
            }
        }
    }

    /** The three nodes share a process, but exchange the same messages as on separate machines. */
    @Test
    void a_leader_that_hands_over_or_ends_is_a_pause() throws Exception {
        startThree();
        try (Proxy proxy = proxy();
                RawClient client = client(proxy.port());
                RawClient waiting = client(proxy.port());
                RawClient reading = client(proxy.port())) {
            assertThat(client.call("SET a 1")).isEqualTo("+OK");
            await().atMost(TIMEOUT)
                    .until(() -> leader("BALSA GROUP 0 BALSA SENDER OPEN 1 2").equals("+OK"));
            for (int i = 0; i < CHANGES; i++) {
                waiting.send("BLPOP", "list", "0");
                reading.send("XREAD", "BLOCK", "0", "STREAMS", "stream", "$");
                await().atMost(TIMEOUT).until(() -> leader("INFO clients").contains("blocked_clients:2"));
                int leads = leader();
                boolean ends = i % 2 == 1;
                try (RawClient other = client(clusterPorts.get(leads))) {
                    // This shutdown neither transfers leadership nor reports the outcome of in-flight writes.
                    write(client, other, ends ? "SHUTDOWN NOW NOSAVE FORCE".split(" ", -1) : new String[] {"FAILOVER"});
                }
                await().atMost(TIMEOUT).until(() -> leader() != leads || !ends && !handsOver(leads));
                assertThat(client.call("RPUSH list " + i)).isEqualTo(":1");
                assertThat(waiting.reply()).isEqualTo("*2 $4 list $1 " + i);
                assertThat(client.call("XADD stream 1-" + i + " f v")).isEqualTo("$3 1-" + i);
                assertThat(reading.reply()).isEqualTo("*1 *2 $6 stream *1 *2 $3 1-" + i + " *2 $1 f $1 v");
                if (ends) {
                    await().atMost(TIMEOUT).until(() -> nodes.get(leads).hasEnded());
                    nodes.set(leads, start(leads));
                }
            }
        }
    }

    @Test
    void clients_that_wait_at_a_leader_wait_on_when_it_hands_over() throws Exception {
        startThree();
        int leads = leader();
        int port = nodes.get(leads).port();
        try (RawClient client = client(port);
                RawClient popping = client(port);
                RawClient reading = client(port)) {
            popping.send("BLPOP", "list", "0");
            reading.send("XREAD", "BLOCK", "0", "STREAMS", "stream", "$");
            await().atMost(TIMEOUT).until(() -> client.call("INFO clients").contains("blocked_clients:2"));
            await().atMost(TIMEOUT).until(() -> leader() != leads || !handsOver(leads));
            assertThat(client.call("RPUSH list a")).isEqualTo(":1");
            assertThat(client.call("XADD stream 1-1 f v")).isEqualTo("$3 1-1");
            assertThat(popping.reply()).isEqualTo("*2 $4 list $1 a");
            assertThat(reading.reply()).isEqualTo("*1 *2 $6 stream *1 *2 $3 1-1 *2 $1 f $1 v");
        }
    }

    @Test
    void wait_counts_the_followers_at_every_node_and_at_a_proxy() throws Exception {
        startThree();
        int leads = leader();
        try (Proxy proxy = proxy()) {
            for (int port : List.of(
                    nodes.get(0).port(), nodes.get(1).port(), nodes.get(2).port(), proxy.port())) {
                try (RawClient client = client(port)) {
                    assertThat(client.call("SET a 1")).isEqualTo("+OK");
                    assertThat(client.call("WAIT 2 20000")).isEqualTo(":2");
                    assertThat(client.call("WAITAOF 1 2 20000")).isEqualTo("*2 :1 :2");
                }
            }
        }
        int stopped = (leads + 1) % 3;
        try (RawClient other = client(clusterPorts.remove(/* index */ stopped));
                RawClient client = client(nodes.get((leads + 2) % 3).port())) {
            other.send("SHUTDOWN", "NOW", "NOSAVE", "FORCE");
            await().atMost(TIMEOUT).until(() -> nodes.get(stopped).hasEnded());
            assertThat(client.call("SET a 2")).isEqualTo("+OK");
            assertThat(client.call("WAIT 2 50")).isEqualTo(":1");
        }
    }

    @Test
    void a_follower_delays_no_request_for_locked_keys() throws Exception {
        startThree();
        await().atMost(TIMEOUT)
                .until(() -> leader("BALSA GROUP 0 BALSA LEND 1 1 1000 600000 VALUES 0 a")
                        .startsWith("*"));
        try (RawClient follower = client(clusterPorts.get((leader() + 1) % 3))) {
            // After this read the follower has applied the prepare.
            assertThat(follower.call("READONLY")).isEqualTo("+OK");
            await().atMost(TIMEOUT).until(() -> follower.call("GET b").equals("$-1"));
            assertThat(follower.call("READWRITE")).isEqualTo("+OK");
            assertThat(follower.call("GET a")).startsWith("-MOVED");
        }
    }

    @Test
    void a_proxy_is_a_master_and_has_the_slow_commands_of_all_nodes() throws Exception {
        startThree();
        try (Proxy proxy = proxy();
                RawClient client = client(proxy.port())) {
            assertThat(client.call("SET a 1")).isEqualTo("+OK");
            await().atMost(TIMEOUT).until(() -> leader() != 0 || !handsOver(0));
            assertThat(client.call("CONFIG SET slowlog-log-slower-than 0")).isEqualTo("+OK");
            assertThat(client.call("SET slow 1")).isEqualTo("+OK");
            assertThat(client.call("SLOWLOG GET -1")).contains("$3 SET $4 slow");
            assertThat(client.call("SLOWLOG GET 1")).startsWith("*1 *6 ");
            await().atMost(TIMEOUT).until(() -> client.call("ROLE").contains("master"));
        }
    }

    /** Repeats FAILOVER, because the target may have been too busy to take over. Always returns true. */
    private boolean handsOver(int node) throws IOException {
        try (RawClient other = client(clusterPorts.get(node))) {
            return !other.call("FAILOVER").isEmpty();
        }
    }

    private void startThree() {
        List<String> members = new ArrayList<>();
        List<List<String>> own = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            String id = String.format(Locale.ROOT, "%040x", i);
            List<String> ports = List.of(text(Ports.free()), text(Ports.free()), text(Ports.free()));
            clusterPorts.add(Integer.valueOf(ports.get(1)));
            members.addAll(List.of("--cluster-node", id, HOST));
            members.addAll(ports);
            own.add(new ArrayList<>(List.of(
                    "--node-id",
                    id,
                    "--port",
                    ports.get(0),
                    "--cluster-port",
                    ports.get(1),
                    "--raft-port",
                    ports.get(2),
                    "--spread-leaders-after-millis",
                    "0",
                    "--election-timeout-millis",
                    "3000")));
        }
        for (int i = 0; i < 3; i++) {
            own.get(i).addAll(members);
            options.add(own.get(i).toArray(String[]::new));
            nodes.add(start(i));
        }
    }

    private LocalNode start(int node) {
        return LocalNode.start(directory.resolve("node" + node), options.get(node));
    }

    private static String text(int number) {
        return Integer.toString(number);
    }

    /** Returns the node that accepts a write. */
    private int leader() {
        return await().atMost(TIMEOUT)
                .until(
                        () -> {
                            for (int i = 0; i < clusterPorts.size(); i++) {
                                if (takesWrites(clusterPorts.get(i))) {
                                    return i;
                                }
                            }
                            return -1;
                        },
                        number -> number >= 0);
    }

    private static boolean takesWrites(int port) {
        try (RawClient asked = new RawClient(port)) {
            return asked.call("SET probe 1").equals("+OK");
        } catch (IOException down) {
            return false;
        }
    }

    private String leader(String command) throws IOException {
        try (RawClient asked = client(clusterPorts.get(leader()))) {
            return asked.call(command);
        }
    }
}
