package dev.balsa.node.moving;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.DumpPayload;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of some slots piece by piece, then those that have changed meanwhile. A piece is what stands behind
 * the head of BALSA SLOTIN PUT: database, key, deadline and value of each. Owned by the group's loop.
 */
final class SlotCopy {
    /** Read in one go: well under a millisecond. */
    private static final int PIECE_BYTES = 256 << 10;
    private static final int PIECE_KEYS = 1_024;
    private static final int PAGE = 16;
    private static final byte[] GONE = {};

    private final Keyspace keyspace;
    private final BitSet slots;
    private final ChangedKeys changed;
    private int database;
    private int slot;
    private long at;
    private long sentKeys;
    private long sentBytes;

    SlotCopy(Keyspace keyspace, BitSet slots, ChangedKeys changed) {
        this.keyspace = keyspace;
        this.slots = slots;
        this.changed = changed;
        slot = slots.nextSetBit(0);
    }

    /** The next piece of what there is; null: all was read once. */
    @Nullable List<byte[]> next() {
        List<byte[]> piece = new ArrayList<>();
        keyspace.time(keyspace.logMillis(), keyspace.logMillis());
        long end = sentBytes + PIECE_BYTES;
        while (slot >= 0 && sentBytes < end && piece.size() < PIECE_KEYS * 4) {
            Database from = keyspace.database(database);
            at = from.readSlot(slot, at, PAGE, ref -> add(piece, from, ref));
            if (at < 0) {
                at = 0;
                database++;
            }
            if (database == keyspace.databases()) {
                database = 0;
                slot = slots.nextSetBit(slot + 1);
            }
        }
        return piece.isEmpty() && slot < 0 ? null : piece;
    }

    /** The next piece of what has changed. */
    List<byte[]> changes() {
        List<byte[]> piece = new ArrayList<>();
        keyspace.time(keyspace.logMillis(), keyspace.logMillis());
        long end = sentBytes + PIECE_BYTES;
        ChangedKeys.@Nullable Name name = changed.take();
        while (name != null) {
            byte[] key = name.key().array();
            Database from = keyspace.database(name.database());
            int ref = from.find(key, 0, key.length);
            if (ref == Keyspace.MISSING) {
                add(piece, name.database(), key, 0, GONE);
            } else {
                add(piece, from, ref);
            }
            name = sentBytes < end && piece.size() < PIECE_KEYS * 4 ? changed.take() : null;
        }
        return piece;
    }

    /** What the values of changed keys take, about. */
    long changedBytes() {
        long bytes = 0;
        for (ChangedKeys.Name name : changed.all()) {
            byte[] key = name.key().array();
            Database from = keyspace.database(name.database());
            int ref = from.find(key, 0, key.length);
            bytes += ref == Keyspace.MISSING ? key.length : from.memoryBytes(ref);
        }
        return bytes;
    }

    private void add(List<byte[]> piece, Database from, int ref) {
        byte[] key = new byte[from.keyLength(ref)];
        MemorySegment.copy(from.segment(), ValueLayout.JAVA_BYTE, from.keyOffset(ref), key, 0, key.length);
        long deadline = from.deadlineMillis(ref);
        int number = number(from);
        changed.sent(number, key);
        add(piece, number, key, deadline, DumpPayload.dump(from, ref));
    }

    private int number(Database of) {
        int number = 0;
        while (keyspace.database(number) != of) {
            number++;
        }
        return number;
    }

    private void add(List<byte[]> piece, int of, byte[] key, long deadline, byte[] value) {
        piece.add(Integer.toString(of).getBytes(StandardCharsets.US_ASCII));
        piece.add(key);
        piece.add(Long.toString(deadline).getBytes(StandardCharsets.US_ASCII));
        piece.add(value);
        sentKeys++;
        sentBytes += key.length + value.length;
    }

    long sentKeys() {
        return sentKeys;
    }

    long sentBytes() {
        return sentBytes;
    }
}
