package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Relocator;
import java.lang.foreign.MemorySegment;

/*
 * The problem: a list of millions of short elements, with push and pop at both ends, access by index and changes in the
 * middle, in little more memory than the elements themselves.
 *
 *     ChunkTree     |  .  |  .  |  .  |          counted: finds the chunk that holds the element at an index
 *                      |     |     |
 *     chunks        [ listpack ]                 each a blob of up to list-max-listpack-size
 *
 *     blob          | free | header  entry  entry  ...  entry  end | free |
 *
 * A chunk is a listpack in the format of a Redis quicklist node, in memory and in RDB files. It may begin anywhere in
 * its blob: removing the first entry only moves the header forward, and prepending one moves it back. Blobs grow by
 * half up to the size of a full chunk, so a short chunk uses little memory and a full one has no slack. An element that
 * exceeds the chunk limit gets its own chunk.
 *
 *     push, pop             O(1) at both ends, in place        (plus the few counts on the path to the chunk)
 *     get, set, start of
 *     a range               O(log n) to the chunk, O(bytes) within it; the same for the operations below
 *     insert                a full chunk is split
 *     remove range          whole chunks are removed in one step
 *     remove value          one pass; a chunk that loses elements is rewritten once, small neighbours are merged
 *     memory                16-byte elements: 18.1 bytes each
 *
 * Chunk boundaries depend only on the operations and the limit, not on blob capacities, so a list loaded from a file
 * behaves like the one that was saved.
 *
 * A chunk may be in the disk tier (ColdParts). It is read through a copy, and returns to memory when it is changed.
 *
 * Source: the unrolled linked list (Shao, Reppy and Appel, LFP 1994); node limits are those of Redis' quicklist.
 */

/**
 * A list in the quicklist encoding. {@code limit} is list-max-listpack-size as in {@link EncodingLimits}; indices are
 * checked by the caller. Entry offsets ({@code p}) are valid until the next change.
 */
public final class QuickList extends LargeValue implements Parted {
    private static final int ROOT_BYTES = 160;

    /** The limit -1 means 4 KiB, and each lower one doubles the size, up to 64 KiB. */
    private static final int SMALLEST_LIMIT_BYTES = 4096;

    private static final int LARGEST_LIMIT = -5;

    /** The maximum size of a chunk with several elements if the limit is an element count. */
    private static final int COUNTED_MAX_BYTES = 8192;

    /** Redis' estimate of the overhead per entry. */
    private static final int ENTRY_OVERHEAD_BYTES = 8;

    private static final int SMALLEST_BLOB_BYTES = 128;

    /** Above this size, a mostly empty blob is replaced by a smaller one. */
    private static final int SHRINKING_BLOB_BYTES = 512;

    private final ChunkTree chunks;
    private final Listpack pack;
    private boolean freed;

    /** Creates an empty list, which the caller must fill before it becomes visible. */
    public QuickList(ValueSpace space) {
        this(space, new ChunkTree(space));
        space.heapChanged(ROOT_BYTES);
    }

    private QuickList(ValueSpace space, ChunkTree chunks) {
        super(space);
        this.chunks = chunks;
        pack = new Listpack(space.memory());
    }

    // -- chunk limits -------------------------------------------------------------------------------------------

    /** True if a chunk, or a packed list, may grow to this many bytes and elements. */
    public static boolean fits(int limit, long bytes, long count) {
        return fitsWhole(limit, bytes, count) && (limit < 0 || bytes <= COUNTED_MAX_BYTES);
    }

    /** True if this is at most one chunk, in which case a list loaded from a file is stored packed. */
    public static boolean fitsWhole(int limit, long bytes, long count) {
        return limit < 0 ? bytes <= limitBytes(limit) : count <= Math.max(1, limit);
    }

    /** True if this is at most half a chunk, in which case a shrinking list is converted back to a listpack. */
    public static boolean fitsHalf(int limit, long bytes, long count) {
        return limit < 0 ? bytes <= limitBytes(limit) / 2 : count <= Math.max(1, limit) / 2;
    }

    private static int limitBytes(int limit) {
        return limit < 0 ? SMALLEST_LIMIT_BYTES << -Math.max(limit, LARGEST_LIMIT) - 1 : COUNTED_MAX_BYTES;
    }

    // -- LargeValue ---------------------------------------------------------------------------------------------

    @Override
    public long size() {
        return chunks.size();
    }

    @Override
    protected QuickList fork(ValueSpace to) {
        return new QuickList(to, chunks.fork(to));
    }

    @Override
    public QuickList copy() {
        QuickList copy = new QuickList(space.whole());
        try (ColdParts.Reader reader = space.coldParts().reader(true)) {
            chunks.forEach((ref, start, count) ->
                    reader.read(ref, start, (memory, at, bytes) -> copy.addCopy(memory, at, bytes, count)));
        }
        return copy;
    }

    @Override
    public int free(int limit) {
        int work = chunks.free(limit);
        if (chunks.size() == 0 && !freed) {
            freed = true;
            chunks.close();
            space.heapChanged(-ROOT_BYTES);
        }
        return work + 1;
    }

    @Override
    public boolean isFreed() {
        return freed;
    }

    @Override
    public long memoryBytes() {
        return ROOT_BYTES + chunks.estimateBytes();
    }

    @Override
    public long coldBytes() {
        return chunks.coldBytes();
    }

    /** A position is the index of an element. */
    @Override
    public long compact(long position, Relocator relocator) {
        long index = position;
        for (; index < size() && relocator.hasBudget(); index = chunks.base() + chunks.count()) {
            chunks.seek(index);
            chunks.relocated(ColdParts.relocate(chunks.ref(), relocator));
        }
        return index < size() ? index : COMPACTED;
    }

    @Override
    public void content(Content content) {
        content.number(size());
        forEachChunk(content::bytes, content.readsBytes());
    }

    /** Visits all chunks. A view's reader may call it on its own root. */
    public void forEachChunk(ColdParts.Visitor visitor) {
        forEachChunk(visitor, true);
    }

    private void forEachChunk(ColdParts.Visitor visitor, boolean readsBytes) {
        try (ColdParts.Reader reader = space.coldParts().reader(readsBytes)) {
            chunks.forEach((ref, start, _) -> reader.read(ref, start, visitor));
        }
    }

    /** True if all elements are in one chunk; see {@link #firstChunk}. */
    public boolean isSingleChunk() {
        return chunks.isSingle();
    }

    /** The offset of the first chunk. */
    public long firstChunk() {
        chunks.first();
        return at();
    }

    /** Appends a valid, non-empty listpack as a new chunk. */
    public void addChunk(MemorySegment source, long from, int bytes) {
        addCopy(source, from, bytes, new Listpack(source).count(from));
    }

    private void addCopy(MemorySegment source, long from, int bytes, int count) {
        long ref = space.allocate(bytes);
        MemorySegment.copy(source, from, space.memory(), ValueSpace.offset(ref), bytes);
        if (chunks.size() > 0) {
            chunks.last();
        }
        chunks.insert(1, ref, 0, count);
    }

    // -- the disk tier; a position is the index of an element ---------------------------------------------------

    @Override
    public long parts() {
        return chunks.chunks();
    }

    @Override
    public long coldParts() {
        return chunks.coldChunks();
    }

    @Override
    public long spill(long position, int budgetBytes) {
        if (position >= size()) {
            return END;
        }
        chunks.seek(position);
        for (long left = budgetBytes; left > 0; left -= ColdParts.VISIT_BYTES) {
            if (chunks.base() + chunks.count() == size()) {
                return END;
            }
            long ref = chunks.ref();
            if (chunks.base() > 0 && !isCold() && space.changeable(ref)) {
                left -= bytes();
                long cold = space.coldParts().spill(space, at(), bytes(), chunks.count());
                if (cold != 0) {
                    chunks.set(cold, 0, chunks.count());
                    space.free(ref);
                }
            }
            chunks.next();
        }
        return chunks.base();
    }

    @Override
    public long recall(long position, int budgetBytes) {
        if (position >= size()) {
            return END;
        }
        chunks.seek(position);
        for (long left = budgetBytes; left > 0; left -= ColdParts.VISIT_BYTES) {
            if (isCold()) {
                left -= bytes();
                readAhead(false);
                open(0, 0, 0);
            }
            if (!chunks.next()) {
                return END;
            }
        }
        return chunks.base();
    }

    private boolean isCold() {
        return ColdParts.isCold(chunks.ref());
    }

    /** Announces the chunks from the cursor on. */
    private void readAhead(boolean backward) {
        ChunkTree ahead = chunks.fork(space);
        ahead.seek(chunks.base());
        for (int i = 0; i < ColdParts.READ_AHEAD && (backward ? ahead.previous() : ahead.next()); i++) {
            space.coldParts().readAhead(ahead.ref());
        }
    }

    // -- reading ------------------------------------------------------------------------------------------------

    /** The reader for the entries that {@link #seek} and similar methods return. */
    public Listpack pack() {
        return pack;
    }

    /** The entry of the element at an index; {@link #next} and {@link #previous} continue from there. */
    public long seek(long index) {
        int within = chunks.seek(index);
        return entry(at(), within);
    }

    /** The entry after the one returned last, or {@link Listpack#NONE}. */
    public long next(long p) {
        long next = pack.next(p);
        return next != Listpack.NONE || !chunks.next() ? next : pack.first(enter(false));
    }

    /** The entry before the one returned last, or {@link Listpack#NONE}. */
    public long previous(long p) {
        long previous = pack.previous(at(), p);
        return previous != Listpack.NONE || !chunks.previous() ? previous : pack.last(enter(true));
    }

    /** As {@link #at}, for a reader that has come from the adjacent chunk. */
    private long enter(boolean backward) {
        if (isCold()) {
            readAhead(backward);
        }
        return at();
    }

    /** The length of the chunk's listpack. */
    private int bytes() {
        return isCold() ? space.coldParts().bytes(chunks.ref()) : pack.bytes(at());
    }

    private long at() {
        long ref = chunks.ref();
        return ColdParts.isCold(ref) ? space.coldParts().at(ref) : ValueSpace.offset(ref) + chunks.start();
    }

    /** The entry at an index of the chunk, reached from the nearer end. */
    private long entry(long at, int within) {
        int count = chunks.count();
        return pack.seek(at, within <= count / 2 ? within : within - count);
    }

    // -- changing -----------------------------------------------------------------------------------------------

    /** Adds an element at the head or the tail. */
    public void push(boolean first, byte[] value, int offset, int length, int limit) {
        if (chunks.size() > 0) {
            if (first) {
                chunks.first();
            } else {
                chunks.last();
            }
            if (chunkTakes(length, limit)) {
                if (first) {
                    prepend(value, offset, length, limit);
                } else {
                    append(value, offset, length, limit);
                }
                return;
            }
        }
        addElement(first ? 0 : 1, value, offset, length);
    }

    /** Inserts an element before the one at an index, or at the end if the index is the size. */
    public void insert(long index, byte[] value, int offset, int length, int limit) {
        if (index == 0 || index == size()) {
            push(index == 0, value, offset, length, limit);
            return;
        }
        int within = chunks.seek(index);
        if (chunkTakes(length, limit)) {
            long at = open(0, Listpack.entryBytes(value, offset, length), limit);
            pack.insert(at, entry(at, within), value, offset, length);
            chunks.set(chunks.ref(), chunks.start(), chunks.count() + 1);
            return;
        }
        if (within > 0) {
            split(within, limit);
        }
        // The insertion point is now the end of the preceding chunk.
        chunks.seek(index - 1);
        if (chunkTakes(length, limit)) {
            append(value, offset, length, limit);
        } else if (nextChunkTakes(length, limit)) {
            prepend(value, offset, length, limit);
        } else {
            chunks.seek(index - 1);
            addElement(1, value, offset, length);
        }
        if (within > 0) {
            join(index - 1, index + 1, limit);
        }
    }

    public void set(long index, byte[] value, int offset, int length, int limit) {
        int within = chunks.seek(index);
        int count = chunks.count();
        long at = at();
        long p = entry(at, within);
        int old = pack.entryBytes(p);
        int entry = Listpack.entryBytes(value, offset, length);
        if (count > 1 && entry > old && !fits(limit, (long) pack.bytes(at) - old + entry, count)) {
            removeHere(within, 1, limit);
            insert(index, value, offset, length, limit);
            return;
        }
        long opened = open(0, Math.max(0, entry - old), limit);
        pack.replace(opened, opened + (p - at), value, offset, length);
        if (entry < old) {
            open(0, 0, limit);
            join(chunks.base(), chunks.base(), limit);
        }
    }

    /** Removes {@code count} elements starting at an index. */
    public void removeRange(long index, long count, int limit) {
        long before = chunks.chunks();
        for (long left = count; left > 0; ) {
            int within = chunks.seek(index);
            int here = (int) Math.min(left, chunks.count() - within);
            removeHere(within, here, limit);
            left -= here;
        }
        if (chunks.coldChunks() > 0 && chunks.chunks() < before && (index == 0 || index == size())) {
            // A queue is being consumed at this end.
            chunks.seek(Math.max(0, index - 1));
            readAhead(index > 0);
        }
    }

    /**
     * Removes up to {@code most} elements equal to a value, from the tail if {@code backward}; returns the number
     * removed.
     */
    public long remove(byte[] value, int offset, int length, long most, boolean backward, int limit) {
        long removed = 0;
        long from = -1;
        long to = -1;
        long at = backward ? size() : 0; // the end of the part already examined
        while (removed < most && (backward ? at > 0 : at < size())) {
            chunks.seek(backward ? at - 1 : at);
            enter(backward);
            long base = chunks.base();
            int count = chunks.count();
            int here = removeMatches(value, offset, length, most - removed, backward);
            removed += here;
            at = backward ? base : base + count - here;
            if (here > 0) {
                from = from < 0 || backward ? base : from;
                to = to < 0 || !backward ? base + count - here : to - here;
            }
        }
        if (removed > 0) {
            join(from, to, limit);
        }
        return removed;
    }

    // -- within the chunk ---------------------------------------------------------------------------------------

    private boolean chunkTakes(int length, int limit) {
        return fits(limit, (long) bytes() + length + ENTRY_OVERHEAD_BYTES, chunks.count() + 1L);
    }

    private boolean nextChunkTakes(int length, int limit) {
        return chunks.next() && chunkTakes(length, limit);
    }

    private void prepend(byte[] value, int offset, int length, int limit) {
        int entry = Listpack.entryBytes(value, offset, length);
        long at = open(entry, 0, limit);
        pack.prepend(at, value, offset, length);
        chunks.set(chunks.ref(), chunks.start() - entry, chunks.count() + 1);
    }

    private void append(byte[] value, int offset, int length, int limit) {
        long at = open(0, Listpack.entryBytes(value, offset, length), limit);
        pack.insert(at, pack.end(at), value, offset, length);
        chunks.set(chunks.ref(), chunks.start(), chunks.count() + 1);
    }

    /** Inserts a single-element chunk before or after the chunk. */
    private void addElement(int after, byte[] value, int offset, int length) {
        int bytes = Listpack.EMPTY_BYTES + Listpack.entryBytes(value, offset, length);
        long ref = space.allocate(Math.max(bytes, SMALLEST_BLOB_BYTES));
        long at = ValueSpace.offset(ref);
        pack.init(at);
        pack.insert(at, pack.end(at), value, offset, length);
        chunks.insert(after, ref, 0, 1);
    }

    private void removeHere(int within, int entries, int limit) {
        int count = chunks.count();
        if (entries == count) {
            long ref = chunks.ref();
            chunks.remove();
            space.freePart(ref);
            return;
        }
        long at = open(0, 0, limit);
        long moved = 0;
        if (within == 0) {
            moved = pack.removeFirst(at, entries) - at;
        } else if (within + entries == count) {
            pack.removeRun(at, entry(at, within), pack.end(at), entries);
        } else {
            pack.remove(at, entry(at, within), entries);
        }
        chunks.set(chunks.ref(), (int) (chunks.start() + moved), count - entries);
    }

    /** Removes the chunk's elements that equal a value, and the chunk if it becomes empty. */
    private int removeMatches(byte[] value, int offset, int length, long most, boolean backward) {
        long at = at();
        int matches = 0;
        int matchBytes = 0;
        for (long p = match(pack.first(at), value, offset, length); p != Listpack.NONE; ) {
            matches++;
            matchBytes += pack.entryBytes(p);
            p = match(pack.next(p), value, offset, length);
        }
        int removed = (int) Math.min(matches, most);
        if (removed == 0) {
            return 0;
        }
        long old = chunks.ref();
        int count = chunks.count();
        if (removed == count) {
            chunks.remove();
        } else {
            long ref = space.allocate(pack.bytes(at) - (removed == matches ? matchBytes : 0));
            copyOthers(ValueSpace.offset(ref), value, offset, length, backward ? matches - removed : 0, removed);
            chunks.set(ref, 0, count - removed);
        }
        space.freePart(old);
        return removed;
    }

    /** Copies the chunk, keeping the first {@code kept} matches of a value and omitting the next {@code removed}. */
    private void copyOthers(long to, byte[] value, int offset, int length, int kept, int removed) {
        long at = at();
        pack.init(to);
        long from = pack.first(at); // the first entry not yet copied
        int entries = 0;
        int met = 0;
        long p = from;
        while (p != Listpack.NONE) {
            if (pack.equals(p, value, offset, length) && met++ >= kept && met <= kept + removed) {
                pack.insertEntries(to, pack.end(to), pack.memory(), from, (int) (p - from), entries);
                from = pack.after(p);
                entries = -1;
            }
            entries++;
            p = pack.next(p);
        }
        pack.insertEntries(to, pack.end(to), pack.memory(), from, (int) (pack.end(at) - from), entries);
    }

    private long match(long p, byte[] value, int offset, int length) {
        return pack.find(p, value, offset, length, 1);
    }

    /** Splits the chunk before an entry. */
    private void split(int within, int limit) {
        int count = chunks.count();
        long at = open(0, 0, limit);
        long p = entry(at, within);
        int bytes = (int) (pack.end(at) - p);
        long ref = space.allocate(capacityFor(Listpack.EMPTY_BYTES + bytes, limit));
        long to = ValueSpace.offset(ref);
        pack.init(to);
        pack.insertEntries(to, pack.end(to), pack.memory(), p, bytes, count - within);
        pack.removeRun(at, p, pack.end(at), count - within);
        chunks.set(chunks.ref(), chunks.start(), within);
        chunks.insert(1, ref, 0, count - within);
    }

    /** Merges adjacent chunks around a range of elements if together they fill at most half a chunk. */
    private void join(long from, long to, int limit) {
        if (size() == 0) {
            return;
        }
        chunks.seek(Math.max(0, from - 1));
        long last = to;
        while (chunks.base() <= last) {
            int count = chunks.count();
            long bytes = bytes();
            if (!joins(limit, bytes, count)) {
                if (!chunks.next()) {
                    return;
                }
                continue;
            }
            if (!chunks.next()) {
                return;
            }
            if (joins(limit, bytes + bytes() - Listpack.EMPTY_BYTES, (long) count + chunks.count())) {
                joinBefore(count, limit);
            }
        }
    }

    private static boolean joins(int limit, long bytes, long count) {
        return fitsHalf(limit, bytes, count) && fits(limit, bytes, count);
    }

    /** Appends the chunk's entries to the previous chunk, and moves the cursor there. */
    private void joinBefore(int countBefore, int limit) {
        long base = chunks.base();
        long ref = chunks.ref();
        int count = chunks.count();
        long from = pack.first(at());
        int bytes = (int) (pack.end(at()) - from);
        chunks.remove();
        chunks.seek(base - 1);
        long at = open(0, bytes, limit);
        pack.insertEntries(at, pack.end(at), pack.memory(), from, bytes, count);
        chunks.set(chunks.ref(), chunks.start(), countBefore + count);
        space.freePart(ref);
    }

    // -- blobs --------------------------------------------------------------------------------------------------

    /** Makes the chunk writable, with the given free space before and after it; returns its offset. */
    private long open(int before, int behind, int limit) {
        long ref = chunks.ref();
        int start = chunks.start();
        long at = at();
        int bytes = pack.bytes(at);
        int needed = Math.addExact(bytes, before + behind);
        long capacity = space.coldParts().capacity(ref);
        boolean changeable =
                !isCold() && space.changeable(ref) && (capacity <= SHRINKING_BLOB_BYTES || needed > capacity / 4);
        if (changeable && start >= before && start + (long) bytes + behind <= capacity) {
            return at;
        }
        long into = changeable && needed <= capacity
                ? ref
                : space.allocate(before + behind == 0 ? needed : capacityFor(needed, limit));
        // Most of the free space goes to the growing side, so that moves are rare.
        long free = space.capacity(into) - needed;
        long newStart = before == 0 ? 0 : before + free - free / 8;
        MemorySegment.copy(space.memory(), at, space.memory(), ValueSpace.offset(into) + newStart, bytes);
        chunks.set(into, (int) newStart, chunks.count());
        if (into != ref) {
            space.freePart(ref);
        }
        return ValueSpace.offset(into) + newStart;
    }

    /** The blob size for a chunk that may continue to grow. */
    private static int capacityFor(int needed, int limit) {
        int full = limitBytes(limit);
        return needed >= full ? needed : Math.min(full, Math.max(SMALLEST_BLOB_BYTES, needed + needed / 2));
    }
}
