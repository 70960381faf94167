package dev.balsa.node.metrics;

import dev.balsa.node.backup.BackupStatus;
import dev.balsa.node.bootstrap.FirstSlots;
import dev.balsa.node.bootstrap.Recovery;
import dev.balsa.node.bootstrap.VersionFile;
import dev.balsa.node.cluster.TopologyView;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.engine.Expiry;
import dev.balsa.node.replica.GroupLoad;
import dev.balsa.node.replica.SavedState;
import dev.balsa.node.replica.keystats.KeyCounts;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.status.NodeFacts;
import dev.balsa.node.tier.TierStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.Slowness;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The node's state and operations, as used by administrative commands. Thread-safe; the getters are cheap enough for
 * every INFO. Futures may complete on any thread.
 */
public interface NodeState extends TopologyView {
    /** The startup configuration. */
    NodeConfig config();

    /** The start time of the process, in milliseconds since the Unix epoch. */
    long startMillis();

    Frontend frontend();

    /** The bytes used by the keys, values and tables of all local groups; may be slightly stale. */
    long usedBytes();

    /** The lower of {@code maxmemory} and {@code node-maxmemory}; 0 if neither is set. */
    long maxMemoryBytes();

    TierStatus tier();

    /** Every group that has a replica here, in the order of their ids. */
    List<GroupState> groups();

    /** The desired number of groups; 0 if no change is requested. */
    int desiredGroups();

    /**
     * The ids of a group's members according to the local replica. A member that is not in the map appears by address.
     */
    List<String> members(int group);

    /** Returns the operators' preferences for leaders and replicas. */
    PlacementPolicy policy();

    /** The cluster version, which determines the formats that this node may write. */
    VersionFile level();

    /** The initial assignment of slots to groups. */
    FirstSlots firstSlots();

    /** One sentence for each group led by this node that is migrating slots. */
    List<String> moves();

    /**
     * The load balancer's next step, or the reason why there is none; empty unless this node leads the metadata group.
     */
    String balance();

    /** Returns whether a local replica has had unapplied entries for a long time. */
    boolean isBehind();

    Slowness slowness();

    /** The facts that the health checks need. */
    NodeFacts facts();

    /** The last recovery from a lost quorum that this node has taken part in or joined after. */
    Recovery recovery();

    /** The term of the last entry in the log of a local replica. */
    long lastTerm(int group);

    /** Completes when the local replicas have applied every acknowledged write. Fails if a group has no quorum. */
    CompletableFuture<Void> catchUp();

    /** The client load on the local replica of a group. */
    GroupLoad.Counters load(int group);

    /** The state of this node's automatic backups. */
    BackupStatus backups();

    /** The size of the changes that this node keeps until they are archived. */
    long backupBufferBytes();

    /** Starts a backup immediately. Returns false if one is in progress, or if this node takes no backups. */
    boolean backUp();

    /** The connected Redis replicas, formatted for INFO. */
    List<String> followers();

    /** The number of Redis replicas that are refused because they cannot hold the data. */
    int refusedFollowers();

    /** Writes a dump with all local data that was acknowledged before the call; completes when it is on disk. */
    CompletableFuture<Void> save();

    /** Like {@link #save}, for shutdown: unless it fails, a standalone node accepts no writes afterwards. */
    CompletableFuture<Void> saveLast();

    /** Abandons the dump that is being written, and any that is scheduled. Returns false if there is none. */
    boolean cancelSave();

    /** Returns the number of keys in database 0 for each slot, or -1 if this node does not lead the slot. */
    CompletableFuture<int[]> keysOfLedSlots();

    /** The state of the dumps written by {@link #save}. */
    SavedState.View dump();

    /** The number of commands applied since the newest dump was started. */
    long changesSinceDump();

    /** Takes a snapshot of every local replica, which compacts its log; completes when all are on disk. */
    CompletableFuture<Void> rewriteLogs();

    /**
     * Transfers the leadership of every group that this node leads.
     *
     * @param nodeId the new leader, or null for the member with the longest log
     * @return true if this node no longer leads any group
     */
    CompletableFuture<Boolean> transferAll(@Nullable String nodeId);

    /** Shuts the process down: transfers leadership unless {@code now}, then closes everything. Returns immediately. */
    void shutdown(boolean now);

    /**
     * A digest (40 hex digits) of the local replica of a group. It is equal on all replicas at the same applied index.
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

    /** The current estimate of memory usage by key prefix, for the groups that this node leads. */
    CompletableFuture<KeyCounts> keyCounts();

    /** Like {@link #keyCounts}, as of the last complete count. Does not query the event loops. */
    KeyCounts lastKeyCounts();

    /** This node's copy of the ACL users. */
    Definition users();

    /** False until a starting node has read the users from a quorum. */
    boolean areUsersConfirmed();

    /** Resets the counters, for CONFIG RESETSTAT. */
    void resetCounts();

    /** Sets when the local replicas remove keys that have expired by log time. */
    void expiry(Expiry when);

    /** Returns the client connection with this id, or null if it is closed or belongs to another node. */
    @Nullable
    Client client(long clientId);

    /**
     * @param address {@code host:port}
     * @param name as CLIENT SETNAME set it, or empty
     */
    record Client(String address, String name) {}

    /** @param index the applied index at which {@code hex} was computed */
    record Digest(long index, String hex) {}
}
