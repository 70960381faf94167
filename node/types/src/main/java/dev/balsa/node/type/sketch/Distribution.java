package dev.balsa.node.type.sketch;

import java.util.List;

/**
 * The distribution that a {@link TDigest} estimates, as a line through points of value and rank. A centroid of weight 1
 * is an exact step, and a heavier one is a point at the middle of its ranks. Immutable.
 */
public final class Distribution {
    private final List<TDigest.Centroid> centroids;
    private final double[] values;
    private final double[] ranks;
    private final long total;
    private int points;

    public Distribution(TDigest digest) {
        centroids = digest.centroids();
        total = digest.weight();
        values = new double[2 * centroids.size() + 2];
        ranks = new double[values.length];
        point(digest.min(), 0);
        double before = 0;
        for (TDigest.Centroid centroid : centroids) {
            if (centroid.weight() == 1) {
                point(centroid.mean(), before);
                point(centroid.mean(), before + 1);
            } else {
                point(centroid.mean(), before + centroid.weight() / 2.0);
            }
            before += (double) centroid.weight();
        }
        point(digest.max(), before);
    }

    private void point(double value, double rank) {
        values[points] = value;
        ranks[points++] = rank;
    }

    /** Interpolates without an overflow. */
    static double between(double low, double high, double share) {
        return Math.clamp(low * (1 - share) + high * share, low, high);
    }

    /** Returns the number of observations. The other methods need at least one. */
    public long total() {
        return total;
    }

    public double min() {
        return values[0];
    }

    public double max() {
        return values[points - 1];
    }

    /** Returns the value that has {@code rank} observations below it. */
    public double valueAt(double rank) {
        int above = firstAbove(ranks, rank);
        return above == points
                ? max()
                : rank == 0
                        ? min()
                        : between(
                                values[above - 1],
                                values[above],
                                (rank - ranks[above - 1]) / (ranks[above] - ranks[above - 1]));
    }

    /** Returns the number of observations below a value, plus half of those that are equal. */
    public double rankOf(double value) {
        int above = firstAbove(values, value);
        int equal = firstAbove(values, Math.nextDown(value));
        if (equal < above) {
            return (ranks[equal] + ranks[above - 1]) / 2;
        }
        return above == 0
                ? 0
                : above == points
                        ? (double) total
                        : between(
                                ranks[above - 1],
                                ranks[above],
                                (value / 2 - values[above - 1] / 2) / (values[above] / 2 - values[above - 1] / 2));
    }

    private int firstAbove(double[] ascending, double bound) {
        int low = 0;
        for (int high = points; low < high; ) {
            int middle = (low + high) >>> 1;
            if (ascending[middle] > bound) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** Returns the mean of the observations between two quantiles. */
    public double trimmedMean(double lowQuantile, double highQuantile) {
        double from = Math.floor(total * lowQuantile);
        double to = Math.ceil(total * highQuantile);
        double before = 0;
        double sum = 0;
        for (TDigest.Centroid centroid : centroids) {
            sum += centroid.mean() * Math.max(0, Math.min(to, before + centroid.weight()) - Math.max(from, before));
            before += (double) centroid.weight();
        }
        return sum / (to - from);
    }
}
