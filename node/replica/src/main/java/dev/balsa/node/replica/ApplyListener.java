package dev.balsa.node.replica;

import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.state.ReplicaState;
import java.util.List;

/**
 * Observes what a replica does to its data. PSYNC, the change feed, slot migration, client tracking and keyspace
 * notifications all attach through {@link ApplyListeners#add}. All methods are called on the group's loop.
 *
 * <p>Hooks inside a command cost time, so a listener opts in to each by implementing a further interface: {@link
 * ChangeRecorder} runs around each command, {@link KeyChanges.Listener} gets each changed key on every replica, and
 * {@link KeyEventSink} gets the events for clients on the leader.
 */
public interface ApplyListener {
    /** The key has expired or has been evicted. */
    default void removed(int database, byte[] key) {}

    /** Fields of a hash have expired, and the hash has others left. */
    default void fieldsExpired(int database, byte[] key, List<byte[]> fields) {}

    default void entryEnds(ReplicaState state) {}

    /** The state has been replaced by that of a snapshot. */
    default void replaced() {}
}
