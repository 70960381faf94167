package dev.balsa.node.replica;

import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.ReplySpool;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The services that a slot group needs from its node. Thread-safe. */
public interface GroupEnvironment extends ScriptSettings {
    /** Returns the time on which the nodes agree, in milliseconds since the epoch. It may step in both directions. */
    LongSupplier wallMillis();

    /** Returns a time that has certainly not passed yet, or {@link Long#MAX_VALUE} if too few clocks are known. */
    default long latestMillis() {
        return Long.MAX_VALUE;
    }

    /** Returns false while a new leader should wait for the clocks of other nodes. That takes a limited time. */
    default boolean tryConfirmClock() {
        return true;
    }

    /** Returns the cluster address {@code host:port} of the node with this Raft address, or an empty string. */
    String clusterAddress(@Nullable String raftAddress);

    /**
     * Returns the bytes by which this process's keys and values exceed {@code maxmemory}, the machine's memory or
     * their share of the heap. The result is 0 or negative within the limits.
     */
    long overMemoryBytes();

    /** Returns the part of {@link #overMemoryBytes} that concerns the heap. */
    default long overHeapBytes() {
        return 0;
    }

    /**
     * Asks the other groups of this node to evict, on behalf of a group that has no evictable key.
     *
     * @return whether they can free memory, so that the write need not be rejected
     */
    default boolean evictElsewhere() {
        return false;
    }

    /** Returns the memory of a database in all groups of this node. */
    default long databaseBytes(int database) {
        return 0;
    }

    /** Like {@link #evictElsewhere()}, for the limit of one database. */
    default boolean evictElsewhere(int database) {
        return false;
    }

    /** Returns the error for a write that needs memory while memory is full. */
    default String outOfMemory() {
        return "OOM command not allowed when used memory > 'maxmemory'.";
    }

    /** Returns whether the group with this name has fewer replicas than {@code min-replicas-to-write}. */
    default boolean lacksReplicas(String group) {
        return false;
    }

    /** Returns the memory that the machine or the container has left. */
    default long freeMemoryBytes() {
        return Long.MAX_VALUE;
    }

    /** Returns whether the process holds far more than {@code maxmemory}, including what snapshots retain. */
    default boolean holdsTooMuch() {
        return false;
    }

    /** Returns the memory for replies that are too long for the heap, or null if there is none. */
    default ReplySpool.@Nullable Memory replyMemory() {
        return null;
    }

    /** Returns the guard for the replica of a group that is being opened. */
    default CommandGuard guard(String group) {
        return CommandGuard.NONE;
    }

    /** Returns the file in which the replica of a group keeps its HNSW graphs, or null if it has none. */
    default @Nullable GraphFile graphFile(String group) {
        return null;
    }

    /** Returns the disk tier, which may be disabled, or null if the process cannot have one. */
    default @Nullable DiskTier tier() {
        return null;
    }

    /** Returns whether this node should lead only if no other one can. */
    default boolean prefersToFollow() {
        return false;
    }

    /** Reports how much of a snapshot has been loaded. */
    default void loading(Path file, long bytes) {}

    EvictionSettings eviction();

    /** Returns whether fragmented memory is compacted without a request. */
    default boolean compacts() {
        return true;
    }

    /** Returns the listeners that the replica of a group has from its start. */
    default List<ApplyListener> listeners(int group) {
        return List.of();
    }

    /** Returns a monotonic clock. */
    default long nanos() {
        return System.nanoTime();
    }

    /** Returns this node's configured values for the settings that all replicas share. */
    EncodingLimits encodingLimits();

    /** Returns the highest cluster version that this node allows. */
    default ClusterVersion version() {
        return ClusterVersion.NEWEST;
    }
}
