package dev.balsa.node.engine.value;

import java.lang.foreign.MemorySegment;

/*
 * The problem: most hashes are small, and there are millions of them. A listpack stores a back-length after each entry,
 * for a backward traversal that hashes never need, and its header repeats what the key's blob already records.
 *
 *     entry  entry  ...  entry         field, value (, expiry time) in turn; they end where the blob's value ends
 *
 *     entry = encoding and data of a listpack entry (Listpack), without its back-length
 *
 * Five fields of 6 + 10 bytes take 90 bytes, compared with 107 in a listpack. RDB files and DUMP use the listpack
 * format; see toListpack.
 *
 *     next           O(1)
 *     find, count    O(n), sequential bytes
 *     put            O(1); the caller provides the space
 *
 * Source: Listpack, without the parts that are not needed here.
 */

/**
 * Reads and writes the entries of packed hashes. {@code from} and {@code end} delimit the entries, and {@code p} is the
 * offset of one. Immutable: it holds only the memory segment.
 */
public final class PackedFields {
    /** The result of {@link #find} if there is no such entry. */
    public static final long NONE = 0;

    private final MemorySegment memory;
    private final Listpack packs;

    public PackedFields(MemorySegment memory) {
        this.memory = memory;
        packs = new Listpack(memory);
    }

    public MemorySegment memory() {
        return memory;
    }

    /** The offset after an entry: that of the next entry, or the end. */
    public long next(long p) {
        return p + packs.bodyBytes(p);
    }

    /** The offset {@code entries} entries further on. */
    public long next(long p, int entries) {
        long q = p;
        for (int i = 0; i < entries; i++) {
            q = next(q);
        }
        return q;
    }

    /** Number of entries. O(n). */
    public int count(long from, long end) {
        int count = 0;
        for (long p = from; p < end; p = next(p)) {
            count++;
        }
        return count;
    }

    /** The first entry that equals a value, checking every {@code step}-th entry; NONE if there is none. */
    public long find(long from, long end, byte[] value, int offset, int length, int step) {
        return Math.max(NONE, search(from, end, value, offset, length, step));
    }

    /** Like {@link #find}, but instead of NONE returns the negated number of entries that were checked. */
    public long search(long from, long end, byte[] value, int offset, int length, int step) {
        boolean number = Decimal.isCanonical(value, offset, length);
        long wanted = number ? Decimal.parse(value, offset, length) : 0;
        int checked = 0;
        for (long p = from; p < end; p = next(p, step), checked++) {
            if (number ? packs.isNumber(p, wanted) : packs.isText(p, value, offset, length)) {
                return p;
            }
        }
        return -checked;
    }

    public long integer(long p) {
        return packs.integer(p);
    }

    // -- writing ------------------------------------------------------------------------------------------------

    /** Bytes of the entry that {@link #put(long, byte[], int, int)} writes. */
    public static int entryBytes(byte[] value, int offset, int length) {
        return Decimal.isCanonical(value, offset, length)
                ? Listpack.numberBody(Decimal.parse(value, offset, length))
                : Listpack.stringBody(length);
    }

    /** Bytes of a number's entry. */
    public static int numberBytes(long number) {
        return Listpack.numberBody(number);
    }

    /** Writes an entry; returns the offset after it. */
    public long put(long p, byte[] value, int offset, int length) {
        return Decimal.isCanonical(value, offset, length)
                ? put(p, Decimal.parse(value, offset, length))
                : p + packs.writeStringBody(p, value, offset, length);
    }

    /** Writes a number; returns the offset after it. */
    public long put(long p, long number) {
        return p + packs.writeNumberBody(p, number);
    }

    /** Moves {@code bytes} bytes; the ranges may overlap. */
    public void move(long from, long to, long bytes) {
        if (from != to) {
            MemorySegment.copy(memory, from, memory, to, bytes);
        }
    }

    // -- listpacks ----------------------------------------------------------------------------------------------

    /** Bytes of the listpack with the same entries. */
    public int listpackBytes(long from, long end) {
        int bytes = Listpack.EMPTY_BYTES;
        for (long p = from; p < end; p = next(p)) {
            bytes += packs.entryBytes(p);
        }
        return bytes;
    }

    /** Writes a listpack with the same entries; the target must have space for {@link #listpackBytes}. */
    public void toListpack(long from, long end, MemorySegment target, long at) {
        Listpack into = new Listpack(target);
        into.init(at);
        for (long p = from; p < end; p = next(p)) {
            into.append(at, memory, p, packs.bodyBytes(p));
        }
    }
}
