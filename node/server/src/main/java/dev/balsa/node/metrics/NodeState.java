package dev.balsa.node.metrics;

import dev.balsa.node.backup.ContinuousBackup;
import dev.balsa.node.bootstrap.ClusterVersion;
import dev.balsa.node.bootstrap.FirstSlots;
import dev.balsa.node.cluster.TopologyView;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.engine.Expiry;
import dev.balsa.node.replica.GroupLoad;
import dev.balsa.node.replica.SavedState;
import dev.balsa.node.replica.keystats.KeyCounts;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.raft.GroupStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What the administration sees of its node, and what it can have it do. Thread-safe; reading is cheap enough for every
 * INFO. Futures may complete on any thread.
 */
public interface NodeState extends TopologyView {
    /** What it was started with. */
    NodeConfig config();

    /** When the process began, milliseconds since 1970. */
    long startMillis();

    /** What its clients meet. */
    Frontend frontend();

    /** Bytes that keys, values and tables of all groups take here; may be a little behind. */
    long usedBytes();

    /** Every group that has a replica here, in the order of their ids. */
    List<GroupState> groups();

    /** How many groups the cluster is to have; 0: as many as there are. */
    int desiredGroups();

    /** Ids of the members of a group, as the replica here knows them; of one that is not in the map its address. */
    List<String> members(int group);

    /** Returns the operators' preferences for leaders and replicas. */
    PlacementPolicy policy();

    /** What this node may write. */
    ClusterVersion level();

    /** Which slots the groups began with. */
    FirstSlots firstSlots();

    /** What the groups led here do about their slots, a sentence for each that does something. */
    List<String> moves();

    /** What the balance by load does next, or why nothing; empty unless the metadata group is led here. */
    String balance();

    /** Whether a replica here has long had entries that it has not applied. */
    boolean isBehind();

    /** What clients have had the replica of a group do. */
    GroupLoad.Counters load(int group);

    /** How it goes with the backups that this node keeps. */
    ContinuousBackup.Stats backups();

    /** Has a backup begin at once. False: one is being written, or this node keeps none. */
    boolean backUp();

    /** Servers of Redis that follow this node, each as INFO shows it. */
    List<String> followers();

    /** Writes the dump of everything here that was answered before; completes when it is on disk. */
    CompletableFuture<Void> save();

    /** As {@link #save}, and a node that is alone writes nothing after it, unless it fails: the process is to end. */
    CompletableFuture<Void> saveLast();

    /** The dumps that {@link #save} has written. */
    SavedState.View dump();

    /** Commands applied since the newest of them was begun. */
    long changesSinceDump();

    /** Snapshots of every replica here, which shorten their logs; completes when all are on disk. */
    CompletableFuture<Void> rewriteLogs();

    /**
     * Hands over the leadership of every group led here.
     *
     * @param nodeId to whom; null: to the member that has most of the log
     * @return true when none is led here any more
     */
    CompletableFuture<Boolean> transferAll(@Nullable String nodeId);

    /** Ends the process: hands over leadership (unless {@code now}), then closes everything. Returns at once. */
    void shutdown(boolean now);

    /**
     * 40 hex digits over everything in this node's replica of a group, the same on every replica that has applied the
     * same index.
     */
    CompletableFuture<Digest> digest(int group);

    @Override
    default boolean clusterEnabled() {
        return config().clusterPort() != 0;
    }

    @Override
    default boolean clusterTls() {
        return config().tlsCluster();
    }

    @Override
    default long offset(int group, String nodeId) {
        for (GroupState state : groups()) {
            if (state.id() == group) {
                return nodeId.equals(nodeId()) ? state.raft().lastIndex() : offset(state.raft(), nodeId);
            }
        }
        return 0;
    }

    private long offset(GroupStatus group, String nodeId) {
        for (GroupStatus.Follower follower : group.followers()) {
            ClusterMap.Node node = leaders().nodeAt(follower.peer());
            if (node != null && node.id().equals(nodeId)) {
                return follower.matchIndex();
            }
        }
        return group.committedIndex();
    }

    @Override
    default boolean seemsAlive(String nodeId) {
        return ReplicationStats.of(this).replicas().stream()
                .filter(replica -> replica.node().id().equals(nodeId))
                .allMatch(ReplicationStats.Replica::alive);
    }

    /** Which keys take the memory of the groups that are led here, as far as that is known. */
    CompletableFuture<KeyCounts> keyCounts();

    /** As {@link #keyCounts}, as of the last time that all were counted; asks no loop. */
    KeyCounts lastKeyCounts();

    /** The users as this node knows them. */
    Definition users();

    /** Forgets the counters that CONFIG RESETSTAT resets. */
    void resetCounts();

    /** When the replicas here remove keys that are dead by log time. */
    void expiry(Expiry when);

    /** The client connection with this id, null if it is gone or was another node's. */
    @Nullable Client client(long clientId);

    /**
     * @param address {@code host:port}
     * @param name as CLIENT SETNAME set it, or empty
     */
    record Client(String address, String name) {}

    /** @param index the applied index that {@code hex} is the state after */
    record Digest(long index, String hex) {}
}
