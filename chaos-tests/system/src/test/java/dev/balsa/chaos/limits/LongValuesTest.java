package dev.balsa.chaos.limits;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.ProxyProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Values too large for a single message between nodes: written through every port and across restarts, and rejected
 * when they exceed the memory limit.
 */
@Nightly
class LongValuesTest {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final String MEGABYTE = "0123456789abcdef".repeat(1 << 16);

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void long_values_arrive_by_every_port_and_through_restarts() throws Exception {
        // A busy machine must not cause a leader change.
        try (TestCluster cluster =
                TestCluster.create(directory, 3, 1, "route-timeout-millis 30000", "election-timeout-millis 3000")) {
            // The default heap size of a node.
            cluster.nodes().forEach(node -> node.jvmOptions(List.of("-Xmx1g")));
            cluster.startAll();
            Until.allServe(cluster);
            // The leader may change at any time, and parts are sent only after all members have responded.
            eventually(() -> set(Until.oneLeads(cluster).ports().connectCluster(TIMEOUT_MILLIS), "cluster", 8));
            eventually(() -> set(Until.oneLeads(cluster).ports().connect(TIMEOUT_MILLIS), "plain", 70));
            eventually(() -> set(follower(cluster).ports().connect(TIMEOUT_MILLIS), "forwarded", 64));
            refused(Until.oneLeads(cluster));

            // A follower is killed while parts arrive, and the remaining nodes write a snapshot.
            int leader = Until.oneLeads(cluster).number();
            int follower = leader % 3 + 1;
            CompletableFuture<String> written = written(cluster, leader, "restarted");
            cluster.node(follower).kill();
            assertThat(cluster.node(leader).ports().ask("SAVE")).isEqualTo("+OK");
            cluster.node(follower).start();
            assertThat(written.get(1, TimeUnit.MINUTES)).isEqualTo("+OK");

            // The leader is killed. Either the next leader completes the write, or the client's connection is closed
            // because the outcome is unknown.
            Until.allServe(cluster);
            int now = Until.oneLeads(cluster).number();
            CompletableFuture<String> again = written(cluster, now % 3 + 1, "led anew");
            cluster.node(now).kill();
            assertThat(again.get(1, TimeUnit.MINUTES)).isIn("+OK", "closed");
            cluster.node(now).start();
            Until.allAreSame(cluster);
        }
    }

    @Test
    void values_larger_than_a_proxy_pass_through_it_for_many_clients_at_once() throws Exception {
        int clients = 4;
        int megabytes = 47;
        int bytes = clients * megabytes * MEGABYTE.length();
        try (TestCluster cluster = TestCluster.create(directory, 1, 1);
                ExecutorService pool = Executors.newFixedThreadPool(clients)) {
            cluster.node(1).jvmOptions(List.of("-Xmx1g"));
            ProxyProcess proxy = cluster.addProxy();
            proxy.jvmOptions(List.of("-Xmx192m"));
            cluster.startAll();
            Until.serves(cluster.node(1));
            eventually(() -> assertThat(connect(proxy).call("PING")).isEqualTo("+PONG"));
            Callable<String> write = () -> {
                try (RespSocket client = connect(proxy)) {
                    return client.call("APPEND", "all", MEGABYTE.repeat(megabytes));
                }
            };
            for (Future<String> written : pool.invokeAll(Collections.nCopies(clients, write))) {
                assertThat(written.get()).as(cluster.logs()).startsWith(":");
            }
            Callable<Long> read = () -> {
                try (Socket socket = new Socket()) {
                    socket.setSoTimeout(TIMEOUT_MILLIS);
                    socket.connect(proxy.address());
                    socket.getOutputStream().write("GET all\r\nQUIT\r\n".getBytes(StandardCharsets.US_ASCII));
                    return socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                }
            };
            for (Future<Long> length : pool.invokeAll(Collections.nCopies(clients, read))) {
                String around = "$" + bytes + "\r\n\r\n+OK\r\n";
                assertThat(length.get()).as(cluster.logs()).isEqualTo(around.length() + bytes);
            }
            assertThat(proxy.ended()).as(cluster.logs()).isEmpty();
        }
    }

    private static RespSocket connect(ProxyProcess proxy) throws IOException {
        return RespSocket.connect(
                proxy.address().getHostString(), proxy.address().getPort(), TIMEOUT_MILLIS);
    }

    private static NodeProcess follower(TestCluster cluster) {
        return cluster.node(Until.oneLeads(cluster).number() % 3 + 1);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(assertion);
    }

    private static void set(RespSocket to, String key, int megabytes) throws IOException {
        try (to) {
            assertThat(to.call("SET", key, MEGABYTE.repeat(megabytes))).isEqualTo("+OK");
            assertThat(to.call("STRLEN", key)).isEqualTo(":" + megabytes * MEGABYTE.length());
            assertThat(to.call("GET", key)).hasSize(megabytes * MEGABYTE.length() + 1);
        }
    }

    /** Starts a write and returns once its first parts have been applied. */
    private static CompletableFuture<String> written(TestCluster cluster, int node, String key) {
        long before = await().atMost(TIMEOUT)
                .until(() -> TestCluster.applied(cluster.node(node)), applied -> !applied.isEmpty())
                .getFirst();
        CompletableFuture<String> reply = CompletableFuture.supplyAsync(() -> {
            try {
                return cluster.node(node).ports().ask("SET", key, MEGABYTE.repeat(64));
            } catch (IOException e) {
                return "closed";
            }
        });
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> TestCluster.applied(cluster.node(node)).stream().anyMatch(index -> index > before + 5));
        return reply;
    }

    /**
     * Asserts that an oversized value is rejected at its length header, and that a client that sends it anyway can read
     * the error.
     */
    private static void refused(NodeProcess node) throws IOException {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(
                    new InetSocketAddress(node.ports().host(), node.ports().plain()));
            String begun = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$530000000\r\n";
            socket.getOutputStream().write(begun.getBytes(StandardCharsets.US_ASCII));
            byte[] reply = socket.getInputStream().readNBytes(90);
            assertThat(new String(reply, StandardCharsets.US_ASCII))
                    .startsWith("-ERR Protocol error: invalid bulk length: 530000");
        }
    }
}
