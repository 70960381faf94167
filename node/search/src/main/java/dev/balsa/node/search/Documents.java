package dev.balsa.node.search;

import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.slot.Slots;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/*
 * A record:     size | key length | score | length | key | sections
 */

/** The {@link Document}s of an index by their numbers, outside the heap. Owned by the engine thread. */
final class Documents {
    private static final int KEY_LENGTH_AT = 4;
    private static final int SCORE_AT = 8;
    private static final int LENGTH_AT = 16;
    private static final int KEY_AT = 24;

    /** The entry of {@link #lengths} for a length that is only in the record. */
    private static final short LONG = -1;

    private static final int NUMBER_BYTES = Long.BYTES + 2 * Short.BYTES;

    private final ValueSpace space;
    private final MemorySegment memory;
    private final double usualScore;
    /** The numbers that have a record: those of the current documents, and of the retired ones. */
    private final BitSet used = new BitSet();

    private final BitSet current = new BitSet();
    /** The current documents in the slots that the group holds. */
    private final BitSet visible = new BitSet();
    /** The current documents whose keys have been removed without a report. They are never visible. */
    private final BitSet orphans = new BitSet();

    private @Nullable DocumentSet visibleCopy;
    private BitSet held = new BitSet();
    private int records;
    private long[] refs = {};
    private short[] slots = {};

    // What a score needs, so that ranking reads no records.
    private short[] lengths = {};
    private final BitSet unusualScores = new BitSet();

    /** No lower number is free. */
    private int firstFree;

    private int count;
    private long totalLength;
    private long bytes;

    Documents(ValueSpace space, double usualScore) {
        this.space = space;
        this.memory = space.memory();
        this.usualScore = usualScore;
    }

    /** Returns the documents that a search can find. The set never changes. */
    DocumentSet all() {
        visibleCopy = visibleCopy == null ? DocumentSet.of(visible) : visibleCopy;
        return visibleCopy;
    }

    /** Returns whether a result of {@link #all} is up to date, and no document is retired or hidden. */
    boolean areOnly(DocumentSet documents) {
        return documents.equals(visibleCopy) && records == count;
    }

    /** Hides the documents of all other slots. */
    void show(BitSet heldSlots) {
        if (!heldSlots.equals(held)) {
            held = heldSlots;
            current.stream().forEach(number -> show(number, held.get(slots[number]) && !orphans.get(number)));
        }
    }

    /** Hides the documents of slots until each is replaced or retired, even if the group holds the slots again. */
    void orphan(BitSet emptied) {
        current.stream().filter(number -> emptied.get(slots[number])).forEach(number -> {
            orphans.set(number);
            show(number, false);
        });
    }

    /** The caller must not change the set. */
    BitSet orphans() {
        return orphans;
    }

    private void show(int number, boolean shown) {
        if (shown != visible.get(number)) {
            visible.set(number, shown);
            visibleCopy = null;
            count += shown ? 1 : -1;
            totalLength += shown ? length(number) : -length(number);
        }
    }

    int count() {
        return count;
    }

    long totalLength() {
        return totalLength;
    }

    long memoryBytes() {
        return bytes + (long) refs.length * NUMBER_BYTES;
    }

    /** Returns the lowest free number. */
    int freeNumber() {
        firstFree = used.nextClearBit(firstFree);
        return firstFree;
    }

    void put(int number, Document document) {
        boolean wasVisible = visible.get(number);
        if (current.get(number)) {
            totalLength += wasVisible ? document.length() - length(number) : 0;
            freeRecord(number);
        }
        current.set(number);
        orphans.clear(number);
        used.set(number);
        if (number >= refs.length) {
            resize(number + number / 2 + 8);
        }
        refs[number] = write(document);
        lengths[number] = document.length() == (short) document.length() ? (short) document.length() : LONG;
        unusualScores.set(number, Double.compare(document.score(), usualScore) != 0);
        slots[number] = (short)
                Slots.slot(Letters.bytes(document.key()), 0, document.key().length());
        show(number, held.get(slots[number]));
        records++;
        bytes += space.capacity(refs[number]);
    }

    private void resize(int length) {
        space.heapChanged((long) (length - refs.length) * NUMBER_BYTES);
        refs = Arrays.copyOf(refs, length);
        lengths = Arrays.copyOf(lengths, length);
        slots = Arrays.copyOf(slots, length);
    }

    /** Excludes a document from {@link #all}. It can be read until it is removed. */
    void retire(int number) {
        current.clear(number);
        orphans.clear(number);
        show(number, false);
    }

    /** Frees the number of a retired document. */
    void remove(int number) {
        used.clear(number);
        firstFree = Math.min(firstFree, number);
        freeRecord(number);
    }

    private void freeRecord(int number) {
        records--;
        bytes -= space.capacity(refs[number]);
        space.free(refs[number]);
    }

    /** Frees at most {@code limit} documents, which are no longer used, and returns their number. */
    int free(int limit) {
        int freed = 0;
        for (; freed < limit && !used.isEmpty(); freed++) {
            remove(used.length() - 1);
        }
        if (used.isEmpty()) {
            resize(0);
        }
        return freed;
    }

    private long at(int number) {
        return ValueSpace.offset(refs[number]);
    }

    String key(int number) {
        byte[] key = new byte[memory.get(ValueLayout.JAVA_INT, at(number) + KEY_LENGTH_AT)];
        MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, at(number) + KEY_AT, key, 0, key.length);
        return Letters.of(key);
    }

    /** Returns whether the key of a document sorts before another. */
    boolean precedes(int number, String key, boolean shortestFirst) {
        long at = at(number);
        int length = memory.get(ValueLayout.JAVA_INT, at + KEY_LENGTH_AT);
        for (int i = 0; i < Math.min(length, key.length()) && (!shortestFirst || length == key.length()); i++) {
            int difference = (memory.get(ValueLayout.JAVA_BYTE, at + KEY_AT + i) & 0xff) - key.charAt(i);
            if (difference != 0) {
                return difference < 0;
            }
        }
        return length < key.length();
    }

    /** Returns whether a record is that of a document. */
    boolean has(int number, Document document) {
        return Double.compare(score(number), document.score()) == 0
                && sections(number).toBytes().equals(document.sections().toBytes());
    }

    double score(int number) {
        return unusualScores.get(number) ? memory.get(ValueLayout.JAVA_DOUBLE, at(number) + SCORE_AT) : usualScore;
    }

    /** Returns the score that all documents have, or NaN. */
    double commonScore() {
        return unusualScores.isEmpty() ? usualScore : Double.NaN;
    }

    long length(int number) {
        return lengths[number] != LONG ? lengths[number] : memory.get(ValueLayout.JAVA_LONG, at(number) + LENGTH_AT);
    }

    Sections sections(int number) {
        int from = KEY_AT + memory.get(ValueLayout.JAVA_INT, at(number) + KEY_LENGTH_AT);
        return Sections.of(memory.asSlice(at(number) + from, memory.get(ValueLayout.JAVA_INT, at(number)) - from)
                .toArray(ValueLayout.JAVA_BYTE));
    }

    /** Reads records ahead of an ascending scan of a set, so that their cache misses overlap. */
    final class ReadAhead {
        private static final int DOCUMENTS = 16;
        private static final int CACHE_LINE_BYTES = 64;

        private final DocumentSet documents;
        private final int bytesMax;
        private final long[] records = new long[DOCUMENTS];
        private int last = -1;

        @SuppressWarnings({"unused", "FieldCanBeLocal"}) // keeps the compiler from removing the reads
        private int sum;

        /** @param bytesMax how much of each record the scan is likely to read */
        ReadAhead(DocumentSet documents, int bytesMax) {
            this.documents = documents;
            this.bytesMax = bytesMax;
        }

        void reach(int number) {
            if (number <= last) {
                return;
            }
            int found = 0;
            for (int next = number; next >= 0 && found < DOCUMENTS; next = documents.next(next + 1)) {
                records[found++] = at(next);
                last = next;
            }
            for (int offset = 0; offset < bytesMax; offset += CACHE_LINE_BYTES) {
                for (int i = 0; i < found; i++) {
                    int size = memory.get(ValueLayout.JAVA_INT, records[i]);
                    sum += memory.get(ValueLayout.JAVA_BYTE, records[i] + Math.min(offset, size - 1));
                }
            }
        }
    }

    private long write(Document document) {
        byte[] key = Letters.bytes(document.key());
        MemorySegment sections = MemorySegment.ofBuffer(document.sections().toBytes());
        int size = Math.toIntExact(KEY_AT + key.length + sections.byteSize());
        long ref = space.allocate(size);
        long at = ValueSpace.offset(ref);
        memory.set(ValueLayout.JAVA_INT, at, size);
        memory.set(ValueLayout.JAVA_INT, at + KEY_LENGTH_AT, key.length);
        memory.set(ValueLayout.JAVA_DOUBLE, at + SCORE_AT, document.score());
        memory.set(ValueLayout.JAVA_LONG, at + LENGTH_AT, document.length());
        MemorySegment.copy(key, 0, memory, ValueLayout.JAVA_BYTE, at + KEY_AT, key.length);
        MemorySegment.copy(sections, 0, memory, at + KEY_AT + key.length, sections.byteSize());
        return ref;
    }
}
