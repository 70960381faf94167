package dev.balsa.proxy.flow;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.route.KeySlots;
import dev.balsa.proxy.route.Router;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The slots of the multi-key reads that a connection has pipelined behind writes. Later writes do not wait for such a
 * read, and its group refuses it if one of its slots migrates. Later requests for its slots therefore wait, so that the
 * read can always be retried. Owned by the connection's event loop.
 */
final class ReservedSlots {
    private final KeySlots next = new KeySlots();
    private @Nullable BitSet reserved;

    /** Returns whether the read names its keys. A read of one slot needs no reservation. */
    boolean tryReserve(KeySlots read) {
        if (!read.areKnown()) {
            return false;
        }
        int first = read.stream().findFirst().orElseThrow();
        if (read.stream().anyMatch(slot -> slot != first)) {
            reserved = reserved == null ? new BitSet() : reserved;
            read.stream().forEach(reserved::set);
        }
        return true;
    }

    /** Returns whether the request may use a reserved slot. */
    boolean conflictsWith(Router router, CommandEntry entry, Args args) {
        if (reserved == null) {
            return false;
        }
        if (entry.singleKeyAt() > 0) {
            return reserved.get(Slots.slot(args, entry.singleKeyAt()));
        }
        next.record(router, entry, args, SlotMap.NONE);
        return !next.areKnown() || next.stream().anyMatch(reserved::get);
    }

    boolean isEmpty() {
        return reserved == null;
    }

    void clear() {
        reserved = null;
    }
}
