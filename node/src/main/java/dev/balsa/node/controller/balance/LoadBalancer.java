package dev.balsa.node.controller.balance;

import dev.balsa.node.cluster.ClusterVersion;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.observe.AdminRow;
import dev.balsa.node.observe.StatusReply;
import dev.balsa.node.replica.HostedGroup;
import dev.balsa.node.reshard.Groups;
import dev.balsa.node.reshard.NodeStatusClient;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.raft.GroupStatus.Follower;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks all nodes what their groups have to do, and has {@link BalancePlanner}'s remedy applied when it is due. Works on
 * the node that leads the first group; the next one begins to count anew. Called by one thread; a step runs on another.
 */
public final class LoadBalancer {
    private static final Logger LOG = LoggerFactory.getLogger(LoadBalancer.class);
    private static final int LOOKS_BETWEEN_MAX = 10;
    /** A slot that makes more of a group's load is as hot wherever it goes. */
    private static final double ONE_SLOT_MAX = 0.5;

    private final HostedGroup first;
    private final Groups groups;
    private final NodeStatusClient nodes;
    private final LongSupplier afterSeconds;
    private final ImbalanceTimer timeout = new ImbalanceTimer();
    private Map<String, StatusReply> before = Map.of();
    private volatile boolean busy;
    private volatile String next = "";
    private int looks;

    /** What it would do, in a few words, and the doing. */
    private record Step(String what, Action action) {}

    @FunctionalInterface
    private interface Action {
        /** False: somebody else has changed the cluster meanwhile. */
        boolean run() throws IOException, InterruptedException;
    }

    /**
     * @param first the group that keeps map and wishes
     * @param afterSeconds how long load is uneven before replicas or slots move; 0: nothing ever moves for it
     */
    public LoadBalancer(HostedGroup first, Groups groups, NodeStatusClient nodes, LongSupplier afterSeconds) {
        this.first = first;
        this.groups = groups;
        this.nodes = nodes;
        this.afterSeconds = afterSeconds;
    }

    /** BALSA HEAT group percent: the hottest slot of a group here, and slots that make so much of its load. */
    public static AdminRow heatOf(List<HostedGroup> hosted) {
        return new AdminRow("balsa|heat", call -> {
            long id = call.args().number(2);
            double share = call.args().number(3) / 100.0;
            hosted.stream().filter(group -> group.spec().id() == id).findFirst().ifPresentOrElse(
                    group -> call.answerWith(group.between(_ -> group.load().heat(group.heldSlots(), share)),
                            (reply, heat) -> {
                                reply.map(4);
                                reply.entry("hottest", heat.hottest());
                                reply.entry("percent", Math.round(heat.share() * 100));
                                reply.entry("key", heat.key().replaceAll("[^!-~]", "?"));
                                reply.entry("slots", Slots.text(heat.slots()));
                            }),
                    () -> call.reply().error("ERR no replica of that group is here"));
        });
    }

    /** What it does next, or why nothing, in a sentence; empty: it does not look. Any thread may ask. */
    public String next() {
        return next;
    }

    /** Called about once a second. */
    public void reconcile() {
        long after = afterSeconds.getAsLong();
        ClusterMap map = groups.leaders().map();
        if (busy) {
            return;
        }
        boolean choice = map.groups().size() > 1 && map.nodes().getFirst().clusterPort() != 0;
        if (after == 0 || !choice || !first.raft().leadership().isLeader()) {
            before = Map.of();
            timeout.interrupted();
            next = "";
        } else if (++looks >= Math.clamp(after / LOOKS_BETWEEN_MAX, 1, LOOKS_BETWEEN_MAX)) {
            looks = 0;
            busy = true;
            Thread.ofVirtual().name("balsa-balance").start(() -> {
                try {
                    next = step(Groups.get(first.between(ReplicaState::cluster)), after);
                } catch (IOException | RuntimeException e) {
                    next = waits(String.valueOf(e.getMessage()));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } finally {
                    busy = false;
                }
            });
        }
    }

    private String waits(String why) {
        timeout.interrupted();
        return "waits: " + why;
    }

    private String step(ClusterMetadata state, long after) throws IOException, InterruptedException {
        ClusterMap map = groups.map(state);
        ClusterSpec plan = state.groups();
        Map<String, StatusReply> now = nodes.status(map.nodes());
        Map<Integer, Load> loads = Load.between(before, now);
        before = now;
        loads.keySet().retainAll(map.groups().stream().map(ClusterMap.Group::id).toList());
        String unrest = plan.isDone() ? unrest(map, now) : "the number of groups is changing";
        if (!unrest.isEmpty()) {
            return waits(unrest);
        }
        if (loads.size() < map.groups().size() || plan.policy().balance() == PlacementPolicy.Balance.OFF) {
            timeout.interrupted();
            return "";
        }
        Map<String, String> zones = Placement.zones(map, nodes.zones(map));
        Remedy remedy = new BalancePlanner(map, plan.policy(), loads, zones).remedy();
        long left = timeout.left(remedy, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime()), after);
        Step step = switch (remedy) {
            case Remedy.None _ -> null;
            case Remedy.Lead lead -> new Step(name(map, lead.node()) + " is to lead group " + lead.group(),
                    () -> groups.set(plan.with(plan.policy().choose(lead.group(), lead.node()))));
            case Remedy.Swap swap -> swap(swap, map, loads, now);
            case Remedy.Shed shed -> shed(shed, map, loads);
        };
        if (step == null) {
            return remedy.why();
        }
        if (left == 0 && step.action.run()) {
            timeout.tried();
            LOG.info("{}: {}", remedy.why(), step.what);
        }
        return remedy.why() + ": " + step.what + (left == 0 ? "" : " in " + left + " s");
    }

    private static String name(ClusterMap map, String node) {
        return "node " + (map.nodes().indexOf(map.node(node)) + 1);
    }

    /** Why nothing is to be moved now; empty: it may. */
    private static String unrest(ClusterMap map, Map<String, StatusReply> now) {
        for (ClusterMap.Node node : map.nodes()) {
            StatusReply status = now.get(node.id());
            String name = name(map, node.id());
            if (status == null || status.number("level") < ClusterVersion.RESHARDING) {
                return status == null ? name + " does not answer" : name + " has an older version or level";
            }
            if (!status.text("moving").isEmpty()) {
                return "slots are moving";
            }
            for (StatusReply group : status.list("groups")) {
                ClusterMap.Group row = map.group((int) group.number("id"));
                long current = 1 + group.list("followers").stream()
                        .filter(follower -> follower.number("alive") != 0 && follower.number("lag") <= Follower.LAG_MAX)
                        .count();
                if (row != null && group.text("role").equals("leader") && current != row.members().size()) {
                    return "not all members of group " + row.id() + " are up to date";
                }
            }
        }
        return "";
    }

    private Step swap(Remedy.Swap swap, ClusterMap map, Map<Integer, Load> loads, Map<String, StatusReply> now)
            throws IOException {
        Map<String, Integer> coming = Map.of(swap.other(), swap.large(), swap.full(), swap.small());
        for (Map.Entry<String, Integer> gets : coming.entrySet()) {
            if (Objects.requireNonNull(now.get(gets.getKey())).number("room-bytes")
                    < Objects.requireNonNull(loads.get(gets.getValue())).bytes()) {
                throw new IOException(swap.why() + ", and " + name(map, gets.getKey()) + " has no room for group "
                        + gets.getValue());
            }
        }
        List<ClusterMap.Group> rows = map.groups().stream()
                .map(row -> row.id() == swap.large() ? BalancePlanner.exchanged(row, swap.full(), swap.other())
                        : row.id() == swap.small() ? BalancePlanner.exchanged(row, swap.other(), swap.full()) : row)
                .toList();
        return new Step(name(map, swap.full()) + " gives its replica of group " + swap.large() + " for that of group "
                + swap.small() + " of " + name(map, swap.other()),
                () -> groups.follow(new ClusterMap(map.epoch(), map.nodes(), rows)));
    }

    private Step shed(Remedy.Shed shed, ClusterMap map, Map<Integer, Load> loads)
            throws IOException, InterruptedException {
        ClusterMap.Node leader =
                Objects.requireNonNull(map.node(Objects.requireNonNull(loads.get(shed.source())).leader()));
        StatusReply heat = Groups.get(nodes.ask(leader, Args.of("BALSA", "HEAT", Integer.toString(shed.source()),
                Long.toString(Math.round(shed.share() * 100)))));
        BitSet slots = Slots.parse(heat.text("slots"));
        if (heat.number("percent") > ONE_SLOT_MAX * 100) {
            throw new IOException(shed.why() + ", and slot " + heat.number("hottest") + " makes "
                    + heat.number("percent") + " % of that"
                    + (heat.text("key").isEmpty() ? "" : ", as with the key " + heat.text("key"))
                    + ": it would be as hot anywhere");
        }
        if (slots.isEmpty() || !groups.mayMove().getAsBoolean()) {
            throw new IOException(shed.why() + ", and " + (slots.isEmpty() ? "not for its keys" : Groups.MAY_NOT_MOVE));
        }
        return new Step(slots.cardinality() + " of its slots go to group " + shed.target(), () -> {
            groups.order(Objects.requireNonNull(map.group(shed.source())), shed.target(), slots);
            return true;
        });
    }
}
