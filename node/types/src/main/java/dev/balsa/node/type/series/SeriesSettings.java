package dev.balsa.node.type.series;

import org.jspecify.annotations.Nullable;

/**
 * The options that TS.ALTER can change, except for the labels.
 *
 * @param retention the age, relative to the newest sample, beyond which samples expire; 0 = never
 * @param chunkBytes only reported, because all chunks have the same number of samples
 * @param ignoredInterval under the policy LAST, a sample is dropped if it follows the newest one within this time, and
 *     differs from it by at most {@code ignoredChange}
 */
public record SeriesSettings(
        long retention, long chunkBytes, DuplicatePolicy policy, long ignoredInterval, double ignoredChange) {
    public static final SeriesSettings DEFAULT = new SeriesSettings(0, 4096, DuplicatePolicy.BLOCK, 0, 0);

    private static final int SHARED_MAX = 64;

    /** A direct-mapped cache. Races are harmless, because the entries are immutable and only compared. */
    private static final @Nullable SeriesSettings[] SHARED = new SeriesSettings[SHARED_MAX];

    /** Returns equal settings that other series may use too, which saves memory and a cache miss in each write. */
    SeriesSettings shared() {
        int place = Math.floorMod(hashCode(), SHARED_MAX);
        SeriesSettings known = SHARED[place];
        if (known != null && equals(known)) {
            return known;
        }
        SHARED[place] = this;
        return this;
    }
}
