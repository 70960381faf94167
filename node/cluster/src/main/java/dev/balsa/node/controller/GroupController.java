package dev.balsa.node.controller;

import dev.balsa.node.cluster.Placement;
import dev.balsa.node.cluster.PreferredLeaders;
import dev.balsa.node.cluster.SlotReport;
import dev.balsa.node.cluster.SlotSpread;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.SlotMessages;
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
 * derives each step from the current state, so a new leader simply continues.
 */
public final class GroupController implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(GroupController.class);
    /** A bootstrap is abandoned after this many rounds. */
    private static final int BOOTSTRAP_ROUNDS = 120;

    private final MetadataStore metadata;
    private final ClusterClient cluster;
    private final NodeStatusClient nodes;
    private int rounds;

    public GroupController(MetadataStore metadata, NodeStatusClient nodes) {
        this.metadata = metadata;
        this.cluster = metadata.cluster();
        this.nodes = nodes;
    }

    @Override
    public List<Step> reconcile(long nowMillis) {
        ClusterSpec spec = metadata.cached().groups();
        boolean due =
                !spec.isDone() || !prunedPolicy(spec, cluster.leaders().map()).equals(spec.policy());
        return due && metadata.isLeader()
                ? List.of(cluster.scheduler().step("resharding", () -> step(metadata.read())))
                : List.of();
    }

    private void step(ClusterMetadata state) throws IOException, InterruptedException {
        ClusterSpec spec = state.groups();
        ClusterMap map = metadata.map(state);
        PlacementPolicy pruned = prunedPolicy(spec, map);
        if (!pruned.equals(spec.policy())) {
            change(spec.with(pruned));
            return;
        }
        if (spec.isDone()) {
            return;
        }
        if (!spec.bootstrapping().isEmpty()) {
            bootstrap(spec, map);
            return;
        }
        rounds = 0;
        Map<ClusterMap.Group, SlotReport> all = cluster.slotReports(map);
        List<Integer> staying = all.entrySet().stream()
                .filter(group -> !group.getValue().ended())
                .map(group -> group.getKey().id())
                .limit(spec.desired())
                .toList();
        if (staying.size() < spec.desired()) {
            change(spec.bootstrap(
                    map.groupIds(),
                    Placement.initialMembers(
                            map,
                            spec.desired() - staying.size(),
                            spec.policy().spread(),
                            Placement.zones(map, nodes.zones(map)))));
        } else if (spread(all, staying, map) && end(staying, map)) {
            LOG.info("resharding to {} groups is complete", spec.desired());
            change(spec.withGroupCount(0, map.groupIds()));
        }
    }

    /** Returns the policy without its entries for removed nodes and groups, and without completed requests. */
    private PlacementPolicy prunedPolicy(ClusterSpec spec, ClusterMap map) {
        PlacementPolicy policy = spec.policy()
                .about(map.nodes().stream().map(ClusterMap.Node::id).toList(), map.groupIds());
        boolean spread = policy.balance() == PlacementPolicy.Balance.NOW
                && map.groups().stream().allMatch(group -> {
                    ClusterMap.Node leader = cluster.leaders().leader(group.id());
                    return leader != null && leader.id().equals(PreferredLeaders.of(map, group, policy));
                });
        return spread ? policy.with(PlacementPolicy.Balance.ON) : policy;
    }

    private void change(ClusterSpec next) throws IOException, InterruptedException {
        // After a conflict, the next round retries.
        var _ = metadata.compareAndSet(next);
    }

    // -- more groups ------------------------------------------------------------------------------------------------

    /** Adds groups to the map once they have elected leaders. Until then they get no requests and can be abandoned. */
    private void bootstrap(ClusterSpec spec, ClusterMap map) throws IOException, InterruptedException {
        boolean there = spec.bootstrapping().keySet().stream().allMatch(id -> map.group(id) != null);
        boolean possible =
                spec.bootstrapping().values().stream().flatMap(List::stream).allMatch(id -> map.node(id) != null);
        if (there || !possible) {
            // If an initial member has left the cluster, the group is bootstrapped again under another id.
            rounds = 0;
            change(spec.bootstrapped());
        } else if (spec.bootstrapping().keySet().stream()
                .allMatch(id -> cluster.leaders().leader(id) != null)) {
            // A node may have joined in the meantime.
            List<String> all = map.nodes().stream().map(ClusterMap.Node::id).toList();
            List<ClusterMap.Group> rows = new ArrayList<>(map.groups());
            spec.bootstrapping()
                    .forEach((id, initialMembers) -> rows.add(new ClusterMap.Group(
                            id, List.of(), spec.policy().spread().isAll() ? all : initialMembers)));
            if (metadata.compareAndSetMap(map.withGroups(rows))) {
                LOG.info("groups {} are bootstrapped", spec.bootstrapping().keySet());
            }
        } else if (++rounds > BOOTSTRAP_ROUNDS) {
            LOG.warn(
                    "bootstrap of groups {} timed out after two minutes and was abandoned. Nothing else has changed;"
                            + " request the groups again when all nodes are up",
                    spec.bootstrapping().keySet());
            rounds = 0;
            change(spec.canceled());
        }
    }

    // -- slots ------------------------------------------------------------------------------------------------------

    /** Requests the migrations that even out the slots. Returns true when none is needed and the map agrees. */
    private boolean spread(Map<ClusterMap.Group, SlotReport> all, List<Integer> staying, ClusterMap map)
            throws IOException, InterruptedException {
        boolean moving = false;
        TreeMap<Integer, BitSet> held = new TreeMap<>();
        for (Map.Entry<ClusterMap.Group, SlotReport> group : all.entrySet()) {
            moving |= group.getValue().isMigrating();
            held.put(group.getKey().id(), group.getValue().held());
            if (!staying.containsAll(group.getValue().requests().keySet())) {
                // An operator has requested a migration into a group that is being removed.
                cluster.call(group.getKey().id(), SlotMessages.cancel());
            }
        }
        // The groups were asked one after the other: slots may have moved meanwhile.
        if (moving || held.values().stream().mapToInt(BitSet::cardinality).sum() != Slots.COUNT) {
            return false;
        }
        List<SlotSpread.Move> moves = SlotSpread.of(held, staying);
        for (SlotSpread.Move move : moves) {
            cluster.requestMigration(Objects.requireNonNull(map.group(move.source())), move.target(), move.slots());
        }
        return moves.isEmpty()
                && map.groups().stream().allMatch(group -> group.slotSet().equals(held.get(group.id())));
    }

    // -- fewer groups -----------------------------------------------------------------------------------------------

    /** Removes the surplus groups from the map. Returns true when none is left. */
    private boolean end(List<Integer> staying, ClusterMap map) throws IOException, InterruptedException {
        if (map.groups().size() == staying.size()) {
            return true;
        }
        for (int group : map.groupIds()) {
            // An ended group accepts no slots; otherwise some could arrive while it is being removed.
            if (!staying.contains(group) && ClusterClient.number(cluster.call(group, SlotMessages.end())) != 1) {
                return false;
            }
        }
        List<ClusterMap.Group> rows =
                map.groups().stream().filter(row -> staying.contains(row.id())).toList();
        if (metadata.compareAndSetMap(map.withGroups(rows))) {
            LOG.info(
                    "groups {} were removed",
                    map.groupIds().stream().filter(id -> !staying.contains(id)).toList());
        }
        return false;
    }
}
