package dev.balsa.node.engine;

import java.util.Arrays;

/**
 * The entries of an {@link ExpiryIndex}: a stack with random access, in pages of fixed size. It grows and shrinks by
 * one page at a time, and never copies entries. Owned by the engine thread.
 */
final class ExpiryEntries {
    private static final int SHIFT = 8;
    private static final int PER_PAGE = 1 << SHIFT;

    // A page has three words for each entry, followed by two bits for each entry's mark.
    private static final int REF = 0;
    private static final int NEXT = 1;
    private static final int PREVIOUS = 2;
    private static final int WORDS = 3;
    private static final int MARKS = PER_PAGE * WORDS;
    private static final int MARK_BITS = 2;
    private static final int MARK_MASK = (1 << MARK_BITS) - 1;
    private static final int MARKS_PER_WORD = Integer.SIZE / MARK_BITS;
    private static final int PAGE_WORDS = MARKS + PER_PAGE / MARKS_PER_WORD;
    private static final long ARRAY_HEADER_BYTES = 16;
    private static final int[] RELEASED = {};

    private int[][] pages = new int[1][];
    private int pageCount;
    private int size;

    int size() {
        return size;
    }

    long usedBytes() {
        return pageCount * (ARRAY_HEADER_BYTES + 4L * PAGE_WORDS) + ARRAY_HEADER_BYTES + 4L * pages.length;
    }

    /** Appends and returns an entry without a mark. Its other fields are undefined. */
    int addLast() {
        if (size >>> SHIFT == pageCount) {
            if (pageCount == pages.length) {
                pages = Arrays.copyOf(pages, 2 * pageCount);
            }
            pages[pageCount++] = new int[PAGE_WORDS];
        }
        return size++;
    }

    void removeLast() {
        mark(--size, (byte) 0);
        // A spare page keeps a size that alternates at a page boundary from allocating at every step.
        if (size >>> SHIFT < pageCount - 2) {
            pages[--pageCount] = RELEASED;
            if (pageCount <= pages.length / 4) {
                pages = Arrays.copyOf(pages, pages.length / 2);
            }
        }
    }

    int ref(int entry) {
        return page(entry)[word(entry) + REF];
    }

    void ref(int entry, int ref) {
        page(entry)[word(entry) + REF] = ref;
    }

    int next(int entry) {
        return page(entry)[word(entry) + NEXT];
    }

    int previous(int entry) {
        return page(entry)[word(entry) + PREVIOUS];
    }

    /** Makes two entries neighbors in a list. */
    void join(int first, int second) {
        page(first)[word(first) + NEXT] = second;
        page(second)[word(second) + PREVIOUS] = first;
    }

    byte mark(int entry) {
        return (byte) ((page(entry)[markWord(entry)] >>> markShift(entry)) & MARK_MASK);
    }

    /** Sets the mark of an entry to a value from 0 to 3. */
    void mark(int entry, byte mark) {
        page(entry)[markWord(entry)] ^= (mark(entry) ^ mark) << markShift(entry);
    }

    private int[] page(int entry) {
        return pages[entry >>> SHIFT];
    }

    private static int word(int entry) {
        return (entry & (PER_PAGE - 1)) * WORDS;
    }

    private static int markWord(int entry) {
        return MARKS + (entry & (PER_PAGE - 1)) / MARKS_PER_WORD;
    }

    private static int markShift(int entry) {
        return entry % MARKS_PER_WORD * MARK_BITS;
    }
}
