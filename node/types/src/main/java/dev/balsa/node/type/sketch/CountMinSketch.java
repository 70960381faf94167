package dev.balsa.node.type.sketch;

import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleException;
import java.util.List;

/*
 *     width  depth  total | row | row | ...          a row has `width` counters of 32 bits
 */

/** A count-min sketch (Cormode and Muthukrishnan, 2005). Counters saturate. Owned by one thread. */
public final class CountMinSketch {
    public static final long COUNTER_MAX = 0xffff_ffffL;

    static final int HEADER_BYTES = 24;
    /** Each row costs a hash for each item. A failure probability of 1e-300 needs 997 rows. */
    static final int DEPTH_MAX = 2_048;

    private static final int WIDTH = 0;
    private static final int DEPTH = 8;
    private static final int TOTAL = 16;

    private final SketchBytes bytes;

    CountMinSketch(SketchBytes bytes) {
        this.bytes = bytes;
    }

    public CountMinSketch(ModuleKey key) {
        this(SketchBytes.of(key));
    }

    public static void create(ModuleKey key, long width, long depth) {
        initialize(SketchBytes.create(key, length(width, depth)), width, depth, 0);
    }

    /** Creates a sketch that overestimates by more than {@code error} times the total with this probability. */
    public static void create(ModuleKey key, double error, double probability) {
        create(key, (long) Math.ceil(2 / error), (long)
                Math.ceil(StrictMath.log10(probability) / StrictMath.log10(0.5)));
    }

    static long length(long width, long depth) {
        if (depth > DEPTH_MAX) {
            throw ModuleException.limit("ERR the depth can be at most " + DEPTH_MAX);
        }
        return SketchBytes.checked(HEADER_BYTES + (double) width * depth * Integer.BYTES);
    }

    static void initialize(SketchBytes bytes, long width, long depth, long total) {
        bytes.setLong(WIDTH, width);
        bytes.setLong(DEPTH, depth);
        bytes.setLong(TOTAL, total);
    }

    public long width() {
        return bytes.getLong(WIDTH);
    }

    public long depth() {
        return bytes.getLong(DEPTH);
    }

    public long total() {
        return bytes.getLong(TOTAL);
    }

    private long counter(Item item, int row) {
        return HEADER_BYTES + (row * width() + item.hash32(row) % width()) * Integer.BYTES;
    }

    public long count(Item item) {
        long least = COUNTER_MAX;
        for (int row = 0; row < depth(); row++) {
            least = Math.min(least, bytes.getInt(counter(item, row)));
        }
        return least;
    }

    /** Returns the new count of the item. */
    public long add(Item item, long increment) {
        long least = COUNTER_MAX;
        for (int row = 0; row < depth(); row++) {
            long at = counter(item, row);
            long count = Math.min(COUNTER_MAX, bytes.getInt(at) + Math.min(increment, COUNTER_MAX));
            bytes.setInt(at, count);
            least = Math.min(least, count);
        }
        bytes.addLong(TOTAL, increment);
        return least;
    }

    /** Replaces the counters with a weighted sum. A source under the same key must be this object. */
    public void merge(List<CountMinSketch> sources, long[] weights) {
        for (CountMinSketch source : sources) {
            if (source.width() != width() || source.depth() != depth()) {
                throw new ModuleException("CMS: width/depth is not equal");
            }
        }
        long total = sum(sources, weights, TOTAL, Long.MAX_VALUE);
        for (long at = HEADER_BYTES; at < bytes.length(); at += Integer.BYTES) {
            long _ = sum(sources, weights, at, COUNTER_MAX);
        }
        for (long at = HEADER_BYTES; at < bytes.length(); at += Integer.BYTES) {
            long sum = sum(sources, weights, at, COUNTER_MAX);
            if (sum != bytes.getInt(at)) {
                bytes.setInt(at, sum);
            }
        }
        bytes.setLong(TOTAL, total);
    }

    private static long sum(List<CountMinSketch> sources, long[] weights, long at, long most) {
        long sum = 0;
        try {
            for (int i = 0; i < weights.length; i++) {
                SketchBytes source = sources.get(i).bytes;
                sum = Math.addExact(
                        sum, Math.multiplyExact(weights[i], at == TOTAL ? source.getLong(at) : source.getInt(at)));
            }
        } catch (ArithmeticException overflow) {
            sum = -1;
        }
        if (sum < 0 || sum > most) {
            throw new ModuleException("CMS: MERGE overflow");
        }
        return sum;
    }
}
