package dev.balsa.node.engine;

import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.engine.value.LargeSet;
import dev.balsa.node.engine.value.Listpack;
import dev.balsa.node.engine.value.StringView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a set outside the keyspace and stores it under its key only at the end, because a union may replace one of its
 * sources and a damaged file must change nothing. An instance builds one set.
 */
public final class SetBuilder {
    /** Longer members do not wait on the heap. */
    private static final int BUFFERED_MAX_BYTES = 8 << 10;

    private final Database db;
    private final EncodingLimits limits;
    private final List<byte[]> few = new ArrayList<>();
    private @Nullable LargeSet large;
    private boolean twins;
    private boolean staysPacked;

    public SetBuilder(Database db) {
        this.db = db;
        limits = db.keyspace.limits();
    }

    public long size() {
        return large == null ? few.size() : large.size();
    }

    /** Adds a member that is not there yet, and charges its memory. */
    public void add(StringView member) {
        db.keyspace.account().charge(MemoryAccount.ELEMENT_BYTES + (long) member.length());
        add(member.copy());
    }

    /** Adds a member. A duplicate is reported by {@link #hasTwins}. */
    public void add(byte[] member) {
        if (large != null) {
            twins |= !large.add(member, 0, member.length);
            return;
        }
        few.add(member);
        if (!staysPacked
                && (few.size() > Math.max(limits.setMaxIntsetEntries(), limits.setMaxListpackEntries())
                        || member.length > Math.max(BUFFERED_MAX_BYTES, limits.setMaxListpackValueBytes()))) {
            makeLarge();
        }
    }

    /** True if a member was added twice. */
    public boolean hasTwins() {
        return twins || hasTwins(few);
    }

    static boolean hasTwins(List<byte[]> names) {
        byte[][] sorted = names.toArray(new byte[0][]);
        Arrays.sort(sorted, Arrays::compareUnsigned);
        boolean found = false;
        for (int i = 1; i < sorted.length; i++) {
            found |= Arrays.equals(sorted[i - 1], sorted[i]);
        }
        return found;
    }

    /** True if the set is not large and all its members are integers. */
    public boolean isOfIntegers() {
        for (byte[] member : few) {
            if (!Decimal.isCanonical(member, 0, member.length)) {
                return false;
            }
        }
        return large == null;
    }

    /** Keeps the set packed regardless of the limits, as it was stored when they were higher. */
    public void keepPacked() {
        staysPacked = true;
    }

    /** Converts to a large set, regardless of the number of members. */
    public void makeLarge() {
        if (large == null) {
            large = new LargeSet(db.keyspace.space());
            few.forEach(this::add);
            few.clear();
        }
    }

    public void discard() {
        if (large != null) {
            large.discard();
        }
    }

    /** Replaces the key's value with the set, in the encoding that Redis would use. An empty set removes the key. */
    public void store(byte[] key, int offset, int length, long deadlineMillis) {
        if (large != null) {
            db.putLarge(key, offset, length, ValueType.SET, large, deadlineMillis);
            return;
        }
        db.remove(key, offset, length);
        Sets sets = db.sets();
        sets.open(key, offset, length, Keyspace.MISSING);
        for (byte[] member : few) {
            sets.add(member, 0, member.length);
        }
        if (deadlineMillis != 0) {
            db.setExpiry(key, offset, length, deadlineMillis);
        }
    }

    /** As {@link #store}, but as a listpack even if all members are integers; large only if it does not fit. */
    public void storeListpack(byte[] key, int offset, int length, long deadlineMillis) {
        int bytes = Listpack.EMPTY_BYTES;
        boolean fits = few.size() <= limits.setMaxListpackEntries();
        for (byte[] member : few) {
            bytes += Listpack.entryBytes(member, 0, member.length);
            fits &= member.length <= limits.setMaxListpackValueBytes();
        }
        if (!fits && !staysPacked) {
            makeLarge();
        }
        if (large != null) {
            store(key, offset, length, deadlineMillis);
            return;
        }
        Listpack packs = new Listpack(db.segment());
        long ref = db.putPacked(key, offset, length, ValueType.SET, false, bytes, deadlineMillis);
        long at = db.valueOffset(ref);
        packs.init(at);
        for (byte[] member : few) {
            packs.insert(at, packs.end(at), member, 0, member.length);
        }
    }
}
