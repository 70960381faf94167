package dev.balsa.raft.jraft;

import static dev.balsa.raft.jraft.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.NodeManager;
import dev.balsa.raft.ListMachine;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.RaftLimits;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several groups on each of three hosts; one thread per host writes their logs. */
@Integration
final class SharedLogTest {
    private static final List<String> GROUPS = List.of("g0", "g1", "g2");
    private static final int CALM_MILLIS = 8_000;
    private static final int WAVES = 40;
    private static final int WAVE = 5;

    @TempDir
    Path root;

    private final List<String> addresses =
            Stream.generate(() -> "127.0.0.1:" + Ports.free()).limit(3).toList();

    private final class Host implements AutoCloseable {
        final JRaftHost host;
        final Map<String, ListMachine> machines = new TreeMap<>();
        final Map<String, RaftGroup> groups = new TreeMap<>();

        Host(String address) {
            Path directory = root.resolve(address.substring(address.indexOf(':') + 1));
            host = new JRaftHost(
                    new JRaftHost.Listen("127.0.0.1", Endpoints.parse(address).getPort()));
            host.shareLog(directory);
            for (String name : GROUPS) {
                var machine = new ListMachine();
                machines.put(name, machine);
                groups.put(
                        name,
                        host.start(
                                new RaftConfig(
                                        name,
                                        directory.resolve(name),
                                        address,
                                        addresses,
                                        new RaftConfig.Elections(500, 200),
                                        new RaftConfig.Log("segments", 64L << 20),
                                        RaftLimits.of(4_096, 1)),
                                machine));
            }
        }

        @Override
        public void close() {
            host.close();
        }
    }

    /** Starts the hosts, then raises the election timeout so that a busy machine causes no elections. */
    private List<Host> start() {
        List<Host> hosts = addresses.stream().map(Host::new).toList();
        GROUPS.forEach(name -> leader(hosts, name));
        hosts.forEach(host -> host.groups
                .values()
                .forEach(group -> Objects.requireNonNull(((JRaftGroup) group).node())
                        .getOptions()
                        .setElectionTimeoutMs(CALM_MILLIS)));
        return hosts;
    }

    private static RaftGroup leader(List<Host> hosts, String name) {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> hosts.stream()
                                .map(host -> host.groups.get(name))
                                .filter(group -> group.leadership().isLeader())
                                .findFirst()
                                .orElse(null),
                        group -> group != null);
    }

    @Test
    void a_replica_could_still_be_admitted_while_its_host_closes_the_other_groups() {
        List<Host> hosts = start();
        RaftGroup last = leader(hosts, "g2");
        Host closing = hosts.stream()
                .filter(host -> host.groups.containsValue(last))
                .findAny()
                .orElseThrow();
        JRaftGroup second = (JRaftGroup) Objects.requireNonNull(closing.groups.get("g1"));
        CompletableFuture<?> closed;
        try {
            // The last group cannot step down meanwhile.
            synchronized (Objects.requireNonNull(closing.machines.get("g2"))) {
                closed = CompletableFuture.runAsync(closing::close);
                await().atMost(TIMEOUT).until(() -> second.node() == null);

                assertThat(NodeManager.getInstance().serverExists(Endpoints.parse(second.self())))
                        .isTrue();
            }
            assertThat(closed).succeedsWithin(TIMEOUT);
        } finally {
            hosts.stream().filter(host -> !host.equals(closing)).forEach(Host::close);
        }
    }

    @Test
    void all_groups_keep_what_was_acknowledged_and_their_order() throws Exception {
        List<Host> hosts = start();
        for (long wave = 0; wave < WAVES; wave++) {
            List<CompletableFuture<TestCluster.Outcome>> outcomes = new ArrayList<>();
            for (long i = 0; i < WAVE; i++) {
                for (String name : GROUPS) {
                    outcomes.add(TestCluster.propose(leader(hosts, name), wave * WAVE + i));
                }
            }
            for (CompletableFuture<TestCluster.Outcome> outcome : outcomes) {
                assertThat(outcome.get(30, TimeUnit.SECONDS).failure()).isNull();
            }
        }
        awaitAll(hosts);
        hosts.forEach(Host::close);
        try (Stream<Path> files = Files.walk(root)) {
            assertThat(files.filter(file -> file.toString().contains("/journal/")
                            && file.toString().endsWith(".log")))
                    .as("they were synced at once")
                    .isNotEmpty();
        }
        List<Host> again = start();
        awaitAll(again);
        again.forEach(Host::close);
    }

    private static void awaitAll(List<Host> hosts) {
        List<Long> expected = LongStream.range(0, (long) WAVES * WAVE).boxed().toList();
        for (Host host : hosts) {
            host.machines.forEach((name, machine) -> await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(machine.values()).as(name).isEqualTo(expected)));
        }
    }
}
