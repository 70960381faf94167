package dev.balsa.node.engine;

/**
 * Remembers the cold keys that were read last, as the queue A1out of the 2Q algorithm does (Johnson and Shasha, VLDB
 * 1994). It is a direct-mapped table of fingerprints, so a key is forgotten after some ten thousand others. Owned by the
 * engine thread.
 */
final class RecentReads {
    private static final int PLACE_BITS = 15;

    private short[] fingerprints = {};

    /** Records a read, and returns whether the key has been read recently before. */
    boolean isRepeated(byte[] key) {
        if (fingerprints.length == 0) {
            fingerprints = new short[1 << PLACE_BITS];
        }
        int hash = KeyHash.hash(key, 0, key.length);
        int place = hash >>> Integer.SIZE - PLACE_BITS;
        short fingerprint = (short) (hash | 1);
        boolean repeated = fingerprints[place] == fingerprint;
        fingerprints[place] = repeated ? 0 : fingerprint;
        return repeated;
    }
}
