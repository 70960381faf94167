package dev.balsa.node.type.sketch;

import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.value.SplitMix64;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/*
 *     k  width  depth  decay  draws  bytes of names | buckets | heap | names
 *     bucket: fingerprint  count                       heap entry: fingerprint  count  offset of name  length
 *
 * A new name is appended, and the names are compacted when more than half of their bytes are unused.
 */

/**
 * The most frequent items, by HeavyKeeper (Gong et al., 2018) and a min-heap. An item that meets another one's counter
 * decrements it with the probability {@code decay^count}. The random numbers come from a counter in the value, so a
 * copy continues exactly like its original. Owned by one thread.
 */
public final class TopK {
    public static final int DEFAULT_WIDTH = 8;
    public static final int DEFAULT_DEPTH = 7;
    public static final double DEFAULT_DECAY = 0.9;

    static final int HEADER_BYTES = 48;
    static final int BUCKET_BYTES = 8;

    /** Each item searches the heap, as in Redis. */
    private static final int K_MAX = 1_000_000;

    private static final int DRAWS = 32;
    private static final int NAME_BYTES = 40;
    private static final int ENTRY_BYTES = 16;
    private static final int COUNT = 4;
    private static final int NAME_AT = 8;
    private static final int NAME_LENGTH = 12;
    private static final int FINGERPRINT_SEED = 1919;
    private static final int UNUSED_BYTES_MIN = 256;

    private final SketchBytes bytes;
    private final Shape shape;

    public record Shape(long k, long width, long depth, double decay) {
        /** Returns the bytes without the names, and refuses too many. */
        long length() {
            if (k > K_MAX || depth > CountMinSketch.DEPTH_MAX) {
                throw ModuleException.limit(
                        "ERR k can be at most " + K_MAX + ", and the depth at most " + CountMinSketch.DEPTH_MAX);
            }
            return SketchBytes.checked(HEADER_BYTES + (double) width * depth * BUCKET_BYTES + (double) k * ENTRY_BYTES);
        }
    }

    /** An item in the heap. An entry with the count 0 is empty. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Entry(long fingerprint, long count, byte[] name) {}

    TopK(SketchBytes bytes) {
        this.bytes = bytes;
        shape = new Shape(bytes.getLong(0), bytes.getLong(8), bytes.getLong(16), bytes.getDouble(24));
    }

    public TopK(ModuleKey key) {
        this(SketchBytes.of(key));
    }

    public static void create(ModuleKey key, Shape shape) {
        TopK _ = initialize(SketchBytes.create(key, shape.length()), shape);
    }

    static TopK initialize(SketchBytes bytes, Shape shape) {
        bytes.setLong(0, shape.k());
        bytes.setLong(8, shape.width());
        bytes.setLong(16, shape.depth());
        bytes.setDouble(24, shape.decay());
        return new TopK(bytes);
    }

    public Shape shape() {
        return shape;
    }

    long draws() {
        return bytes.getInt(DRAWS);
    }

    void draws(long count) {
        bytes.setInt(DRAWS, count);
    }

    // -- buckets ----------------------------------------------------------------------------------------------------

    private long bucket(Item item, int row) {
        return HEADER_BYTES + (row * shape.width() + item.hash32(row) % shape.width()) * BUCKET_BYTES;
    }

    /** Refuses items whose names could make the value too large. */
    public void checkRoom(long nameBytes) {
        long _ = SketchBytes.checked((double) shape.length() + bytes.getLong(NAME_BYTES) + nameBytes);
    }

    /** Counts an item, and returns the item that it has expelled from the heap, if any. */
    public byte @Nullable [] add(Item item, long increment) {
        long fingerprint = item.hash32(FINGERPRINT_SEED);
        long highest = 0;
        for (int row = 0; row < shape.depth() && increment > 0; row++) {
            highest = Math.max(highest, add(bucket(item, row), fingerprint, increment));
        }
        if (highest == 0 || highest < bytes.getInt(entry(0) + COUNT)) {
            return null;
        }
        int index = indexOf(item, fingerprint);
        Entry expelled = index < 0 ? get(0) : null;
        if (expelled == null) {
            bytes.setInt(entry(index) + COUNT, highest);
        } else {
            set(0, fingerprint, highest, item.bytes());
        }
        siftDown(Math.max(0, index));
        return expelled == null || expelled.count() == 0 ? null : expelled.name();
    }

    /** Returns the item's new count in a bucket, or 0 if another item keeps the bucket. */
    private long add(long bucket, long fingerprint, long increment) {
        long count = bytes.getInt(bucket + COUNT);
        long left = increment;
        if (count > 0 && bytes.getInt(bucket) != fingerprint) {
            // The unit that takes the counter to zero is also the first one of the new item.
            for (left++; count > 0; count--) {
                left -= trialsUntilDecay(fingerprint, count);
                if (left <= 0) {
                    bytes.setInt(bucket + COUNT, count);
                    return 0;
                }
            }
        }
        bytes.setInt(bucket, fingerprint);
        bytes.setInt(bucket + COUNT, Math.min(CountMinSketch.COUNTER_MAX, count + left));
        return bytes.getInt(bucket + COUNT);
    }

    /** Draws from the geometric distribution, so that a large increment needs few random numbers. */
    private long trialsUntilDecay(long fingerprint, long count) {
        if (shape.decay() == 1) {
            return 1;
        }
        draws(draws() + 1);
        double uniform = ((SplitMix64.mixed(fingerprint << Integer.SIZE | draws()) >>> 11) + 1) * 0x1p-53;
        double probability = StrictMath.pow(shape.decay(), (double) count);
        return probability == 0
                ? Integer.MAX_VALUE
                : 1 + (long) Math.min(Integer.MAX_VALUE, StrictMath.log(uniform) / StrictMath.log1p(-probability));
    }

    /** Returns the estimate of an item's count, which may be too low. */
    public long count(Item item) {
        long fingerprint = item.hash32(FINGERPRINT_SEED);
        long highest = 0;
        for (int row = 0; row < shape.depth(); row++) {
            long bucket = bucket(item, row);
            highest = Math.max(highest, bytes.getInt(bucket) == fingerprint ? bytes.getInt(bucket + COUNT) : 0);
        }
        return highest < bytes.getInt(entry(0) + COUNT) && contains(item) ? 0 : highest;
    }

    // -- the heap ---------------------------------------------------------------------------------------------------

    private long entry(long index) {
        return HEADER_BYTES + shape.width() * shape.depth() * BUCKET_BYTES + index * ENTRY_BYTES;
    }

    Entry get(int index) {
        long at = entry(index);
        return new Entry(bytes.getInt(at), bytes.getInt(at + COUNT), bytes.get(bytes.getInt(at + NAME_AT), (int)
                bytes.getInt(at + NAME_LENGTH)));
    }

    void set(int index, long fingerprint, long count, ByteBuffer name) {
        long at = entry(index);
        bytes.addLong(NAME_BYTES, name.remaining() - bytes.getInt(at + NAME_LENGTH));
        bytes.setInt(at, fingerprint);
        bytes.setInt(at + COUNT, count);
        long end = bytes.length();
        bytes.resize(end + name.remaining());
        place(at, end, name);
        if (bytes.length() - entry(shape.k()) > 2 * bytes.getLong(NAME_BYTES) + UNUSED_BYTES_MIN) {
            compactNames();
        }
    }

    private void place(long entry, long at, ByteBuffer name) {
        bytes.setInt(entry + NAME_AT, at);
        bytes.setInt(entry + NAME_LENGTH, name.remaining());
        bytes.put(at, name);
    }

    private void compactNames() {
        List<Entry> entries = entries();
        long end = entry(shape.k());
        for (int i = 0; i < entries.size(); end += entries.get(i++).name().length) {
            place(entry(i), end, ByteBuffer.wrap(entries.get(i).name()));
        }
        bytes.resize(end);
    }

    public boolean contains(Item item) {
        return indexOf(item, item.hash32(FINGERPRINT_SEED)) >= 0;
    }

    private int indexOf(Item item, long fingerprint) {
        for (int i = (int) shape.k() - 1; i >= 0; i--) {
            if (bytes.getInt(entry(i)) == fingerprint
                    && ByteBuffer.wrap(get(i).name()).equals(item.bytes())) {
                return i;
            }
        }
        return -1;
    }

    /** As in Redis, an entry passes an equal child only in its first step, which decides who is expelled on a tie. */
    private void siftDown(int start) {
        long count = bytes.getInt(entry(start) + COUNT);
        for (long index = start, child = 2 * index + 1; child < shape.k(); index = child, child = 2 * index + 1) {
            if (child + 1 < shape.k() && bytes.getInt(entry(child) + COUNT) > bytes.getInt(entry(child + 1) + COUNT)) {
                child++;
            }
            if (bytes.getInt(entry(child) + COUNT) >= count + (index == start ? 1 : 0)) {
                return;
            }
            for (int word = 0; word < ENTRY_BYTES; word += Long.BYTES) {
                long moved = bytes.getLong(entry(child) + word);
                bytes.setLong(entry(child) + word, bytes.getLong(entry(index) + word));
                bytes.setLong(entry(index) + word, moved);
            }
        }
    }

    /** Returns all entries in the order of the heap. */
    List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < shape.k(); i++) {
            entries.add(get(i));
        }
        return entries;
    }

    /** Returns the items, the most frequent one first. */
    public List<Entry> list() {
        List<Entry> entries = entries();
        entries.removeIf(entry -> entry.count() == 0);
        entries.sort(Comparator.comparingLong(Entry::count).reversed());
        return entries;
    }
}
