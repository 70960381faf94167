package dev.balsa.node.search;

/** A sum for each document, in pages that are allocated when they are first written. Used for one query. */
final class Sums {
    private static final int PAGE_SHIFT = 8;
    private static final int PAGE_MASK = (1 << PAGE_SHIFT) - 1;

    private final double[][] pages;

    /** @param end exceeds the numbers of all documents */
    Sums(int end) {
        pages = new double[(end >>> PAGE_SHIFT) + 1][];
    }

    double get(int document) {
        double[] page = pages[document >>> PAGE_SHIFT];
        return page == null ? 0 : page[document & PAGE_MASK];
    }

    void add(int document, double amount) {
        if (pages[document >>> PAGE_SHIFT] == null) {
            pages[document >>> PAGE_SHIFT] = new double[PAGE_MASK + 1];
        }
        pages[document >>> PAGE_SHIFT][document & PAGE_MASK] += amount;
    }

    /** Returns a sum, and resets it to 0. */
    double take(int document) {
        double sum = get(document);
        pages[document >>> PAGE_SHIFT][document & PAGE_MASK] = 0;
        return sum;
    }
}
