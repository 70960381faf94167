package dev.balsa.chaos.failover;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.LocalProxy;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Corpus;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client of a proxy searches without pause, and neither reconnects nor retries. {@code -Dbalsa.documents} sets the
 * size of the index, in multiples of 1,000.
 */
@Nightly
class SearchAvailabilityTest {
    private static final int DOCUMENTS = Integer.getInteger("balsa.documents", 200_000);
    private static final int BATCH = 1000;
    private static final int WORDS = 30;
    private static final Duration STEP_MAX = Duration.ofMinutes(5);

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean running = new AtomicBoolean(true);
    private final AtomicLong searches = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();

    @Test
    @Timeout(1500)
    void no_search_fails_or_miscounts_through_a_new_field_a_crash_a_rolling_restart_and_a_resharding()
            throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 3, 1)) {
            cluster.startAll();
            Until.allServe(cluster);
            try (LocalProxy proxy = new LocalProxy(cluster.node(1));
                    RespSocket admin = connect(proxy)) {
                fill(admin);
                Thread client = Thread.ofPlatform().start(() -> search(proxy));
                try {
                    verify("no change");
                    disturb(cluster, admin);
                } finally {
                    running.set(false);
                    client.join();
                }
                assertThat(wrong).isEmpty();
            }
        }
    }

    private void disturb(TestCluster cluster, RespSocket admin) throws IOException {
        assertThat(admin.call("FT.ALTER", "i", "SCHEMA", "ADD", "added", "TAG")).isEqualTo("+OK");
        await().atMost(STEP_MAX).until(() -> count(admin, "@added:{yes}").equals("*:" + DOCUMENTS));
        verify("FT.ALTER");

        NodeProcess leader = Until.oneLeads(cluster);
        leader.kill();
        verify("a killed leader");
        start(leader);

        for (NodeProcess node : cluster.nodes()) {
            node.stop();
            start(node);
        }
        verify("a rolling restart");

        for (String groups : List.of("3", "2")) {
            var _ = Cli.cluster(cluster.node(1), "groups", groups, "--wait", Long.toString(STEP_MAX.toSeconds()));
            verify("a resharding to " + groups + " groups");
        }
    }

    /** Waits as an operator does before the next restart. */
    private static void start(NodeProcess node) throws IOException {
        node.start();
        await().atMost(STEP_MAX)
                .until(() -> Cli.run("status", "--addr", node.ports().clusterAddress())
                                .status()
                        == 0);
    }

    private void verify(String step) {
        long from = searches.get();
        await().atMost(TIMEOUT).until(() -> searches.get() >= from + 100 || !wrong.isEmpty());
        assertThat(wrong).as(step).isEmpty();
        System.out.printf(
                "%s: %d searches so far, the longest took %d ms%n",
                step, searches.get(), longestNanos.getAndSet(0) / 1_000_000);
    }

    private static RespSocket connect(LocalProxy proxy) throws IOException {
        return RespSocket.connect(LocalProxy.HOST, proxy.port(), (int) TIMEOUT.toMillis());
    }

    private static void fill(RespSocket socket) throws IOException {
        assertThat(socket.call("FT.CREATE i SCHEMA body TEXT kind TAG n NUMERIC".split(" ")))
                .isEqualTo("+OK");
        Corpus corpus = new Corpus(new Random(1));
        for (int from = 0; from < DOCUMENTS; from += BATCH) {
            List<List<String>> batch = IntStream.range(from, from + BATCH)
                    .mapToObj(n -> List.of(
                            "HSET",
                            "d:" + n,
                            "body",
                            "topic" + n % 100 + " " + corpus.text(WORDS),
                            "kind",
                            "k" + n % 10,
                            "n",
                            Integer.toString(n),
                            "added",
                            "yes"))
                    .toList();
            assertThat(socket.calls(batch)).containsOnly(":4");
        }
    }

    private static String count(RespSocket socket, String query) throws IOException {
        return socket.call("FT.SEARCH", "i", query, "LIMIT", "0", "0");
    }

    private void search(LocalProxy proxy) {
        try (RespSocket socket = connect(proxy)) {
            for (int turn = 0; running.get() && wrong.isEmpty(); turn++) {
                expect(socket, "*", DOCUMENTS);
                expect(socket, "topic" + turn % 100, DOCUMENTS / 100);
                expect(socket, "@kind:{k" + turn % 10 + "} @n:[0 (" + BATCH + "]", BATCH / 10);
            }
        } catch (IOException e) {
            wrong.add("the connection was lost: " + e);
        }
    }

    private void expect(RespSocket socket, String query, int matches) throws IOException {
        long began = System.nanoTime();
        String reply = count(socket, query);
        longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
        searches.incrementAndGet();
        if (!reply.equals("*:" + matches)) {
            wrong.add(query + " was answered with " + reply + ", not " + matches);
        }
    }
}
