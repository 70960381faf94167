package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.LargeHash;
import dev.balsa.node.engine.value.LargeSet;
import dev.balsa.node.engine.value.LargeSortedSet;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.TableValue;
import dev.balsa.node.engine.value.ValueSpace;
import java.lang.foreign.MemorySegment;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Connects the blobs of keys with their large values. A blob holds the roots of a {@link TableValue}, or the ID of any
 * other value in {@link ValueObjects}. {@code at} is the byte offset of such a blob. Owned by the engine thread.
 */
final class LargeValues {
    private final Blobs blobs;
    private final MemorySegment memory;
    private final ValueSpace space;
    private final ValueObjects objects;
    private ObjectSizes sizes;
    /** The spaces of the table values that have slow readers, by the current root of their table. */
    private final TreeMap<Long, ValueSpace> held = new TreeMap<>();

    /** The content of {@link #held} at the open savepoint. */
    private final TreeMap<Long, ValueSpace> heldBefore = new TreeMap<>();

    LargeValues(Blobs blobs, ValueSpace space) {
        this.blobs = blobs;
        this.space = space;
        memory = blobs.memory();
        objects = new ValueObjects(space);
        sizes = new ObjectSizes(objects::get);
    }

    /** Returns the large values of blobs for reading. */
    @FunctionalInterface
    interface View {
        LargeValue get(long at);
    }

    /** Returns the view for the reader of a snapshot. */
    View view() {
        IntFunction<LargeValue> then = objects.view();
        return at -> hasRoots(type(at)) ? open(type(at), blobs.valueOffset(at), space) : then.apply(blobs.largeId(at));
    }

    LargeValue get(long at) {
        ValueType type = type(at);
        if (!hasRoots(type)) {
            return objects.get(blobs.largeId(at));
        }
        long roots = blobs.valueOffset(at);
        return open(type, roots, held.isEmpty() ? space : held.getOrDefault(Refs.get(memory, roots), space));
    }

    LargeValue forWrite(long at) {
        if (hasRoots(type(at))) {
            return get(at);
        }
        int id = blobs.largeId(at);
        sizes.changing(id);
        return objects.forWrite(id);
    }

    private ValueType type(long at) {
        return ValueType.ofCode(Blobs.type(blobs.flags(at)));
    }

    private static boolean hasRoots(ValueType type) {
        return type == ValueType.HASH || type == ValueType.SET || type == ValueType.ZSET;
    }

    private TableValue open(ValueType type, long roots, ValueSpace in) {
        long table = Refs.get(memory, roots);
        long tree = Refs.get(memory, roots + Refs.BYTES);
        TableValue value = switch (type) {
            case HASH -> new LargeHash(in, table, tree);
            case ZSET -> new LargeSortedSet(in, table, tree);
            default -> new LargeSet(in, table);
        };
        return value.withMemoryBytes(storedBytes(roots));
    }

    private long storedBytes(long roots) {
        return Refs.get(memory, roots + 2 * Refs.BYTES) * Slabs.UNIT_BYTES;
    }

    private long tableRoot(long at) {
        return Refs.get(memory, blobs.valueOffset(at));
    }

    /** Preserves the current value for a slow reader, until {@link Held#close}. */
    Held hold(long at) {
        if (!hasRoots(type(at))) {
            return objects.hold(blobs.largeId(at));
        }
        ValueSpace own = held.getOrDefault(tableRoot(at), space).readBegins();
        held.put(tableRoot(at), own);
        return () -> {
            own.readDone();
            if (!own.hasReaders()) {
                held.values().remove(own);
            }
        };
    }

    /** Stores a new value in a writable blob, and adds it to the count of its database. */
    void attach(long at, LargeValue value, ByteCount owner) {
        if (value instanceof TableValue tables) {
            Refs.set(memory, blobs.valueOffset(at) + 2 * Refs.BYTES, 0);
            recount(at, tables, owner);
            writeRoots(at, tables);
        } else {
            int id = objects.add(value);
            blobs.writeLargeId(at, id);
            sizes.added(id, owner);
        }
    }

    private void writeRoots(long at, TableValue value) {
        long roots = blobs.valueOffset(at);
        Refs.set(memory, roots, value.table().root());
        Refs.set(memory, roots + Refs.BYTES, value.tree().root());
    }

    /** Stores the current size of a blob's value. The blob need not be writable, because no view uses the size. */
    void recount(long at, TableValue value, ByteCount owner) {
        long roots = blobs.valueOffset(at);
        owner.bytes += value.memoryBytes() - storedBytes(roots);
        Refs.set(memory, roots + 2 * Refs.BYTES, value.memoryBytes() / Slabs.UNIT_BYTES);
    }

    /** Moves the size of a blob's value to the count of another database. */
    void transfer(long at, ByteCount from, ByteCount to) {
        if (hasRoots(type(at))) {
            from.bytes -= storedBytes(blobs.valueOffset(at));
            to.bytes += storedBytes(blobs.valueOffset(at));
        } else {
            sizes.removed(blobs.largeId(at));
            sizes.added(blobs.largeId(at), to);
        }
    }

    /** Brings the counts of the databases up to date. */
    void measure() {
        sizes.measure();
    }

    /** True if the blob has the value's current roots. */
    boolean isCurrent(long at, TableValue value) {
        long roots = blobs.valueOffset(at);
        return Refs.get(memory, roots) == value.table().root()
                && Refs.get(memory, roots + Refs.BYTES) == value.tree().root();
    }

    /** Stores the current roots of a writable blob's value. */
    void update(long at, TableValue value) {
        ValueSpace own = held.isEmpty() ? null : held.remove(tableRoot(at));
        // An empty value shares nothing with its readers.
        if (own != null && value.table().root() != 0) {
            held.put(value.table().root(), own);
        }
        writeRoots(at, value);
    }

    /** Takes the value from a blob that is about to be freed or overwritten. */
    LargeValue detach(long at, ByteCount owner) {
        if (!hasRoots(type(at))) {
            sizes.removed(blobs.largeId(at));
            LargeValue removed = objects.remove(blobs.largeId(at));
            trimSizes();
            return removed;
        }
        LargeValue value = get(at);
        owner.bytes -= value.memoryBytes();
        if (value.isHeld()) {
            held.remove(tableRoot(at));
        }
        return value;
    }

    private void trimSizes() {
        if (objects.isEmpty()) {
            sizes = new ObjectSizes(objects::get);
        }
    }

    void savepoint() {
        if (!held.isEmpty()) {
            heldBefore.putAll(held);
        }
    }

    void release() {
        heldBefore.clear();
        if (!objects.isEmpty()) {
            objects.release();
            trimSizes();
        }
    }

    /** The first step of a rollback, for each changed key. A value that is older than the savepoint keeps its ID. */
    void unlink(long at, ByteCount owner) {
        if (hasRoots(type(at))) {
            owner.bytes -= storedBytes(blobs.valueOffset(at));
        } else if (space.undo().isNew(get(at))) {
            var _ = detach(at, owner);
        } else {
            sizes.removed(blobs.largeId(at));
        }
    }

    void rollBack() {
        objects.rollBack();
        held.clear();
        held.putAll(heldBefore);
        held.values().removeIf(own -> !own.hasReaders());
        heldBefore.clear();
    }

    /** The last step of a rollback, for each key that has its earlier value again. */
    void restore(long at, ByteCount owner) {
        if (hasRoots(type(at))) {
            owner.bytes += storedBytes(blobs.valueOffset(at));
        } else {
            sizes.added(blobs.largeId(at), owner);
        }
    }

    /** Continues the compaction of a blob's value, unless it has readers. No snapshot may be open. */
    long compact(long at, long position, Relocator relocator) {
        LargeValue value = get(at);
        if (value.isHeld()) {
            return LargeValue.COMPACTED;
        }
        long next = value.compact(position, relocator);
        if (value instanceof TableValue tables) {
            update(at, tables);
        }
        return next;
    }

    /** Returns whether any value is an object on the heap. */
    boolean hasObjects() {
        return !objects.isEmpty();
    }

    /** Returns the value of any blob if its root is on the heap. */
    @Nullable
    LargeValue objectOrNull(long at) {
        return Blobs.isLarge(blobs.flags(at)) && !hasRoots(type(at)) ? objects.get(blobs.largeId(at)) : null;
    }

    long heapBytes() {
        return objects.usedBytes();
    }
}
