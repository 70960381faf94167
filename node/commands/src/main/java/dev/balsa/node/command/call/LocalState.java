package dev.balsa.node.command.call;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import java.util.List;

/** The unreplicated state that a command depends on. A script that may write must not observe it. */
public enum LocalState {
    NONE,
    /** Expired keys and fields that the replica has not removed yet. A script removes them before the command. */
    EXPIRED_DATA,
    /** As {@link #EXPIRED_DATA}, for a command that may visit all keys. Its cost in a script is their number. */
    ALL_KEYS,
    /** The representation of a key, or its access statistics. A script gets the leader's reply through the log. */
    KEY_INTERNALS,
    /** As {@link #KEY_INTERNALS} for a value whose size may differ between replicas; otherwise as {@link #EXPIRED_DATA}. */
    LARGE_VALUE_INTERNALS;

    /**
     * The types whose small values have the same size in every replica. Older releases converted a sorted set on
     * loading, and the value of a module type may have unused bytes, which a snapshot does not keep.
     */
    private static final List<ValueType> HAVE_ONE_SIZE =
            List.of(ValueType.STRING, ValueType.LIST, ValueType.SET, ValueType.HASH, ValueType.STREAM);

    /** Returns whether the reply to a call may differ between replicas that have removed their expired data. */
    public boolean affectsReply(Command command, Call call) {
        return switch (this) {
            case NONE, EXPIRED_DATA, ALL_KEYS -> false;
            case KEY_INTERNALS -> true;
            case LARGE_VALUE_INTERNALS -> {
                byte[] key = call.args().copy(command.spec().firstKey());
                long ref =
                        call.keyspace().atTime(call.nowMillis(), () -> call.db().find(key, 0, key.length));
                yield ref != Keyspace.MISSING
                        && (call.db().isLarge(ref)
                                || !HAVE_ONE_SIZE.contains(call.db().type(ref)));
            }
        };
    }
}
