package dev.balsa.node.controller.balance;

import dev.balsa.node.cluster.Placement;
import dev.balsa.node.controller.ClusterClient;
import dev.balsa.node.controller.Controller;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.NodeStatusClient;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.ReplicaStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.log.Feature;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the load of all groups, and applies the remedy of {@link BalancePlanner} when an imbalance has lasted. The
 * controller runs on the leader of the metadata group, and a new leader starts counting again.
 */
public final class LoadBalancer implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(LoadBalancer.class);
    private static final String STEP = "load balancing";
    private static final int ROUNDS_BETWEEN_MAX = 10;
    /** A slot with a larger share of a group's load would be just as hot in any other group. */
    private static final double ONE_SLOT_MAX = 0.5;

    private final MetadataStore metadata;
    private final ClusterClient cluster;
    private final NodeStatusClient nodes;
    private final LongSupplier afterSeconds;
    private final ImbalanceTimer timeout = new ImbalanceTimer();
    private Map<String, NodeStatus> before = Map.of();
    private volatile String next = "";
    private int rounds;

    /** A change, and its description for operators. */
    private record Move(String what, Action action) {}

    @FunctionalInterface
    private interface Action {
        /** Returns false after a conflict with another change. */
        boolean run() throws IOException, InterruptedException;
    }

    /** @param afterSeconds how long an imbalance must last before replicas or slots move; 0 disables load balancing */
    public LoadBalancer(MetadataStore metadata, NodeStatusClient nodes, LongSupplier afterSeconds) {
        this.metadata = metadata;
        this.cluster = metadata.cluster();
        this.nodes = nodes;
        this.afterSeconds = afterSeconds;
    }

    /**
     * Returns the next change or the reason for none; empty while the controller is idle. May be called on any thread.
     */
    public String next() {
        return next;
    }

    @Override
    public List<Step> reconcile(long nowMillis) {
        long after = afterSeconds.getAsLong();
        ClusterMap map = cluster.leaders().map();
        boolean choice = map.groups().size() > 1 && map.nodes().getFirst().clusterPort() != 0;
        if (after == 0 || !choice || !metadata.isLeader()) {
            return List.of(new Step(STEP, this::reset));
        }
        if (++rounds < Math.clamp(after / ROUNDS_BETWEEN_MAX, 1, ROUNDS_BETWEEN_MAX)) {
            return List.of();
        }
        rounds = 0;
        return List.of(cluster.scheduler().step(STEP, () -> {
            try {
                next = step(cluster.await(metadata.replica().between(ReplicaState::cluster)), after, nowMillis);
            } catch (IOException e) {
                next = waits(String.valueOf(e.getMessage()));
            }
        }));
    }

    private CompletableFuture<?> reset() {
        before = Map.of();
        timeout.interrupted();
        next = "";
        return CompletableFuture.completedFuture(true);
    }

    private String waits(String why) {
        timeout.interrupted();
        return "waiting: " + why;
    }

    private String step(ClusterMetadata state, long after, long nowMillis) throws IOException, InterruptedException {
        ClusterMap map = metadata.map(state);
        ClusterSpec plan = state.groups();
        Map<String, NodeStatus> now = nodes.status(map.nodes());
        Map<Integer, Load> loads = Load.between(before, now);
        before = now;
        loads.keySet().retainAll(map.groups().stream().map(ClusterMap.Group::id).toList());
        String obstacle = plan.isDone() ? obstacle(map, now) : "the number of groups is changing";
        if (!obstacle.isEmpty()) {
            return waits(obstacle);
        }
        if (loads.size() < map.groups().size() || plan.policy().balance() == PlacementPolicy.Balance.OFF) {
            timeout.interrupted();
            return "";
        }
        Map<String, String> zones = Placement.zones(map, nodes.zones(map));
        Remedy remedy = new BalancePlanner(map, plan.policy(), loads, zones).remedy();
        long left = timeout.left(remedy, TimeUnit.MILLISECONDS.toSeconds(nowMillis), after);
        Move move = switch (remedy) {
            case Remedy.None _ -> null;
            case Remedy.Lead lead ->
                new Move(
                        "transfer leadership of group " + lead.group() + " to " + map.name(lead.node()),
                        () -> metadata.compareAndSet(plan.with(plan.policy().choose(lead.group(), lead.node()))));
            case Remedy.Swap swap -> swap(swap, map, loads, now);
            case Remedy.Shed shed -> shed(shed, map, loads);
        };
        if (move == null) {
            return remedy.why();
        }
        if (left == 0 && move.action.run()) {
            timeout.tried();
            LOG.info("{}: {}", remedy.why(), move.what);
        }
        return remedy.why() + ": " + move.what + (left == 0 ? "" : " in " + left + " s");
    }

    /** Returns the reason why nothing may be moved now, or an empty string. */
    private static String obstacle(ClusterMap map, Map<String, NodeStatus> now) {
        for (ClusterMap.Node node : map.nodes()) {
            NodeStatus status = now.get(node.id());
            String name = map.name(node.id());
            if (status == null || !status.knownVersion().supports(Feature.CLUSTER_CHANGES)) {
                return status == null ? name + " does not answer" : name + " has an older release or cluster version";
            }
            if (!status.moving().isEmpty()) {
                return "slots are moving";
            }
            for (ReplicaStatus group : status.groups()) {
                ClusterMap.Group row = map.group(group.id());
                long current = 1
                        + group.followers().stream()
                                .filter(ReplicaStatus.Follower::isUpToDate)
                                .count();
                if (row != null && group.isLeader() && current != row.members().size()) {
                    return "not all members of group " + row.id() + " are up to date";
                }
            }
        }
        return "";
    }

    private Move swap(Remedy.Swap swap, ClusterMap map, Map<Integer, Load> loads, Map<String, NodeStatus> now)
            throws IOException {
        Map<String, Integer> coming = Map.of(swap.other(), swap.large(), swap.full(), swap.small());
        for (Map.Entry<String, Integer> gets : coming.entrySet()) {
            if (Objects.requireNonNull(now.get(gets.getKey())).freeBytes()
                    < Objects.requireNonNull(loads.get(gets.getValue())).bytes()) {
                throw new IOException(swap.why() + ", and " + map.name(gets.getKey())
                        + " has too little free memory for group " + gets.getValue());
            }
        }
        List<ClusterMap.Group> rows = map.groups().stream()
                .map(row -> row.id() == swap.large()
                        ? BalancePlanner.exchanged(row, swap.full(), swap.other())
                        : row.id() == swap.small() ? BalancePlanner.exchanged(row, swap.other(), swap.full()) : row)
                .toList();
        return new Move(
                map.name(swap.full()) + " swaps its replica of group " + swap.large() + " with the replica of group "
                        + swap.small() + " on " + map.name(swap.other()),
                () -> metadata.compareAndSetMap(map.withGroups(rows)));
    }

    private Move shed(Remedy.Shed shed, ClusterMap map, Map<Integer, Load> loads)
            throws IOException, InterruptedException {
        ClusterMap.Node leader = Objects.requireNonNull(
                map.node(Objects.requireNonNull(loads.get(shed.source())).leader()));
        SlotHeat heat = RecordCodec.read(
                SlotHeat.class,
                nodes.ask(leader, InternalCommand.HEAT.args(shed.source(), Math.round(shed.share() * 100))));
        BitSet slots = heat.slots();
        if (heat.percent() > ONE_SLOT_MAX * 100) {
            throw new IOException(shed.why() + ", and slot " + heat.hottest() + " accounts for "
                    + heat.percent() + " % of that"
                    + (heat.key().isEmpty() ? "" : ", for example the key " + heat.key())
                    + ": moving it would not help");
        }
        String refusal = slots.isEmpty()
                ? "the load does not come from its keys"
                // A migration ends the slot keys of the feed, so only an operator may start one.
                : cluster.policy().hasFeed()
                        ? "slots do not migrate automatically while the change feed is enabled"
                        : cluster.policy().refusal();
        if (!refusal.isEmpty()) {
            throw new IOException(shed.why() + ", and " + refusal);
        }
        return new Move("move " + slots.cardinality() + " of its slots to group " + shed.target(), () -> {
            cluster.requestMigration(Objects.requireNonNull(map.group(shed.source())), shed.target(), slots);
            return true;
        });
    }
}
