package dev.balsa.chaos.clients;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/**
 * Runs real applications with default settings and with connections to all nodes, through a kill -9 of the leader.
 * All of them run concurrently through the same kill, and each is reported as its own test.
 * A cache in another database meanwhile receives ten times its limit. {@link Application} describes what they may
 * notice.
 */
@Nightly
class FrameworksTest {
    /** Matches the first address of each range in CLUSTER SLOTS, which is that of its leader. */
    private static final Pattern LEADER = Pattern.compile(":\\d+ :\\d+ \\*\\$(\\S+)");

    private static final int CACHE_BYTES = 2 << 20;
    private static final int CACHE_KEYS = 200;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final Map<String, Application> applications = new LinkedHashMap<>();
    private @Nullable TestCluster started;

    @TestFactory
    Stream<DynamicTest> one_group() throws Exception {
        return killLeaderUnderLoad(1);
    }

    @TestFactory
    Stream<DynamicTest> three_groups() throws Exception {
        return killLeaderUnderLoad(3);
    }

    @AfterEach
    void stop() throws IOException {
        for (Application application : applications.values()) {
            application.close();
        }
        if (started != null) {
            started.close();
        }
    }

    private Stream<DynamicTest> killLeaderUnderLoad(int groups) throws Exception {
        System.setProperty("io.lettuce.core.iouring", "false");
        TestCluster cluster = TestCluster.create(
                directory,
                3,
                groups,
                "spread-leaders-after-millis 0",
                "database-memory 1 " + CACHE_BYTES + " allkeys-lru");
        started = cluster;
        cluster.startAll();
        NodePackages.install();
        Until.allServe(cluster);
        NodeProcess victim = advertised(cluster);

        applications.put("Sidekiq", new JobQueue.Sidekiq(cluster, victim));
        applications.put("Celery", new JobQueue.Celery(cluster, victim));
        applications.put("BullMQ", new JobQueue.BullMq(cluster, victim));
        applications.put("socket.io", new SocketIo(cluster, victim));
        applications.put("Spring Session", new SpringSession(cluster, victim));
        for (SentinelClient.Library library : SentinelClient.Library.values()) {
            applications.put("Sentinel mode of " + library, new SentinelClient(cluster, victim, library));
        }
        for (Application application : applications.values()) {
            application.start();
        }
        List<Instance> instances = applications.values().stream()
                .flatMap(one -> one.instances().stream())
                .toList();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(applications.values())
                        .filteredOn(one -> !one.hasWorkedOrFailed())
                        .flatExtracting(Application::instances)
                        .isEmpty());

        await().atMost(TIMEOUT).until(() -> takesOver(cluster, victim, groups));
        NodeProcess survivor = cluster.nodes().get(victim.number() % 3);
        overfillCache(survivor, "before");
        victim.kill();
        instances.forEach(Instance::mark);
        overfillCache(survivor, "after");
        return applications.entrySet().stream()
                .map(entry -> DynamicTest.dynamicTest(entry.getKey(), () -> verify(entry.getValue(), cluster)));
    }

    /** Writes five times its limit to the cache, and checks that it stays near the limit. */
    private static void overfillCache(NodeProcess node, String prefix) {
        try (Jedis cache = new Jedis(node.ports().host(), node.ports().plain(), (int) TIMEOUT.toMillis())) {
            cache.select(1);
            String value = "x".repeat(CACHE_BYTES / CACHE_KEYS);
            for (int i = 0; i < 5 * CACHE_KEYS; i++) {
                assertThat(cache.set(prefix + i, value)).isEqualTo("OK");
            }
            await().atMost(TIMEOUT).until(cache::dbSize, keys -> keys <= CACHE_KEYS);
        }
    }

    private static void verify(Application application, TestCluster cluster) {
        try {
            application.verify();
        } catch (RuntimeException | AssertionError e) {
            System.out.println(cluster.logs());
            throw e;
        }
    }

    /** Returns the node that Sentinel clients use, once all nodes name the same one. */
    private static NodeProcess advertised(TestCluster cluster) {
        Set<String> named = await().atMost(TIMEOUT)
                .until(
                        () -> {
                            Set<String> replies = new HashSet<>();
                            for (NodeProcess node : cluster.nodes()) {
                                replies.add(
                                        node.ports().ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", SentinelClient.MASTER));
                            }
                            return replies;
                        },
                        replies -> replies.size() == 1);
        return cluster.nodes().stream()
                .filter(node -> named.contains(
                        "*$" + node.ports().host() + " $" + node.ports().plain()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no node is advertised: " + named));
    }

    /** Returns whether the node leads all groups. If not, asks the other nodes to transfer theirs. */
    private static boolean takesOver(TestCluster cluster, NodeProcess next, int groups) throws IOException {
        NodeProcess.Ports ports = next.ports();
        List<String> leaders = LEADER.matcher(askClusterPort(next, "CLUSTER", "SLOTS"))
                .results()
                .map(found -> found.group(1))
                .toList();
        for (NodeProcess node : cluster.nodes()) {
            if (node.number() != next.number() && leaders.contains(node.ports().host())) {
                var _ = askClusterPort(node, "FAILOVER", "TO", ports.host(), Integer.toString(ports.cluster()));
            }
        }
        return leaders.equals(Collections.nCopies(groups, ports.host()));
    }

    private static String askClusterPort(NodeProcess node, String... command) throws IOException {
        try (RespSocket socket = node.ports().connectCluster((int) TIMEOUT.toMillis())) {
            return socket.call(command);
        }
    }
}
