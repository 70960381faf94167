package dev.balsa.node.replica;

import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.state.ReplicaState;
import java.util.List;

/** Follows from outside everything that a replica does to its data. Called on the group's loop. */
public interface ApplyListener extends ChangeRecorder {
    /** The key died of its deadline, or was evicted: no command did it. */
    void removed(int database, byte[] key);

    /** Fields of a hash expired, and the hash has others. */
    default void fieldsExpired(int database, byte[] key, List<byte[]> fields) {}

    /** All of an entry was applied. */
    void entryEnds(ReplicaState state);

    /** The state has become that of a snapshot. */
    void replaced();
}
