package dev.balsa.node.engine;

import dev.balsa.node.engine.value.SplitMix64;

/**
 * Remembers some of the cold keys that were read last, as the queue A1out of the 2Q algorithm does (Johnson and Shasha,
 * VLDB 1994). It is a set-associative table of fingerprints for a small share of the cold keys, so that few of them
 * count as repeated when all are read equally often. Owned by the engine thread.
 */
final class RecentReads {
    private static final int PLACES_MIN = 1 << 12;
    private static final int PLACES_MAX = 1 << 21;
    private static final int KEYS_PER_PLACE = 32;

    /** With fewer places in a set, some sets get so many keys that no fingerprint survives until the next read. */
    private static final int WAYS = 16;

    /** If every read replaced a fingerprint, many keys that are read in turns would displace each other forever. */
    private static final int READS_PER_REPLACEMENT = 3;

    private final SplitMix64 random = new SplitMix64(0);
    private short[] fingerprints = {};

    /** Records a read, and returns whether the key has been read recently before. */
    boolean isRepeated(byte[] key, long coldKeys) {
        int places = Integer.highestOneBit(Math.clamp(coldKeys / KEYS_PER_PLACE, PLACES_MIN, PLACES_MAX));
        if (fingerprints.length < places) {
            fingerprints = new short[places];
        }
        long hash = SplitMix64.mixed(KeyHash.hash(key, 0, key.length));
        int first = (int) (hash >>> Integer.SIZE) * WAYS & fingerprints.length - 1;
        short fingerprint = (short) (hash | 1);
        int free = -1;
        for (int place = first; place < first + WAYS; place++) {
            if (fingerprints[place] == fingerprint) {
                fingerprints[place] = 0;
                return true;
            }
            free = fingerprints[place] == 0 ? place : free;
        }
        if (free >= 0) {
            fingerprints[free] = fingerprint;
        } else if (random.below(READS_PER_REPLACEMENT) == 0) {
            fingerprints[first + (int) random.below(WAYS)] = fingerprint;
        }
        return false;
    }
}
