package dev.balsa.node.replica;

import java.util.Arrays;

/** A number for each database, initially 0. Owned by the group's loop. */
final class CountByDatabase {
    private long[] counts = {};
    private long total;

    void add(int database, long more) {
        if (database >= counts.length) {
            counts = Arrays.copyOf(counts, database + 1);
        }
        counts[database] += more;
        total += more;
    }

    long of(int database) {
        return database < counts.length ? counts[database] : 0;
    }

    long total() {
        return total;
    }

    void reset() {
        Arrays.fill(counts, 0);
        total = 0;
    }
}
