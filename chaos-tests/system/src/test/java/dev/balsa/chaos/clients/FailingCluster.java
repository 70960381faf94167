package dev.balsa.chaos.clients;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.LocalProxy;
import dev.balsa.chaos.testkit.Until;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Three nodes with three groups and a proxy, for tests that kill the leader of the group of {@link #TAG}. The cluster
 * is shared by all tests of a class and healed before each. Owned by the test's thread.
 */
final class FailingCluster implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback {
    /** A hash tag that maps to group 0. */
    static final String TAG = "b";

    private @Nullable TestCluster started;
    private @Nullable LocalProxy proxy;
    /** The node that this test's clients are connected to; 0 = all, or the proxy. */
    private int used;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        TestCluster made =
                TestCluster.create(Files.createTempDirectory("balsa-failing"), 3, 3, "spread-leaders-after-millis 0");
        started = made;
        made.startAll();
        Until.allServe(made);
        proxy = new LocalProxy(made.node(2));
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        used = 0;
        heal();
    }

    /** Restarts killed nodes and waits until all nodes serve. */
    void heal() throws IOException {
        cluster().startAll();
        Until.allServe(cluster());
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (proxy != null) {
            proxy.close();
        }
        if (started != null) {
            started.close();
        }
    }

    private TestCluster cluster() {
        return Objects.requireNonNull(started);
    }

    /** Returns client addresses: all nodes for "cluster", the proxy for "proxy", and a follower for "node". */
    List<String> addresses(String frontend) {
        return switch (frontend) {
            case "cluster" ->
                cluster().nodes().stream()
                        .map(node -> node.ports().clusterAddress())
                        .toList();
            case "proxy" -> List.of("127.0.0.1:" + Objects.requireNonNull(proxy).port());
            default -> {
                used = used == 0 ? leader().number() % 3 + 1 : used;
                NodeProcess.Ports ports = cluster().node(used).ports();
                yield List.of(ports.host() + ":" + ports.plain());
            }
        };
    }

    private NodeProcess leader() {
        return cluster().node(await().atMost(TIMEOUT).until(this::leaderForAll, number -> number > 0));
    }

    /** Returns 0 if the nodes disagree. */
    private int leaderForAll() {
        List<Integer> seen =
                cluster().nodes().stream().map(cluster()::leader).distinct().toList();
        return seen.size() == 1 ? seen.getFirst() : 0;
    }

    /**
     * Kills the leader with kill -9; it is restarted before the next test. A node that clients are connected to
     * transfers its leadership first.
     */
    void killLeader() {
        await().atMost(TIMEOUT)
                .until(this::leader, leader -> leader.number() != used || !handsOver(leader))
                .kill();
    }

    private static boolean handsOver(NodeProcess leader) {
        try (RespSocket socket = leader.ports().connectCluster(10_000)) {
            return !socket.call("FAILOVER").isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String logs() {
        return cluster().logs();
    }
}
