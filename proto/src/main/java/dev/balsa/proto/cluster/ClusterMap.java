package dev.balsa.proto.cluster;

import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The nodes of a cluster and the assignment of slots to groups. Immutable. */
public final class ClusterMap {
    /** The initial map, without nodes or groups. */
    public static final ClusterMap EMPTY = new ClusterMap(0, List.of(), List.of());

    /** The value of {@link #stableNumbers} while no node has ever been removed. */
    public static final int ALL_STABLE = Integer.MAX_VALUE;

    private static final short NONE = -1;
    private static final int PORT_MAX = 65_535;

    private final long epoch;
    private final List<Node> nodes;
    private final List<Group> groups;
    private final int stableNumbers;
    /** Index in {@link #groups} of the group that serves each slot. */
    private final short[] groupOfSlot = new short[Slots.COUNT];

    /**
     * Validates and creates a map.
     *
     * @param epoch a map with a higher epoch replaces one with a lower epoch
     * @throws IllegalArgumentException if a slot has two groups, an id is duplicated, a member is not a node, or a port
     *     is out of range
     */
    public ClusterMap(long epoch, List<Node> nodes, List<Group> groups) {
        // Only the map of the configuration is known to have had no removal.
        this(epoch, nodes, groups, epoch <= 1 ? ALL_STABLE : 0);
    }

    /** Like {@link #ClusterMap(long, List, List)}, for a map whose {@link #stableNumbers} are known. */
    public ClusterMap(long epoch, List<Node> nodes, List<Group> groups, int stableNumbers) {
        this.stableNumbers = stableNumbers;
        this.epoch = epoch;
        this.nodes = List.copyOf(nodes);
        this.groups = List.copyOf(groups);
        Set<String> nodeIds = new HashSet<>();
        for (Node node : this.nodes) {
            check(nodeIds.add(node.id()), "node " + node.id() + " stands twice");
        }
        Arrays.fill(groupOfSlot, NONE);
        check(groups.size() <= Slots.COUNT, groups.size() + " groups are more than there are slots");
        Set<Integer> groupIds = new HashSet<>();
        for (int i = 0; i < this.groups.size(); i++) {
            Group group = this.groups.get(i);
            check(groupIds.add(group.id()), "group " + group.id() + " stands twice");
            for (String member : group.members()) {
                check(nodeIds.contains(member), "member " + member + " of group " + group.id() + " is no node");
            }
            assign(group, (short) i);
        }
    }

    private void assign(Group group, short index) {
        for (SlotRange range : group.slots()) {
            for (int slot = range.first(); slot <= range.last(); slot++) {
                if (groupOfSlot[slot] != NONE) {
                    throw wrong("slot " + slot + " stands twice, last in group " + group.id());
                }
                groupOfSlot[slot] = index;
            }
        }
    }

    public long epoch() {
        return epoch;
    }

    public List<Node> nodes() {
        return nodes;
    }

    public List<Group> groups() {
        return groups;
    }

    public List<Integer> groupIds() {
        return groups.stream().map(Group::id).toList();
    }

    /**
     * The highest node number that has never meant another node. A node's number is its position, starting at 1, so a
     * removal shifts all later numbers. A map that an older release has written has no stable numbers.
     */
    public int stableNumbers() {
        return stableNumbers;
    }

    /** The group that serves {@code slot}, or null. */
    public @Nullable Group groupOf(int slot) {
        short index = groupOfSlot[slot];
        return index == NONE ? null : groups.get(index);
    }

    /** The group with that id, or null. */
    public @Nullable Group group(int id) {
        for (Group group : groups) {
            if (group.id() == id) {
                return group;
            }
        }
        return null;
    }

    /** The node with that id, or null. */
    public @Nullable Node node(String id) {
        for (Node node : nodes) {
            if (node.id().equals(id)) {
                return node;
            }
        }
        return null;
    }

    /** Returns a copy in which this node replaces the one with its id, or is added as a member of every group. */
    public ClusterMap with(Node node) {
        if (node(node.id()) != null) {
            return new ClusterMap(
                    epoch,
                    nodes.stream()
                            .map(each -> each.id().equals(node.id()) ? node : each)
                            .toList(),
                    groups,
                    stableNumbers);
        }
        return new ClusterMap(
                epoch,
                Stream.concat(nodes.stream(), Stream.of(node)).toList(),
                groups.stream()
                        .map(group -> new Group(
                                group.id(),
                                group.slots(),
                                Stream.concat(group.members().stream(), Stream.of(node.id()))
                                        .toList()))
                        .toList(),
                stableNumbers);
    }

    /** Returns a copy with the node of that id removed from the node list and from every group. */
    public ClusterMap without(String id) {
        int position = nodes.stream().map(Node::id).toList().indexOf(id);
        return new ClusterMap(
                epoch,
                nodes.stream().filter(node -> !node.id().equals(id)).toList(),
                groups.stream()
                        .map(group -> new Group(
                                group.id(),
                                group.slots(),
                                group.members().stream()
                                        .filter(member -> !member.equals(id))
                                        .toList()))
                        .toList(),
                position < 0 ? stableNumbers : Math.min(stableNumbers, position));
    }

    /** Returns a copy with other groups. */
    public ClusterMap withGroups(List<Group> others) {
        return new ClusterMap(epoch, nodes, others, stableNumbers);
    }

    /** Returns a copy in which these slots are added to a group and removed from all other groups. */
    public ClusterMap withSlots(int group, BitSet slots) {
        return withGroups(groups.stream()
                .map(each -> {
                    BitSet left = each.slotSet();
                    if (each.id() == group) {
                        // Slots that the group gave up stay until another group claims them, so no slot is unowned.
                        left.or(slots);
                    } else {
                        left.andNot(slots);
                    }
                    return new Group(each.id(), ranges(left), each.members());
                })
                .toList());
    }

    /** Converts a set of slots to the ranges that a map stores. */
    public static List<SlotRange> ranges(BitSet slots) {
        List<SlotRange> ranges = new ArrayList<>();
        for (int first = slots.nextSetBit(0); first >= 0; ) {
            int end = slots.nextClearBit(first);
            ranges.add(new SlotRange(first, end - 1));
            first = slots.nextSetBit(end);
        }
        return ranges;
    }

    public ClusterMap next() {
        return new ClusterMap(epoch + 1, nodes, groups, stableNumbers);
    }

    /** Number of slots that some group serves. */
    public int slotsServed() {
        int served = 0;
        for (short index : groupOfSlot) {
            served += index == NONE ? 0 : 1;
        }
        return served;
    }

    /** Ignores {@link #stableNumbers}, which describes the history of the map. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClusterMap map
                && epoch == map.epoch
                && nodes.equals(map.nodes)
                && groups.equals(map.groups);
    }

    @Override
    public int hashCode() {
        return Objects.hash(epoch, nodes, groups);
    }

    @Override
    public String toString() {
        return "ClusterMap[epoch=" + epoch + ", nodes=" + nodes + ", groups=" + groups + "]";
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw wrong(otherwise);
        }
    }

    private static IllegalArgumentException wrong(String why) {
        return new IllegalArgumentException("cluster map: " + why);
    }

    /**
     * One process.
     *
     * @param id 40 hex digits
     * @param host the name or address at which other processes reach it
     * @param port for non-cluster clients, 0 = none
     * @param clusterPort for cluster-aware clients, proxies and the frontends of other nodes
     * @param raftPort for replication
     */
    public record Node(String id, String host, int port, int clusterPort, int raftPort) {
        public Node {
            check(!id.isEmpty(), "a node without id");
            check(!host.isEmpty(), "node " + id + " without host");
            checkPort(id, "port", port);
            checkPort(id, "cluster port", clusterPort);
            checkPort(id, "raft port", raftPort);
        }

        /** The address at which other replicas reach this node's replicas. */
        public String raftAddress() {
            return host + ":" + raftPort;
        }

        /** The address at which cluster-aware clients, proxies and other nodes reach this node. */
        public String clusterAddress() {
            return host + ":" + clusterPort;
        }

        private static void checkPort(String id, String name, int port) {
            check(port >= 0 && port <= PORT_MAX, name + " " + port + " of node " + id);
        }
    }

    /**
     * A Raft group and the slots it serves.
     *
     * @param members node ids
     */
    public record Group(int id, List<SlotRange> slots, List<String> members) {
        public Group {
            check(id >= 0, "group " + id);
            slots = List.copyOf(slots);
            members = List.copyOf(members);
        }

        /** Returns the slots as a new set that the caller may modify. */
        public BitSet slotSet() {
            BitSet all = new BitSet(Slots.COUNT);
            slots.forEach(range -> all.set(range.first(), range.last() + 1));
            return all;
        }
    }

    /**
     * Returns the name by which operators see and address a node: its host, with the client port if another node has
     * the same host. An id that is not in the map is returned unchanged.
     */
    public String name(String nodeId) {
        Node node = node(nodeId);
        return node == null ? nodeId : name(node);
    }

    /** Like {@link #name(String)}, also for a node that is not in the map. */
    public String name(Node node) {
        boolean shared = nodes.stream()
                .anyMatch(other -> !other.id().equals(node.id()) && other.host().equalsIgnoreCase(node.host()));
        return shared ? node.host() + ":" + (node.port() != 0 ? node.port() : node.clusterPort()) : node.host();
    }

    /** Returns whether a node has a replica of every group, and therefore all keys. */
    public boolean hasAllGroups(String nodeId) {
        return groups.stream().allMatch(group -> group.members().contains(nodeId));
    }

    public String names(List<String> nodeIds) {
        return String.join(", ", nodeIds.stream().map(this::name).toList());
    }
}
