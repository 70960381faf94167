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
 * The cluster map and the leader of each group, as known to this process. Updated by the local replicas. Thread-safe:
 * one atomic cell per group; reads take no lock.
 */
public final class LeaderTable {
    /** Listener for leader changes, called on the thread that reported the change. */
    public interface Listener {
        /** @param node null if no leader is known */
        void changed(int group, ClusterMap.@Nullable Node node, long term);
    }

    /**
     * @param address the leader's Raft address, or null if there is no leader
     * @param leader the node at that address; also null if the map has no such node
     * @param leaders the number of leader changes observed
     */
    private record Entry(long term, @Nullable String address, ClusterMap.@Nullable Node leader, long leaders) {
        boolean isOf(long otherTerm, @Nullable String other) {
            return term == otherTerm && Objects.equals(address, other);
        }
    }

    private static final Entry NO_LEADER = new Entry(0, null, null, 0);

    private volatile ClusterMap map;
    private volatile Map<String, ClusterMap.Node> byRaftAddress;
    private final SlotOwners owners;
    /** The highest group ID that has been reported. */
    private volatile int highest;
    /** Indexed by group ID. */
    private final AtomicReferenceArray<@Nullable Entry> entries = new AtomicReferenceArray<>(Slots.COUNT);
    /** Nodes of earlier maps, by ID. */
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

    /** The slot ownership, including migrations since the map was written. */
    public SlotOwners owners() {
        return owners;
    }

    /** The newest map. It changes when nodes join or leave and when slots migrate. */
    public ClusterMap map() {
        return map;
    }

    /** Returns whether a node has been removed from the map. */
    public boolean isGone(String nodeId) {
        return map.node(nodeId) == null && gone.containsKey(nodeId);
    }

    /** Returns a node's current or last map entry, or null if it was never in the map. */
    public ClusterMap.@Nullable Node lastKnown(String nodeId) {
        ClusterMap.Node member = map.node(nodeId);
        return member != null ? member : gone.get(nodeId);
    }

    /** The last map entries of the removed nodes. */
    public List<ClusterMap.Node> gone() {
        return gone.values().stream().filter(node -> isGone(node.id())).toList();
    }

    /** Adopts a map if it is newer than the current one. */
    public void take(ClusterMap newer) {
        synchronized (this) {
            if (newer.epoch() <= map.epoch()) {
                return;
            }
            byRaftAddress = byRaftAddress(newer);
            map.nodes().stream()
                    .filter(node -> newer.node(node.id()) == null)
                    .forEach(node -> gone.put(node.id(), node));
            map = newer;
            owners.take(newer);
        }
        for (ClusterMap.Group group : newer.groups()) {
            // Resolve a leader that was reported before it was in the map.
            Entry entry = entry(group.id());
            onLeader(group.id(), entry.term(), entry.address());
        }
    }

    /**
     * Called when a local replica learns of a leader.
     *
     * @param raftAddress {@code host:port}, or null if the term has no leader yet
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

    /** A node that was removed from the map remains the leader until it has transferred leadership. */
    private ClusterMap.@Nullable Node leaderAt(@Nullable String raftAddress) {
        ClusterMap.Node member = nodeAt(raftAddress);
        return member != null
                ? member
                : gone.values().stream()
                        .filter(node -> node.raftAddress().equals(raftAddress))
                        .findAny()
                        .orElse(null);
    }

    /** The leader of a group, or null if none is known. */
    public ClusterMap.@Nullable Node leader(int group) {
        return entry(group).leader();
    }

    /** The number of times since startup that a group has had a new leader, or the same one in a new term. */
    public long leaderChanges(int group) {
        return entry(group).leaders();
    }

    /** The latest known term of a group, or 0 if none is known. */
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

    public boolean leadsAny(String nodeId) {
        return ledBy(nodeId) > 0;
    }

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

    /** The groups that a node leads, with their terms, including groups that are being bootstrapped. */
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
        return known == null ? NO_LEADER : known;
    }
}
