package dev.balsa.node.replica;

/**
 * The seeds that a leader writes into its entries: SplitMix64 with a per-process start value. Owned by the group's
 * loop.
 */
final class SeedSequence {
    private long state;

    SeedSequence(long start) {
        state = start;
    }

    long next() {
        state += 0x9E3779B97F4A7C15L;
        long z = state;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
