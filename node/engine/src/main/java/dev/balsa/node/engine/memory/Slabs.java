package dev.balsa.node.engine.memory;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/*
 * The problem: allocate and free millions of blobs of a few dozen bytes in random order, with short references, little
 * waste and exact accounting, and return unused memory to the operating system.
 *
 *     address space   | chunk 0 | chunk 1 | chunk 2 | chunk 3 ............ | chunk n |      64 KiB each
 *                       never     page of   page of   page of 16 chunks      a value with
 *                       used      88-byte   32-byte   for 9 KiB blobs        its own chunks
 *
 *     reference = 2^39 + byte offset / 8: five bytes (Refs) address 4 TiB, and 0 means "no blob". Because of the
 *                 constant, a reference that is narrowed to an int by mistake fails at once, not only beyond 32 GiB.
 *
 * A page serves one size class (SizeClasses). Within a page, blobs that were never allocated lie beyond a bump pointer,
 * and freed blobs form a free list through their first eight bytes. The pages of a class that have free space form
 * a ring; full pages are in no ring. A page whose last blob is freed returns to the pool (Chunks), from which trim()
 * returns memory to the operating system. Blobs over 128 KiB get their own chunks, which are resident only as far
 * as they were written.
 *
 *     allocate   one ring head, one free list word or the bump pointer       ~5 ns
 *     free       chunk from the reference, push onto the page's free list    ~5 ns + the blob's cache line
 *     new page   first fit over a bit set of free chunks                     8,192 words for 32 GiB
 *     waste      <= 7 bytes per blob up to 512 bytes, <= 12.5 % above, and partly filled pages (heldBytes - usedBytes)
 *
 * Snapshots. A blob allocated after seal() (isFresh) is recognized by its page's birth epoch, which needs no space in
 * the blob. Blobs allocated in holes of older pages are tracked in a per-page bit set until unseal(). Leaving the holes
 * unused during a snapshot would be simpler, but every snapshot under load would increase fragmentation: in a
 * measurement, four fifths of the memory were holes after half an hour of snapshots.
 *
 * Source: Bonwick's slab allocator (USENIX 1994); size classes as in jemalloc.
 */

/** Allocates blobs in an address space. Owned by the engine thread. */
public final class Slabs implements AutoCloseable {
    /** The granularity of references in bytes. */
    public static final int UNIT_BYTES = 8;

    private static final long FIRST_REF = 1L << (Refs.BITS - 1);

    /** The size that references can address. */
    public static final long MAX_BYTES = FIRST_REF * UNIT_BYTES;

    private static final int CHUNK_BYTES = Chunks.BYTES;
    private static final int UNITS_PER_CHUNK_SHIFT = 13;
    private static final int SMALL_PAGE_CLASS_BYTES = 4 << 10;
    private static final int MEDIUM_PAGE_CHUNKS = 16;
    private static final int WORK_OF_CHUNK = 16;
    private static final int SYSTEM_PAGE_BYTES = 4096;
    /** A page is sparse if more than one in this many of its blobs is free. */
    private static final int SPARSE_SHARE = 16;

    // Chunk kinds other than the size class numbers of pages.
    private static final byte FREE = 0;
    private static final byte LARGE = (byte) 0xff;
    private static final byte INNER = (byte) 0xfe;

    private final AddressSpace space;
    private final MemorySegment memory;
    private final int chunksMax;
    private final Chunks pool;
    private final @Nullable LiveBlobs live;

    // Per chunk. For a page of several chunks only the first chunk's entries apply; the others point to it in
    // `previous`.
    private byte[] kind = new byte[64];
    private int[] birth = new int[64];
    private int[] used = new int[64]; // blobs in use; for a large blob, its chunks
    private int[] bump = new int[64]; // blobs ever allocated
    private long[] chain = new long[64]; // first freed blob, 0 = none
    private int[] next = new int[64];
    private int[] previous = new int[64];

    private final int[] rings = new int[SizeClasses.COUNT + 1]; // pages with free space; 0 = none
    /** For each size class, the page of a blob that was just freed and is still in the CPU cache; 0 = none. */
    private final int[] recent = new int[SizeClasses.COUNT + 1];
    // The free blobs of each size class, divided by the blobs per page: the remainders, and the sum of the quotients.
    private final int[] spareBlobs = new int[SizeClasses.COUNT + 1];
    private int spareChunks;
    private final FreshBlobs fresh = new FreshBlobs();
    private int epoch = 1;
    private boolean sealed;
    private long usedBytes;
    private int prepared; // chunks reserved for a future large blob; 0 = none
    private int preparedChunks;
    private long preparedBytes; // the resident part of them

    /**
     * @param maxBytes address space to reserve, rounded to 64 KiB, at most {@link #MAX_BYTES}
     * @param checked whether each reference is verified to be allocated (slow; for tests)
     */
    public Slabs(long maxBytes, boolean checked) {
        chunksMax = (int) Math.max(2, Math.min(maxBytes, MAX_BYTES) / CHUNK_BYTES);
        space = AddressSpace.reserve((long) chunksMax * CHUNK_BYTES + Long.BYTES); // padding for Refs.get
        memory = space.segment();
        pool = new Chunks(space, chunksMax);
        live = checked ? new LiveBlobs() : null;
    }

    /** The memory that references point into. */
    public MemorySegment memory() {
        return memory;
    }

    public static long offset(long ref) {
        return (ref - FIRST_REF) << 3;
    }

    /** Allocates a blob of at least {@code bytes}; its content is undefined. Throws {@link OutOfSpaceException}. */
    public long allocate(long bytes) {
        long ref = bytes <= SizeClasses.LARGEST_BYTES ? fromPage(SizeClasses.classFor((int) bytes)) : large(bytes);
        if (live != null) {
            live.born(ref);
        }
        return ref;
    }

    public void free(long ref) {
        if (live != null) {
            live.freed(ref, memory.asSlice(offset(ref), capacity(ref)));
        }
        int page = page(ref);
        if (kind[page] == LARGE) {
            int chunks = used[page];
            usedBytes -= (long) chunks * CHUNK_BYTES;
            release(page, chunks);
            return;
        }
        int sizeClass = kind[page] & 0xff;
        int capacity = blobsPerPage(sizeClass);
        usedBytes -= SizeClasses.bytes(sizeClass);
        boolean wasFull = used[page] == capacity;
        int left = --used[page];
        if (++spareBlobs[sizeClass] == capacity) {
            spareBlobs[sizeClass] = 0;
            spareChunks += chunksPerPage(sizeClass);
        }
        if (sealed) {
            fresh.remove(page, placeInPage(ref, page));
        }
        recent[sizeClass] = left == 0 ? 0 : page;
        if (left == 0) {
            if (!wasFull) {
                unlink(sizeClass, page);
            }
            spareChunks -= chunksPerPage(sizeClass);
            release(page, chunksPerPage(sizeClass));
            return;
        }
        memory.set(ValueLayout.JAVA_LONG, offset(ref), chain[page]);
        chain[page] = ref;
        if (wasFull) {
            link(sizeClass, page);
        }
    }

    /**
     * Returns some memory of free pages to the operating system; true if more remains.
     *
     * @param work the work budget, as the number of blobs that the caller would free in one batch
     */
    public boolean trim(int work) {
        return pool.trim(Math.ceilDiv(work, WORK_OF_CHUNK));
    }

    public long capacity(long ref) {
        int page = page(ref);
        return kind[page] == LARGE ? (long) used[page] * CHUNK_BYTES : SizeClasses.bytes(kind[page] & 0xff);
    }

    /** The {@link #capacity} that {@link #allocate}{@code (bytes)} would provide. */
    public static long capacityFor(long bytes) {
        return bytes <= SizeClasses.LARGEST_BYTES
                ? SizeClasses.bytes(SizeClasses.classFor((int) bytes))
                : (bytes + CHUNK_BYTES - 1) / CHUNK_BYTES * CHUNK_BYTES;
    }

    /** Allocates a blob with the capacity and the content of another. */
    public long copy(long ref) {
        long bytes = capacity(ref);
        if (bytes <= SizeClasses.LARGEST_BYTES) {
            // During a compaction, that would be a sparse page.
            recent[SizeClasses.classFor((int) bytes)] = 0;
        }
        long copy = allocate(bytes);
        MemorySegment.copy(memory, offset(ref), memory, offset(copy), bytes);
        return copy;
    }

    /** True if the blob's page is worth emptying. A {@link #copy} then goes to another page that exists already. */
    boolean isInSparsePage(long ref) {
        int page = page(ref);
        int sizeClass = kind[page] & 0xff;
        return kind[page] != LARGE
                && page != rings[sizeClass]
                && used[page] * SPARSE_SHARE < blobsPerPage(sizeClass) * (SPARSE_SHARE - 1);
    }

    /** Starts an epoch in which {@link #isFresh} distinguishes newly allocated blobs from existing ones. */
    public void seal() {
        check(!sealed, "sealed twice");
        sealed = true;
        epoch++;
    }

    /** Ends {@link #seal}. */
    public void unseal() {
        check(sealed, "not sealed");
        sealed = false;
        fresh.clear();
    }

    /** True if the blob was allocated after {@link #seal}. */
    public boolean isFresh(long ref) {
        int page = page(ref);
        return birth[page] == epoch || sealed && fresh.contains(page, placeInPage(ref, page));
    }

    /** Throws if checks are enabled and {@code ref} is not an allocated blob. */
    public void verify(long ref) {
        if (live != null) {
            live.verify(ref);
        }
    }

    /** Bytes of all blobs in use, as rounded up to their size classes. */
    public long usedBytes() {
        return usedBytes;
    }

    /** Bytes of all pages and large blobs, possibly resident. The excess over {@link #usedBytes} is fragmentation. */
    public long heldBytes() {
        return (long) pool.used() * CHUNK_BYTES;
    }

    /** The part of {@link #heldBytes} that would be released if the blobs were in as few pages as possible. */
    public long reclaimableBytes() {
        return (long) spareChunks * CHUNK_BYTES;
    }

    /** A lower bound of the bytes that can still be allocated in small blobs. */
    public long freeBytes() {
        return (long) (chunksMax - 1 - pool.used()) * CHUNK_BYTES;
    }

    /** Address space reserved. */
    public long reservedBytes() {
        return (long) chunksMax * CHUNK_BYTES;
    }

    @Override
    public void close() {
        space.close();
    }

    // -- preallocation ------------------------------------------------------------------------------------------

    /**
     * Preallocates a blob of about {@code bytes}. Each call makes {@code more} bytes of it resident, because page
     * faults can be slow and faulting everything in one step would stall the engine. The memory does not count as used
     * until a blob takes it; {@link #forgetPrepared} releases it otherwise.
     */
    public void prepare(long bytes, int more) {
        if (prepared == 0) {
            int chunks = (int) ((bytes + CHUNK_BYTES - 1) / CHUNK_BYTES);
            if (pool.unused() < chunks) {
                return;
            }
            prepared = take(chunks, bytes);
            preparedChunks = chunks;
            preparedBytes = 0;
            kind[prepared] = LARGE;
            used[prepared] = chunks;
        }
        long end = Math.min(preparedBytes + more, (long) preparedChunks * CHUNK_BYTES);
        for (; preparedBytes < end; preparedBytes += SYSTEM_PAGE_BYTES) {
            memory.set(ValueLayout.JAVA_BYTE, (long) prepared * CHUNK_BYTES + preparedBytes, (byte) 0);
        }
    }

    private int takePrepared(int chunks) {
        int page = prepared;
        int rest = preparedChunks - chunks;
        prepared = 0;
        preparedChunks = 0;
        if (rest > 0) {
            release(page + chunks, rest);
        }
        return page;
    }

    /** Releases the unused memory that {@link #prepare} preallocated. */
    public void forgetPrepared() {
        if (prepared != 0) {
            int chunks = preparedChunks;
            release(takePrepared(chunks), chunks);
        }
    }

    // -- pages --------------------------------------------------------------------------------------------------

    private long fromPage(int sizeClass) {
        int page = recent[sizeClass] != 0 ? recent[sizeClass] : rings[sizeClass];
        recent[sizeClass] = 0;
        if (page == 0) {
            page = newPage(sizeClass);
        }
        long ref = chain[page];
        if (ref != 0) {
            chain[page] = memory.get(ValueLayout.JAVA_LONG, offset(ref));
        } else {
            ref = firstRef(page) + (long) bump[page]++ * (SizeClasses.bytes(sizeClass) / UNIT_BYTES);
        }
        if (++used[page] == blobsPerPage(sizeClass)) {
            unlink(sizeClass, page);
        }
        if (--spareBlobs[sizeClass] < 0) {
            spareBlobs[sizeClass] += blobsPerPage(sizeClass);
            spareChunks -= chunksPerPage(sizeClass);
        }
        if (sealed && birth[page] != epoch) {
            fresh.add(page, placeInPage(ref, page), blobsPerPage(sizeClass));
        }
        usedBytes += SizeClasses.bytes(sizeClass);
        return ref;
    }

    private int newPage(int sizeClass) {
        int chunks = chunksPerPage(sizeClass);
        int page = take(chunks, SizeClasses.bytes(sizeClass));
        kind[page] = (byte) sizeClass;
        for (int i = 1; i < chunks; i++) {
            kind[page + i] = INNER;
            previous[page + i] = page;
        }
        birth[page] = epoch;
        used[page] = 0;
        bump[page] = 0;
        chain[page] = 0;
        spareChunks += chunks;
        link(sizeClass, page);
        return page;
    }

    private long large(long bytes) {
        int chunks = (int) ((bytes + CHUNK_BYTES - 1) / CHUNK_BYTES);
        int page = preparedChunks >= chunks ? takePrepared(chunks) : take(chunks, bytes);
        kind[page] = LARGE;
        birth[page] = epoch;
        used[page] = chunks;
        usedBytes += (long) chunks * CHUNK_BYTES;
        return firstRef(page);
    }

    private static long firstRef(int page) {
        return FIRST_REF + ((long) page << UNITS_PER_CHUNK_SHIFT);
    }

    private int page(long ref) {
        int chunk = (int) ((ref - FIRST_REF) >>> UNITS_PER_CHUNK_SHIFT);
        return kind[chunk] == INNER ? previous[chunk] : chunk;
    }

    private static int chunksPerPage(int sizeClass) {
        return SizeClasses.bytes(sizeClass) <= SMALL_PAGE_CLASS_BYTES ? 1 : MEDIUM_PAGE_CHUNKS;
    }

    private static int blobsPerPage(int sizeClass) {
        return chunksPerPage(sizeClass) * CHUNK_BYTES / SizeClasses.bytes(sizeClass);
    }

    /** The index of a blob in its page; 0 for a large blob. */
    private int placeInPage(long ref, int page) {
        int units = (int) (ref - firstRef(page));
        return units == 0 ? 0 : units / (SizeClasses.bytes(kind[page] & 0xff) / UNIT_BYTES);
    }

    // -- rings of pages with free space -------------------------------------------------------------------------

    private void link(int sizeClass, int page) {
        next[page] = page;
        previous[page] = page;
        // A page with free space is appended behind the one in use, which gives it time to empty.
        rings[sizeClass] = join(rings[sizeClass], page);
    }

    private void unlink(int sizeClass, int page) {
        int after = next[page];
        int before = previous[page];
        next[before] = after;
        previous[after] = before;
        if (rings[sizeClass] == page) {
            rings[sizeClass] = after == page ? 0 : after;
        }
    }

    private int join(int a, int b) {
        if (a == 0 || b == 0) {
            return a | b;
        }
        int lastOfA = previous[a];
        int lastOfB = previous[b];
        next[lastOfA] = b;
        previous[b] = lastOfA;
        next[lastOfB] = a;
        previous[a] = lastOfB;
        return a;
    }

    // -- the pool of chunks -------------------------------------------------------------------------------------

    private int take(int chunks, long wantedBytes) {
        int first = pool.take(chunks);
        if (first == 0) {
            throw new OutOfSpaceException(wantedBytes, reservedBytes());
        }
        ensureChunks(first + chunks);
        return first;
    }

    private void release(int page, int chunks) {
        if (live != null) {
            live.forget(page, chunks);
        }
        Arrays.fill(kind, page, page + chunks, FREE);
        fresh.forget(page);
        pool.release(page, chunks);
    }

    private void ensureChunks(int count) {
        if (count <= kind.length) {
            return;
        }
        int length = Math.min(Math.max(count, kind.length * 2), chunksMax);
        kind = Arrays.copyOf(kind, length);
        birth = Arrays.copyOf(birth, length);
        used = Arrays.copyOf(used, length);
        bump = Arrays.copyOf(bump, length);
        chain = Arrays.copyOf(chain, length);
        next = Arrays.copyOf(next, length);
        previous = Arrays.copyOf(previous, length);
    }

    private static void check(boolean holds, String message) {
        if (!holds) {
            throw new IllegalStateException(message);
        }
    }
}
