package dev.balsa.node.search;

import dev.balsa.node.engine.value.ByteHash;
import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.proto.search.Letters;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/*
 * An ordered map from `field | text` to the number is the dictionary. A set-associative cache of hashes makes most
 * lookups cheaper. It may forget anything, so colliding words cannot slow it down. It grows one set at a
 * time (linear hashing).
 *
 * A record:     references | stem | key length | key
 */

/** Numbers the terms of the text fields of an index, outside the heap. Owned by the engine thread. */
final class Lexicon {
    /** The stem of a word for which none has been set. */
    static final int UNKNOWN = -2;

    private static final int STEM_AT = 4;
    private static final int LENGTH_AT = 8;
    private static final int KEY_AT = 12;

    private static final int WAYS = 8;
    private static final int TERMS_PER_SET = 3;
    private static final int SETS_MAX = 1 << 24;

    private final ValueSpace space;
    private final MemorySegment memory;
    private final OrderedMap ordered;
    /** The record of each number. A free number has the complement of the next free one. */
    private final Cells records;
    /** A cell has a hash, and a number plus one. */
    private final Cells cache;

    private int sets = 1;
    private int firstFree;
    private int end;
    private int size;
    private long bytes;

    Lexicon(ValueSpace space) {
        this.space = space;
        this.memory = space.memory();
        ordered = new OrderedMap(space);
        records = new Cells(space);
        cache = new Cells(space);
    }

    int size() {
        return size;
    }

    long memoryBytes() {
        return bytes + ordered.memoryBytes() + records.memoryBytes() + cache.memoryBytes();
    }

    /** Returns the map from {@link Term#prefix} to the numbers. The caller must not change it. */
    OrderedMap ordered() {
        return ordered;
    }

    /** Returns the number of a term, or {@link OrderedMap#ABSENT}. */
    int find(int field, String text) {
        byte[] key = Term.prefix(field, text);
        int cached = findInCache(key, ByteHash.of(key, 0, key.length));
        return cached != OrderedMap.ABSENT ? cached : ordered.get(key);
    }

    /** Returns the number of a term. A new one must be {@linkplain #retain retained}. */
    int intern(int field, String text) {
        byte[] key = Term.prefix(field, text);
        int hash = ByteHash.of(key, 0, key.length);
        int term = findInCache(key, hash);
        if (term == OrderedMap.ABSENT) {
            term = ordered.putIfAbsent(key, firstFree);
            term = term == OrderedMap.ABSENT ? add(key) : term;
            remember(hash, term);
        }
        return term;
    }

    private int findInCache(byte[] key, int hash) {
        for (int cell = firstCell(hash), last = cell + WAYS; cell < last; cell++) {
            long cached = cache.get(cell);
            if ((int) (cached >> Integer.SIZE) == hash && cached != 0 && hasKey((int) cached - 1, key)) {
                return (int) cached - 1;
            }
        }
        return OrderedMap.ABSENT;
    }

    private int firstCell(int hash) {
        int half = Integer.highestOneBit(sets);
        int set = hash & 2 * half - 1;
        return (set < sets ? set : set - half) * WAYS;
    }

    private void addSet() {
        int first = (sets - Integer.highestOneBit(sets)) * WAYS;
        sets++;
        for (int cell = first; cell < first + WAYS; cell++) {
            long cached = cache.get(cell);
            if (cached != 0) {
                cache.set(cell, 0);
                remember((int) (cached >> Integer.SIZE), (int) cached - 1);
            }
        }
    }

    /** Takes the first free cell, because frequent words come first, or else the last one. */
    private void remember(int hash, int term) {
        int cell = firstCell(hash);
        int last = cell + WAYS - 1;
        while (cell < last && cache.get(cell) != 0) {
            cell++;
        }
        cache.set(cell, (long) hash << Integer.SIZE | term + 1);
    }

    private boolean hasKey(int term, byte[] key) {
        long ref = records.get(term);
        if (ref <= 0 || memory.get(ValueLayout.JAVA_INT, ValueSpace.offset(ref) + LENGTH_AT) != key.length) {
            return false;
        }
        long at = ValueSpace.offset(ref) + KEY_AT;
        for (int i = 0; i < key.length; i++) {
            if (memory.get(ValueLayout.JAVA_BYTE, at + i) != key[i]) {
                return false;
            }
        }
        return true;
    }

    private int add(byte[] key) {
        int term = firstFree;
        firstFree = term == end ? ++end : (int) ~records.get(term);
        long ref = space.allocate(KEY_AT + key.length);
        long at = ValueSpace.offset(ref);
        memory.set(ValueLayout.JAVA_INT, at, 0);
        memory.set(ValueLayout.JAVA_INT, at + STEM_AT, UNKNOWN);
        memory.set(ValueLayout.JAVA_INT, at + LENGTH_AT, key.length);
        MemorySegment.copy(key, 0, memory, ValueLayout.JAVA_BYTE, at + KEY_AT, key.length);
        records.set(term, ref);
        bytes += space.capacity(ref);
        if (++size > sets * TERMS_PER_SET && sets < SETS_MAX) {
            addSet();
        }
        return term;
    }

    private long at(int term) {
        return ValueSpace.offset(records.get(term));
    }

    private byte[] key(int term) {
        return memory.asSlice(at(term) + KEY_AT, memory.get(ValueLayout.JAVA_INT, at(term) + LENGTH_AT))
                .toArray(ValueLayout.JAVA_BYTE);
    }

    String text(int term) {
        return Letters.of(key(term)).substring(Term.FIELD_BYTES);
    }

    /** Returns the number of a word's stem, {@link OrderedMap#ABSENT} if it has none, or {@link #UNKNOWN}. */
    int stem(int word) {
        return memory.get(ValueLayout.JAVA_INT, at(word) + STEM_AT);
    }

    void stem(int word, int stem) {
        memory.set(ValueLayout.JAVA_INT, at(word) + STEM_AT, stem);
        if (stem >= 0) {
            retain(stem);
        }
    }

    void retain(int term) {
        memory.set(ValueLayout.JAVA_INT, at(term), memory.get(ValueLayout.JAVA_INT, at(term)) + 1);
    }

    /** Removes a term when its last reference is released. */
    void release(int term) {
        int references = memory.get(ValueLayout.JAVA_INT, at(term)) - 1;
        memory.set(ValueLayout.JAVA_INT, at(term), references);
        if (references == 0) {
            int stem = stem(term);
            ordered.remove(key(term));
            bytes -= space.capacity(records.get(term));
            space.free(records.get(term));
            records.set(term, ~firstFree);
            firstFree = term;
            size--;
            if (stem >= 0) {
                release(stem);
            }
        }
    }

    /** Frees a part of a lexicon that is no longer used, and returns its size. */
    int free(int limit) {
        int freed = 0;
        for (; freed < limit && end > 0; freed++) {
            long ref = records.get(--end);
            if (ref > 0) {
                space.free(ref);
            }
        }
        if (end == 0) {
            records.clear();
            cache.clear();
        }
        return freed + ordered.free(limit);
    }
}
