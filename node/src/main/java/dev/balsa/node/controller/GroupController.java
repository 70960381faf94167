package dev.balsa.node.controller;

import static dev.balsa.proxy.backend.RequestBytes.words;

import dev.balsa.node.cluster.Placement;
import dev.balsa.node.cluster.PreferredLeaders;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.cluster.SlotSpread;
import dev.balsa.node.replica.HostedGroup;
import dev.balsa.node.reshard.Groups;
import dev.balsa.node.reshard.NodeStatusClient;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 *     desired 3    spec: bootstrap 1 2  ──►  map: 0 1 2  ──►  slot migrations are requested  ──►  done
 *     desired 1    slots of 1 2 migrate to 0  ──►  1 2 log their end  ──►  map: 0  ──►  done
 */

/**
 * Reconciles the number of groups with the cluster spec. The controller runs on the leader of the metadata group and
 * derives each step from the current state, so a new leader simply continues. Called by one thread; a step runs on
 * another.
 */
public final class GroupController {
    private static final Logger LOG = LoggerFactory.getLogger(GroupController.class);
    /** After so many a group that is not founded is given up. */
    private static final int BOOTSTRAP_ROUNDS = 120;

    private final List<HostedGroup> hosted;
    private final Groups groups;
    private final NodeStatusClient nodes;
    private volatile boolean busy;
    private int looks;
    private String told = "";

    /** @param hosted the groups that serve; the first one keeps map and plan */
    public GroupController(List<HostedGroup> hosted, Groups groups, NodeStatusClient nodes) {
        this.hosted = hosted;
        this.groups = groups;
        this.nodes = nodes;
    }

    /** Called about once a second. */
    public void reconcile() {
        HostedGroup first = hosted.getFirst();
        ClusterSpec plan = first.cluster().groups();
        boolean toDo = !plan.isDone() || !prunedPolicy(plan, groups.leaders().map()).equals(plan.policy());
        if (!busy && toDo && first.raft().leadership().isLeader()) {
            busy = true;
            Thread.ofVirtual().name("balsa-steward").start(() -> {
                try {
                    step(Groups.get(first.newest(ReplicaState::cluster)));
                    told = "";
                } catch (IOException | RuntimeException e) {
                    report(String.valueOf(e.getMessage()));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } finally {
                    busy = false;
                }
            });
        }
    }

    private void report(String why) {
        if (!why.equals(told)) {
            LOG.warn("the number of groups is not yet as wished, and it is tried again: {}", why);
            told = why;
        }
    }

    private void step(ClusterMetadata state) throws IOException, InterruptedException {
        ClusterSpec plan = state.groups();
        ClusterMap map = groups.map(state);
        PlacementPolicy standing = prunedPolicy(plan, map);
        if (!standing.equals(plan.policy())) {
            change(plan.with(standing));
            return;
        }
        if (plan.isDone()) {
            return;
        }
        if (!plan.bootstrapping().isEmpty()) {
            found(plan, map);
            return;
        }
        looks = 0;
        Map<ClusterMap.Group, SlotReport> all = groups.shown(map);
        List<Integer> staying = all.entrySet().stream().filter(group -> !group.getValue().ended())
                .map(group -> group.getKey().id()).limit(plan.desired()).toList();
        if (staying.size() < plan.desired()) {
            change(plan.found(ids(map), Placement.initialMembers(map, plan.desired() - staying.size(),
                    plan.policy().spread(), Placement.zones(map, nodes.zones(map)))));
        } else if (spread(all, staying, map) && end(staying, map)) {
            LOG.info("there are {} groups now, as wished", plan.desired());
            change(plan.withGroupCount(0, ids(map)));
        }
    }

    /** What is wished of nodes and groups that are there, without what is done. */
    private PlacementPolicy prunedPolicy(ClusterSpec plan, ClusterMap map) {
        PlacementPolicy policy = plan.policy().about(map.nodes().stream().map(ClusterMap.Node::id).toList(), ids(map));
        boolean spread = policy.balance() == PlacementPolicy.Balance.NOW && map.groups().stream().allMatch(group -> {
            ClusterMap.Node leader = groups.leaders().leader(group.id());
            return leader != null && leader.id().equals(PreferredLeaders.of(map, group, policy));
        });
        return spread ? policy.with(PlacementPolicy.Balance.ON) : policy;
    }

    private static List<Integer> ids(ClusterMap map) {
        return map.groups().stream().map(ClusterMap.Group::id).toList();
    }

    private void change(ClusterSpec next) throws IOException, InterruptedException {
        // If somebody else changes it now, the next look does it.
        var _ = groups.set(next);
    }

    // -- more groups ------------------------------------------------------------------------------------------------

    /** Brings groups into the map when they are founded. Until then nobody asks them, and they can be given up. */
    private void found(ClusterSpec plan, ClusterMap map) throws IOException, InterruptedException {
        boolean there = plan.bootstrapping().keySet().stream().allMatch(id -> map.group(id) != null);
        boolean possible = plan.bootstrapping().values().stream().flatMap(List::stream)
                .allMatch(id -> map.node(id) != null);
        if (there || !possible) {
            // Where a founder has left the cluster, the others found it anew under another number.
            looks = 0;
            change(plan.bootstrapped());
        } else if (plan.bootstrapping().keySet().stream().allMatch(id -> groups.leaders().leader(id) != null)) {
            // A node may have come since.
            List<String> all = map.nodes().stream().map(ClusterMap.Node::id).toList();
            List<ClusterMap.Group> rows = new ArrayList<>(map.groups());
            plan.bootstrapping().forEach((id, initialMembers) ->
                    rows.add(new ClusterMap.Group(id, List.of(), plan.policy().spread().isAll() ? all
                            : initialMembers)));
            if (groups.follow(new ClusterMap(map.epoch(), map.nodes(), rows))) {
                LOG.info("groups {} are founded", plan.bootstrapping().keySet());
            }
        } else if (++looks > BOOTSTRAP_ROUNDS) {
            LOG.warn("groups {} are given up: not all nodes have founded them in two minutes. Nothing else has changed;"
                    + " when all nodes are up, ask for them again", plan.bootstrapping().keySet());
            looks = 0;
            change(plan.givenUp());
        }
    }

    // -- slots ------------------------------------------------------------------------------------------------------

    /** Orders what has to move; true: nothing has, and the map says so. */
    private boolean spread(Map<ClusterMap.Group, SlotReport> all, List<Integer> staying, ClusterMap map)
            throws IOException, InterruptedException {
        boolean moving = false;
        TreeMap<Integer, BitSet> held = new TreeMap<>();
        for (Map.Entry<ClusterMap.Group, SlotReport> group : all.entrySet()) {
            moving |= group.getValue().isMoving();
            held.put(group.getKey().id(), group.getValue().held());
            if (!staying.containsAll(group.getValue().orders().keySet())) {
                // Somebody has ordered slots into a group that is to end.
                Groups.get(groups.ask(group.getKey().id(), words("BALSA", "SLOTS", "CANCEL")));
            }
        }
        // The groups were asked one after the other: slots may have moved meanwhile.
        if (moving || held.values().stream().mapToInt(BitSet::cardinality).sum() != Slots.COUNT) {
            return false;
        }
        List<SlotSpread.Move> moves = SlotSpread.of(held, staying);
        for (SlotSpread.Move move : moves) {
            groups.order(Objects.requireNonNull(map.group(move.source())), move.target(), move.slots());
        }
        return moves.isEmpty() && map.groups().stream().allMatch(group -> group.slotSet().equals(held.get(group.id())));
    }

    // -- fewer groups -----------------------------------------------------------------------------------------------

    /** Takes groups out of the map that are not to stay; true: there is none. */
    private boolean end(List<Integer> staying, ClusterMap map) throws IOException, InterruptedException {
        if (map.groups().size() == staying.size()) {
            return true;
        }
        for (int group : ids(map)) {
            // From then on it takes no slots: else some could come while it closes.
            if (!staying.contains(group)
                    && Groups.number(Groups.get(groups.ask(group, words("BALSA", "SLOTS", "END", "")))) != 1) {
                return false;
            }
        }
        List<ClusterMap.Group> rows =
                map.groups().stream().filter(row -> staying.contains(row.id())).toList();
        if (groups.follow(new ClusterMap(map.epoch(), map.nodes(), rows))) {
            LOG.info("groups {} have ended", ids(map).stream().filter(id -> !staying.contains(id)).toList());
        }
        return false;
    }
}
