package dev.balsa.node.replica;

import dev.balsa.node.engine.value.EncodingLimits;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What a slot group asks of its surroundings. Thread-safe. */
public interface GroupEnvironment extends ScriptSettings {
    /** Wall clock, milliseconds since 1970. */
    LongSupplier wallMillis();

    /** Cluster address {@code host:port} of the node with this Raft address; empty if unknown. */
    String clusterAddress(@Nullable String raftAddress);

    /**
     * By how many bytes the keys and values of this process exceed {@code maxmemory}, or their tables their
     * share of the heap; 0 or less if they do not.
     */
    long overMemoryBytes();

    /**
     * Asks the other groups of this node to evict, for a group that has no key to give up.
     *
     * @return whether they can make room, so that a write need not be refused
     */
    default boolean evictElsewhere() {
        return false;
    }

    /** What a write is answered that needs memory while there is too little. */
    default String outOfMemory() {
        return "OOM command not allowed when used memory > 'maxmemory'.";
    }

    /** Which keys go when memory is full. */
    EvictionSettings eviction();

    /** Why no entry may be written that the first version cannot read; empty: any may. */
    default String unfinalizedReason() {
        return "";
    }

    /** Returns the listeners that every replica of the node has from its start. */
    default List<ApplyListener> listeners() {
        return List.of();
    }

    /** Returns a monotonic clock. */
    default long nanos() {
        return System.nanoTime();
    }

    /** What this node's configuration says of settings that all replicas share. */
    EncodingLimits encodingLimits();

    /** Whether this node is at cluster level 3. Any thread may ask. */
    default boolean allowsLevel3() {
        return true;
    }
}
