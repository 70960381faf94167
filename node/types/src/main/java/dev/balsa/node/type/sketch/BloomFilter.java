package dev.balsa.node.type.sketch;

import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleException;
import java.util.ArrayList;
import java.util.List;

/*
 *     items  layers  options  growth | layer | layer | ...
 *     layer: items  capacity  error  bits per item  hashes  bits  log2 of bits, or 0  bytes | the bits
 */

/**
 * A scalable Bloom filter (Almeida et al., 2007) with double hashing (Kirsch and Mitzenmacher, 2006). When a layer is
 * full, the next one has {@code growth} times its capacity and half its error rate. Owned by one thread.
 */
public final class BloomFilter {
    public static final long DEFAULT_CAPACITY = 100;
    public static final double DEFAULT_ERROR_RATE = 0.01;
    public static final long DEFAULT_EXPANSION = 2;

    static final int HEADER_BYTES = 32;
    static final int LAYER_HEADER_BYTES = 64;
    /** The offset of the number of items, both in the header and in a layer. */
    static final int ITEMS = 0;
    /** The options of Redis: bit arrays are not rounded to a power of two, hashes have 64 bits, there is one layer. */
    static final int NOT_ROUNDED = 1;

    static final int HASH_64 = 4;
    static final int NOT_SCALING = 8;

    private static final int LAYERS = 8;
    private static final int OPTIONS = 16;
    private static final int GROWTH = 24;
    private static final int CAPACITY = 8;
    private static final int ERROR = 16;
    private static final int BITS_PER_ITEM = 24;
    private static final int HASHES = 32;
    private static final int BITS = 40;
    private static final int LOG_BITS = 48;
    private static final int BYTES = 56;
    private static final double ERROR_RATE_MAX = 0.25;
    private static final double LN_2 = 0.693147180559945;
    private static final double LN_2_SQUARED = 0.480453013918201;
    private static final long SEED = 0xc6a4_a793_5bd1_e995L;

    private final SketchBytes bytes;

    /** The header of a layer. */
    public record Layer(
            long items,
            long capacity,
            double error,
            double bitsPerItem,
            long hashes,
            long bits,
            long logBits,
            long bytes) {
        static Layer of(double capacity, double error) {
            if (error == 0) {
                throw new ModuleException("ERR could not create filter");
            }
            double bitsPerItem = -StrictMath.log(error) / LN_2_SQUARED;
            long _ = SketchBytes.checked(capacity * bitsPerItem / Byte.SIZE);
            long bits = Math.ceilDiv((long) (capacity * bitsPerItem), Long.SIZE) * Long.SIZE;
            return new Layer(
                    0,
                    (long) capacity,
                    error,
                    bitsPerItem,
                    (long) Math.ceil(LN_2 * bitsPerItem),
                    bits,
                    0,
                    bits / Byte.SIZE);
        }

        long storedBytes() {
            return LAYER_HEADER_BYTES + SketchBytes.aligned(bytes);
        }
    }

    BloomFilter(SketchBytes bytes) {
        this.bytes = bytes;
    }

    public BloomFilter(ModuleKey key) {
        this(SketchBytes.of(key));
    }

    public static BloomFilter create(ModuleKey key, long capacity, double errorRate, long expansion, boolean scales) {
        double error = Math.min(errorRate, ERROR_RATE_MAX);
        Layer first = Layer.of((double) capacity, scales ? error / 2 : error);
        return create(key, 0, NOT_ROUNDED | HASH_64 | (scales ? 0 : NOT_SCALING), expansion, List.of(first));
    }

    static BloomFilter create(ModuleKey key, long items, long options, long growth, List<Layer> layers) {
        double length = HEADER_BYTES;
        for (Layer layer : layers) {
            length += (double) layer.storedBytes();
        }
        long _ = SketchBytes.checked(length);
        BloomFilter filter = new BloomFilter(SketchBytes.create(key, HEADER_BYTES));
        filter.initialize(items, options, growth);
        layers.forEach(filter::append);
        return filter;
    }

    void initialize(long items, long options, long growth) {
        bytes.setLong(ITEMS, items);
        bytes.setLong(OPTIONS, options);
        bytes.setLong(GROWTH, growth);
    }

    /** Adds an empty layer, and returns its offset. */
    long append(Layer layer) {
        long at = bytes.length();
        bytes.resize(SketchBytes.checked((double) at + layer.storedBytes()));
        bytes.addLong(LAYERS, 1);
        bytes.setLong(at + ITEMS, layer.items());
        bytes.setLong(at + CAPACITY, layer.capacity());
        bytes.setDouble(at + ERROR, layer.error());
        bytes.setDouble(at + BITS_PER_ITEM, layer.bitsPerItem());
        bytes.setLong(at + HASHES, layer.hashes());
        bytes.setLong(at + BITS, layer.bits());
        bytes.setLong(at + LOG_BITS, layer.logBits());
        bytes.setLong(at + BYTES, layer.bytes());
        return at;
    }

    SketchBytes bytes() {
        return bytes;
    }

    public long items() {
        return bytes.getLong(ITEMS);
    }

    long options() {
        return bytes.getLong(OPTIONS);
    }

    public boolean scales() {
        return (options() & NOT_SCALING) == 0;
    }

    public long growth() {
        return bytes.getLong(GROWTH);
    }

    /** Returns the size that Redis reports, which equals the size here up to a few bytes. */
    public long reportedBytes() {
        return bytes.length();
    }

    private long next(long layer) {
        return layer + LAYER_HEADER_BYTES + SketchBytes.aligned(bytes.getLong(layer + BYTES));
    }

    public List<Layer> layers() {
        List<Layer> layers = new ArrayList<>();
        for (long at = HEADER_BYTES; at < bytes.length(); at = next(at)) {
            layers.add(new Layer(
                    bytes.getLong(at + ITEMS),
                    bytes.getLong(at + CAPACITY),
                    bytes.getDouble(at + ERROR),
                    bytes.getDouble(at + BITS_PER_ITEM),
                    bytes.getLong(at + HASHES),
                    bytes.getLong(at + BITS),
                    bytes.getLong(at + LOG_BITS),
                    bytes.getLong(at + BYTES)));
        }
        return layers;
    }

    List<Chunk.Span> arrays() {
        List<Chunk.Span> arrays = new ArrayList<>();
        for (long at = HEADER_BYTES; at < bytes.length(); at = next(at)) {
            arrays.add(new Chunk.Span(at + LAYER_HEADER_BYTES, bytes.getLong(at + BYTES)));
        }
        return arrays;
    }

    public boolean contains(Item item) {
        long first = item.hash64(SEED);
        return lastLayerIfAbsent(first, item.hash64(first)) == 0;
    }

    /** Returns the offset of the last layer, or 0 if some layer has all bits of an item. */
    private long lastLayerIfAbsent(long first, long step) {
        long last = 0;
        for (long at = HEADER_BYTES; at < bytes.length(); at = next(at)) {
            long bits = bytes.getLong(at + BITS);
            long left = bytes.getLong(at + HASHES);
            for (long hash = first; left > 0; hash += step, left--) {
                long bit = Long.remainderUnsigned(hash, bits);
                if ((bytes.getByte(at + LAYER_HEADER_BYTES + (bit >> 3)) & 1 << (bit & 7)) == 0) {
                    break;
                }
            }
            if (left == 0) {
                return 0;
            }
            last = at;
        }
        return last;
    }

    /**
     * Returns false if the item seems to be present already.
     *
     * @throws ModuleException if the filter is full
     */
    public boolean add(Item item) {
        long first = item.hash64(SEED);
        long step = item.hash64(first);
        long at = lastLayerIfAbsent(first, step);
        if (at == 0) {
            return false;
        }
        if (bytes.getLong(at + ITEMS) >= bytes.getLong(at + CAPACITY)) {
            if (!scales()) {
                throw new ModuleException("ERR non scaling filter is full");
            }
            at = append(Layer.of((double) bytes.getLong(at + CAPACITY) * growth(), bytes.getDouble(at + ERROR) / 2));
        }
        long bits = bytes.getLong(at + BITS);
        for (long hash = first, left = bytes.getLong(at + HASHES); left > 0; hash += step, left--) {
            long bit = Long.remainderUnsigned(hash, bits);
            long place = at + LAYER_HEADER_BYTES + (bit >> 3);
            bytes.setByte(place, bytes.getByte(place) | 1 << (bit & 7));
        }
        bytes.addLong(at + ITEMS, 1);
        bytes.addLong(ITEMS, 1);
        return true;
    }
}
