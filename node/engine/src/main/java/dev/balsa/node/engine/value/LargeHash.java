package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Slabs;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.Consumer;

/*
 * A field is an element of a HashTable. Its name is followed by
 *
 *     | 0xfe and expiry time: 8, if it has one | value length: 1 byte up to 0xfc, or 0xfd and 4 | value |
 *
 * The fields with a TTL are also in a CountedTree by expiry time, so counting the expired ones takes O(log n).
 * This class does not check expiry on access: an expired field is present until removeDue removes it.
 */

/** A hash that outgrew its listpack. */
public final class LargeHash extends TableValue {
    private static final int NARROW_MAX = 0xfc;
    private static final int WIDE = 0xfd;
    private static final int TIMED = 0xfe;
    private static final int TIMED_BYTES = 9;

    private static final ValueLayout.OfByte BYTE = ValueLayout.JAVA_BYTE;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED;

    private final MemorySegment memory;

    public LargeHash(ValueSpace space) {
        this(space, 0, 0);
    }

    public LargeHash(ValueSpace space, long tableRoot, long treeRoot) {
        super(space, tableRoot, treeRoot);
        memory = space.memory();
    }

    // -- reading; `field` is a reference of the table -----------------------------------------------------------

    /** Points {@code view} at a field's name. */
    public StringView name(long field, StringView view) {
        return view.bytes(table.elements().nameOffset(field), table.elements().nameLength(field));
    }

    /** Points {@code view} at a field's value. */
    public StringView value(long field, StringView view) {
        long at = lengthOffset(field);
        return view.bytes(at + lengthBytes(at), valueLength(at));
    }

    /** A field's expiry time in Unix milliseconds; 0 = none. */
    public long expireAt(long field) {
        long at = table.elements().restOffset(field);
        return isTimed(at) ? memory.get(LONG, at + 1) : 0;
    }

    /** Number of fields with a TTL. */
    public long timed() {
        return tree.size();
    }

    /** Number of fields whose expiry time is at most {@code millis}. */
    public int expiredBy(long millis) {
        return tree.countBelow((double) millis, true);
    }

    /** The expiry time with this rank, the earliest being 0; Long.MAX_VALUE if fewer fields have a TTL. */
    public long expiryOfRank(int rank) {
        return rank < tree.size() ? expireAt(tree.select(rank)) : Long.MAX_VALUE;
    }

    @Override
    double score(long field) {
        return expireAt(field) == 0 ? Double.NaN : (double) expireAt(field);
    }

    private boolean isTimed(long at) {
        return (memory.get(BYTE, at) & 0xff) == TIMED;
    }

    private long lengthOffset(long field) {
        long at = table.elements().restOffset(field);
        return isTimed(at) ? at + TIMED_BYTES : at;
    }

    private int lengthBytes(long at) {
        return (memory.get(BYTE, at) & 0xff) == WIDE ? 5 : 1;
    }

    private int valueLength(long at) {
        int first = memory.get(BYTE, at) & 0xff;
        return first == WIDE ? memory.get(INT, at + 1) : first;
    }

    // -- changing -----------------------------------------------------------------------------------------------

    /**
     * Sets a field; true if it is new.
     *
     * @param deadlineMillis the expiry time; 0 = none
     */
    public boolean put(
            byte[] name, int offset, int length, byte[] to, int toOffset, int toLength, long deadlineMillis) {
        long old = table.find(name, offset, length);
        if (old != 0) {
            unindex(old);
        }
        int rest = (deadlineMillis == 0 ? 0 : TIMED_BYTES) + (toLength <= NARROW_MAX ? 1 : 5) + toLength;
        long field = old;
        if (old == 0 || !hasCapacity(old, Elements.nameBytes(length) + (long) rest)) {
            field = table.elements().create(blobs, name, offset, length, rest);
            link(old, field);
        }
        long at = table.elements().restOffset(field);
        if (deadlineMillis != 0) {
            memory.set(BYTE, at, (byte) TIMED);
            memory.set(LONG, at + 1, deadlineMillis);
            at += TIMED_BYTES;
        }
        if (toLength <= NARROW_MAX) {
            memory.set(BYTE, at, (byte) toLength);
        } else {
            memory.set(BYTE, at, (byte) WIDE);
            memory.set(INT, at + 1, toLength);
        }
        MemorySegment.copy(to, toOffset, memory, BYTE, at + lengthBytes(at), toLength);
        if (deadlineMillis != 0) {
            tree.insert((double) deadlineMillis, field);
        }
        return old == 0;
    }

    private boolean hasCapacity(long field, long bytes) {
        return space.changeable(field) && space.capacity(field) == Slabs.capacityFor(bytes);
    }

    private void link(long old, long field) {
        if (old == 0) {
            table.insert(field);
        } else {
            table.replace(field);
            blobs.free(old);
        }
    }

    /** Sets the expiry time of a field, or removes it if 0; false if there is no such field. */
    public boolean setExpiry(byte[] name, int offset, int length, long deadlineMillis) {
        long field = table.find(name, offset, length);
        if (field == 0) {
            return false;
        }
        long at = lengthOffset(field);
        byte[] value = new byte[valueLength(at)];
        MemorySegment.copy(memory, BYTE, at + lengthBytes(at), value, 0, value.length);
        put(name, offset, length, value, 0, value.length, deadlineMillis);
        return true;
    }

    /** Returns false if the field does not exist. */
    public boolean remove(byte[] name, int offset, int length) {
        long field = table.find(name, offset, length);
        if (field == 0) {
            return false;
        }
        unindex(field);
        table.remove();
        blobs.free(field);
        return true;
    }

    // -- field TTLs ---------------------------------------------------------------------------------------------

    private void unindex(long field) {
        if (tree.root() != 0 && expireAt(field) != 0) {
            tree.remove(score(field), field);
        }
    }

    /** Removes about {@code limit} fields whose expiry time is at most {@code millis}; returns the work done. */
    public int removeDue(long millis, int limit, Consumer<byte[]> removed) {
        int work = 0;
        for (int due = expiredBy(millis); due > 0 && work < limit; due--) {
            byte[] name = table.elements().name(ValueSpace.offset(tree.select(0)));
            remove(name, 0, name.length);
            removed.accept(name);
            work += 2; // the tree and the table
        }
        return work;
    }

    // -- whole value --------------------------------------------------------------------------------------------

    @Override
    protected LargeValue fork(ValueSpace to) {
        return new LargeHash(to, table.root(), tree.root());
    }

    @Override
    public LargeValue copy() {
        LargeHash twin = new LargeHash(space.whole());
        StringView view = new StringView(memory);
        table.forEach(field -> {
            byte[] name = table.elements().name(ValueSpace.offset(field));
            byte[] value = value(field, view).copy();
            twin.put(name, 0, name.length, value, 0, value.length, expireAt(field));
        });
        return twin;
    }

    /** Emits the names, values and expiry times of all fields, including expired ones. */
    @Override
    public void content(Content content) {
        Elements elements = table.elements();
        StringView view = new StringView(memory);
        table.forEach(field -> {
            content.bytes(memory, elements.nameOffset(field), elements.nameLength(field));
            value(field, view);
            content.bytes(memory, view.offset(), view.byteLength());
            content.number(expireAt(field));
        });
    }
}
