package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.node.engine.tier.RecordStore;
import dev.balsa.node.engine.tier.Records;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/*
 * The problem: a list or a stream may be larger than memory, but commands read its parts (listpacks) in place.
 *
 *     index of the value   | ref | -stub | -stub | ... | ref |        a negative reference is a cold part
 *                                    |
 *                          | serial: 8 | length of the record: 4 | elements: 4 |
 *
 * Reading a cold part does not change the value. It copies the record into a small cache of blobs, so a scan of the
 * whole value takes bounded memory. Changing a part makes it resident again.
 */
/**
 * The parts of lists and streams that are in the disk tier. Owned by the engine thread; the reader of a view uses a
 * {@link Reader}.
 */
public final class ColdParts {
    /** The parts that a sequential reader announces in advance. */
    static final int READ_AHEAD = 32;

    /** What passing over a part takes from a budget of bytes. */
    static final int VISIT_BYTES = 16;

    private static final int STUB_BYTES = 16;
    private static final int AT_LENGTH = 8;
    private static final int AT_ELEMENTS = 12;

    /** An operation on a value uses at most three parts together. */
    private static final int CACHED_MIN = 4;

    private static final long CACHE_BYTES = 1 << 20;

    private final Slabs slabs;
    private final MemorySegment memory;
    private final Records records;

    /** The copies by serial, the least recently used first. */
    private final LinkedHashMap<Long, Long> cache = new LinkedHashMap<>(16, 0.75f, true);

    private long cacheBytes;
    private long cacheMaxBytes = CACHE_BYTES;
    private boolean pinned;
    private long lastSerial;
    private long lastAt;
    private long count;

    ColdParts(Slabs slabs, Records records) {
        this.slabs = slabs;
        this.records = records;
        memory = slabs.memory();
    }

    static boolean isCold(long ref) {
        return ref < 0;
    }

    /** The number of cold parts of all values. */
    public long count() {
        return count;
    }

    RecordId id(long ref) {
        return new RecordId(RecordId.PARTS, serial(ref), memory.get(ValueLayout.JAVA_INT, stub(ref) + AT_LENGTH));
    }

    private static long stub(long ref) {
        return Slabs.offset(-ref);
    }

    private long serial(long ref) {
        return memory.get(ValueLayout.JAVA_LONG, stub(ref));
    }

    /** The length of a cold part's listpack. */
    int bytes(long ref) {
        return Records.contentLength(id(ref));
    }

    int elements(long ref) {
        return memory.get(ValueLayout.JAVA_INT, stub(ref) + AT_ELEMENTS);
    }

    /** The memory that a part takes, or would take if it were resident. */
    long capacity(long ref) {
        return isCold(ref) ? Slabs.capacityFor(bytes(ref)) : slabs.capacity(ref);
    }

    /** Writes a listpack to the tier and returns the reference of the cold part, or 0 if it is too long. */
    long spill(ValueSpace owner, long at, int bytes, int elements) {
        if (bytes > Records.CONTENT_MAX_BYTES) {
            return 0;
        }
        long ref = -owner.allocate(STUB_BYTES);
        owner.undo().allocated(owner, -ref, true);
        RecordId id = records.write(RecordId.PARTS, memory, at, bytes);
        memory.set(ValueLayout.JAVA_LONG, stub(ref), id.serial());
        memory.set(ValueLayout.JAVA_INT, stub(ref) + AT_LENGTH, id.length());
        memory.set(ValueLayout.JAVA_INT, stub(ref) + AT_ELEMENTS, elements);
        count++;
        return ref;
    }

    void delete(RecordId id, boolean viewed) {
        records.delete(id, viewed);
        count--;
    }

    /** As {@link Relocator#move}, for a part of either kind. */
    static long relocate(long ref, Relocator relocator) {
        return isCold(ref) ? -relocator.move(-ref) : relocator.move(ref);
    }

    // -- reading on the engine thread ---------------------------------------------------------------------------

    /** Returns the offset of a copy of a cold part. It stays valid while at most three other parts are read. */
    long at(long ref) {
        long serial = serial(ref);
        if (serial != lastSerial) {
            Long copy = cache.get(serial);
            lastAt = Slabs.offset(copy == null ? load(id(ref)) : copy);
            lastSerial = serial;
        }
        return lastAt;
    }

    private long load(RecordId id) {
        byte[] record = records.read(id);
        int bytes = Records.contentLength(id);
        long copy = slabs.allocate(bytes);
        MemorySegment.copy(record, 0, memory, ValueLayout.JAVA_BYTE, Slabs.offset(copy), bytes);
        cache.put(id.serial(), copy);
        cacheBytes += slabs.capacity(copy);
        if (!pinned) {
            evict(CACHED_MIN, cacheMaxBytes);
        }
        return copy;
    }

    private void evict(int keptParts, long keptBytes) {
        while (cache.size() > keptParts && cacheBytes > keptBytes) {
            long copy = cache.pollFirstEntry().getValue();
            cacheBytes -= slabs.capacity(copy);
            slabs.free(copy);
            lastSerial = 0;
        }
    }

    void readAhead(long ref) {
        if (isCold(ref) && !cache.containsKey(serial(ref))) {
            records.readAhead(id(ref));
        }
    }

    /** Keeps the offsets of all parts that are read valid until {@link #trim}. */
    public void pin() {
        pinned = true;
    }

    /** Frees the copies beyond the size of the cache. No offset of a cold part may be in use. */
    public void trim() {
        pinned = false;
        evict(0, count == 0 ? 0 : cacheMaxBytes);
    }

    /** Returns whether {@link #trim} would do something. */
    public boolean needsTrim() {
        return pinned || cacheBytes > (count == 0 ? 0 : cacheMaxBytes);
    }

    /** Sets whether copies are kept between commands. Without them, a stale offset shows at once. */
    public void caches(boolean enabled) {
        cacheMaxBytes = enabled ? CACHE_BYTES : 0;
    }

    // -- reading on any thread ----------------------------------------------------------------------------------

    /** Receives the listpacks of a value in order. */
    @FunctionalInterface
    public interface Visitor {
        void visit(MemorySegment memory, long at, int bytes);
    }

    /** @param readsBytes false if only the lengths are needed; the memory of a cold part is then empty */
    Reader reader(boolean readsBytes) {
        return new Reader(readsBytes);
    }

    /** Reads the parts of one value in order, without using the cache. Owned by one thread. */
    final class Reader implements AutoCloseable {
        private final Listpack pack = new Listpack(memory);
        private final boolean readsBytes;
        private RecordStore.@Nullable Scan scan;

        private Reader(boolean readsBytes) {
            this.readsBytes = readsBytes;
        }

        /** @param start the offset of a resident part in its blob */
        void read(long ref, int start, Visitor visitor) {
            if (!isCold(ref)) {
                long at = Slabs.offset(ref) + start;
                visitor.visit(memory, at, pack.bytes(at));
            } else if (readsBytes) {
                scan = scan == null ? records.scan() : scan;
                visitor.visit(MemorySegment.ofArray(records.read(scan, id(ref))), 0, bytes(ref));
            } else {
                visitor.visit(MemorySegment.NULL, 0, bytes(ref));
            }
        }

        @Override
        public void close() {
            if (scan != null) {
                scan.close();
            }
        }
    }
}
