package dev.balsa.node.type.sketch;

import dev.balsa.node.engine.ModuleKey;
import java.util.ArrayList;
import java.util.List;

/*
 *     items  deletions  buckets of the first layer  bucket size  iterations  expansion | layer | layer | ...
 *
 * A layer has `expansion` times the buckets of the one before. A slot is a fingerprint of one byte, or 0.
 */

/**
 * A cuckoo filter (Fan et al., 2014) that adds a layer when an item finds no slot. Items move between their two buckets
 * in a fixed order, so the result is deterministic. Owned by one thread.
 */
public final class CuckooFilter {
    public static final long DEFAULT_CAPACITY = 1_024;
    public static final int DEFAULT_BUCKET_SIZE = 2;
    public static final int DEFAULT_ITERATIONS = 20;
    public static final int DEFAULT_EXPANSION = 1;
    /** A filter with this many layers refuses further commands that add items. */
    public static final int LAYERS_MAX = 32;

    static final int HEADER_BYTES = 48;
    /** One command can exceed {@link #LAYERS_MAX} up to this number. */
    static final int LAYERS_LIMIT = 1_024;

    private static final int ITEMS = 0;
    private static final int DELETIONS = 8;
    private static final int BUCKETS = 16;
    private static final int BUCKET_SIZE = 24;
    private static final int ITERATIONS = 32;
    private static final int EXPANSION = 40;
    private static final int FINGERPRINTS = 255;
    /** The filter is compacted when the deletions exceed this share of the items. */
    private static final double COMPACTED_SHARE = 0.1;

    private final SketchBytes bytes;
    private final Shape shape;
    private final List<Chunk.Span> layers = new ArrayList<>();

    /** @param expansion 0 if the filter does not grow */
    public record Shape(long buckets, int bucketSize, int iterations, int expansion) {
        public static Shape of(long capacity, int bucketSize, int iterations, int expansion) {
            return new Shape(powerOfTwo(capacity / bucketSize), bucketSize, iterations, (int) powerOfTwo(expansion));
        }

        private static long powerOfTwo(long least) {
            return least <= 1 ? least : Long.highestOneBit(least - 1) << 1;
        }

        /** Returns the bytes of a filter with this many layers, and refuses too many. */
        long length(long layerCount) {
            double length = HEADER_BYTES;
            double layer = (double) buckets * bucketSize;
            for (int i = 0; i < layerCount; i++, layer *= expansion) {
                length += layer;
            }
            return SketchBytes.checked(length);
        }
    }

    CuckooFilter(SketchBytes bytes) {
        this.bytes = bytes;
        shape = new Shape(
                bytes.getLong(BUCKETS), (int) bytes.getLong(BUCKET_SIZE), (int) bytes.getLong(ITERATIONS), (int)
                        bytes.getLong(EXPANSION));
        for (long at = HEADER_BYTES; at < bytes.length(); at += layers.getLast().length()) {
            layers.add(new Chunk.Span(at, nextLayerBytes()));
        }
    }

    public CuckooFilter(ModuleKey key) {
        this(SketchBytes.of(key));
    }

    public static CuckooFilter create(ModuleKey key, Shape shape) {
        return initialize(SketchBytes.create(key, shape.length(1)), shape, 0, 0);
    }

    static CuckooFilter initialize(SketchBytes bytes, Shape shape, long items, long deletions) {
        bytes.setLong(ITEMS, items);
        bytes.setLong(DELETIONS, deletions);
        bytes.setLong(BUCKETS, shape.buckets());
        bytes.setLong(BUCKET_SIZE, shape.bucketSize());
        bytes.setLong(ITERATIONS, shape.iterations());
        bytes.setLong(EXPANSION, shape.expansion());
        return new CuckooFilter(bytes);
    }

    private long nextLayerBytes() {
        return layers.isEmpty()
                ? shape.buckets() * shape.bucketSize()
                : layers.getLast().length() * shape.expansion();
    }

    SketchBytes bytes() {
        return bytes;
    }

    List<Chunk.Span> arrays() {
        return layers;
    }

    public Shape shape() {
        return shape;
    }

    public int layers() {
        return layers.size();
    }

    public long items() {
        return bytes.getLong(ITEMS);
    }

    public long deletions() {
        return bytes.getLong(DELETIONS);
    }

    /** Returns the size that Redis reports, which has other headers. */
    public long reportedBytes() {
        return bytes.length() - HEADER_BYTES + 40 + 16L * layers.size();
    }

    private static int fingerprint(long hash) {
        return (int) Long.remainderUnsigned(hash, FINGERPRINTS) + 1;
    }

    private static long other(long hash, int fingerprint) {
        return hash ^ (long) fingerprint * Item.MURMUR_32;
    }

    private long bucket(Chunk.Span layer, long hash) {
        return layer.at() + Long.remainderUnsigned(hash, layer.length() / shape.bucketSize()) * shape.bucketSize();
    }

    /** Returns the offset of a slot with this content in a bucket, or 0. */
    private long find(long bucket, int content) {
        for (long at = bucket; at < bucket + shape.bucketSize(); at++) {
            if (bytes.getByte(at) == content) {
                return at;
            }
        }
        return 0;
    }

    /** Searches both buckets of a fingerprint. */
    private long find(Chunk.Span layer, long hash, int fingerprint, int content) {
        long slot = find(bucket(layer, hash), content);
        return slot != 0 ? slot : find(bucket(layer, other(hash, fingerprint)), content);
    }

    /** Searches the layers from the newest to the oldest. */
    private long find(long hash, int fingerprint, int content) {
        long slot = 0;
        for (int i = layers.size() - 1; i >= 0 && slot == 0; i--) {
            slot = find(layers.get(i), hash, fingerprint, content);
        }
        return slot;
    }

    public boolean contains(Item item) {
        long hash = item.hash64(0);
        return find(hash, fingerprint(hash), fingerprint(hash)) != 0;
    }

    /** Returns an upper bound of the number of times that an item is in the filter. */
    public long count(Item item) {
        long hash = item.hash64(0);
        int fingerprint = fingerprint(hash);
        long count = 0;
        for (Chunk.Span layer : layers) {
            for (int i = 0; i < shape.bucketSize(); i++) {
                count += bytes.getByte(bucket(layer, hash) + i) == fingerprint ? 1 : 0;
                count += bytes.getByte(bucket(layer, other(hash, fingerprint)) + i) == fingerprint ? 1 : 0;
            }
        }
        return count;
    }

    /** Returns false if the filter is full, in which case it is unchanged. */
    public boolean add(Item item) {
        long hash = item.hash64(0);
        int fingerprint = fingerprint(hash);
        long slot = find(hash, fingerprint, 0);
        if (slot != 0) {
            bytes.setByte(slot, fingerprint);
        } else if (!displace(layers.getLast(), hash, fingerprint)) {
            long more = nextLayerBytes();
            if (more == 0 || layers.size() == LAYERS_LIMIT || bytes.length() + more > SketchBytes.MAX_BYTES) {
                return false;
            }
            layers.add(new Chunk.Span(bytes.length(), more));
            bytes.resize(bytes.length() + more);
            bytes.setByte(bucket(layers.getLast(), hash), fingerprint);
        }
        bytes.addLong(ITEMS, 1);
        return true;
    }

    /** Moves fingerprints to their other bucket until one finds a free slot, or else undoes the moves. */
    private boolean displace(Chunk.Span layer, long firstHash, int fingerprint) {
        long hash = firstHash;
        int homeless = fingerprint;
        for (int i = 0; i < shape.iterations(); i++) {
            homeless = swap(bucket(layer, hash) + i % shape.bucketSize(), homeless);
            hash = other(hash, homeless);
            long free = find(bucket(layer, hash), 0);
            if (free != 0) {
                bytes.setByte(free, homeless);
                return true;
            }
        }
        for (int i = shape.iterations() - 1; i >= 0; i--) {
            hash = other(hash, homeless);
            homeless = swap(bucket(layer, hash) + i % shape.bucketSize(), homeless);
        }
        return false;
    }

    private int swap(long slot, int fingerprint) {
        int old = bytes.getByte(slot);
        bytes.setByte(slot, fingerprint);
        return old;
    }

    public boolean remove(Item item) {
        long hash = item.hash64(0);
        long slot = find(hash, fingerprint(hash), fingerprint(hash));
        if (slot == 0) {
            return false;
        }
        bytes.setByte(slot, 0);
        bytes.addLong(ITEMS, -1);
        bytes.addLong(DELETIONS, 1);
        if (layers.size() > 1 && deletions() > items() * COMPACTED_SHARE) {
            compact(false);
        }
        return true;
    }

    /**
     * Moves fingerprints to older layers, and drops the newest layers that become empty.
     *
     * @param thorough whether to continue after a layer that keeps some fingerprints
     */
    public void compact(boolean thorough) {
        for (int i = layers.size() - 1; i > 0; i--) {
            boolean emptied = empty(i);
            if (emptied && i == layers.size() - 1) {
                bytes.resize(layers.removeLast().at());
            } else if (!emptied && !thorough) {
                break;
            }
        }
        bytes.setLong(DELETIONS, 0);
    }

    private boolean empty(int index) {
        Chunk.Span layer = layers.get(index);
        boolean emptied = true;
        for (long i = 0; i < layer.length(); i++) {
            int fingerprint = bytes.getByte(layer.at() + i);
            long free = 0;
            for (int older = 0; fingerprint != 0 && free == 0 && older < index; older++) {
                free = find(layers.get(older), i / shape.bucketSize(), fingerprint, 0);
            }
            if (free != 0) {
                bytes.setByte(free, swap(layer.at() + i, 0));
            }
            emptied &= fingerprint == 0 || free != 0;
        }
        return emptied;
    }
}
