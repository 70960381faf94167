package dev.balsa.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Response;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Two-phase commit, session recovery and the controllers together, under crashes, partitions and message loss. Proxies
 * move tokens between sets in three groups while the cluster is resharded to two. {@code -Dbalsa.seed=N} replays a run.
 */
class ClusterSimulationTest {
    private static final Long ONLY = Long.getLong("balsa.seed");
    private static final int SEEDS = ONLY != null ? 1 : Integer.getInteger("balsa.seeds", 20);
    private static final int FAULT_MILLIS = 2_000;
    private static final int SETTLE_MAX_MILLIS = 20_000;
    /** One set in each group. */
    private static final List<String> SETS = List.of("f", "c", "a");
    private static final List<String> TOKENS = List.of("t1", "t2", "t3", "t4");

    @TempDir
    Path directory;

    private final ExecutorService background = Executors.newSingleThreadExecutor();
    private final Logger log = (Logger) LoggerFactory.getLogger("dev.balsa.node");

    private record Totals(int transfers, int audits, int recoveries) {}

    @BeforeEach
    void quiet() {
        log.setLevel(Level.ERROR);
    }

    @AfterEach
    void end() {
        log.setLevel(null);
        background.shutdownNow();
    }

    @Test
    void no_token_is_lost_no_write_runs_twice_and_resharding_completes() {
        long first = ONLY != null ? ONLY : 1;
        List<Totals> runs = LongStream.range(first, first + SEEDS).mapToObj(seed -> run(seed, true)).toList();
        assertThat(runs.stream().mapToInt(Totals::transfers).sum()).isGreaterThanOrEqualTo(SEEDS - 1);
        assertThat(runs.stream().mapToInt(Totals::audits).sum()).isGreaterThanOrEqualTo(SEEDS - 1);
        assertThat(runs.stream().mapToInt(Totals::recoveries).sum()).isGreaterThanOrEqualTo(SEEDS - 1);
    }

    @Test
    void the_same_seed_is_the_same_run() {
        assertThat(run(7, true)).isEqualTo(run(7, true));
    }

    @Test
    void a_cluster_without_transaction_recovery_keeps_orphaned_locks() {
        assertThatThrownBy(() -> LongStream.rangeClosed(1, 10).forEach(seed -> run(seed, false)))
                .hasMessageContaining("settled");
    }

    private Totals run(long seed, boolean recovers) {
        try (Run run = new Run(new Random(seed), recovers)) {
            return run.execute();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("again with -Dbalsa.seed=" + seed + ": " + e.getMessage(), e);
        }
    }

    private final class Run implements AutoCloseable {
        private final Random random;
        private final boolean recovers;
        private final List<SimulatedGroup> groups;
        private final LeaderTable leaders;
        private final SimulatedNetwork network;
        private final SimulatedSession session;
        private final List<SimulatedNode> nodes = new ArrayList<>();
        private final List<SimulatedProxy> proxies = new ArrayList<>();
        private final List<RespReply> audits = new ArrayList<>();
        private int transfers;

        Run(Random random, boolean recovers) {
            this.random = random;
            this.recovers = recovers;
            ClusterMap.Node member = new ClusterMap.Node("a".repeat(40), "host", 1, 2, 3);
            List<ClusterMap.Group> rows = IntStream.range(0, 3).mapToObj(id -> new ClusterMap.Group(id,
                    List.of(new SlotRange(id * Slots.COUNT / 3, (id + 1) * Slots.COUNT / 3 - 1)), List.of(member.id())))
                    .toList();
            groups = rows.stream().map(row -> new SimulatedGroup(row, random, directory, background, 3)).toList();
            leaders = new LeaderTable(new ClusterMap(1, List.of(member), rows));
            network = new SimulatedNetwork(random, groups);
            session = new SimulatedSession(network, random);
            for (int i = 0; i < 3; i++) {
                nodes.add(new SimulatedNode(replicasOf(i), network, leaders, recovers));
                proxies.add(new SimulatedProxy(network, leaders, random));
            }
        }

        private List<SimulatedReplica> replicasOf(int node) {
            return groups.stream().map(group -> group.replicas().get(node)).toList();
        }

        Totals execute() {
            call(0, RequestBytes.request(RequestBytes.words("SADD", SETS.getFirst(), TOKENS)));
            Args reshard = InternalCommand.SET_SPEC.args(ClusterSpec.NONE.withGroupCount(2, List.of(0, 1, 2))
                    .toBytes());
            network.schedule(random.nextInt(FAULT_MILLIS), () -> network.send(0, reshard, _ -> {}));
            for (int millis = 0; millis < FAULT_MILLIS; millis++) {
                operate();
                millisecond();
            }
            network.heal();
            call(0, reshard);
            for (int millis = 0; millis < SETTLE_MAX_MILLIS && !(millis > 500 && isSettled()); millis++) {
                millisecond();
            }
            assertThat(isSettled()).as("the cluster has settled").isTrue();
            audits.forEach(audit -> assertThat(members(audit)).containsExactlyInAnyOrderElementsOf(TOKENS));
            assertThat(SETS.stream().flatMap(key -> members(call(groupOf(key), Args.of("SMEMBERS", key)))))
                    .containsExactlyInAnyOrderElementsOf(TOKENS);
            assertThat(session.replies())
                    .isEqualTo(IntStream.rangeClosed(1, session.replies().size()).mapToObj(n -> ":" + n).toList());
            return new Totals(transfers, audits.size(), session.recoveries());
        }

        private int groupOf(String key) {
            return leaders.owners().actual().groupOf(key.getBytes(StandardCharsets.US_ASCII));
        }

        private static Stream<String> members(RespReply reply) {
            return ((RespReply.Array) reply).items().stream().map(member -> ((RespReply.Bulk) member).text());
        }

        private void operate() {
            if (random.nextInt(150) == 0) {
                SimulatedGroup victim = groups.get(random.nextInt(groups.size()));
                victim.disturb();
                network.schedule(random.nextInt(200), victim::heal);
            }
            int any = random.nextInt(proxies.size());
            if (random.nextInt(150) == 0) {
                proxies.set(any, new SimulatedProxy(network, leaders, random)).crash();
            } else if (!proxies.get(any).isBusy() && random.nextInt(4) == 0) {
                proxies.get(any).run(RequestBytes.request(RequestBytes.words("SUNION", SETS)), audits::add);
            } else if (!proxies.get(any).isBusy()) {
                proxies.get(any).run(Args.of("SMOVE", pick(SETS), pick(SETS), pick(TOKENS)),
                        moved -> transfers += (int) ((RespReply.Int) moved).value());
            }
            if (!session.isBusy()) {
                session.next();
            }
        }

        private String pick(List<String> from) {
            return from.get(random.nextInt(from.size()));
        }

        private void millisecond() {
            network.millisecond();
            for (int i = 0; i < nodes.size(); i++) {
                if (!nodes.get(i).runsOn(replicasOf(i))) {
                    nodes.set(i, new SimulatedNode(replicasOf(i), network, leaders, recovers)).close();
                }
                nodes.get(i).millisecond();
            }
        }

        private boolean isSettled() {
            return !session.isBusy() && proxies.stream().noneMatch(SimulatedProxy::isBusy)
                    && leaders.map().groups().size() == 2
                    && replicasOf(0).stream().map(replica -> replica.group().state())
                            .allMatch(state -> state.transactions().isEmpty() && state.cluster().groups().isDone());
        }

        /** Retries an idempotent command until it has a reply. */
        private RespReply call(int group, Args command) {
            String failure = "";
            for (int attempt = 0; attempt < 100; attempt++) {
                CompletableFuture<Response> response = new CompletableFuture<>();
                network.send(group, command, response::complete);
                while (!response.isDone()) {
                    millisecond();
                }
                if (response.resultNow() instanceof Response.Reply(byte[] bytes) && bytes[0] != '-') {
                    return RespReply.parse(bytes);
                }
                failure = String.valueOf(response.resultNow().failure());
            }
            throw new AssertionError("no reply to " + command.text(0) + ": " + failure);
        }

        @Override
        public void close() {
            nodes.forEach(SimulatedNode::close);
            groups.forEach(SimulatedGroup::close);
        }
    }
}
