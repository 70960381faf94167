package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.TableCursor;
import dev.balsa.proto.slot.Slots;

/** Visits the keys of a table ordered by slot, hash and key. Used for one call; owned by the engine thread. */
final class KeyOrder {
    /** The number of adjacent keys among which RANDOMKEY chooses, to even out the unequal gaps between hashes. */
    private static final int RANDOM_NEIGHBOURS = 16;

    private final Keyspace keyspace;
    private final SlotTable table;
    private final SlotFilter slots;

    KeyOrder(Keyspace keyspace, SlotTable table) {
        this(keyspace, table, keyspace.slots());
    }

    KeyOrder(Keyspace keyspace, SlotTable table, SlotFilter slots) {
        this.keyspace = keyspace;
        this.table = table;
        this.slots = slots;
    }

    /** A live key picked by {@code seed}, or MISSING when there is none. */
    long random(long seed) {
        KeyWalker.Pick pick = new KeyWalker.Pick((int) (seed >>> 5) & (RANDOM_NEIGHBOURS - 1));
        int start = (int) (seed >>> 32) & (KeyHash.SLOTS - 1);
        walk(start, (seed * 0x9e37_79b9_7f4a_7c15L) >>> 32, KeyHash.SLOTS, pick);
        while (pick.left() >= 0) {
            int before = pick.left();
            walk(0, 0, KeyHash.SLOTS, pick);
            int live = before - pick.left();
            if (live == 0) {
                break;
            }
            pick.skipRounds(live);
        }
        return pick.picked();
    }

    /** As {@link Database#scan}. */
    long scan(long cursor, int count, Database.KeyVisitor visitor) {
        int slot = (int) (cursor >>> 33) & (KeyHash.SLOTS - 1);
        KeyWalker.Limited limited = new KeyWalker.Limited(visitor, Math.max(1, count), false);
        if (slots.isActive()) {
            return scanOwn(slot, cursor & 0x1_ffff_ffffL, limited);
        }
        long end = walk(slot, cursor & 0x1_ffff_ffffL, KeyHash.SLOTS, limited);
        return end < 0 ? 0 : end;
    }

    /** Stops at the first slot of another group, so that a scan visits the groups in slot order and misses no slot. */
    private long scanOwn(int slotFrom, long hashFrom, KeyWalker walker) {
        int from = nextSlot(slots, slotFrom, false);
        int end = nextSlot(slots, from, true);
        long next = walk(from, from == slotFrom ? hashFrom : 0, end, walker);
        return next >= 0 ? next : cursorAt(end);
    }

    /** Returns the cursor that a scan of an empty database continues with, because another group may have keys. */
    static long afterOwnSlots(SlotFilter slots, long cursor) {
        int slot = Slots.ofCursor(cursor);
        return slots.isActive() ? cursorAt(nextSlot(slots, nextSlot(slots, slot, false), true)) : 0;
    }

    /** Returns the first slot from {@code from} on that is hidden, or that is not. */
    private static int nextSlot(SlotFilter slots, int from, boolean hidden) {
        int slot = from;
        while (slot < KeyHash.SLOTS && slots.hides(slot) != hidden) {
            slot++;
        }
        return slot;
    }

    private static long cursorAt(int slot) {
        return slot == KeyHash.SLOTS ? 0 : (long) slot << 33;
    }

    /** As {@link Database#scanSlot}. */
    void scanSlot(int slot, int count, Database.KeyVisitor visitor) {
        walk(slot, 0, slot + 1, new KeyWalker.Limited(visitor, count, true));
    }

    /** As {@link Database#readSlot}. */
    long readSlot(int slot, long from, int count, Database.KeyVisitor visitor) {
        long next = walk(slot, from, slot + 1, new KeyWalker.Limited(visitor, count, false));
        return next < 0 || next >>> 33 != slot ? -1 : next & 0x1_ffff_ffffL;
    }

    /**
     * Walks keys from (slot, hash) up to the end of slot {@code slotEnd} - 1; returns the position after the last
     * one, or -1 at the end.
     */
    private long walk(int slotFrom, long hashFrom, int slotEnd, KeyWalker walker) {
        for (int slot = slotFrom; slot < slotEnd; slot++) {
            if (table.root(slot) == 0 || slots.hides(slot)) {
                continue;
            }
            boolean enough = false;
            long lastHash = -1;
            for (TableCursor at = table.cursor(slot, slot == slotFrom ? hashFrom : 0); at.next(); ) {
                if (enough && at.hash() != lastHash) {
                    return cursorAt(slot) | at.hash();
                }
                long ref = at.ref();
                enough |= !walker.visit(ref, keyspace.isExpiredKey(Slabs.offset(ref)));
                lastHash = at.hash();
            }
            if (enough) {
                return slot + 1 < slotEnd ? cursorAt(slot + 1) : -1;
            }
        }
        return -1;
    }
}
