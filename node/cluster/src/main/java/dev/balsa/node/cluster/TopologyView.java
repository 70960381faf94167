package dev.balsa.node.cluster;

import dev.balsa.proto.cluster.ClusterMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The state of this node that the CLUSTER commands need. Thread-safe. */
public interface TopologyView {
    /** 40 hex digits. */
    String nodeId();

    ClusterMap map();

    LeaderTable leaders();

    /** True if CLUSTER is served, that is, there is a port for cluster-aware clients. */
    boolean clusterEnabled();

    /** True if that port uses TLS. */
    boolean clusterTls();

    /**
     * The index of a member's last log entry, as far as this node knows. The leader knows it for all members; a
     * follower knows only its own and reports the commit index for the others. 0 if this node has no replica.
     */
    long offset(int group, String nodeId);

    /** Returns whether a member is responding, as far as this node knows; true if unknown. */
    boolean seemsAlive(String nodeId);

    /** Counts the keys of a slot in database 0. Fails if this node does not lead the slot's group. */
    CompletableFuture<Long> countKeysInSlot(int slot);

    /**
     * Returns at most {@code count} keys of a slot in database 0. Fails if this node does not lead the slot's group.
     */
    CompletableFuture<List<byte[]>> keysInSlot(int slot, int count);
}
