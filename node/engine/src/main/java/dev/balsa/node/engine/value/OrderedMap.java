package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.memory.Slabs;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/*
 * A leaf is a block outside the heap with one entry and up to 2 KiB more, sorted by key (prefix compression):
 *
 *     shared  rest  the last `rest` bytes of the key  value         shared, rest and value are varints
 *
 * `shared` counts the bytes that the key has in common with the previous one. A tree on the heap finds the leaves.
 */

/**
 * A sorted map from byte strings to ints that are not negative. It is changed in place, so a snapshot must not read it.
 * A savepoint keeps the map of which a {@link #fork} is changed. Owned by the engine thread.
 */
public final class OrderedMap {
    /** The result for a key that the map does not have. */
    public static final int ABSENT = -1;

    private static final int LEAF_BYTES = 2 << 10;
    private static final int LEAF_HEAP_BYTES = 80;
    private static final int VARINT_MAX_BYTES = 5;
    private static final byte[] LOWEST = {};

    private final ValueSpace space;
    /** Each leaf has the keys from its bound up to the next bound. */
    private TreeMap<byte[], Leaf> leaves = new TreeMap<>(Arrays::compareUnsigned);

    /** Whether the map that this one was forked from has the same {@link #leaves}. */
    private boolean shared;

    private long bytes;
    private byte[] compactedUpTo = LOWEST;

    private static final class Leaf {
        long ref;
        int length;

        Leaf copy() {
            Leaf copy = new Leaf();
            copy.ref = ref;
            copy.length = length;
            return copy;
        }
    }

    public OrderedMap(ValueSpace space) {
        this.space = space;
    }

    /** Returns a map with the same content that receives all further changes. Under a savepoint, it copies the tree. */
    public OrderedMap fork(ValueSpace to) {
        OrderedMap twin = new OrderedMap(to);
        twin.leaves = leaves;
        twin.shared = true;
        twin.bytes = bytes;
        twin.compactedUpTo = compactedUpTo;
        return twin;
    }

    private void ownLeaves() {
        if (shared && space.undo().isRecording()) {
            leaves = new TreeMap<>(leaves);
            leaves.replaceAll((_, leaf) -> leaf.copy());
            shared = false;
        }
    }

    public long memoryBytes() {
        return bytes;
    }

    public int get(byte[] key) {
        Map.Entry<byte[], Leaf> floor = leaves.floorEntry(key);
        if (floor == null) {
            return ABSENT;
        }
        Reader reader = new Reader(load(floor.getValue()));
        return reader.seek(key) ? reader.value : ABSENT;
    }

    public void put(byte[] key, int value) {
        int _ = put(key, value, true);
    }

    /** Adds a key unless the map has it. Returns the value that it had, or {@link #ABSENT}. */
    public int putIfAbsent(byte[] key, int value) {
        return put(key, value, false);
    }

    private int put(byte[] key, int value, boolean replaces) {
        ownLeaves();
        Map.Entry<byte[], Leaf> floor = leaves.floorEntry(key);
        Leaf leaf = floor == null ? addLeaf(LOWEST) : floor.getValue();
        Reader old = new Reader(load(leaf));
        boolean found = old.seek(key);
        if (found && !replaces) {
            return old.value;
        }
        ByteBuffer middle = ByteBuffer.allocate(key.length + 5 * VARINT_MAX_BYTES);
        writeHead(middle, old.sharedWithPrevious, key.length)
                .put(key, old.sharedWithPrevious, key.length - old.sharedWithPrevious);
        writeVarint(middle, value);
        int tail = old.end;
        if (!found && old.start < old.bytes.length) {
            // The next entry may have more in common with the new key than with its former predecessor.
            writeHead(middle, old.sharedWithSought, old.shared + old.rest);
            tail = old.restAt + old.sharedWithSought - old.shared;
        }
        splice(leaf, old.bytes, old.start, middle, tail);
        if (leaf.length > LEAF_BYTES) {
            splitIfFull(leaf);
        }
        return found ? old.value : ABSENT;
    }

    public void remove(byte[] key) {
        ownLeaves();
        Map.Entry<byte[], Leaf> floor = leaves.floorEntry(key);
        Reader old = new Reader(floor == null ? LOWEST : load(floor.getValue()));
        if (floor == null || !old.seek(key)) {
            return;
        }
        int start = old.start;
        int shared = old.shared;
        int tail = old.end;
        ByteBuffer middle = ByteBuffer.allocate(key.length + 2 * VARINT_MAX_BYTES);
        if (old.next() && old.shared > shared) {
            writeHead(middle, shared, old.shared + old.rest).put(key, shared, old.shared - shared);
            tail = old.restAt;
        }
        if (start == 0 && tail == old.bytes.length) {
            removeLeaf(floor.getKey());
        } else {
            splice(floor.getValue(), old.bytes, start, middle, tail);
        }
    }

    /** Frees at most {@code limit} leaves, and returns their number. */
    public int free(int limit) {
        int freed = 0;
        for (; freed < limit && !leaves.isEmpty(); freed++) {
            removeLeaf(leaves.lastKey());
        }
        return freed;
    }

    /** Relocates leaves within the budget; false if the last one was reached, so that the next call starts over. */
    public boolean compact(Relocator relocator) {
        for (Map.Entry<byte[], Leaf> entry : leaves.tailMap(compactedUpTo).entrySet()) {
            if (!relocator.hasBudget()) {
                compactedUpTo = entry.getKey();
                return true;
            }
            entry.getValue().ref = relocator.move(entry.getValue().ref);
        }
        compactedUpTo = LOWEST;
        return false;
    }

    public boolean isEmpty() {
        return leaves.isEmpty();
    }

    /** Returns a cursor before the first key that is not less than {@code from}. */
    public Cursor from(byte[] from) {
        return new Cursor(from);
    }

    // -- leaves -----------------------------------------------------------------------------------------------------

    private Leaf addLeaf(byte[] bound) {
        Leaf leaf = new Leaf();
        leaves.put(bound, leaf);
        space.heapChanged(LEAF_HEAP_BYTES + bound.length);
        bytes += LEAF_HEAP_BYTES + bound.length;
        return leaf;
    }

    private void removeLeaf(byte[] bound) {
        Leaf leaf = Objects.requireNonNull(leaves.remove(bound));
        space.heapChanged(-LEAF_HEAP_BYTES - bound.length);
        bytes -= LEAF_HEAP_BYTES + bound.length + space.capacity(leaf.ref);
        space.free(leaf.ref);
        if (bound.length == 0 && !leaves.isEmpty()) {
            Map.Entry<byte[], Leaf> first = leaves.pollFirstEntry();
            leaves.put(LOWEST, first.getValue());
            space.heapChanged(-first.getKey().length);
            bytes -= first.getKey().length;
        }
    }

    private byte[] load(Leaf leaf) {
        if (leaf.ref == 0) {
            return LOWEST;
        }
        byte[] entries = new byte[leaf.length];
        MemorySegment.copy(space.memory(), ValueLayout.JAVA_BYTE, ValueSpace.offset(leaf.ref), entries, 0, leaf.length);
        return entries;
    }

    /**
     * Sets a leaf to {@code old[0, head)}, the bytes written to {@code middle}, and {@code old} from {@code tail} on.
     */
    @SuppressWarnings("ByteBufferBackingArray") // the callers allocate it
    private void splice(Leaf leaf, byte[] old, int head, ByteBuffer middle, int tail) {
        leaf.length = head + middle.position() + old.length - tail;
        if (leaf.ref == 0
                || space.capacity(leaf.ref) != Slabs.capacityFor(leaf.length)
                || space.undo().needs(leaf.ref)) {
            long ref = space.allocate(leaf.length);
            bytes += space.capacity(ref);
            if (leaf.ref != 0) {
                bytes -= space.capacity(leaf.ref);
                space.free(leaf.ref);
            }
            leaf.ref = ref;
            store(leaf, 0, old, 0, head);
        }
        store(leaf, head, middle.array(), 0, middle.position());
        store(leaf, head + middle.position(), old, tail, old.length - tail);
    }

    private void store(Leaf leaf, int at, byte[] from, int offset, int length) {
        MemorySegment.copy(
                from, offset, space.memory(), ValueLayout.JAVA_BYTE, ValueSpace.offset(leaf.ref) + at, length);
    }

    /** The first key does not count, because long keys with a common prefix would otherwise get a leaf each. */
    private void splitIfFull(Leaf leaf) {
        Reader old = new Reader(load(leaf));
        if (!old.next() || old.bytes.length - old.end <= LEAF_BYTES) {
            return;
        }
        byte[] key = old.key(LOWEST);
        int middle = (old.end + old.bytes.length) / 2;
        while (old.end < old.bytes.length && old.start < middle && old.next()) {
            key = old.key(key);
        }
        int length = old.shared + old.rest;
        ByteBuffer first = ByteBuffer.allocate(length + 2 * VARINT_MAX_BYTES);
        writeHead(first, 0, length).put(key, 0, old.shared);
        splice(addLeaf(Arrays.copyOf(key, old.shared + 1)), old.bytes, 0, first, old.restAt);
        splice(leaf, old.bytes, old.start, ByteBuffer.allocate(0), old.bytes.length);
    }

    private static ByteBuffer writeHead(ByteBuffer to, int shared, int length) {
        writeVarint(to, shared);
        writeVarint(to, length - shared);
        return to;
    }

    /** Writes a number in groups of seven bits, the lowest first. */
    public static void writeVarint(ByteBuffer to, int value) {
        int left = value;
        for (; left > Byte.MAX_VALUE; left >>>= 7) {
            to.put((byte) (left | 0x80));
        }
        to.put((byte) left);
    }

    /** Decodes the entries of a leaf. */
    private static final class Reader {
        final byte[] bytes;
        int start;
        int end;
        int shared;
        int rest;
        int restAt;
        int value;
        /** After {@link #seek}: the bytes that the key has in common with the previous entry, and with this one. */
        int sharedWithPrevious;

        int sharedWithSought;

        Reader(byte[] bytes) {
            this.bytes = bytes;
        }

        boolean next() {
            start = end;
            if (start == bytes.length) {
                return false;
            }
            shared = varint();
            rest = varint();
            restAt = end;
            end += rest;
            value = varint();
            return true;
        }

        private int varint() {
            int number = bytes[end++];
            if (number < 0) {
                number &= Byte.MAX_VALUE;
                int shift = 0;
                do {
                    shift += 7;
                    number |= (bytes[end] & Byte.MAX_VALUE) << shift;
                } while (bytes[end++] < 0);
            }
            return number;
        }

        /** Moves to the first entry that is not less than the key. Returns whether it is equal. */
        boolean seek(byte[] key) {
            while (next()) {
                if (shared < sharedWithPrevious) {
                    sharedWithSought = shared;
                    return false;
                }
                if (shared == sharedWithPrevious) {
                    int same = 0;
                    int most = Math.min(rest, key.length - shared);
                    while (same < most && bytes[restAt + same] == key[shared + same]) {
                        same++;
                    }
                    sharedWithSought = shared + same;
                    if (same == most
                            ? sharedWithSought == key.length
                            : (bytes[restAt + same] & 0xff) > (key[sharedWithSought] & 0xff)) {
                        return same == rest;
                    }
                    sharedWithPrevious = sharedWithSought;
                }
            }
            return false;
        }

        /** Completes the entry's key in an array that begins with the previous key. Returns it, or a larger one. */
        byte[] key(byte[] previous) {
            byte[] key = previous.length < shared + rest ? Arrays.copyOf(previous, 2 * (shared + rest)) : previous;
            System.arraycopy(bytes, restAt, key, shared, rest);
            return key;
        }
    }

    /** Visits entries in order. The map must not change meanwhile. */
    public final class Cursor {
        private final Iterator<Leaf> following;
        private Reader reader = new Reader(LOWEST);
        private byte[] key;
        private boolean atFirst;

        private Cursor(byte[] from) {
            byte[] bound = leaves.floorKey(from);
            following = leaves.tailMap(bound == null ? LOWEST : bound).values().iterator();
            key = from.clone();
            if (following.hasNext()) {
                reader = new Reader(load(following.next()));
                boolean _ = reader.seek(from);
                atFirst = reader.start < reader.bytes.length;
            }
        }

        public boolean next() {
            while (!atFirst && !reader.next()) {
                if (!following.hasNext()) {
                    return false;
                }
                reader = new Reader(load(following.next()));
            }
            atFirst = false;
            key = reader.key(key);
            return true;
        }

        /** Returns an array that begins with the key. It is valid until {@link #next}. */
        public byte[] key() {
            return key;
        }

        public int length() {
            return reader.shared + reader.rest;
        }

        public int value() {
            return reader.value;
        }

        public boolean startsWith(byte[] prefix) {
            return length() >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
        }

        public int compareTo(byte[] other) {
            return Arrays.compareUnsigned(key, 0, length(), other, 0, other.length);
        }
    }
}
