package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.BlockDisk;
import dev.balsa.chaos.cluster.Clocks;
import dev.balsa.chaos.cluster.Network;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.cluster.TierFiles;
import dev.balsa.chaos.cluster.Tiers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The resources that faults act on.
 *
 * @param network null if network namespaces are unavailable
 * @param disks the nodes' disks, in node order; empty if unavailable
 * @param tiers the nodes' disk tiers; null if they have none
 * @param clocks the nodes' clocks; null if they cannot be set
 * @param tripwires the directory in which processes check for tripwire files
 */
public record Arena(
        TestCluster cluster,
        @Nullable Network network,
        List<BlockDisk> disks,
        @Nullable Tiers tiers,
        @Nullable Clocks clocks,
        Connections connections,
        Path tripwires) {
    /** All client connections. */
    public interface Connections {
        /** Closes the connections, regardless of requests in flight. */
        void cut();

        /** Makes each client send part of its next command and then disconnect. */
        void cutWithinCommands();
    }

    private static final long SERVE_MAX_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long PROBE_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Returns the network. Only for faults that declare that they need it. */
    Network wires() {
        if (network == null) {
            throw new IllegalStateException("network faults are unavailable");
        }
        return network;
    }

    String needsNetwork() {
        return network == null ? "needs root, iproute2 and iptables for network namespaces" : "";
    }

    String needsDisks() {
        return disks.isEmpty() ? "needs root, mkfs.ext4 and loop devices for disks" : "";
    }

    String needsTiers() {
        return tiers == null ? "needs --tier" : "";
    }

    String needsTierDisks() {
        return tiers == null ? needsTiers() : needsDisks();
    }

    String needsClocks() {
        if (clocks != null) {
            return "";
        }
        String elsewhere = needsFiles();
        return elsewhere.isEmpty() ? "needs libfaketime (Debian: apt-get install libfaketime)" : elsewhere;
    }

    /** Returns why the nodes' files are inaccessible, or an empty string. */
    String needsFiles() {
        return cluster.nodes().stream().allMatch(NodeProcess::isHere) ? "" : "needs nodes that are local processes";
    }

    /** Sets a node's clock offset. Only for faults that declare that they need clocks. */
    void setClock(NodeProcess node, long offsetMillis) throws IOException {
        if (clocks == null) {
            throw new IllegalStateException("clock faults are unavailable");
        }
        clocks.set(node, offsetMillis);
    }

    /** Returns a node's disk. Only for faults that declare that they need disks. */
    BlockDisk disk(NodeProcess node) {
        return disks.get(node.number() - 1);
    }

    /** Returns the disk of a node's tier. Only for faults that declare that they need such disks. */
    BlockDisk tierDisk(NodeProcess node) {
        return Objects.requireNonNull(tiers).disks().get(node.number() - 1);
    }

    /** Returns the files of a node's tier. Only for faults that declare that they need them. */
    TierFiles tierFiles(NodeProcess node) {
        return Objects.requireNonNull(tiers).files(node);
    }

    int size() {
        return cluster.nodes().size();
    }

    /** Returns the size of a majority. */
    int majority() {
        return size() / 2 + 1;
    }

    List<NodeProcess> alive() {
        return cluster.nodes().stream().filter(NodeProcess::isAlive).toList();
    }

    NodeProcess any(Random random) {
        return cluster.nodes().get(random.nextInt(size()));
    }

    /** The leader of slot 0, or any node if none is known. */
    NodeProcess leader(Random random) {
        int leader = cluster.leader();
        return leader > 0 ? cluster.node(leader) : any(random);
    }

    /** The leader, a random node or all nodes. */
    List<NodeProcess> leaderAnyOrAll(Random random) {
        return switch (random.nextInt(3)) {
            case 0 -> List.of(leader(random));
            case 1 -> List.of(any(random));
            default -> cluster.nodes();
        };
    }

    /** All nodes in a random order. */
    List<NodeProcess> shuffled(Random random) {
        List<NodeProcess> all = new ArrayList<>(cluster.nodes());
        Collections.shuffle(all, random);
        return all;
    }

    /** Starts all processes that are not running. */
    void startAll() throws IOException {
        cluster.startAll();
    }

    boolean serves(NodeProcess node) {
        return node.isAlive() && TestCluster.serves(node);
    }

    /** Sleeps for 100 ms. */
    void rest() throws InterruptedException {
        Thread.sleep(Duration.ofMillis(100));
    }

    /**
     * Waits until every node has applied all that any node had applied at the previous poll. One node can then safely
     * lose its data.
     *
     * @return false on timeout
     */
    public boolean awaitWhole(int seconds) throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        List<Long> target = List.of();
        do {
            List<List<Long>> all =
                    cluster.nodes().stream().map(TestCluster::applied).toList();
            if (reached(all, target)) {
                return true;
            }
            if (all.stream().noneMatch(List::isEmpty)) {
                target = maximum(all);
            }
            rest();
        } while (System.nanoTime() < until);
        return false;
    }

    private static boolean reached(List<List<Long>> all, List<Long> target) {
        return !target.isEmpty()
                && all.stream()
                        .allMatch(applied -> applied.size() == target.size()
                                && IntStream.range(0, target.size()).allMatch(i -> applied.get(i) >= target.get(i)));
    }

    /**
     * Waits until every group has a leader that has replayed its log, or until the timeout. It then waits briefly for a
     * node to serve: under a load of transactions, the probe may not get all slots for minutes.
     */
    public void awaitLeaders(int seconds) throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (!cluster.hasAllLeaders() && System.nanoTime() < until) {
            rest();
        }
        Map<String, Long> logEnds = cluster.indexesOfLeaders("last");
        while (!haveLeadersApplied(logEnds) && System.nanoTime() < until) {
            rest();
        }
        long probeUntil = System.nanoTime() + PROBE_MAX_NANOS;
        while (cluster.nodes().stream().noneMatch(node -> System.nanoTime() > probeUntil || serves(node))) {
            rest();
        }
    }

    private boolean haveLeadersApplied(Map<String, Long> indexes) {
        return cluster.indexesOfLeaders("applied").entrySet().stream()
                .allMatch(group -> group.getValue() >= indexes.getOrDefault(group.getKey(), 0L));
    }

    private static List<Long> maximum(List<List<Long>> all) {
        int groups = all.stream().mapToInt(List::size).min().orElse(0);
        return IntStream.range(0, groups)
                .mapToObj(i ->
                        all.stream().mapToLong(applied -> applied.get(i)).max().orElse(0))
                .toList();
    }

    /** Waits until every node serves, for at most 20 s, because another fault may keep a node down. */
    void awaitAllServe() throws InterruptedException {
        long until = System.nanoTime() + SERVE_MAX_NANOS;
        while (!cluster.nodes().stream().allMatch(this::serves) && System.nanoTime() < until) {
            rest();
        }
    }
}
