package dev.balsa.raft.jraft.timing;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * The median of the last few delays, which a single incident does not move. Thread-safe without a lock: concurrent
 * callers may overwrite each other's sample.
 */
final class UsualDelay {
    private final int[] millis;
    private int next;

    UsualDelay(int samples) {
        millis = new int[samples];
    }

    void record(long nanos) {
        int slot = next;
        millis[slot] = (int) Math.min(TimeUnit.NANOSECONDS.toMillis(nanos), Integer.MAX_VALUE);
        next = (slot + 1) % millis.length;
    }

    long millis() {
        int[] sorted = millis.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }
}
