package dev.balsa.node.engine.module;

import java.util.List;

/**
 * The part of a module value that the same commands also produce in Redis, for comparing a copy with its source.
 *
 * @param digest a hash of what must be equal
 * @param sketch a linear sketch of the numbers that Redis rounds differently; empty, or {@link #SKETCH_SIZE} sums
 * @param isCompared false if nothing can be compared
 */
public record SharedContent(long digest, List<Double> sketch, boolean isCompared) {
    public static final SharedContent NONE = new SharedContent(0, List.of(), false);
    public static final int SKETCH_SIZE = 4;

    /** Rounding changes the sums of a sketch by less. */
    public static final double SKETCH_TOLERANCE = 0.01;

    public static SharedContent of(long digest) {
        return new SharedContent(digest, List.of(), true);
    }
}
