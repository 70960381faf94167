package dev.balsa.proxy.flow;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Keys;
import dev.balsa.proxy.twophase.CrossGroupCommand;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The slots of the multi-key reads that a connection has pipelined behind writes. Later writes do not wait for such a
 * read, and its group refuses it if one of its slots migrates. Later requests for its slots therefore wait, so that the
 * read can always be retried. Owned by the connection's event loop.
 */
final class ReservedSlots {
    private @Nullable BitSet reserved;

    /** Returns whether the read names its keys. A read of one slot needs no reservation. */
    boolean tryReserve(CommandIndex commands, CommandEntry entry, Args read) {
        int[] slots = slotsOf(commands, entry, read);
        if (Arrays.stream(slots).anyMatch(slot -> slot != slots[0])) {
            reserved = reserved == null ? new BitSet() : reserved;
            Arrays.stream(slots).forEach(reserved::set);
        }
        return slots.length > 0;
    }

    /** Returns whether the request may use a reserved slot. */
    boolean conflictsWith(CommandIndex commands, CommandEntry entry, Args args) {
        if (reserved == null) {
            return false;
        }
        if (entry.singleKeyAt() > 0) {
            return reserved.get(Slots.slot(args, entry.singleKeyAt()));
        }
        int[] slots = slotsOf(commands, entry, args);
        return slots.length == 0 || Arrays.stream(slots).anyMatch(reserved::get);
    }

    /** Returns no slot for a request that may use any. */
    private static int[] slotsOf(CommandIndex commands, CommandEntry entry, Args args) {
        if (entry.kind() == CommandEntry.Kind.SPLIT) {
            // MGET and its kind are common in pipelines, so their keys are not copied.
            Keys keys = new Keys();
            keys.find(entry.spec(), args);
            int[] slots = new int[keys.count()];
            Arrays.setAll(slots, i -> Slots.slot(args, keys.get(i)));
            return slots;
        }
        CrossGroupCommand command = new CrossGroupCommand(commands, 0, args);
        return command.mayUseAnyKey()
                ? new int[0]
                : command.keys().stream()
                        .mapToInt(key -> Slots.slot(key, 0, key.length))
                        .toArray();
    }

    void clear() {
        reserved = null;
    }
}
