package dev.balsa.node.search;

import java.util.BitSet;

/** A bitmap of document numbers below a fixed end. The sets of one query have the same end. Owned by one thread. */
final class DocumentSet {
    private static final int UNCOUNTED = -1;

    private final long[] words;
    private int count = UNCOUNTED;

    private DocumentSet(long[] words) {
        this.words = words;
    }

    static DocumentSet of(BitSet numbers) {
        return new DocumentSet(numbers.toLongArray());
    }

    /** Returns the intersection with another set. */
    DocumentSet and(DocumentSet other) {
        DocumentSet both = copy();
        for (int i = 0; i < words.length; i++) {
            both.words[i] &= other.words[i];
        }
        return both;
    }

    /** Returns an empty set with the same end. */
    DocumentSet none() {
        return new DocumentSet(new long[words.length]);
    }

    DocumentSet copy() {
        return new DocumentSet(words.clone());
    }

    boolean has(int document) {
        return bit(document) != 0;
    }

    /** Returns 1 if the set has a document, and otherwise 0, so that a loop needs no branch. */
    int bit(int document) {
        return document >>> 6 < words.length ? (int) (words[document >>> 6] >>> document) & 1 : 0;
    }

    boolean hasAll(DocumentSet other) {
        long missing = 0;
        for (int i = 0; i < words.length; i++) {
            missing |= other.words[i] & ~words[i];
        }
        return missing == 0;
    }

    void add(int document) {
        words[document >>> 6] |= 1L << document;
        count = UNCOUNTED;
    }

    void remove(int document) {
        words[document >>> 6] &= ~(1L << document);
        count = UNCOUNTED;
    }

    void addAll(DocumentSet other) {
        for (int i = 0; i < words.length; i++) {
            words[i] |= other.words[i];
        }
        count = UNCOUNTED;
    }

    /** Adds the documents of one set that another does not have. */
    void addDifference(DocumentSet all, DocumentSet except) {
        for (int i = 0; i < words.length; i++) {
            words[i] |= all.words[i] & ~except.words[i];
        }
        count = UNCOUNTED;
    }

    int count() {
        if (count == UNCOUNTED) {
            int sum = 0;
            for (long word : words) {
                sum += Long.bitCount(word);
            }
            count = sum;
        }
        return count;
    }

    /** Returns the first document from a number on, or -1. */
    int next(int from) {
        int at = from >>> 6;
        long word = at < words.length ? words[at] & -1L << from : 0;
        while (word == 0) {
            if (++at >= words.length) {
                return -1;
            }
            word = words[at];
        }
        return at * Long.SIZE + Long.numberOfTrailingZeros(word);
    }

    /** Numbers the documents consecutively, in constant time each. The set must not change afterwards. */
    final class Ranks {
        private final int[] before = new int[words.length];

        Ranks() {
            for (int i = 1; i < words.length; i++) {
                before[i] = before[i - 1] + Long.bitCount(words[i - 1]);
            }
        }

        int of(int document) {
            return before[document >>> 6] + Long.bitCount(words[document >>> 6] & (1L << document) - 1);
        }

        /** The inverse of {@link #of}. */
        int document(int rank) {
            int low = 0;
            for (int high = words.length - 1; low < high; ) {
                int middle = (low + high + 1) >>> 1;
                low = before[middle] <= rank ? middle : low;
                high = before[middle] <= rank ? high : middle - 1;
            }
            return low * Long.SIZE + Long.numberOfTrailingZeros(Long.expand(1L << rank - before[low], words[low]));
        }
    }
}
