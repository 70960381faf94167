package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.memory.Relocator;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/*
 * The problem: a map sorted by stream ID (128 bits) with a few numbers per ID, for the nodes of a stream and the
 * pending entries of a consumer group or consumer. Arrays index their leaves with it. IDs are mostly added at the end and removed at the head, and a
 * snapshot may retain the whole map.
 *
 *     chunks   [ . ][ . ][ . ]         an array on the heap, itself copied once for each snapshot
 *                |
 *              ms seq a b | ms seq a b | ...       a blob of up to 4 KiB, copied before the first change under a view
 *
 *     find, floor, ceiling    O(log n): binary search over chunks, then inside one
 *     append, insert          O(log n) + 4 KiB moved at most; a full last chunk is left full, others are halved
 *     remove                  O(log n) + 4 KiB moved, and the array of chunks (8 bytes per chunk) when one empties
 *     fork                    O(1)
 *
 * A position ("place") is chunk << 32 | entry, and is valid until the next insert or remove. Two levels suffice: at 128
 * entries per chunk, ten million entries need an array of 80,000 chunks.
 */

/**
 * A sorted map from stream IDs to a fixed number of longs. IDs are pairs of unsigned numbers. Owned by the engine
 * thread; a view reads the map from which the current one was forked.
 */
public final class IdMap {
    /** The null position. */
    public static final long NONE = -1;

    private static final int CHUNK_BYTES = 4 << 10;
    private static final int FIRST_ENTRIES = 2;
    private static final int ARRAY_HEAD_BYTES = 16;
    private static final long[] EMPTY = {};

    private final ValueSpace space;
    private final int width;
    /** For each chunk, its number of entries above its reference. */
    private long[] chunks = EMPTY;

    private int chunkCount;
    private long chunksEpoch;
    private long size;
    private long blobBytes;

    /** @param width the number of longs per ID */
    public IdMap(ValueSpace space, int width) {
        this.space = space;
        this.width = width;
        chunksEpoch = space.epoch();
    }

    /** Returns a map with the same content that receives all further changes, under the rules of a space. O(1). */
    public IdMap fork(ValueSpace to) {
        IdMap twin = new IdMap(to, width);
        twin.chunks = chunks;
        twin.chunkCount = chunkCount;
        twin.chunksEpoch = chunksEpoch;
        twin.size = size;
        twin.blobBytes = blobBytes;
        return twin;
    }

    /** Returns a deep copy. */
    public IdMap copy() {
        IdMap twin = new IdMap(space.whole(), width);
        for (int i = 0; i < chunkCount; i++) {
            twin.addChunk(i, sizeOf(i));
            move(offset(i, 0), twin.offset(i, 0), sizeOf(i));
        }
        twin.size = size;
        return twin;
    }

    /** Frees the content. */
    public void release() {
        while (chunkCount > 0) {
            removeChunk(chunkCount - 1);
        }
        size = 0;
    }

    /** Compacts the chunk that begins at a position, if any does. */
    public void relocate(long place, Relocator relocator) {
        if ((int) place == 0) {
            int chunk = (int) (place >>> 32);
            setChunk(chunk, relocator.move(refOf(chunk)), sizeOf(chunk));
        }
    }

    public long size() {
        return size;
    }

    public long memoryBytes() {
        return blobBytes + directoryBytes();
    }

    // -- positions ----------------------------------------------------------------------------------------------

    public long first() {
        return chunkCount == 0 ? NONE : 0;
    }

    public long last() {
        return chunkCount == 0 ? NONE : place(chunkCount - 1, sizeOf(chunkCount - 1) - 1);
    }

    /** Returns the first position that is not before an outdated one, or {@link #NONE}. */
    public long resume(long place) {
        int chunk = (int) (place >>> Integer.SIZE);
        if (chunk < chunkCount && (place & 0xffff_ffffL) < sizeOf(chunk)) {
            return place;
        }
        return chunk + 1 < chunkCount ? (chunk + 1L) << Integer.SIZE : NONE;
    }

    public long next(long place) {
        int chunk = (int) (place >>> 32);
        int at = (int) place + 1;
        if (at < sizeOf(chunk)) {
            return place(chunk, at);
        }
        return chunk + 1 < chunkCount ? place(chunk + 1, 0) : NONE;
    }

    public long previous(long place) {
        int chunk = (int) (place >>> 32);
        int at = (int) place;
        if (at > 0) {
            return place(chunk, at - 1);
        }
        return chunk > 0 ? place(chunk - 1, sizeOf(chunk - 1) - 1) : NONE;
    }

    /** The last position whose ID is at most the given one. */
    public long floor(long ms, long seq) {
        int chunk = floorChunk(ms, seq);
        return chunk < 0 ? NONE : place(chunk, floorIn(chunk, ms, seq));
    }

    /** The first position whose ID is at least the given one. */
    public long ceiling(long ms, long seq) {
        long floor = floor(ms, seq);
        if (floor == NONE) {
            return first();
        }
        return compare(ms(floor), seq(floor), ms, seq) == 0 ? floor : next(floor);
    }

    /** The position of an ID, or NONE. */
    public long find(long ms, long seq) {
        long floor = floor(ms, seq);
        return floor != NONE && ms(floor) == ms && seq(floor) == seq ? floor : NONE;
    }

    public long ms(long place) {
        return word(place, 0);
    }

    public long seq(long place) {
        return word(place, 1);
    }

    /** The {@code i}-th number (from 0) of the ID at a position. */
    public long get(long place, int i) {
        return word(place, 2 + i);
    }

    private long word(long place, long i) {
        return space.memory().get(ValueLayout.JAVA_LONG, offset((int) (place >>> 32), (int) place) + i * Long.BYTES);
    }

    // -- changing -----------------------------------------------------------------------------------------------

    /** Sets the {@code i}-th number of an ID; positions stay valid. */
    public void set(long place, int i, long value) {
        int chunk = (int) (place >>> 32);
        resize(chunk, sizeOf(chunk));
        space.memory().set(ValueLayout.JAVA_LONG, offset(chunk, (int) place) + (2L + i) * Long.BYTES, value);
    }

    /** Adds a new ID with all numbers zero; returns its position. */
    public long insert(long ms, long seq) {
        int index = floorChunk(ms, seq);
        int at = index < 0 ? 0 : floorIn(index, ms, seq) + 1;
        int max = entriesMax();
        if (index < 0 && chunkCount > 0) {
            index = 0;
        }
        if (index < 0 || at == max) {
            index++;
            if (index == chunkCount || sizeOf(index) == max) {
                addChunk(index, 0);
            }
            at = 0;
        } else if (sizeOf(index) == max) {
            split(index);
            if (at > sizeOf(index)) {
                at -= sizeOf(index++);
            }
        }
        resize(index, sizeOf(index) + 1);
        long entry = offset(index, at);
        move(entry, entry + entryBytes(), sizeOf(index) - 1 - at);
        for (long i = 0; i < 2 + width; i++) {
            space.memory().set(ValueLayout.JAVA_LONG, entry + i * Long.BYTES, i == 0 ? ms : i == 1 ? seq : 0);
        }
        size++;
        return place(index, at);
    }

    /** Removes the entry at a position. */
    public void remove(long place) {
        int index = (int) (place >>> 32);
        int at = (int) place;
        size--;
        if (sizeOf(index) == 1) {
            removeChunk(index);
            return;
        }
        resize(index, sizeOf(index) - 1);
        move(offset(index, at + 1), offset(index, at), sizeOf(index) - at);
        int quarter = entriesMax() / 4;
        if (sizeOf(index) < quarter && index + 1 < chunkCount && sizeOf(index + 1) < 2 * quarter) {
            join(index);
        }
    }

    // -- chunks -------------------------------------------------------------------------------------------------

    private static long place(int chunk, int at) {
        return (long) chunk << 32 | at;
    }

    private long entryBytes() {
        return (2L + width) * Long.BYTES;
    }

    private int entriesMax() {
        return (int) (CHUNK_BYTES / entryBytes());
    }

    private int sizeOf(int chunk) {
        return (int) (chunks[chunk] >>> Refs.BITS);
    }

    private long refOf(int chunk) {
        return chunks[chunk] & ((1L << Refs.BITS) - 1);
    }

    private void setChunk(int chunk, long ref, long entries) {
        ownDirectory();
        chunks[chunk] = entries << Refs.BITS | ref;
    }

    private long offset(int chunk, int entry) {
        return ValueSpace.offset(refOf(chunk)) + entry * entryBytes();
    }

    private void move(long from, long to, int entries) {
        MemorySegment.copy(space.memory(), from, space.memory(), to, entries * entryBytes());
    }

    private boolean isAtMost(long place, long ms, long seq) {
        return compare(ms(place), seq(place), ms, seq) <= 0;
    }

    /** The last chunk that begins at or before an id, or -1. */
    private int floorChunk(long ms, long seq) {
        int last = chunkCount - 1;
        // Streams are read and written at their end.
        return last < 0 || isAtMost(place(last, 0), ms, seq) ? last : search(0, place(1, 0), last, ms, seq);
    }

    /** The last entry of a chunk that is at most the given ID. */
    private int floorIn(int chunk, long ms, long seq) {
        return search(place(chunk, 0), 1, sizeOf(chunk), ms, seq);
    }

    /** Of {@code count} evenly spaced positions, returns the last whose ID is at most the given one, or -1. */
    private int search(long first, long step, int count, long ms, long seq) {
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (isAtMost(first + middle * step, ms, seq)) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /** Makes a chunk writable, and sets its number of entries. All its bytes are kept. */
    private void resize(int index, int entries) {
        long ref = refOf(index);
        long capacity = space.capacity(ref);
        ref = entries * entryBytes() <= capacity
                ? space.writable(ref)
                : space.reallocate(ref, Math.clamp(2 * capacity, entries * entryBytes(), CHUNK_BYTES));
        blobBytes += space.capacity(ref) - capacity;
        setChunk(index, ref, entries);
    }

    private void split(int index) {
        int half = sizeOf(index) / 2;
        addChunk(index + 1, sizeOf(index) - half);
        move(offset(index, half), offset(index + 1, 0), sizeOf(index + 1));
        resize(index, half);
    }

    private void join(int index) {
        int left = sizeOf(index);
        resize(index, left + sizeOf(index + 1));
        move(offset(index + 1, 0), offset(index, left), sizeOf(index + 1));
        removeChunk(index + 1);
    }

    private void addChunk(int index, int entries) {
        long ref = space.allocate(Math.max(FIRST_ENTRIES, entries) * entryBytes());
        blobBytes += space.capacity(ref);
        ownDirectory();
        if (chunkCount == chunks.length) {
            resizeDirectory(Math.max(1, chunkCount * 2));
        }
        System.arraycopy(chunks, index, chunks, index + 1, chunkCount++ - index);
        setChunk(index, ref, entries);
    }

    private void removeChunk(int index) {
        blobBytes -= space.capacity(refOf(index));
        space.free(refOf(index));
        ownDirectory();
        System.arraycopy(chunks, index + 1, chunks, index, --chunkCount - index);
        if (chunkCount <= chunks.length / 4) {
            resizeDirectory(2 * chunkCount);
        }
    }

    private void resizeDirectory(int length) {
        space.heapChanged(-directoryBytes());
        chunks = length == 0 ? EMPTY : Arrays.copyOf(chunks, length);
        space.heapChanged(directoryBytes());
    }

    private void ownDirectory() {
        if (space.mustCopy(chunksEpoch)) {
            chunks = chunks.clone();
            chunksEpoch = space.epoch();
        }
    }

    private long directoryBytes() {
        return chunks.length == 0 ? 0 : ARRAY_HEAD_BYTES + (long) Long.BYTES * chunks.length;
    }

    public static int compare(long ms, long seq, long otherMs, long otherSeq) {
        int byMs = Long.compareUnsigned(ms, otherMs);
        return byMs != 0 ? byMs : Long.compareUnsigned(seq, otherSeq);
    }
}
