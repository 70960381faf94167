package dev.balsa.node.reshard;

import static dev.balsa.proto.resp.RequestBytes.words;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.rdb.HintedPayload;
import dev.balsa.node.replica.SlotGroup;
import dev.balsa.node.reshard.ChangedKeys.Name;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/**
 * Reads the keys of some slots piece by piece, then the keys that have changed in the meantime. A piece consists of the
 * arguments after the header of BALSA SLOTIN PUT: the database, key, expiry time and value of each key. Owned by the
 * group's event loop.
 */
final class SlotCopy {
    /** The fixed cost of a key, in bytes, so that a piece of small keys takes no longer than other pieces. */
    private static final int KEY_BYTES = 256;
    /** The sample size for estimating the size of the changed keys. */
    private static final int WEIGHED_MAX = 1_024;

    private static final int PAGE = 16;
    private static final int READ_AHEAD_KEYS = 256;
    private static final byte[] GONE = {};

    private final SlotGroup replica;
    private final BitSet slots;
    private final int pieceBytes;
    private final ChangedKeys changed;
    private final LargeKeys large;
    private int database;
    private int slot;
    private long at;
    private long room;
    private boolean fenced;
    private long sentKeys;
    private long rewoundMillis;

    SlotCopy(SlotGroup replica, BitSet slots, MoveLimits limits) {
        this.replica = replica;
        this.slots = slots;
        this.pieceBytes = limits.pieceBytes();
        this.changed = new ChangedKeys(slots);
        this.large = new LargeKeys(changed, limits);
        slot = slots.nextSetBit(0);
    }

    /** Starts or stops recording changes; returns {@code on}. */
    boolean follow(boolean on) {
        if (on) {
            replica.runner().listeners().add(large);
            rewoundMillis = replica.state().rewinds().totalMillis();
        } else {
            replica.runner().listeners().remove(large);
        }
        return on;
    }

    /** True if the set of changed keys is no longer known. A rewind of the log time makes each expiry a change. */
    boolean isLost() {
        return changed.isLost() || rewoundMillis != replica.state().rewinds().totalMillis();
    }

    LargeKeys large() {
        return large;
    }

    /** True once every key has been read once. */
    boolean hasReadAll() {
        return slot < 0;
    }

    private Keyspace beginPiece() {
        Keyspace keyspace = replica.keyspace();
        keyspace.time(keyspace.logMillis(), keyspace.logMillis());
        room = pieceBytes;
        return keyspace;
    }

    /** The next piece of the initial copy. */
    List<byte[]> next() {
        List<byte[]> piece = new ArrayList<>();
        Keyspace keyspace = beginPiece();
        while (slot >= 0 && room > 0) {
            Database from = keyspace.database(database);
            List<Name> page = new ArrayList<>();
            at = from.readSlot(slot, at, PAGE, ref -> page.add(new Name(database, ByteBuffer.wrap(from.key(ref)))));
            for (Name name : page) {
                if (room > -pieceBytes) {
                    add(piece, name, keyspace);
                } else {
                    // The piece is overfull, so the rest of the page is sent later as changed keys.
                    changed.add(name);
                }
            }
            if (at < 0) {
                at = 0;
                database++;
            }
            if (database == keyspace.databases()) {
                database = 0;
                slot = slots.nextSetBit(slot + 1);
            }
        }
        readAhead(keyspace);
        return piece;
    }

    /** Lets the disk tier read the cold values of the next piece while this one is sent. */
    private void readAhead(Keyspace keyspace) {
        Database from = keyspace.database(database);
        int[] left = {keyspace.tier().coldKeys() == 0 ? 0 : READ_AHEAD_KEYS};
        for (int next = slot; next >= 0 && left[0] > 0; next = slots.nextSetBit(next + 1), left[0]--) {
            long _ = from.readSlot(next, next == slot ? at : 0, left[0], ref -> {
                keyspace.tier().readAhead(from, ref);
                left[0]--;
            });
        }
    }

    /** The next piece of the changed keys. */
    List<byte[]> changes() {
        List<byte[]> piece = new ArrayList<>();
        Keyspace keyspace = beginPiece();
        while (changed.size() > 0 && (room > 0 || fenced)) {
            Name name = changed.first();
            add(piece, name, keyspace);
        }
        return piece;
    }

    /** Returns all changed keys, with large values in one piece. Called once the slots are fenced. */
    List<byte[]> last() {
        fenced = true;
        return changes();
    }

    /** The approximate number of bytes left to send. */
    long changedBytes() {
        if (large.areWaiting()) {
            return Long.MAX_VALUE;
        }
        Keyspace keyspace = beginPiece();
        long bytes = large.behindBytes() + (long) changed.size() * KEY_BYTES;
        int weighed = 0;
        long values = 0;
        for (var names = changed.all().iterator(); names.hasNext() && weighed < WEIGHED_MAX; weighed++) {
            Name name = names.next();
            long ref = name.findKey(keyspace);
            values += ref == Keyspace.MISSING
                    ? 0
                    : keyspace.database(name.database()).memoryBytes(ref);
        }
        return bytes + values * changed.size() / Math.max(1, weighed);
    }

    private void add(List<byte[]> piece, Name name, Keyspace keyspace) {
        Database from = keyspace.database(name.database());
        long ref = name.findKey(keyspace);
        changed.remove(name);
        sentKeys++;
        room -= KEY_BYTES;
        boolean gone = ref == Keyspace.MISSING;
        if (gone || fenced || !large.tryAdd(name, from, ref)) {
            ref = name.find(keyspace);
            byte[] value = gone ? GONE : Objects.requireNonNull(HintedPayload.copy(from, ref, Integer.MAX_VALUE, true));
            piece.addAll(words(name.database(), name.key(), gone ? 0 : from.expireAtMillis(ref), value));
            room -= name.key().length + value.length;
        }
    }

    long sentKeys() {
        return sentKeys;
    }
}
