package dev.balsa.node.type.sketch;

import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/*
 *     compression  min  max  weight  compressions  count | mean weight | mean weight | ...
 *
 * A new value is appended as a centroid of weight 1. The centroids are merged when they fill half of the capacity that
 * Redis has for them. Everything else sorts a copy, so the state is a multiset, and reads do not change it.
 */

/** A merging t-digest (Dunning and Ertl, 2019) with the scale function k2. Owned by one thread. */
public final class TDigest {
    public static final int DEFAULT_COMPRESSION = 100;
    /** A read sorts three times this many centroids. */
    public static final int COMPRESSION_MAX = 100_000;

    static final int HEADER_BYTES = 48;
    /** A double counts exactly up to here. */
    static final long WEIGHT_MAX = 1L << 53;

    private static final int COMPRESSION = 0;
    private static final int MIN = 8;
    private static final int MAX = 16;
    private static final int WEIGHT = 24;
    private static final int COMPRESSIONS = 32;
    private static final int COUNT = 40;
    private static final int CENTROID_BYTES = 16;
    private static final int GROWTH_BYTES = 256;

    private final SketchBytes bytes;

    public record Centroid(double mean, long weight) {}

    TDigest(SketchBytes bytes) {
        this.bytes = bytes;
    }

    public TDigest(ModuleKey key) {
        this(SketchBytes.of(key));
    }

    /** Replaces the value of a key with an empty digest. */
    public static TDigest create(ModuleKey key, long compression) {
        TDigest digest = new TDigest(SketchBytes.create(key, HEADER_BYTES));
        digest.initialize(compression, Double.MAX_VALUE, -Double.MAX_VALUE, 0);
        return digest;
    }

    /** Replaces the value of a key with the union of digests, which may include that value. */
    public static void merge(ModuleKey key, long compression, List<TDigest> sources) {
        List<Centroid> all = new ArrayList<>();
        double min = Double.MAX_VALUE;
        double max = -Double.MAX_VALUE;
        long weight = 0;
        long compressions = 0;
        for (TDigest source : sources) {
            weight = checkedWeight(weight + source.weight());
            all.addAll(source.centroids());
            min = Math.min(min, source.min());
            max = Math.max(max, source.max());
            if (all.size() >= capacity(compression) / 2) {
                all = compressed(sorted(all), weight, compression);
                compressions++;
            }
        }
        TDigest union = create(key, compression);
        union.initialize(compression, min, max, compressions);
        all.forEach(union::append);
    }

    private static long checkedWeight(long weight) {
        if (weight > WEIGHT_MAX) {
            throw new ModuleException("ERR T-Digest: overflow detected");
        }
        return weight;
    }

    void initialize(long compression, double min, double max, long compressions) {
        bytes.setLong(COMPRESSION, compression);
        bytes.setDouble(MIN, min);
        bytes.setDouble(MAX, max);
        bytes.setLong(COMPRESSIONS, compressions);
    }

    public static long capacity(long compression) {
        return 6 * compression + 10;
    }

    public long compression() {
        return bytes.getLong(COMPRESSION);
    }

    public double min() {
        return bytes.getDouble(MIN);
    }

    public double max() {
        return bytes.getDouble(MAX);
    }

    /** Returns the number of observations. */
    public long weight() {
        return bytes.getLong(WEIGHT);
    }

    public long compressions() {
        return bytes.getLong(COMPRESSIONS);
    }

    /** Returns the bytes of a digest just before it is compressed. */
    public long reportedBytes() {
        return HEADER_BYTES + capacity(compression()) / 2 * CENTROID_BYTES;
    }

    /** Returns the centroids in ascending order. */
    public List<Centroid> centroids() {
        List<Centroid> centroids = new ArrayList<>();
        long end = HEADER_BYTES + bytes.getLong(COUNT) * CENTROID_BYTES;
        for (long at = HEADER_BYTES; at < end; at += CENTROID_BYTES) {
            centroids.add(new Centroid(bytes.getDouble(at), bytes.getLong(at + Double.BYTES)));
        }
        return sorted(centroids);
    }

    private static List<Centroid> sorted(List<Centroid> centroids) {
        centroids.sort(Comparator.comparingDouble(Centroid::mean).thenComparingLong(Centroid::weight));
        return centroids;
    }

    void append(Centroid centroid) {
        long at = HEADER_BYTES + bytes.getLong(COUNT) * CENTROID_BYTES;
        if (at == bytes.length()) {
            bytes.resize(at + GROWTH_BYTES);
        }
        bytes.setDouble(at, centroid.mean());
        bytes.setLong(at + Double.BYTES, centroid.weight());
        bytes.addLong(COUNT, 1);
        bytes.setLong(WEIGHT, checkedWeight(weight() + centroid.weight()));
    }

    /** @param values must be finite */
    public void add(double[] values) {
        long _ = checkedWeight(weight() + values.length);
        for (double value : values) {
            if (bytes.getLong(COUNT) >= capacity(compression()) / 2) {
                List<Centroid> fewer = compressed(centroids(), weight(), compression());
                bytes.setLong(COUNT, 0);
                bytes.setLong(WEIGHT, 0);
                bytes.addLong(COMPRESSIONS, 1);
                fewer.forEach(this::append);
            }
            append(new Centroid(value, 1));
            bytes.setDouble(MIN, Math.min(min(), value));
            bytes.setDouble(MAX, Math.max(max(), value));
        }
    }

    /** Merges neighbors as finely as a third of the capacity allows. */
    private static List<Centroid> compressed(List<Centroid> sorted, long weight, long compression) {
        List<Centroid> merged = sorted;
        for (double delta = 3.0 * compression; merged.size() > capacity(compression) / 3; delta *= 0.75) {
            merged = merged(sorted, (double) weight, delta);
        }
        return merged;
    }

    private static List<Centroid> merged(List<Centroid> sorted, double total, double delta) {
        double scale = total * (4 * Math.max(0, StrictMath.log(total / delta)) + 24) / delta;
        List<Centroid> merged = new ArrayList<>();
        Centroid open = sorted.getFirst();
        double before = 0;
        for (Centroid next : sorted.subList(1, sorted.size())) {
            long weight = open.weight() + next.weight();
            double low = before / total;
            double high = (before + weight) / total;
            if (weight <= scale * Math.min(low * (1 - low), high * (1 - high))) {
                open = new Centroid(
                        Distribution.between(open.mean(), next.mean(), (double) next.weight() / weight), weight);
            } else {
                merged.add(open);
                before += (double) open.weight();
                open = next;
            }
        }
        merged.add(open);
        return merged;
    }
}
