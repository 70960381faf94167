package dev.balsa.node.replica;

import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.KeyEventSink;
import dev.balsa.node.state.ReplicaState;
import java.util.List;

/**
 * Observes what a replica does to its data. PSYNC, the change feed, slot migration, client tracking and keyspace
 * notifications all attach through {@link ApplyListeners#add}. All methods are called on the group's loop.
 *
 * <p>Hooks inside a command cost time, so a listener opts in to each by implementing a further interface: {@link
 * ChangeRecorder} runs around each command, {@link KeyChanges.Listener} gets each changed key on every replica, and
 * {@link KeyEventSink} gets the events for clients.
 */
public interface ApplyListener {
    /** The key has expired or has been evicted. */
    default void removed(int database, byte[] key) {}

    /** Fields of a hash have expired, and the hash has others left. */
    default void fieldsExpired(int database, byte[] key, List<byte[]> fields) {}

    default void entryEnds(ReplicaState state) {}

    /** A script has published a message. Every replica that runs the script reports it. */
    default void published(boolean shard, byte[] channel, byte[] message) {}

    /**
     * All entries up to the index have been applied and their events reported.
     *
     * @param exact false if keys have expired that are not removed yet, so their events are still to come
     */
    default void applied(long index, boolean exact) {}

    /** A script begins whose changes may be rolled back. */
    default void savepoint() {}

    /** Everything that has been reported since the last {@link #savepoint} is void. */
    default void rolledBack() {}

    /** An entry begins; {@link #applied} follows. Events at any other time do not happen on every replica. */
    default void entryBegins() {}

    /** The replica has become the leader, or has stepped down. */
    default void leads(boolean leader) {}

    /** The replica has been closed. */
    default void closed() {}

    /** The entries up to the index have been replaced by a snapshot; {@link #replaced} follows. */
    default void skipped(long index) {}

    /** The state has been replaced by that of a snapshot. */
    default void replaced() {}
}
