package dev.balsa.node.lua;

import dev.balsa.node.lua.value.LightUserdata;
import dev.balsa.node.lua.value.LuaString;
import org.jspecify.annotations.Nullable;

/**
 * Models the node that each key of a table would occupy in C Lua, whose nodes form a chained scatter table with Brent's
 * variation. It is not used for lookups. It determines C's traversal order, and when C finds no free node for a new
 * key, which decides when a table grows and thus the result of # for a table with holes. Keys are identified by their
 * entry numbers in {@link LuaTable}.
 *
 * <p>Where C hashes the address of an object, this class uses the number of objects inserted before it.
 */
final class NodeVector {
    /** No node is free. */
    static final int FULL = -2;
    /** A node without a key was taken. */
    static final int NONE = -1;

    /** Per node: its entry + 1, or 0 if it never had a key. */
    private final int[] entries;
    /** The hash of each entry. */
    private int[] hashes;
    /** All nodes from this index on have keys. */
    private int lastFree;

    private int objects;
    private int taken;
    private int hash;

    /** Creates an empty vector of {@code size} nodes (a power of two, or 0) for entry numbers below {@code room}. */
    NodeVector(int size, int room) {
        entries = new int[size];
        hashes = new int[room];
        lastFree = size;
    }

    /**
     * The vector after inserting the keys of the first {@code used} entries in order, starting with {@code from} nodes.
     */
    static NodeVector of(int from, int size, @Nullable Object[] keys, int used) {
        NodeVector made = new NodeVector(from, keys.length);
        for (int i = 0; i < used; i++) {
            if (i == made.size()) {
                made = made.grown(1 << Growth.ceilLog2(i + 1), keys, i);
            }
            made.add(keys, i);
        }
        return made.size() == size ? made : made.grown(size, keys, used);
    }

    private NodeVector grown(int size, @Nullable Object[] keys, int used) {
        int[] same = new int[used];
        for (int i = 0; i < used; i++) {
            same[i] = i + 1;
        }
        NodeVector made = new NodeVector(size, keys.length);
        made.addAll(this, same, keys);
        return made;
    }

    int size() {
        return entries.length;
    }

    /** The entry that occupies a node, or -1. */
    int entry(int node) {
        return entries[node] - 1;
    }

    /**
     * Takes a node for a new key; {@link #put} then assigns its entry. Returns FULL, NONE, or the entry of the
     * valueless key that was displaced.
     */
    int take(Object key, @Nullable Object[] keys, @Nullable Object[] values) {
        hash = hashOf(key);
        taken = main(key, hash);
        int entry = entries[taken] - 1;
        if (entry < 0 || values[entry] == null) {
            return entry;
        }
        return collides(keys, entry) ? NONE : FULL;
    }

    /** Resolves a collision: the occupying entry stays only if this is its main position. False if no node is free. */
    private boolean collides(@Nullable Object[] keys, int entry) {
        int free = free();
        if (free < 0) {
            return false;
        }
        if (main(keys[entry], hashes[entry]) == taken) {
            taken = free;
        } else {
            entries[free] = entry + 1;
        }
        return true;
    }

    private int free() {
        while (--lastFree >= 0) {
            if (entries[lastFree] == 0) {
                return lastFree;
            }
        }
        return -1;
    }

    /** Assigns the node that was taken last to an entry. */
    void put(int entry) {
        entries[taken] = entry + 1;
        hashes[entry] = hash;
    }

    /** Takes a node for the key of an entry. The vector must have a free node, and all its keys must have values. */
    void add(@Nullable Object[] keys, int entry) {
        Object key = keys[entry];
        if (key == null) {
            throw new IllegalStateException("an entry without key");
        }
        add(keys, entry, hashOf(key));
    }

    private void add(@Nullable Object[] keys, int entry, int hashOfKey) {
        hash = hashOfKey;
        taken = main(keys[entry], hash);
        int other = entries[taken] - 1;
        if (other >= 0 && !collides(keys, other)) {
            throw new IllegalStateException("more keys than nodes");
        }
        put(entry);
    }

    /** Inserts the keys of another vector in C's order. {@code moved} maps each old entry to its new one + 1, or 0. */
    void addAll(NodeVector old, int[] moved, @Nullable Object[] keys) {
        objects += old.objects;
        for (int node = old.entries.length - 1; node >= 0; node--) {
            int entry = old.entries[node] - 1;
            if (entry >= 0 && moved[entry] > 0) {
                add(keys, moved[entry] - 1, old.hashes[entry]);
            }
        }
    }

    /** Renumbers the entries. {@code moved} maps each old entry to its new one + 1, or to 0 if it was removed. */
    void renumber(int[] moved, int room) {
        int[] kept = new int[room];
        for (int i = 0; i < moved.length; i++) {
            if (moved[i] > 0) {
                kept[moved[i] - 1] = hashes[i];
            }
        }
        hashes = kept;
        for (int node = 0; node < entries.length; node++) {
            entries[node] = entries[node] == 0 ? 0 : moved[entries[node] - 1];
        }
    }

    private int main(@Nullable Object key, int hashOfKey) {
        int last = entries.length - 1;
        return key instanceof LuaString || key instanceof Boolean
                ? hashOfKey & last
                : Integer.remainderUnsigned(hashOfKey, last | 1);
    }

    private int hashOf(Object key) {
        return switch (key) {
            case LuaString s -> hashOf(s.bytes());
            case Double d -> hashOf((double) d);
            case Boolean b -> b ? 1 : 0;
            case LightUserdata _ -> 0;
            default -> 4 * ++objects;
        };
    }

    private static int hashOf(double number) {
        long bits = number == 0 ? 0 : Double.doubleToRawLongBits(number);
        return (int) bits + (int) (bits >>> 32);
    }

    private static int hashOf(byte[] bytes) {
        int h = bytes.length;
        int step = (bytes.length >> 5) + 1;
        for (int i = bytes.length; i >= step; i -= step) {
            h ^= (h << 5) + (h >>> 2) + (bytes[i - 1] & 0xFF);
        }
        return h;
    }
}
