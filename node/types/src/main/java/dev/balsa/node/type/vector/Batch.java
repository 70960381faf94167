package dev.balsa.node.type.vector;

/** Nodes whose distances to a vector are computed together, so that their cache misses overlap. Owned by one thread. */
final class Batch {
    final int[] nodes;
    /** The offsets of the encoded vectors. */
    final long[] vectors;

    final float[] distances;
    /** Keeps the reads that only load the cache from being optimized away. */
    int touched;

    Batch(int capacity) {
        nodes = new int[capacity];
        vectors = new long[capacity];
        distances = new float[capacity];
    }

    long match(int i) {
        return Nearest.match(distances[i], nodes[i]);
    }
}
