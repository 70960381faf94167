package dev.balsa.proxy.backend;

import dev.balsa.proto.cluster.ClusterMap;
import org.jspecify.annotations.Nullable;

/** A frontend's view of the cluster. Thread-safe. Called on every event loop for every command, so it must be cheap. */
public interface ClusterView {
    default ExtraWait extraWait() {
        return new ExtraWait();
    }

    /** The latest known cluster map. */
    ClusterMap map();

    /** The same map, indexed by slot. */
    SlotMap slots();

    /** For non-cluster clients: a backend that routes to the group's leader; null if there is no such group. */
    @Nullable
    Backend backend(int group);

    /** For cluster-aware clients: the local replica, leader or not; null if there is none. */
    @Nullable
    Backend local(int group);

    /** Returns whether this process believes that it is the group's leader. */
    boolean leadsHere(int group);

    /** Returns whether a cluster address belongs to this process. */
    default boolean isHere(String address) {
        return false;
    }

    /** Returns whether this process is a node. Pub/Sub messages are published on nodes. */
    default boolean isNode() {
        return true;
    }

    /**
     * Returns whether cluster-aware clients still send this process commands for a slot that has migrated to another
     * group. Such commands are forwarded until the map is updated.
     */
    default boolean passesOn(int slot) {
        return false;
    }

    /** Cluster address {@code host:port} of the group's leader; empty if none is known. */
    String leaderAddress(int group);
}
