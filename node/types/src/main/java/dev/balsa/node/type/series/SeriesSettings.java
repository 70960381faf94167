package dev.balsa.node.type.series;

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
}
