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
        set(document, get(document) + amount);
    }

    void set(int document, double sum) {
        if (pages[document >>> PAGE_SHIFT] == null) {
            pages[document >>> PAGE_SHIFT] = new double[PAGE_MASK + 1];
        }
        pages[document >>> PAGE_SHIFT][document & PAGE_MASK] = sum;
    }
}
