package dev.balsa.node.cluster;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.Slots;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's map, and which node leads which group, as far as this process knows. Fed by the groups' replicas here.
 * Thread-safe: one atomic cell a group; reads take no lock.
 */
public final class LeaderTable {
    /** Told of every change, on the thread that reported it. */
    public interface Listener {
        /** @param node null: nobody is known to lead it */
        void changed(int group, ClusterMap.@Nullable Node node, long term);
    }

    /**
     * @param address Raft address of the leader, null = nobody
     * @param leader the node there, null also if the map has none
     * @param leaders how often a leader was heard of that was news
     */
    private record Entry(long term, @Nullable String address, ClusterMap.@Nullable Node leader, long leaders) {
        boolean isOf(long otherTerm, @Nullable String other) {
            return term == otherTerm && Objects.equals(address, other);
        }
    }

    private static final Entry NOBODY = new Entry(0, null, null, 0);

    private volatile ClusterMap map;
    private volatile Map<String, ClusterMap.Node> byRaftAddress;
    private final SlotOwners owners;
    /** Of the ids of groups that there was news of. */
    private volatile int highest;
    /** By the ids of the groups. */
    private final AtomicReferenceArray<@Nullable Entry> entries = new AtomicReferenceArray<>(Slots.COUNT);
    /** Nodes that an earlier map had, by their ids. */
    private final Map<String, ClusterMap.Node> gone = new ConcurrentHashMap<>();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    public LeaderTable(ClusterMap map) {
        this.map = map;
        this.byRaftAddress = byRaftAddress(map);
        this.owners = new SlotOwners(map);
    }

    private static Map<String, ClusterMap.Node> byRaftAddress(ClusterMap map) {
        Map<String, ClusterMap.Node> nodes = new HashMap<>();
        map.nodes().forEach(node -> nodes.put(node.raftAddress(), node));
        return nodes;
    }

    /** Which group has which slots: some may have moved since the map was written. */
    public SlotOwners owners() {
        return owners;
    }

    /** The newest map: nodes come and go, and slots move. */
    public ClusterMap map() {
        return map;
    }

    /** Whether a node was in the map, and is no longer. */
    public boolean isGone(String nodeId) {
        return map.node(nodeId) == null && gone.containsKey(nodeId);
    }

    /** A node's line in the map, or the one that it had; null if it never was in it. */
    public ClusterMap.@Nullable Node lastKnown(String nodeId) {
        ClusterMap.Node member = map.node(nodeId);
        return member != null ? member : gone.get(nodeId);
    }

    /** The lines of the nodes that are gone. */
    List<ClusterMap.Node> gone() {
        return gone.values().stream().filter(node -> isGone(node.id())).toList();
    }

    /** Goes by another map from now on, if it is newer. */
    public void take(ClusterMap newer) {
        synchronized (this) {
            if (newer.epoch() <= map.epoch()) {
                return;
            }
            byRaftAddress = byRaftAddress(newer);
            map.nodes().stream().filter(node -> newer.node(node.id()) == null)
                    .forEach(node -> gone.put(node.id(), node));
            map = newer;
            owners.take(newer);
        }
        for (ClusterMap.Group group : newer.groups()) {
            // A leader that was heard of before it was in the map.
            Entry entry = entry(group.id());
            onLeader(group.id(), entry.term(), entry.address());
        }
    }

    /**
     * A replica here has heard who leads.
     *
     * @param raftAddress {@code host:port}; null: nobody in this term yet
     */
    public void onLeader(int group, long term, @Nullable String raftAddress) {
        ClusterMap.Node node;
        synchronized (this) {
            Entry before = entry(group);
            node = leaderAt(raftAddress);
            boolean same = before.isOf(term, raftAddress);
            if (term < before.term() || same && Objects.equals(node, before.leader())) {
                return;
            }
            long news = same || raftAddress == null ? 0 : 1;
            highest = Math.max(highest, group);
            entries.set(group, new Entry(term, raftAddress, node, before.leaders() + news));
        }
        listeners.forEach(listener -> listener.changed(group, node, term));
    }

    /** One that was taken out of the map leads until it has handed over. */
    private ClusterMap.@Nullable Node leaderAt(@Nullable String raftAddress) {
        ClusterMap.Node member = nodeAt(raftAddress);
        return member != null ? member
                : gone.values().stream().filter(node -> node.raftAddress().equals(raftAddress)).findAny().orElse(null);
    }

    /** The node that leads a group, null if nobody is known to. */
    public ClusterMap.@Nullable Node leader(int group) {
        return entry(group).leader();
    }

    /** How often a group has had a new leader, or the same one in a new term, since the process began. */
    public long leaderChanges(int group) {
        return entry(group).leaders();
    }

    /** The term that the last news of a group was from, 0 = none yet. */
    public long term(int group) {
        return entry(group).term();
    }

    /** The group that serves a slot, null if none does. */
    public ClusterMap.@Nullable Group groupOf(int slot) {
        return map.groupOf(slot);
    }

    /** The node with this Raft address {@code host:port}, null if the map has none. */
    public ClusterMap.@Nullable Node nodeAt(@Nullable String raftAddress) {
        return raftAddress == null ? null : byRaftAddress.get(raftAddress);
    }

    /** Whether this node leads any group. */
    public boolean leadsAny(String nodeId) {
        return ledBy(nodeId) > 0;
    }

    /** How many groups a node leads. */
    public int ledBy(String nodeId) {
        int led = 0;
        for (ClusterMap.Group group : map.groups()) {
            ClusterMap.Node leader = leader(group.id());
            if (leader != null && leader.id().equals(nodeId)) {
                led++;
            }
        }
        return led;
    }

    /** The groups that a node leads, with their terms; those, too, that are being bootstrapped. */
    public SortedMap<Integer, Long> termsOf(String nodeId) {
        SortedMap<Integer, Long> terms = new TreeMap<>();
        for (int group = 0; group <= highest; group++) {
            Entry entry = entry(group);
            if (entry.leader() != null && entry.leader().id().equals(nodeId)) {
                terms.put(group, entry.term());
            }
        }
        return terms;
    }

    public void listen(Listener listener) {
        listeners.add(listener);
    }

    private Entry entry(int group) {
        Entry known = group < 0 || group >= entries.length() ? null : entries.get(group);
        return known == null ? NOBODY : known;
    }
}
