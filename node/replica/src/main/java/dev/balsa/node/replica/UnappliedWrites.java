package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandSlots;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import dev.balsa.raft.LocalReads;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The slots that the entries in a follower's log may change before they are applied. The leader may have acknowledged
 * those entries, so a read with a replica lease waits for the ones that touch its keys. Entries are examined only when
 * such a read arrives. Owned by the group's loop.
 */
final class UnappliedWrites {
    /** A longer backlog is not worth examining. */
    private static final int ENTRIES_MAX = 1024;

    private final EntryReader reader = new EntryReader();
    private final Args command = new Args();
    private final Footprint footprint = new Footprint();
    /** The last entry that touches each slot; allocated on first use. */
    private long[] bySlot = {};
    /** The last entry that may touch any slot, that may block a move, and that has any data. */
    private long ofAllSlots;

    private long ofMoves;
    private long ofAny;
    private long term;
    private long examined;
    private long newestMillis;
    private long newestIndex;

    /** Collects the slots of one command. */
    private static final class Footprint implements CommandSlots.Sink {
        private int[] slots = new int[8];
        private int count;
        private boolean all;

        Footprint of(Args args) {
            count = 0;
            all = false;
            CommandSlots.find(Commands.TABLE, args, this);
            all |= count == 0;
            return this;
        }

        @Override
        public void slot(int slot) {
            slots = count == slots.length ? Arrays.copyOf(slots, count * 2) : slots;
            slots[count++] = slot;
        }

        @Override
        public void emptied() {
            all = true;
        }

        @Override
        public void read(int from) {
            all = true;
        }
    }

    /** Returns the time of the newest entry that was examined, or 0 if it is applied: a rewind may have followed. */
    long newestMillis(long appliedIndex) {
        return newestIndex > appliedIndex ? newestMillis : 0;
    }

    /** Examines the new entries, under a lease of that term. Returns false if the log cannot be examined. */
    boolean update(LocalReads log, long leaseTerm) {
        if (leaseTerm != term) {
            // The leader of a new term may have replaced entries.
            term = leaseTerm;
            bySlot = new long[Slots.COUNT];
            ofAllSlots = 0;
            ofMoves = 0;
            ofAny = 0;
            examined = 0;
        }
        long last = log.lastIndex();
        if (last == examined) {
            return true;
        }
        long delivered = log.deliveredIndex();
        if (last - delivered > ENTRIES_MAX) {
            return false;
        }
        if (delivered > examined) {
            // These entries are about to be applied, and may no longer be in memory.
            ofAllSlots = delivered;
            ofAny = delivered;
            examined = delivered;
        }
        while (examined < last) {
            ByteBuffer data = log.entry(examined + 1);
            if (data == null) {
                return false;
            }
            examined++;
            if (data.hasRemaining()) {
                examine(examined, data);
            }
        }
        return true;
    }

    private void examine(long index, ByteBuffer data) {
        reader.wrap(data);
        ofAny = index;
        newestMillis = reader.leaderMillis();
        newestIndex = index;
        while (reader.next(command)) {
            Command row = Commands.TABLE.find(command);
            if (row == null || !namesItsKeys(row.spec()) || footprint.of(command).all) {
                ofAllSlots = index;
                return;
            }
            for (int i = 0; i < footprint.count; i++) {
                bySlot[footprint.slots[i]] = index;
            }
            ofMoves = Waiters.isMove(command) ? index : ofMoves;
        }
    }

    /** Scripts and internal commands, which include transactions, may write other keys than they name. */
    private static boolean namesItsKeys(CommandSpec spec) {
        return !InternalCommand.isInternal(spec.name()) && !CommandEntry.runsScript(spec);
    }

    /** A compaction rule makes a time series depend on a key that may be in another slot. */
    private static boolean mayReadSeries(Args read) {
        byte[] bytes = read.array();
        int name = read.offset(0);
        return read.length(0) > 3 && bytes[name + 2] == '.' && (bytes[name] | ' ') == 't' || read.is(0, "DUMP");
    }

    /** Returns the last entry that may change a key of any read. */
    long lastIndex() {
        return ofAny;
    }

    /** Returns the last entry that may change a key of this read. Call {@link #update} first. */
    long lastIndex(Args read, ReplicaState state, long appliedIndex) {
        if (ofAny <= appliedIndex) {
            return 0;
        }
        // Any push may serve a blocked BLMOVE, which then writes its destination.
        if (ofAllSlots > appliedIndex
                || ofMoves > appliedIndex
                || state.waiters().hasMoves()
                || mayReadSeries(read)
                || footprint.of(read).all) {
            return ofAny;
        }
        long index = 0;
        for (int i = 0; i < footprint.count; i++) {
            index = Math.max(index, bySlot[footprint.slots[i]]);
        }
        return index;
    }
}
