package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.cluster.LeaderUpdates;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.cluster.PreferredLeaders;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Seed;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Simulates a hundred nodes and a thousand three-member groups in virtual time, to measure how the production classes
 * spread topology changes and at what cost. The groups do not run: a replica knows its leader and slots immediately. A
 * message takes one millisecond, and a node sends one gigabit per second.
 * Prints the numbers in docs/design/controllers.md.
 */
@Nightly
class HundredNodesTest {
    private static final int NODES = 100;
    private static final int GROUPS = 1_000;
    private static final PlacementPolicy.Spread THREE = new PlacementPolicy.Spread(3, "");
    private static final int BYTES_PER_MILLI = 125_000;
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Random random = new Random(Seed.of(HundredNodesTest.class));
    private final EmbeddedChannel network = new EmbeddedChannel();
    private final Map<String, Member> members = new HashMap<>();
    private final List<Member> all = new ArrayList<>();
    private long nowMillis;
    private long messages;
    private long bytes;

    private final class Member {
        final ClusterMap.Node node;
        final LeaderTable leaders;
        final RemoteGroups elsewhere;
        final int phase = random.nextInt(1_000);

        Member(ClusterMap.Node node, byte[] map) {
            this.node = node;
            leaders = new LeaderTable(ClusterMapCodec.decode(map));
            elsewhere = new RemoteGroups(node.id(), leaders, HundredNodesTest.this::ask, network.eventLoop());
        }
    }

    private CompletableFuture<byte[]> ask(String address, Args question) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        later(1, () -> {
            Member asked = Objects.requireNonNull(members.get(address));
            RespWriter reply = new RespWriter(256);
            LeaderUpdates.answer(question, asked.leaders, asked.node.id(), reply);
            messages += 2;
            bytes += question.end() - question.start() + reply.length();
            later(1, () -> answer.complete(reply.copy()));
        });
        return answer;
    }

    private void later(long millis, Runnable task) {
        var _ = network.eventLoop().schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    /**
     * Advances time until the condition holds, checking every {@code step} milliseconds. Returns the elapsed
     * milliseconds.
     */
    private long until(int step, BooleanSupplier done) {
        long began = nowMillis;
        while (!done.getAsBoolean()) {
            assertThat(nowMillis - began).isLessThan(TIMEOUT_MILLIS);
            for (int i = 0; i < step; i++) {
                nowMillis++;
                all.stream().filter(one -> nowMillis % 1_000 == one.phase).forEach(one -> one.elsewhere.tick(Map.of()));
                network.advanceTimeBy(1, TimeUnit.MILLISECONDS);
                network.runScheduledPendingTasks();
            }
        }
        return nowMillis - began;
    }

    private static ClusterMap.Node node(int number) {
        return new ClusterMap.Node(
                String.format(Locale.ROOT, "%040x", number), "db" + number + ".example.com", 6379, 6479, 16379);
    }

    private static Map<String, String> zones(ClusterMap map) {
        Map<String, String> zones = new HashMap<>();
        map.nodes().forEach(node -> zones.put(node.id(), "zone " + zones.size() % 3));
        return zones;
    }

    private static ClusterMap placed(ClusterMap map) {
        return new ClusterMap(map.epoch() + 1, map.nodes(), Placement.of(map, THREE, zones(map)));
    }

    private List<Member> replicas(ClusterMap.Group group) {
        return all.stream()
                .filter(one -> group.members().contains(one.node.id()))
                .toList();
    }

    private static long usedBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Test
    void all_know_all_in_seconds_and_a_node_asks_no_more_than_in_a_small_cluster() {
        network.freezeTime();
        long began = System.nanoTime();
        ClusterMap map = placed(new ClusterMap(
                1,
                IntStream.range(0, NODES).mapToObj(HundredNodesTest::node).toList(),
                IntStream.range(0, GROUPS)
                        .mapToObj(id -> new ClusterMap.Group(
                                id,
                                List.of(new SlotRange(id * Slots.COUNT / GROUPS, (id + 1) * Slots.COUNT / GROUPS - 1)),
                                List.of()))
                        .toList()));
        byte[] encoded = ClusterMapCodec.encode(map);
        System.out.printf(
                Locale.ROOT,
                "all replicas are placed in %d ms; the map has %d bytes%n",
                (System.nanoTime() - began) / 1_000_000,
                encoded.length);
        long before = usedBytes();
        map.nodes().forEach(node -> all.add(new Member(node, encoded)));
        all.forEach(one -> members.put(one.node.clusterAddress(), one));
        for (ClusterMap.Group group : map.groups()) {
            String leader = Objects.requireNonNull(map.node(PreferredLeaders.of(map, group, PlacementPolicy.NONE)))
                    .raftAddress();
            replicas(group).forEach(one -> one.leaders.onLeader(group.id(), 1, leader));
        }
        long known = until(
                100,
                () -> all.stream()
                        .allMatch(one ->
                                IntStream.range(0, GROUPS).allMatch(group -> one.leaders.leader(group) != null)));
        System.out.printf(
                Locale.ROOT,
                "every node knows every leader %d ms after the start, and keeps %d KB%n",
                known,
                (usedBytes() - before) / NODES >> 10);
        assertThat(known).isLessThanOrEqualTo(1_100);

        idle();
        failover(map.groups().get(1 + random.nextInt(GROUPS - 1)));
        move(map);
        join(map);
    }

    private void idle() {
        long from = nowMillis + 1_000;
        long _ = until(100, () -> nowMillis >= from);
        messages = 0;
        bytes = 0;
        long _ = until(100, () -> nowMillis >= from + 10_000);
        System.out.printf(
                Locale.ROOT,
                "idle, a node sends %d messages and %d bytes a second%n",
                messages / 10 / NODES,
                bytes / 10 / NODES);
        assertThat(messages / 10 / NODES).isLessThanOrEqualTo(16);
    }

    private void failover(ClusterMap.Group group) {
        List<Member> replicas = replicas(group);
        ClusterMap.Node old = Objects.requireNonNull(replicas.getFirst().leaders.leader(group.id()));
        ClusterMap.Node next = replicas.stream()
                .map(one -> one.node)
                .filter(node -> !node.equals(old))
                .findFirst()
                .orElseThrow();
        replicas.forEach(one -> one.leaders.onLeader(group.id(), 2, next.raftAddress()));
        Member asking =
                all.stream().filter(one -> !replicas.contains(one)).findFirst().orElseThrow();
        asking.elsewhere.wanted(group.id(), old.clusterAddress());
        long one = until(1, () -> next.equals(asking.leaders.leader(group.id())));
        long others =
                one + until(100, () -> all.stream().allMatch(each -> next.equals(each.leaders.leader(group.id()))));
        System.out.printf(
                Locale.ROOT,
                "a new leader is known after %d ms to a node that needs it, after %d ms to all%n",
                one,
                others);
        assertThat(one).isLessThan(100);
    }

    private void move(ClusterMap map) {
        ClusterMap.Group source = map.groups().get(1);
        ClusterMap.Group target = map.groups().get(GROUPS - 1);
        BitSet slots = source.slotSet();
        int slot = slots.nextSetBit(0);
        Member sender = replicas(source).getFirst();
        sender.leaders.owners().moved(slots, target.id(), 1);
        replicas(target).forEach(one -> one.leaders.owners().moved(slots, target.id(), 1));
        Member asking = all.stream()
                .filter(one -> one.leaders.owners().stamp() == 0)
                .findFirst()
                .orElseThrow();
        asking.elsewhere.slotsDiffer(sender.node.clusterAddress());
        long one = until(1, () -> asking.leaders.owners().actual().groupOf(slot) == target.id());
        long others = one
                + until(
                        100,
                        () -> all.stream()
                                .allMatch(each -> each.leaders.owners().actual().groupOf(slot) == target.id()));
        System.out.printf(
                Locale.ROOT,
                "slots that have moved are found after %d ms by a node that needs them, after %d ms by all%n",
                one,
                others);
        assertThat(one).isLessThan(10);
    }

    /** The leader of the metadata group sends the entry to each node in turn, and then announces the commit. */
    private void join(ClusterMap map) {
        long began = System.nanoTime();
        ClusterMap next = placed(Placement.joined(map, node(NODES), THREE));
        long placing = (System.nanoTime() - began) / 1_000_000;
        byte[] entry = ClusterMapCodec.encode(next);
        Member newcomer = new Member(node(NODES), entry);
        members.put(newcomer.node.clusterAddress(), newcomer);
        long committed = (long) entry.length * (NODES / 2) / BYTES_PER_MILLI + 2;
        for (int i = 0; i < NODES; i++) {
            Member one = all.get(i);
            later(
                    Math.max(committed, (long) entry.length * i / BYTES_PER_MILLI) + 1,
                    () -> one.leaders.take(ClusterMapCodec.decode(entry)));
        }
        began = System.nanoTime();
        long agreed =
                until(1, () -> all.stream().allMatch(one -> one.leaders.map().epoch() == next.epoch()));
        long changed = IntStream.range(1, GROUPS)
                .filter(i -> !next.groups().get(i).equals(map.groups().get(i)))
                .count();
        System.out.printf(
                Locale.ROOT,
                "a node more: %d groups change, worked out in %d ms; the leader sends %d KB, all have the map after"
                        + " %d ms, and each takes %d us to read it%n",
                changed,
                placing,
                entry.length * NODES >> 10,
                agreed,
                (System.nanoTime() - began) / 1_000 / NODES);
        IntSummaryStatistics shares = next.nodes().stream()
                .mapToInt(node -> (int) next.groups().stream()
                        .filter(group -> group.members().contains(node.id()))
                        .count())
                .summaryStatistics();
        assertThat(shares.getMax() - shares.getMin()).isLessThanOrEqualTo(2);
        assertThat(changed).isLessThanOrEqualTo(shares.getMax());
    }
}
