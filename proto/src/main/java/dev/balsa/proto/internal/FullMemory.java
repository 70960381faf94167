package dev.balsa.proto.internal;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.Slots;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * {@code BALSA FULL [DB databases] command [arg ...]}: a script call that the leader has logged while the node, or the
 * listed databases, were out of memory. Stateless.
 */
public final class FullMemory {
    private static final int LIST_AT = 3;

    private FullMemory() {}

    /** Returns the error for a write to a database that has reached its limit. */
    public static String error(int database) {
        return "OOM command not allowed when used memory of database " + database + " > 'database-memory'.";
    }

    public static Args wrap(Args script) {
        return InternalCommand.WITHOUT_MEMORY.args(RequestBytes.words(script));
    }

    public static Args wrap(BitSet databases, Args script) {
        return InternalCommand.WITHOUT_MEMORY.args("DB", Slots.text(databases), RequestBytes.words(script));
    }

    /** Returns the listed databases, or null if the message has no valid list. */
    public static @Nullable BitSet databases(Args message) {
        try {
            return message.is(LIST_AT - 1, "DB") ? Slots.parse(message.text(LIST_AT)) : null;
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** Returns the position of the script call. */
    public static int commandAt(Args message) {
        return message.count() > LIST_AT + 1 && databases(message) != null ? LIST_AT + 1 : 2;
    }
}
