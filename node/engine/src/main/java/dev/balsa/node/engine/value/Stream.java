package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Relocator;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/*
 * A stream consists of its nodes (StreamNodes), its consumer groups sorted by name, and a few counters that outlive the
 * entries: the last ID, the highest individually deleted ID, and the number of entries ever added. The lag of a group
 * is derived from these without counting entries.
 *
 * Copy-on-write: fork() shares nodes and groups; a node, a group, a consumer, or 4 KiB of an IdMap is copied before its
 * first change under a view.
 */

/** A stream: entries ordered by ID, and consumer groups. Owned by the engine thread. */
public final class Stream extends LargeValue implements Parted {
    private static final long OBJECT_BYTES = 200;
    private static final StreamGroup[] NO_GROUPS = {};

    private final StreamNodes nodes;
    private StreamGroup[] groups;
    private long groupsEpoch;
    private long length;
    /** The last ID. A new object in each old stream would make the collector scan them all. */
    private long lastMs;

    private long lastSeq;
    private StreamId first = StreamId.ZERO;
    private StreamId maxDeleted = StreamId.ZERO;
    private long entriesAdded;
    private @Nullable IdempotentProducers producers;
    private boolean freed;

    public Stream(ValueSpace space) {
        this(space, new StreamNodes(space), NO_GROUPS, space.epoch());
        space.heapChanged(OBJECT_BYTES);
    }

    private Stream(ValueSpace space, StreamNodes nodes, StreamGroup[] groups, long groupsEpoch) {
        super(space);
        this.nodes = nodes;
        this.groups = groups;
        this.groupsEpoch = groupsEpoch;
    }

    // -- LargeValue -----------------------------------------------------------------------------------------------

    @Override
    public long size() {
        return length;
    }

    @Override
    protected Stream fork(ValueSpace to) {
        return twin(new Stream(to, nodes.fork(to), groups, groupsEpoch));
    }

    @Override
    public Stream copy() {
        StreamGroup[] own = new StreamGroup[groups.length];
        long bytes = OBJECT_BYTES;
        for (int i = 0; i < own.length; i++) {
            own[i] = groups[i].copy();
            bytes += own[i].objectBytes();
        }
        space.heapChanged(bytes + producerBytes());
        Stream copy = twin(new Stream(space.whole(), nodes.copy(), own, space.epoch()));
        copy.producers = producers == null ? null : producers.copy();
        return copy;
    }

    private Stream twin(Stream twin) {
        twin.length = length;
        twin.last(last());
        twin.first = first;
        twin.maxDeleted = maxDeleted;
        twin.entriesAdded = entriesAdded;
        twin.producers = producers;
        return twin;
    }

    @Override
    public int free(int limit) {
        int done = nodes.free(limit);
        if (done < limit) {
            space.heapChanged(-OBJECT_BYTES - producerBytes());
            producers = null;
            for (StreamGroup group : groups) {
                space.heapChanged(-group.objectBytes());
                group.release();
            }
            groups = NO_GROUPS;
            freed = true;
            done++;
        }
        return done;
    }

    @Override
    public boolean isFreed() {
        return freed;
    }

    @Override
    public long memoryBytes() {
        long bytes = OBJECT_BYTES + nodes.memoryBytes() + producerBytes();
        for (StreamGroup group : groups) {
            bytes += group.objectBytes() + group.mapBytes();
        }
        return bytes;
    }

    @Override
    public long coldBytes() {
        return nodes.coldBytes();
    }

    @Override
    public long parts() {
        return nodes.map().size();
    }

    @Override
    public long coldParts() {
        return nodes.coldNodes();
    }

    @Override
    public long spill(long position, int budgetBytes) {
        return nodes.spill(position, budgetBytes);
    }

    @Override
    public long recall(long position, int budgetBytes) {
        return nodes.recall(position, budgetBytes);
    }

    @Override
    public long compact(long position, Relocator relocator) {
        return nodes.compact(position, relocator);
    }

    @Override
    public int touch(int depth) {
        return depth == TOUCH_DEPTH ? nodes.touch() : 0;
    }

    @Override
    public void content(Content content) {
        content.number(length);
        content.number(entriesAdded);
        number(content, last());
        number(content, first);
        number(content, maxDeleted);
        nodes.forEach(
                (ms, seq, memory, at, bytes) -> {
                    content.number(ms);
                    content.number(seq);
                    content.bytes(memory, at, bytes);
                },
                content.readsBytes());
        for (StreamGroup group : groups) {
            content(content, group);
        }
        if (producers != null) {
            producers.content(content);
        }
    }

    private static void content(Content content, StreamGroup group) {
        content.bytes(MemorySegment.ofArray(group.name()), 0, group.name().length);
        number(content, group.last());
        content.number(group.entriesRead());
        IdMap pending = group.pending();
        for (long place = pending.first(); place != IdMap.NONE; place = pending.next(place)) {
            content.number(pending.ms(place));
            content.number(pending.seq(place));
            content.number(group.deliveredAt(place));
            content.number(group.deliveries(place));
        }
        group.released().forEach(id -> number(content, id));
        for (int i = 0; i < group.consumers(); i++) {
            StreamConsumer consumer = group.consumer(i);
            content.bytes(MemorySegment.ofArray(consumer.name()), 0, consumer.name().length);
            content.number(consumer.seenMillis());
            content.number(consumer.activeMillis());
            IdMap ids = consumer.pending();
            for (long place = ids.first(); place != IdMap.NONE; place = ids.next(place)) {
                content.number(ids.ms(place));
                content.number(ids.seq(place));
            }
        }
    }

    private static void number(Content content, StreamId id) {
        content.number(id.ms());
        content.number(id.seq());
    }

    // -- counters -----------------------------------------------------------------------------------------------

    /** The last ID ever assigned. */
    public StreamId last() {
        return new StreamId(lastMs, lastSeq);
    }

    private void last(StreamId id) {
        lastMs = id.ms();
        lastSeq = id.seq();
    }

    /** Id of the first entry, {@link StreamId#ZERO} if there is none. */
    public StreamId first() {
        return first;
    }

    /** The highest ID ever deleted individually (not by trimming). */
    public StreamId maxDeleted() {
        return maxDeleted;
    }

    public long entriesAdded() {
        return entriesAdded;
    }

    /** Sets the counters, for XSETID and for loading. */
    public void counters(StreamId lastId, StreamId maxDeletedId, long added) {
        last(lastId);
        maxDeleted = maxDeletedId;
        entriesAdded = added;
    }

    /** The ID of the last existing entry, {@link StreamId#ZERO} if there is none. */
    public StreamId lastThere() {
        StreamCursor cursor = range(StreamId.ZERO, StreamId.MAX, true);
        return cursor.next() ? cursor.id() : StreamId.ZERO;
    }

    // -- idempotent producers -----------------------------------------------------------------------------------

    /** Returns null if the stream has never used XADD IDMP or XCFGSET. */
    public @Nullable IdempotentProducers producers() {
        return producers;
    }

    public IdempotentProducers producersForWrite() {
        IdempotentProducers own = producers == null
                ? new IdempotentProducers(space)
                : space.mustCopy(producers.epoch) ? producers.copy() : producers;
        producers = own;
        return own;
    }

    /** A stream that returns to the defaults without any producer equals one that was never configured. */
    public void configureProducers(int seconds, int ids) {
        IdempotentProducers own = producersForWrite();
        own.configure(seconds, ids);
        if (seconds == IdempotentProducers.DEFAULT_SECONDS
                && ids == IdempotentProducers.DEFAULT_IDS
                && own.added() == 0
                && own.duplicates() == 0) {
            producers = null;
        }
    }

    private long producerBytes() {
        return producers == null ? 0 : producers.bytes();
    }

    // -- nodes --------------------------------------------------------------------------------------------------

    /** The nodes by the ID of their first entry; read-only. */
    public IdMap nodeIds() {
        return nodes.map();
    }

    /** Receives the ID and the listpack of each node. */
    @FunctionalInterface
    public interface NodeVisitor {
        void visit(long ms, long seq, MemorySegment memory, long at, int bytes);
    }

    /** Visits all nodes. A view's reader may call it on its own root. */
    public void forEachNode(NodeVisitor visitor) {
        nodes.forEach(visitor, true);
    }

    /** Appends a node read from a file; false if it is invalid. {@link #counters} must follow the last node. */
    public boolean addNode(long ms, long seq, MemorySegment from, long offset, int bytes) {
        boolean rises = nodes.map().size() == 0 || IdMap.compare(ms, seq, lastMs, lastSeq) > 0;
        if (!rises || bytes < Listpack.EMPTY_BYTES) {
            return false;
        }
        long place = nodes.put(ms, seq, from, offset, bytes);
        StreamCheck check = new StreamCheck(nodes.listpack(), last());
        if (!check.isRight(nodes.at(place), bytes, ms, seq)) {
            return false;
        }
        last(check.last());
        length += nodes.entries(place);
        if (length > 0 && first.isZero()) {
            findFirst();
        }
        return true;
    }

    /**
     * The number of nodes in Redis' radix tree over the same IDs: one for the end of each ID, one for each branch, and
     * one for each run of bytes between them. O(nodes), for XINFO STREAM.
     */
    public long radixNodes() {
        IdMap map = nodes.map();
        if (map.size() == 0) {
            return 1;
        }
        int[] branchings = new int[StreamId.BYTES]; // depths of the branches on the path to the current ID
        int depth = 0;
        long count = 0;
        int common = -1; // bytes that the id shares with the one before it
        for (long place = map.first(), next; place != IdMap.NONE; place = next) {
            next = map.next(place);
            int shared = next == IdMap.NONE ? -1 : commonBytes(map, place, next);
            count += 1 + run(Math.max(common, shared), StreamId.BYTES);
            while (depth > 0 && branchings[depth - 1] > shared) {
                depth--;
                count += 1 + run(Math.max(depth == 0 ? -1 : branchings[depth - 1], shared), branchings[depth]);
            }
            if (shared >= 0 && (depth == 0 || branchings[depth - 1] < shared)) {
                branchings[depth++] = shared;
            }
            common = shared;
        }
        return count;
    }

    /** 1 if there are bytes between two branches besides the one that the upper branch holds; -1 is above the root. */
    private static int run(int above, int below) {
        return below - above >= 2 ? 1 : 0;
    }

    private static int commonBytes(IdMap map, long place, long other) {
        long ms = map.ms(place) ^ map.ms(other);
        return ms != 0
                ? Long.numberOfLeadingZeros(ms) / 8
                : Long.BYTES + Long.numberOfLeadingZeros(map.seq(place) ^ map.seq(other)) / 8;
    }

    // -- entries ------------------------------------------------------------------------------------------------

    /** Reads the strings that {@link StreamCursor} points at. */
    public Listpack listpack() {
        return nodes.listpack();
    }

    /** Visits all entries, whose strings are in {@link StreamCursor#memory}. A view's reader may call it on its own root. */
    public void forEachEntry(Consumer<StreamCursor> visitor) {
        forEachNode((ms, seq, memory, at, _) -> {
            for (StreamCursor cursor = StreamCursor.ofNode(nodes, ms, seq, memory, at); cursor.next(); ) {
                visitor.accept(cursor);
            }
        });
    }

    /** Entries with {@code start <= id <= end}. Only for the engine thread. */
    public StreamCursor range(StreamId start, StreamId end, boolean backwards) {
        return new StreamCursor(nodes, start, end, backwards);
    }

    public StreamLookup lookup() {
        return new StreamLookup(nodes);
    }

    /** True if an entry is within the size limit of 1 GiB of text. */
    public static boolean fits(StreamFields fields) {
        long bytes = 0;
        for (int i = 0; i < 2 * fields.count(); i++) {
            bytes += fields.length(i);
        }
        return bytes <= StreamNodes.NODE_MAX_BYTES
                && StreamNodes.nodeBytes(fields) < 2 * StreamNodes.NODE_MAX_BYTES - 64;
    }

    /** Adds an entry, whose ID must be higher than {@link #last}. */
    public void add(StreamId id, StreamFields fields, EncodingLimits limits) {
        nodes.append(id.ms(), id.seq(), fields, limits);
        length++;
        entriesAdded++;
        last(id);
        if (length == 1) {
            first = id;
        }
    }

    /** Deletes one entry; false if it does not exist. */
    public boolean delete(StreamId id) {
        StreamCursor cursor = range(id, id, false);
        if (!cursor.next()) {
            return false;
        }
        nodes.remove(cursor.node(), cursor.flagsAt());
        length--;
        if (id.compareTo(maxDeleted) > 0) {
            maxDeleted = id;
        }
        if (id.equals(first)) {
            findFirst();
        }
        return true;
    }

    private void findFirst() {
        StreamCursor cursor = range(StreamId.ZERO, StreamId.MAX, false);
        first = cursor.next() ? cursor.id() : StreamId.ZERO;
    }

    // -- trimming -----------------------------------------------------------------------------------------------

    /**
     * The trimming options of XTRIM and XADD.
     *
     * @param maxLength the number of entries to keep, or -1 to trim by ID
     * @param minId the lowest ID to keep, when trimming by ID
     * @param approximate whether only whole nodes are removed
     * @param limit the maximum number of entries to remove if approximate; 0 = no limit
     */
    public record Trim(long maxLength, StreamId minId, boolean approximate, long limit) {
        boolean byLength() {
            return maxLength >= 0;
        }
    }

    /** Removes entries from the beginning; returns their number. */
    public long trim(Trim trim) {
        long removed = 0;
        IdMap map = nodes.map();
        long before = map.size();
        for (long place = map.first(); place != IdMap.NONE; place = map.first()) {
            if (trim.byLength() && length <= trim.maxLength()) {
                break;
            }
            long entries = nodes.entries(place);
            if (trim.limit() != 0 && removed + entries > trim.limit()) {
                break;
            }
            boolean whole = trim.byLength() ? length - entries >= trim.maxLength() : endsBefore(place, trim.minId());
            if (!whole) {
                removed += trim.approximate() ? 0 : trimNode(place, trim);
                break;
            }
            nodes.drop(place);
            length -= entries;
            removed += entries;
        }
        if (removed > 0) {
            if (map.size() < before && map.size() > 0) {
                nodes.readAhead(map.first(), false);
            }
            findFirst();
        }
        return removed;
    }

    /** Lists the entries that a trim would remove if it skipped those that {@code keeps} accepts. */
    public void trimmable(Trim trim, Predicate<StreamId> keeps, List<StreamId> ids) {
        StreamCursor cursor = range(StreamId.ZERO, StreamId.MAX, false);
        long node = IdMap.NONE;
        while (cursor.next()
                && (trim.byLength()
                        ? length - ids.size() > trim.maxLength()
                        : cursor.id().compareTo(trim.minId()) < 0)) {
            if (cursor.node() != node
                    && trim.limit() != 0
                    && ids.size() + nodes.entries(cursor.node()) > trim.limit()) {
                break;
            }
            node = cursor.node();
            if (!keeps.test(cursor.id())) {
                ids.add(cursor.id());
            }
        }
    }

    /** True if all IDs of a node are lower than one. The next node's ID often shows that without a read. */
    private boolean endsBefore(long place, StreamId id) {
        IdMap map = nodes.map();
        long next = map.next(place);
        return next != IdMap.NONE && IdMap.compare(map.ms(next), map.seq(next), id.ms(), id.seq()) <= 0
                || lastOf(place).compareTo(id) < 0;
    }

    /** Id of the last entry of a node, deleted or not. */
    private StreamId lastOf(long place) {
        Listpack lp = nodes.listpack();
        long at = nodes.at(place);
        long p = lp.last(at);
        for (long pieces = lp.integer(p); pieces > 0; pieces--) {
            p = lp.previous(at, p);
        }
        long msDelta = lp.next(p);
        IdMap map = nodes.map();
        return new StreamId(map.ms(place) + lp.integer(msDelta), map.seq(place) + lp.integer(lp.next(msDelta)));
    }

    private long trimNode(long place, Trim trim) {
        long at = nodes.changeable(place);
        StreamCursor cursor = range(StreamId.ZERO, StreamId.MAX, false);
        long removed = 0;
        while (cursor.next()) {
            boolean stop = trim.byLength()
                    ? length - removed <= trim.maxLength()
                    : IdMap.compare(
                                    cursor.ms(),
                                    cursor.seq(),
                                    trim.minId().ms(),
                                    trim.minId().seq())
                            >= 0;
            if (stop || cursor.node() != place) {
                break;
            }
            nodes.mark(at, at + cursor.flagsAt());
            removed++;
        }
        nodes.removed(at, removed);
        length -= removed;
        return removed;
    }

    // -- consumer groups ------------------------------------------------------------------------------------------

    public int groups() {
        return groups.length;
    }

    /** The {@code i}-th group by name. */
    public StreamGroup group(int i) {
        return groups[i];
    }

    /** The index of the named group, or -1 minus its insertion point. */
    public int findGroup(byte[] array, int offset, int length) {
        return find(groups.length, i -> groups[i].name(), array, offset, length);
    }

    /** The index of a name among {@code count} sorted names, or -1 minus its insertion point. */
    static int find(int count, IntFunction<byte[]> names, byte[] array, int offset, int length) {
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            byte[] other = names.apply(middle);
            int difference = Arrays.compareUnsigned(other, 0, other.length, array, offset, offset + length);
            if (difference == 0) {
                return middle;
            }
            if (difference < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1 - low;
    }

    /** Returns the {@code i}-th group for writing. */
    public StreamGroup groupForWrite(int i) {
        StreamGroup group = groups[i];
        if (space.mustCopy(group.epoch)) {
            group = group.fork(space);
            if (space.mustCopy(groupsEpoch)) {
                groups = groups.clone();
                groupsEpoch = space.epoch();
            }
            groups[i] = group;
        }
        return group;
    }

    /** Adds and returns a group; {@code missing} is the negative result of {@link #findGroup}. */
    public StreamGroup addGroup(int missing, byte[] name, StreamId lastDelivered, long entriesRead) {
        int at = -1 - missing;
        StreamGroup group = new StreamGroup(space, name, lastDelivered, entriesRead);
        StreamGroup[] more = new StreamGroup[groups.length + 1];
        System.arraycopy(groups, 0, more, 0, at);
        System.arraycopy(groups, at, more, at + 1, groups.length - at);
        more[at] = group;
        groups = more;
        groupsEpoch = space.epoch();
        space.heapChanged(group.objectBytes());
        return group;
    }

    public void removeGroup(int i) {
        StreamGroup group = groupForWrite(i);
        space.heapChanged(-group.objectBytes());
        group.release();
        StreamGroup[] fewer = new StreamGroup[groups.length - 1];
        System.arraycopy(groups, 0, fewer, 0, i);
        System.arraycopy(groups, i + 1, fewer, i, fewer.length - i);
        groups = fewer;
        groupsEpoch = space.epoch();
    }
}
