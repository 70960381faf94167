package dev.balsa.node.moving;

import static dev.balsa.proxy.backend.RequestBytes.words;

import dev.balsa.node.cluster.PreferredLeaders;
import dev.balsa.node.cluster.SlotSpread;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.shared.ClusterState;
import dev.balsa.node.engine.shared.GroupPlan;
import dev.balsa.node.engine.shared.SlotStates;
import dev.balsa.node.engine.shared.Wishes;
import dev.balsa.node.replication.HostedGroup;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 *     wished 3     plan: 1 2 being founded  ──►  map: 0 1 2  ──►  slots are ordered  ──►  done
 *     wished 1     slots of 1 2 are ordered to 0  ──►  1 2 log their end  ──►  map: 0  ──►  done
 */

/**
 * Brings the cluster to the number of groups that is wished. Works on the node that leads the first group, one step a
 * look, from what is there: so the next leader goes on, whatever was done last. Called by one thread; a step runs on
 * another.
 */
public final class GroupSteward {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSteward.class);
    /** After so many a group that is not founded is given up. */
    private static final int FOUNDING_LOOKS = 120;

    private final List<HostedGroup> hosted;
    private final Groups groups;
    private final IntFunction<@Nullable HostedGroup> founding;
    private volatile boolean busy;
    private int looks;
    private String told = "";

    /**
     * @param hosted the groups that serve; the first one keeps map and plan
     * @param founding the replica here of a group that is being founded
     */
    public GroupSteward(List<HostedGroup> hosted, Groups groups, IntFunction<@Nullable HostedGroup> founding) {
        this.hosted = hosted;
        this.groups = groups;
        this.founding = founding;
    }

    /** What a group says of its slots. */
    private record Seen(int id, BitSet held, boolean moving, boolean ended, Set<Integer> targets) {
        static Seen of(ClusterMap.Group row, SlotStates slots) {
            return new Seen(row.id(), slots.version() == 0 ? row.slotSet() : slots.held(), slots.isMoving(),
                    slots.isEnded(), new HashSet<>(slots.orders().keySet()));
        }
    }

    /** Called about once a second. */
    public void look() {
        HostedGroup first = hosted.getFirst();
        GroupPlan plan = first.cluster().groups();
        boolean toDo = !plan.isDone() || !standing(plan, groups.leaders().map()).equals(plan.wishes());
        if (!busy && toDo && first.raft().leadership().isLeader()) {
            busy = true;
            Thread.ofVirtual().name("balsa-steward").start(() -> {
                try {
                    step(Groups.get(first.newest(Keyspace::cluster)));
                    told = "";
                } catch (IOException | RuntimeException e) {
                    tell(String.valueOf(e.getMessage()));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } finally {
                    busy = false;
                }
            });
        }
    }

    private void tell(String why) {
        if (!why.equals(told)) {
            LOG.warn("the number of groups is not yet as wished, and it is tried again: {}", why);
            told = why;
        }
    }

    private void step(ClusterState state) throws IOException, InterruptedException {
        GroupPlan plan = state.groups();
        ClusterMap map = state.map().epoch() == 0 ? groups.leaders().map()
                : ClusterMapCodec.decode(state.map().bytes());
        Wishes standing = standing(plan, map);
        if (!standing.equals(plan.wishes())) {
            change(plan.with(standing));
            return;
        }
        if (plan.isDone()) {
            return;
        }
        if (!plan.founding().isEmpty()) {
            found(plan, map);
            return;
        }
        looks = 0;
        List<Seen> all = seen(map);
        List<Integer> staying =
                all.stream().filter(group -> !group.ended).map(Seen::id).limit(plan.wished()).toList();
        if (staying.size() < plan.wished()) {
            List<String> nodes = map.nodes().stream().map(ClusterMap.Node::id).toList();
            change(plan.found(plan.wished() - staying.size(), ids(map), nodes));
        } else if (spread(all, staying, map) && end(all, staying, map)) {
            LOG.info("there are {} groups now, as wished", plan.wished());
            change(plan.wish(0, ids(map)));
        }
    }

    /** What is wished of nodes and groups that are there, without what is done. */
    private Wishes standing(GroupPlan plan, ClusterMap map) {
        Wishes wishes = plan.wishes().about(map.nodes().stream().map(ClusterMap.Node::id).toList(), ids(map));
        boolean spread = wishes.balance() == Wishes.Balance.NOW && map.groups().stream().allMatch(group -> {
            ClusterMap.Node leader = groups.leaders().leader(group.id());
            return leader != null && leader.id().equals(PreferredLeaders.of(map, group, wishes));
        });
        return spread ? wishes.with(Wishes.Balance.ON) : wishes;
    }

    private static List<Integer> ids(ClusterMap map) {
        return map.groups().stream().map(ClusterMap.Group::id).toList();
    }

    private void change(GroupPlan next) throws IOException, InterruptedException {
        // If somebody else changes it now, the next look does it.
        var _ = groups.set(next);
    }

    // -- more groups ------------------------------------------------------------------------------------------------

    /** Brings groups into the map when they are founded. Until then nobody asks them, and they can be given up. */
    private void found(GroupPlan plan, ClusterMap map) throws IOException, InterruptedException {
        boolean there = plan.founding().keySet().stream().allMatch(id -> map.group(id) != null);
        boolean possible = plan.founding().values().stream().flatMap(List::stream).allMatch(id -> map.node(id) != null);
        if (there || plan.wished() == 0 || !possible) {
            // Where a founder has left the cluster, the others found it anew under another number.
            change(plan.founded());
        } else if (areLed(plan)) {
            List<String> members = map.nodes().stream().map(ClusterMap.Node::id).toList();
            List<ClusterMap.Group> rows = new ArrayList<>(map.groups());
            plan.founding().keySet().forEach(id -> rows.add(new ClusterMap.Group(id, List.of(), members)));
            if (groups.follow(new ClusterMap(map.epoch(), map.nodes(), rows))) {
                LOG.info("groups {} are founded", plan.founding().keySet());
            }
        } else if (++looks > FOUNDING_LOOKS) {
            LOG.warn("groups {} are given up: not all nodes have founded them in two minutes. Nothing else has changed;"
                    + " when all nodes are up, ask for them again", plan.founding().keySet());
            change(plan.givenUp());
        }
    }

    private boolean areLed(GroupPlan plan) throws IOException, InterruptedException {
        for (int id : plan.founding().keySet()) {
            HostedGroup replica = founding.apply(id);
            if (replica == null || replica.raft().leadership().leader() == null) {
                return false;
            }
            var _ = Groups.get(replica.newest(Keyspace::cluster));
        }
        return true;
    }

    // -- slots ------------------------------------------------------------------------------------------------------

    private List<Seen> seen(ClusterMap map) throws IOException, InterruptedException {
        List<Seen> all = new ArrayList<>();
        for (ClusterMap.Group row : map.groups()) {
            HostedGroup group = hosted.stream().filter(here -> here.spec().id() == row.id()).findFirst()
                    .orElseThrow(() -> new IOException("group " + row.id() + " is not open here yet"));
            all.add(Groups.get(group.newest(now -> Seen.of(row, now.slots()))));
        }
        return all;
    }

    /** Orders what has to move; true: nothing has, and the map says so. */
    private boolean spread(List<Seen> all, List<Integer> staying, ClusterMap map)
            throws IOException, InterruptedException {
        boolean moving = false;
        TreeMap<Integer, BitSet> held = new TreeMap<>();
        int count = 0;
        for (Seen group : all) {
            moving |= group.moving;
            count += group.held.cardinality();
            held.put(group.id, group.held);
            if (!staying.containsAll(group.targets)) {
                // Somebody has ordered slots into a group that is to end.
                Groups.get(groups.ask(group.id, words("BALSA", "SLOTS", "CANCEL")));
            }
        }
        // The groups were asked one after the other: slots may have moved meanwhile.
        if (moving || count != Slots.COUNT) {
            return false;
        }
        List<SlotSpread.Move> moves = SlotSpread.of(held, staying);
        for (SlotSpread.Move move : moves) {
            BitSet own = row(map, move.source()).slotSet();
            Groups.get(groups.ask(move.source(), words("BALSA", "SLOTS", "ORDER", Slots.text(own), move.target(),
                    Slots.text(move.slots()))));
        }
        return moves.isEmpty() && all.stream().allMatch(group -> row(map, group.id).slotSet().equals(group.held));
    }

    private static ClusterMap.Group row(ClusterMap map, int group) {
        return Objects.requireNonNull(map.group(group));
    }

    // -- fewer groups -----------------------------------------------------------------------------------------------

    /** Takes groups out of the map that are not to stay; true: there is none. */
    private boolean end(List<Seen> all, List<Integer> staying, ClusterMap map)
            throws IOException, InterruptedException {
        if (all.size() == staying.size()) {
            return true;
        }
        for (Seen group : all) {
            // From then on it takes no slots: else some could come while it closes.
            if (!staying.contains(group.id)
                    && Groups.number(groups.ask(group.id, words("BALSA", "SLOTS", "END", ""))) != 1) {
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
