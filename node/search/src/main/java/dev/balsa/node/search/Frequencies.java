package dev.balsa.node.search;

import java.util.Arrays;

/**
 * The documents that have a term, with its weighted frequencies. A query reuses one instance for all its terms, at a
 * cost that depends only on the documents of each (a sparse set, after Briggs and Torczon). Used for one query.
 */
final class Frequencies {
    /** For each document, its last position in the list. */
    private final Sums positions;

    private int[] documents = new int[16];
    private double[] frequencies = new double[16];
    private int size;

    /** @param end exceeds the numbers of all documents */
    Frequencies(int end) {
        positions = new Sums(end);
    }

    int size() {
        return size;
    }

    int document(int position) {
        return documents[position];
    }

    double frequency(int position) {
        return frequencies[position];
    }

    void clear() {
        size = 0;
    }

    private int find(int document) {
        int position = (int) positions.get(document);
        return position < size && documents[position] == document ? position : -1;
    }

    void add(int document, double frequency) {
        int position = find(document);
        if (position >= 0) {
            frequencies[position] += frequency;
            return;
        }
        if (size == documents.length) {
            documents = Arrays.copyOf(documents, 2 * size);
            frequencies = Arrays.copyOf(frequencies, 2 * size);
        }
        put(size++, document, frequency);
    }

    void remove(int document) {
        int position = find(document);
        if (position >= 0) {
            size--;
            put(position, documents[size], frequencies[size]);
        }
    }

    private void put(int position, int document, double frequency) {
        documents[position] = document;
        frequencies[position] = frequency;
        positions.set(document, position);
    }
}
