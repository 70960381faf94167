package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Slabs;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/*
 *     | name length: 1 byte, or 0xff and 4 | name | type-specific data |
 *
 * The type-specific data is empty for a set, the value for a hash, and the score for a sorted set.
 */

/** Reads and writes the blobs of the elements of large sets, hashes and sorted sets. Immutable: holds no state. */
public final class Elements implements ExtendibleTable.Names {
    private static final int NARROW_MAX = 0xfe;
    private static final int WIDE = 0xff;
    private static final ValueLayout.OfByte BYTE = ValueLayout.JAVA_BYTE;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED;
    private static final boolean LITTLE_ENDIAN = ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;

    private final MemorySegment memory;

    public Elements(MemorySegment memory) {
        this.memory = memory;
    }

    public MemorySegment memory() {
        return memory;
    }

    /** The size of a name and its length, which is the offset of the type-specific data. */
    public static int nameBytes(int length) {
        return length + (length <= NARROW_MAX ? 1 : 5);
    }

    /** Allocates an element with {@code restBytes} uninitialized bytes after its name. */
    public long create(BlobSpace space, byte[] name, int offset, int length, int restBytes) {
        long ref = space.allocate((long) nameBytes(length) + restBytes);
        long at = Slabs.offset(ref);
        if (length <= NARROW_MAX) {
            memory.set(BYTE, at, (byte) length);
        } else {
            memory.set(BYTE, at, (byte) WIDE);
            memory.set(INT, at + 1, length);
        }
        MemorySegment.copy(name, offset, memory, BYTE, nameOffset(ref), length);
        return ref;
    }

    /** Allocates an element whose name is copied from off-heap memory. */
    public long create(BlobSpace space, long nameAt, int length, int restBytes) {
        byte[] name = new byte[length];
        MemorySegment.copy(memory, BYTE, nameAt, name, 0, length);
        return create(space, name, 0, length, restBytes);
    }

    public int nameLength(long ref) {
        return nameLengthAt(Slabs.offset(ref));
    }

    public long nameOffset(long ref) {
        return nameOffsetAt(Slabs.offset(ref));
    }

    /** The offset of the type-specific data. */
    public long restOffset(long ref) {
        long at = Slabs.offset(ref);
        return nameOffsetAt(at) + nameLengthAt(at);
    }

    private int nameLengthAt(long at) {
        int first = memory.get(BYTE, at) & 0xff;
        return first == WIDE ? memory.get(INT, at + 1) : first;
    }

    private long nameOffsetAt(long at) {
        return (memory.get(BYTE, at) & 0xff) == WIDE ? at + 5 : at + 1;
    }

    @Override
    public boolean nameEquals(long at, byte[] name, int offset, int length) {
        if (nameLengthAt(at) != length) {
            return false;
        }
        long start = nameOffsetAt(at);
        int i = 0;
        for (; i + 8 <= length; i += 8) {
            if (memory.get(LONG, start + i) != ByteHash.longAt(name, offset + i)) {
                return false;
            }
        }
        for (; i < length; i++) {
            if (memory.get(BYTE, start + i) != name[offset + i]) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int compareName(long at, byte[] name, int offset, int length) {
        int own = nameLengthAt(at);
        long start = nameOffsetAt(at);
        int common = Math.min(own, length);
        int i = 0;
        for (; i + 8 <= common; i += 8) {
            long there = memory.get(LONG, start + i);
            long here = ByteHash.longAt(name, offset + i);
            if (there != here) {
                return compareBytes(there, here);
            }
        }
        for (; i < common; i++) {
            int difference = (memory.get(BYTE, start + i) & 0xff) - (name[offset + i] & 0xff);
            if (difference != 0) {
                return difference;
            }
        }
        return own - length;
    }

    /** Compares the names of two elements, byte by byte, unsigned, shorter first. */
    public int compare(long a, long b) {
        long from = nameOffset(a);
        long to = nameOffset(b);
        int length = nameLength(a);
        int other = nameLength(b);
        int common = Math.min(length, other);
        int i = 0;
        for (; i + 8 <= common; i += 8) {
            long first = memory.get(LONG, from + i);
            long second = memory.get(LONG, to + i);
            if (first != second) {
                return compareBytes(first, second);
            }
        }
        for (; i < common; i++) {
            int difference = (memory.get(BYTE, from + i) & 0xff) - (memory.get(BYTE, to + i) & 0xff);
            if (difference != 0) {
                return difference;
            }
        }
        return length - other;
    }

    /** Compares two groups of eight bytes, read in native byte order, by the first byte that differs. */
    private static int compareBytes(long a, long b) {
        return LITTLE_ENDIAN
                ? Long.compareUnsigned(Long.reverseBytes(a), Long.reverseBytes(b))
                : Long.compareUnsigned(a, b);
    }

    @Override
    public byte[] name(long at) {
        byte[] name = new byte[nameLengthAt(at)];
        MemorySegment.copy(memory, BYTE, nameOffsetAt(at), name, 0, name.length);
        return name;
    }
}
