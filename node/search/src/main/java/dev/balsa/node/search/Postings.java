package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.node.engine.value.ValueSpace;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/*
 * A posting is an int with a document in its high 28 bits, and its occurrences in the low 4. A larger number of
 * occurrences is in a map. Postings have a fixed size, so that a list is changed in place and read without decoding.
 *
 * A list is a sequence of sorted blocks outside the heap. The last one, to which new documents are appended, is found
 * directly, and the others through a directory on the heap, which most terms do not need.
 *
 * A block:     size | in the last block, the size of the list | postings
 */

/** The documents that have each term of a {@link Lexicon}. Owned by the engine thread. */
final class Postings {
    /** The most postings that one {@link #read} returns. */
    static final int BLOCK_MAX = 510;

    private static final int OCCURRENCE_BITS = 4;
    private static final int MANY = (1 << OCCURRENCE_BITS) - 1;

    /** Exceeds the numbers of all documents. */
    static final int DOCUMENTS_MAX = 1 << Integer.SIZE - OCCURRENCE_BITS;

    private static final int COUNT_AT = 4;
    private static final int POSTINGS_AT = 8;
    private static final int DIRECTORY_BYTES = 128;
    private static final int LAST = -1;

    private final ValueSpace space;
    private final MemorySegment memory;
    private final Cells lastBlocks;
    private final Map<Integer, Directory> directories = new LinkedHashMap<>();
    private final OrderedMap many;
    private int end;
    private long size;
    private long bytes;

    @SuppressWarnings({"unused", "FieldCanBeLocal"}) // keeps the compiler from removing the reads
    private int prefetched;

    /** The blocks of a list before its last one. No document of a block is above its bound, and all later ones are. */
    private final class Directory {
        long[] blocks = {};
        int[] bounds = {};
        int size;

        /** Returns the position of the block for a document, or {@link #LAST}. */
        int find(int document) {
            if (document > bounds[size - 1]) {
                return LAST;
            }
            int found = Arrays.binarySearch(bounds, 0, size, document);
            return found >= 0 ? found : ~found;
        }

        void add(int at, long block) {
            if (size == blocks.length) {
                resize(size + size / 2 + 1);
            }
            System.arraycopy(blocks, at, blocks, at + 1, size - at);
            System.arraycopy(bounds, at, bounds, at + 1, size++ - at);
            blocks[at] = block;
            bounds[at] = document(posting(block, sizeOf(block) - 1));
        }

        void remove(int at) {
            System.arraycopy(blocks, at + 1, blocks, at, --size - at);
            System.arraycopy(bounds, at + 1, bounds, at, size - at);
        }

        void resize(int length) {
            long change = (long) (length - blocks.length) * (Long.BYTES + Integer.BYTES)
                    + (blocks.length == 0 ? DIRECTORY_BYTES : length == 0 ? -DIRECTORY_BYTES : 0);
            space.heapChanged(change);
            bytes += change;
            blocks = Arrays.copyOf(blocks, length);
            bounds = Arrays.copyOf(bounds, length);
        }
    }

    Postings(ValueSpace space) {
        this.space = space;
        this.memory = space.memory();
        lastBlocks = new Cells(space);
        many = new OrderedMap(space);
    }

    /** Returns the number of postings in all lists. */
    long size() {
        return size;
    }

    long memoryBytes() {
        return bytes + lastBlocks.memoryBytes() + many.memoryBytes();
    }

    // -- reading ----------------------------------------------------------------------------------------------------

    static int document(int posting) {
        return posting >>> OCCURRENCE_BITS;
    }

    int occurrences(int term, int posting) {
        return (posting & MANY) < MANY ? posting & MANY : many.get(manyKey(term, document(posting)));
    }

    /** Returns the number of documents with a term. */
    int count(int term) {
        long last = lastBlocks.get(term);
        return last == 0 ? 0 : countIn(last);
    }

    /** Returns the posting of a document, or 0. */
    int find(int term, int document) {
        if (lastBlocks.get(term) == 0) {
            return 0;
        }
        long block = block(term, position(term, document));
        int at = search(block, document);
        return at >= 0 ? posting(block, at) : 0;
    }

    /** Copies the next postings from a document on, and returns their number. The list may change between calls. */
    int read(int term, int from, int[] into) {
        if (lastBlocks.get(term) == 0) {
            return 0;
        }
        int position = position(term, from);
        long block = block(term, position);
        int found = search(block, from);
        int at = found >= 0 ? found : ~found;
        int count = sizeOf(block) - at;
        if (count == 0 && position != LAST) {
            return read(term, directory(term).bounds[position] + 1, into);
        }
        MemorySegment.copy(memory, ValueLayout.JAVA_INT, address(block, at), into, 0, count);
        return count;
    }

    // -- changing ---------------------------------------------------------------------------------------------------

    /** Reads the last blocks of terms, so that the cache misses of the following changes overlap. */
    void prefetch(int[] terms) {
        long[] blocks = new long[terms.length];
        for (int i = 0; i < terms.length; i++) {
            blocks[i] = lastBlocks.get(terms[i]);
        }
        int sum = 0;
        for (long block : blocks) {
            sum += block == 0 ? 0 : memory.get(ValueLayout.JAVA_INT, address(block, sizeOf(block) - 1));
        }
        prefetched = sum;
    }

    /** Sets the occurrences of a term in a document. Returns true if the term had no documents. */
    boolean put(int term, int document, int occurrences) {
        boolean isFirst = lastBlocks.get(term) == 0;
        if (isFirst) {
            lastBlocks.set(term, allocate(1));
            end = Math.max(end, term + 1);
        }
        int position = position(term, document);
        long block = block(term, position);
        int at = search(block, document);
        if (at >= 0) {
            forgetMany(term, posting(block, at));
        } else if (sizeOf(block) == BLOCK_MAX) {
            split(term, position, ~at == BLOCK_MAX && position == LAST ? BLOCK_MAX : BLOCK_MAX / 2);
            return put(term, document, occurrences);
        } else {
            at = ~at;
            block = reserve(term, position, sizeOf(block) + 1);
            shift(block, at, 1);
            count(term, 1);
        }
        memory.set(ValueLayout.JAVA_INT, address(block, at), document << OCCURRENCE_BITS | Math.min(occurrences, MANY));
        if (occurrences >= MANY) {
            many.put(manyKey(term, document), occurrences);
        }
        return isFirst;
    }

    /** Removes a document that has the term. Returns true if it was the last one. */
    boolean remove(int term, int document) {
        int position = position(term, document);
        long block = block(term, position);
        int at = search(block, document);
        forgetMany(term, posting(block, at));
        shift(block, at + 1, -1);
        count(term, -1);
        if (count(term) == 0) {
            drop(term);
        } else if (sizeOf(block) == 0 && position != LAST) {
            free(block);
            directory(term).remove(position);
            if (directory(term).size == 0) {
                Objects.requireNonNull(directories.remove(term)).resize(0);
            }
        } else if (sizeOf(block) < capacity(block) / 4) {
            move(term, position, 2 * sizeOf(block));
        }
        return count(term) == 0;
    }

    private void forgetMany(int term, int posting) {
        if ((posting & MANY) == MANY) {
            many.remove(manyKey(term, document(posting)));
        }
    }

    private static byte[] manyKey(int term, int document) {
        return ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(term)
                .putInt(document)
                .array();
    }

    private void count(int term, int more) {
        long last = lastBlocks.get(term);
        memory.set(ValueLayout.JAVA_INT, ValueSpace.offset(last) + COUNT_AT, countIn(last) + more);
        size += more;
    }

    /** Frees a list, and returns the number of its blocks. */
    private int drop(int term) {
        Directory directory = directories.remove(term);
        int earlier = directory == null ? 0 : directory.size;
        if (directory != null) {
            Arrays.stream(directory.blocks, 0, earlier).forEach(this::free);
            directory.resize(0);
        }
        free(lastBlocks.get(term));
        lastBlocks.set(term, 0);
        return earlier + 1;
    }

    /** Frees a part of the lists, which are no longer used, and returns its size. */
    int free(int limit) {
        int freed = 0;
        while (freed < limit && end > 0) {
            freed += lastBlocks.get(--end) == 0 ? 1 : drop(end);
        }
        if (end == 0) {
            lastBlocks.clear();
        }
        return freed + many.free(limit);
    }

    // -- blocks -----------------------------------------------------------------------------------------------------

    private Directory directory(int term) {
        return Objects.requireNonNull(directories.get(term));
    }

    /** Returns the position of the block for a document in a list that exists. */
    private int position(int term, int document) {
        long last = lastBlocks.get(term);
        int inLast = sizeOf(last);
        return inLast == countIn(last) || inLast > 0 && document >= document(posting(last, inLast - 1))
                ? LAST
                : directory(term).find(document);
    }

    private long block(int term, int position) {
        return position == LAST ? lastBlocks.get(term) : directory(term).blocks[position];
    }

    /** Returns the position of a document in a block, or the complement of the position that it would have. */
    private int search(long block, int document) {
        int low = 0;
        int high = sizeOf(block);
        if (high == 0 || document > document(posting(block, high - 1))) {
            return ~high;
        }
        while (low < high && document(posting(block, low)) < document) {
            int middle = (low + high) >>> 1;
            if (document(posting(block, middle)) < document) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return document(posting(block, low)) == document ? low : ~low;
    }

    /** Moves the first postings of a block to a new one before it. */
    private void split(int term, int position, int first) {
        long block = block(term, position);
        long front = allocate(first);
        MemorySegment.copy(memory, address(block, 0), memory, address(front, 0), (long) first * Integer.BYTES);
        memory.set(ValueLayout.JAVA_INT, ValueSpace.offset(front), first);
        shift(block, first, -first);
        Directory directory = directories.computeIfAbsent(term, _ -> new Directory());
        directory.add(position == LAST ? directory.size : position, front);
    }

    /** Moves the postings from a position on, and changes the size accordingly. */
    private void shift(long block, int from, int distance) {
        int before = sizeOf(block);
        if (from < before) {
            long length = (long) (before - from) * Integer.BYTES;
            MemorySegment.copy(memory, address(block, from), memory, address(block, from + distance), length);
        }
        memory.set(ValueLayout.JAVA_INT, ValueSpace.offset(block), before + distance);
    }

    private long reserve(int term, int position, int postings) {
        if (postings > capacity(block(term, position))) {
            move(term, position, Math.min(BLOCK_MAX, postings + postings / 2));
        }
        return block(term, position);
    }

    private void move(int term, int position, int capacity) {
        long old = block(term, position);
        long moved = allocate(capacity);
        long length = POSTINGS_AT + (long) sizeOf(old) * Integer.BYTES;
        MemorySegment.copy(memory, ValueSpace.offset(old), memory, ValueSpace.offset(moved), length);
        free(old);
        if (position == LAST) {
            lastBlocks.set(term, moved);
        } else {
            directory(term).blocks[position] = moved;
        }
    }

    private long allocate(int capacity) {
        long block = space.allocate(POSTINGS_AT + (long) capacity * Integer.BYTES);
        memory.set(ValueLayout.JAVA_LONG, ValueSpace.offset(block), 0);
        bytes += space.capacity(block);
        return block;
    }

    private void free(long block) {
        bytes -= space.capacity(block);
        space.free(block);
    }

    private int capacity(long block) {
        return (int) (space.capacity(block) - POSTINGS_AT) / Integer.BYTES;
    }

    private int sizeOf(long block) {
        return memory.get(ValueLayout.JAVA_INT, ValueSpace.offset(block));
    }

    private int countIn(long last) {
        return memory.get(ValueLayout.JAVA_INT, ValueSpace.offset(last) + COUNT_AT);
    }

    private int posting(long block, int at) {
        return memory.get(ValueLayout.JAVA_INT, address(block, at));
    }

    private static long address(long block, int at) {
        return ValueSpace.offset(block) + POSTINGS_AT + (long) at * Integer.BYTES;
    }
}
