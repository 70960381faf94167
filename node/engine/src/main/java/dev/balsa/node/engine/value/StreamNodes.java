package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.memory.Slabs;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/*
 * The problem: store millions of entries with mostly the same field names, which are appended at the end, trimmed at
 * the head, read in ranges, and written to a file without conversion.
 *
 *     IdMap   ID of a node's first entry -> reference of a listpack:
 *
 *     count  deleted  fields f1 ... fn  0  |  flags  ms  seq  [fields f1] v1 [f2] v2 ...  pieces  |  flags  ms ...
 *     `---------- master entry ---------'     `--------- an entry, as a delta to the first ID ---------'
 *
 *     flags: 1 DELETED, 2 SAME_FIELDS (the names are those of the master entry and are omitted); pieces: the number
 *     of listpack elements starting at flags, for backward traversal. A deleted entry stays in place and is skipped;
 *     a node is freed when its last entry is deleted.
 *
 *     append       O(entry): the last listpack has spare capacity, which is released when the next node begins
 *     find         O(log nodes) + a scan of one listpack
 *     drop, mark   O(1), or O(node) if it must be copied for a view
 *
 * A node may be in the disk tier (ColdParts). It is read through a copy, and returns to memory when it is changed.
 *
 * Source: the RDB layout of streams in Redis 5 and later.
 */

/** The nodes of a stream. Owned by the engine thread. */
final class StreamNodes {
    static final int DELETED = 1;
    static final int SAME_FIELDS = 2;

    /** The maximum size of a listpack, regardless of the configuration. */
    static final long NODE_MAX_BYTES = 1 << 30;

    /** Space reserved for the two counts of the master entry to grow. */
    private static final int COUNTS_ROOM_BYTES = 16;

    private final ValueSpace space;
    private final IdMap map;
    private final Listpack lp;
    private long blobBytes;
    private long coldNodes;
    private long coldBytes;

    StreamNodes(ValueSpace space) {
        this(space, new IdMap(space, 1), new Listpack(space.memory()), 0);
    }

    private StreamNodes(ValueSpace space, IdMap map, Listpack lp, long blobBytes) {
        this.space = space;
        this.map = map;
        this.lp = lp;
        this.blobBytes = blobBytes;
    }

    StreamNodes fork(ValueSpace to) {
        StreamNodes twin = new StreamNodes(to, map.fork(to), lp, blobBytes);
        twin.coldNodes = coldNodes;
        twin.coldBytes = coldBytes;
        return twin;
    }

    StreamNodes copy() {
        StreamNodes twin = new StreamNodes(space.whole());
        forEach(twin::put, true);
        return twin;
    }

    /** Visits all nodes. A view's reader may call it on its own root. */
    void forEach(Stream.NodeVisitor visitor, boolean readsBytes) {
        try (ColdParts.Reader reader = space.coldParts().reader(readsBytes)) {
            for (long place = map.first(); place != IdMap.NONE; place = map.next(place)) {
                long ms = map.ms(place);
                long seq = map.seq(place);
                reader.read(map.get(place, 0), 0, (memory, at, bytes) -> visitor.visit(ms, seq, memory, at, bytes));
            }
        }
    }

    /** Frees up to {@code limit} nodes from the end; returns the number freed. */
    int free(int limit) {
        int freed = 0;
        for (; freed < limit && map.size() > 0; freed++) {
            drop(map.last());
        }
        return freed;
    }

    /** As {@link LargeValue#compact}. */
    long compact(long position, Relocator relocator) {
        long place = map.resume(position);
        for (; place != IdMap.NONE && relocator.hasBudget(); place = map.next(place)) {
            map.relocate(place, relocator);
            map.set(place, 0, ColdParts.relocate(map.get(place, 0), relocator));
        }
        return place == IdMap.NONE ? LargeValue.COMPACTED : place;
    }

    /** As {@link LargeValue#touch}: reads both ends of the last node. */
    int touch() {
        long place = map.last();
        return place == IdMap.NONE || isCold(place) ? 0 : space.memory().get(ValueLayout.JAVA_BYTE, lp.end(at(place)));
    }

    IdMap map() {
        return map;
    }

    Listpack listpack() {
        return lp;
    }

    /** Bytes in slabs and on the heap. */
    long memoryBytes() {
        return blobBytes + map.memoryBytes();
    }

    /** The offset of a node's listpack. */
    long at(long place) {
        long ref = map.get(place, 0);
        return ColdParts.isCold(ref) ? space.coldParts().at(ref) : ValueSpace.offset(ref);
    }

    /** Entries of a node that are not deleted. */
    long entries(long place) {
        return isCold(place) ? space.coldParts().elements(map.get(place, 0)) : lp.integer(lp.first(at(place)));
    }

    // -- the disk tier ------------------------------------------------------------------------------------------

    boolean isCold(long place) {
        return ColdParts.isCold(map.get(place, 0));
    }

    long coldNodes() {
        return coldNodes;
    }

    long coldBytes() {
        return coldBytes;
    }

    /** As {@link Parted#spill}. */
    long spill(long position, int budgetBytes) {
        long place = map.resume(position);
        for (long left = budgetBytes; place != IdMap.NONE && place != map.last(); place = map.next(place)) {
            if (left <= 0) {
                return place;
            }
            left -= ColdParts.VISIT_BYTES;
            long ref = map.get(place, 0);
            if (place != map.first() && !ColdParts.isCold(ref) && space.changeable(ref)) {
                int bytes = lp.bytes(at(place));
                left -= bytes;
                long cold = space.coldParts().spill(space, at(place), bytes, (int) entries(place));
                if (cold != 0) {
                    replace(place, cold);
                }
            }
        }
        return Parted.END;
    }

    /** As {@link Parted#recall}. */
    long recall(long position, int budgetBytes) {
        long place = map.resume(position);
        for (long left = budgetBytes; place != IdMap.NONE && left > 0; place = map.next(place)) {
            left -= ColdParts.VISIT_BYTES;
            if (isCold(place)) {
                readAhead(place, false);
                int bytes = lp.bytes(at(place));
                left -= bytes;
                moved(place, bytes);
            }
        }
        return place == IdMap.NONE ? Parted.END : place;
    }

    /** Announces the nodes beyond one. */
    void readAhead(long from, boolean backwards) {
        long place = from;
        for (int i = 0; i < ColdParts.READ_AHEAD && coldNodes > 0; i++) {
            place = backwards ? map.previous(place) : map.next(place);
            if (place == IdMap.NONE) {
                return;
            }
            space.coldParts().readAhead(map.get(place, 0));
        }
    }

    // -- adding -------------------------------------------------------------------------------------------------

    /** Bytes of a node with this one entry. */
    static long nodeBytes(StreamFields fields) {
        long bytes = Listpack.EMPTY_BYTES + 3L * Listpack.numberBytes(0) + Listpack.numberBytes(fields.count());
        for (int i = 0; i < 2 * fields.count(); i += 2) {
            bytes += Listpack.entryBytes(fields.array(), fields.offset(i), fields.length(i));
        }
        return bytes + entryBytes(0, 0, fields, true);
    }

    private static long entryBytes(long ms, long seq, StreamFields fields, boolean same) {
        int count = fields.count();
        long bytes = (long) Listpack.numberBytes(0)
                + Listpack.numberBytes(ms)
                + Listpack.numberBytes(seq)
                + Listpack.numberBytes(pieces(count, same))
                + (same ? 0 : Listpack.numberBytes(count));
        for (int i = same ? 1 : 0; i < 2 * count; i += same ? 2 : 1) {
            bytes += Listpack.entryBytes(fields.array(), fields.offset(i), fields.length(i));
        }
        return bytes;
    }

    private static long pieces(int fields, boolean same) {
        return same ? fields + 3L : 2L * fields + 4;
    }

    /** Appends an entry. */
    void append(long ms, long seq, StreamFields fields, EncodingLimits limits) {
        long nodeMax = limits.streamNodeMaxBytes();
        nodeMax = nodeMax <= 0 || nodeMax > NODE_MAX_BYTES ? NODE_MAX_BYTES : nodeMax;
        long place = map.last();
        if (place == IdMap.NONE || isFull(place, fields, nodeMax, limits.streamNodeMaxEntries())) {
            begin(ms, seq, fields, place);
            return;
        }
        long msDelta = ms - map.ms(place);
        long seqDelta = seq - map.seq(place);
        boolean same = hasFields(at(place), fields);
        long bytes = entryBytes(msDelta, seqDelta, fields, same);
        if (lp.bytes(at(place)) + bytes > 2 * NODE_MAX_BYTES - COUNTS_ROOM_BYTES) {
            begin(ms, seq, fields, place);
            return;
        }
        add(roomy(place, bytes, nodeMax), msDelta, seqDelta, fields, same);
    }

    private boolean isFull(long place, StreamFields fields, long nodeMax, int entriesMax) {
        long at = at(place);
        long bytes = lp.bytes(at);
        for (int i = 0; i < 2 * fields.count(); i++) {
            bytes += fields.length(i);
        }
        if (bytes >= nodeMax) {
            return true;
        }
        long count = lp.first(at);
        return entriesMax > 0 && lp.integer(count) + lp.integer(lp.next(count)) >= entriesMax;
    }

    private void begin(long ms, long seq, StreamFields fields, long before) {
        long ref = space.allocate(nodeBytes(fields));
        if (before != IdMap.NONE) {
            trimCapacity(before);
        }
        blobBytes += space.capacity(ref);
        map.set(map.insert(ms, seq), 0, ref);
        long at = ValueSpace.offset(ref);
        lp.init(at);
        try {
            fill(at, fields);
        } catch (RuntimeException bug) {
            drop(map.last());
            throw bug;
        }
    }

    private void fill(long at, StreamFields fields) {
        lp.insert(at, lp.end(at), 0);
        lp.insert(at, lp.end(at), 0);
        lp.insert(at, lp.end(at), fields.count());
        for (int i = 0; i < 2 * fields.count(); i += 2) {
            lp.insert(at, lp.end(at), fields.array(), fields.offset(i), fields.length(i));
        }
        lp.insert(at, lp.end(at), 0);
        add(at, 0, 0, fields, true);
    }

    /** Adds an entry, and rolls it back if the fields cannot be read. */
    private void add(long at, long msDelta, long seqDelta, StreamFields fields, boolean same) {
        long from = lp.end(at);
        try {
            write(at, msDelta, seqDelta, fields, same);
        } catch (RuntimeException bug) {
            while (lp.end(at) > from) {
                lp.remove(at, from, 1);
            }
            throw bug;
        }
    }

    private void write(long at, long msDelta, long seqDelta, StreamFields fields, boolean same) {
        lp.insert(at, lp.end(at), same ? SAME_FIELDS : 0);
        lp.insert(at, lp.end(at), msDelta);
        lp.insert(at, lp.end(at), seqDelta);
        if (!same) {
            lp.insert(at, lp.end(at), fields.count());
        }
        for (int i = same ? 1 : 0; i < 2 * fields.count(); i += same ? 2 : 1) {
            lp.insert(at, lp.end(at), fields.array(), fields.offset(i), fields.length(i));
        }
        lp.insert(at, lp.end(at), pieces(fields.count(), same));
        long count = lp.first(at);
        lp.replace(at, count, lp.integer(count) + 1);
    }

    private boolean hasFields(long at, StreamFields fields) {
        long p = lp.seek(at, 2);
        if (lp.integer(p) != fields.count()) {
            return false;
        }
        for (int i = 0; i < 2 * fields.count(); i += 2) {
            p = lp.next(p);
            if (!lp.equals(p, fields.array(), fields.offset(i), fields.length(i))) {
                return false;
            }
        }
        return true;
    }

    /** Appends a node with a verbatim copy of a listpack; returns its position. */
    long put(long ms, long seq, MemorySegment from, long offset, int bytes) {
        long ref = space.allocate(bytes);
        MemorySegment.copy(from, offset, space.memory(), ValueSpace.offset(ref), bytes);
        blobBytes += space.capacity(ref);
        long place = map.insert(ms, seq);
        map.set(place, 0, ref);
        return place;
    }

    // -- removing -----------------------------------------------------------------------------------------------

    void drop(long place) {
        long ref = map.get(place, 0);
        map.remove(place);
        count(ref, -1);
        space.freePart(ref);
    }

    /** Removes the entry whose flags are at offset {@code flagsAt} of a node, and the node if it becomes empty. */
    void remove(long place, long flagsAt) {
        if (entries(place) == 1) {
            drop(place);
            return;
        }
        long at = roomy(place, 0, 0);
        mark(at, at + flagsAt);
        removed(at, 1);
    }

    /** Makes a node writable in place, with space for its counts to grow; returns its offset. */
    long changeable(long place) {
        return roomy(place, 0, 0);
    }

    /** Flags an entry of a changeable node as deleted. */
    void mark(long at, long flags) {
        lp.replace(at, flags, lp.integer(flags) | DELETED);
    }

    /** Updates the counts of a changeable node after entries were marked as deleted. */
    void removed(long at, long entries) {
        long count = lp.first(at);
        lp.replace(at, count, lp.integer(count) - entries);
        long deleted = lp.next(count);
        lp.replace(at, deleted, lp.integer(deleted) + entries);
    }

    // -- capacity -----------------------------------------------------------------------------------------------

    private long roomy(long place, long more, long nodeMax) {
        long ref = map.get(place, 0);
        long at = at(place);
        long needed = lp.bytes(at) + more + COUNTS_ROOM_BYTES;
        long capacity = space.coldParts().capacity(ref);
        if (needed <= capacity && !ColdParts.isCold(ref) && space.changeable(ref)) {
            return at;
        }
        long wanted = needed <= capacity ? capacity : Math.max(needed, Math.min(2 * needed, nodeMax));
        return ValueSpace.offset(moved(place, wanted));
    }

    /** Releases the spare capacity of the last node. */
    private void trimCapacity(long place) {
        if (!isCold(place) && Slabs.capacityFor(lp.bytes(at(place))) < space.capacity(map.get(place, 0))) {
            moved(place, lp.bytes(at(place)));
        }
    }

    private long moved(long place, long bytes) {
        long at = at(place);
        long to = space.allocate(bytes);
        MemorySegment.copy(space.memory(), at, space.memory(), ValueSpace.offset(to), lp.bytes(at));
        replace(place, to);
        return to;
    }

    private void replace(long place, long ref) {
        long old = map.get(place, 0);
        count(old, -1);
        count(ref, 1);
        map.set(place, 0, ref);
        space.freePart(old);
    }

    private void count(long ref, int sign) {
        long bytes = sign * space.coldParts().capacity(ref);
        blobBytes += bytes;
        if (ColdParts.isCold(ref)) {
            coldNodes += sign;
            coldBytes += bytes;
        }
    }
}
