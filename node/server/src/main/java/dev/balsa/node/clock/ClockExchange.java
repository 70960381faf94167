package dev.balsa.node.clock;

import dev.balsa.node.replica.LogRewind;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Reads the clocks of other nodes with TIME, and has the {@link ClusterClock} vote on them. Thread-safe. */
public final class ClockExchange {
    public static final int TICK_MILLIS = 250;

    /** While the clocks agree, only every fourth tick reads them. */
    private static final int QUIET_TICKS = 4;
    /** Bounds the traffic of a large cluster, in which a node asks those that follow it in the map. */
    private static final int OTHERS_MAX = 6;

    private static final Args TIME = Args.of("TIME");

    private final ClusterClock clock;
    private final ReplicaRegistry groups;
    private final String self;
    private final Supplier<ClusterMap> map;
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private long ticks;

    /** @param self the ID of this node */
    public ClockExchange(ReplicaRegistry groups, String self, Supplier<ClusterMap> map) {
        this.clock = new ClusterClock(System::currentTimeMillis, System::nanoTime);
        this.groups = groups;
        this.self = self;
        this.map = map;
        vote();
    }

    public ClusterClock clock() {
        return clock;
    }

    /**
     * Called every {@link #TICK_MILLIS}.
     *
     * @param ask sends a request to a cluster address, without backoff
     */
    public synchronized void tick(BiFunction<String, Args, CompletableFuture<byte[]>> ask) {
        if (ticks++ % QUIET_TICKS != 0 && clock.isConfirmed() && !clock.isDisputed()) {
            return;
        }
        for (String address : others()) {
            if (inFlight.add(address)) {
                long askedAt = clock.monotonicMillis();
                var _ = ask.apply(address, TIME)
                        .whenComplete((_, _) -> inFlight.remove(address))
                        .thenAccept(reply -> onReply(address, reply, askedAt));
            }
        }
        vote();
        groups.stream().filter(group -> leadMillis(group) > 0).forEach(Replica::clockChanged);
    }

    private void onReply(String address, byte[] reply, long askedAt) {
        if (RespReply.parse(reply) instanceof RespReply.Array(List<RespReply> parts)
                && parts.getFirst() instanceof RespReply.Bulk seconds
                && parts.getLast() instanceof RespReply.Bulk micros) {
            clock.record(
                    address, Long.parseLong(seconds.text()) * 1000 + Long.parseLong(micros.text()) / 1000, askedAt);
            vote();
        }
    }

    private void vote() {
        if (clock.vote(others())) {
            groups.forEach(Replica::clockChanged);
        }
    }

    private List<String> others() {
        List<ClusterMap.Node> nodes = map.get().nodes();
        int own = nodes.stream().map(ClusterMap.Node::id).toList().indexOf(self);
        return IntStream.rangeClosed(1, nodes.size())
                .mapToObj(i -> nodes.get((own + i) % nodes.size()))
                .filter(node -> !node.id().equals(self) && node.clusterPort() != 0)
                .limit(OTHERS_MAX)
                .map(ClusterMap.Node::clusterAddress)
                .toList();
    }

    /** Returns how far the log time of a group that this node leads is ahead of the clocks; 0 if none needs a rewind. */
    public long logLeadMillis() {
        return groups.stream().mapToLong(this::leadMillis).max().orElse(0);
    }

    private long leadMillis(Replica group) {
        long lead = group.stats().logMillis() - clock.latestMillis();
        return lead > LogRewind.LEAD_MAX_MILLIS && group.isLeader() ? lead : 0;
    }
}
