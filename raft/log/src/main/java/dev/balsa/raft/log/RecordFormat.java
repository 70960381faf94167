package dev.balsa.raft.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The layout of one record. Constants and stateless functions on little-endian buffers.
 *
 * <pre>
 *  0 int   CRC32C of everything from 4 to the record's end, including padding
 *  4 int   length of the payload in bytes
 *  8 long  salt of the segment file's generation
 * 16 long  index
 * 24 long  term
 * 32 long  mark: the caller's own number
 * 40 int   unsynced: how many entries before this one were not yet known to be on disk when it was written
 * 44 byte  type
 * 45 byte  flags: 1 = the mark is valid
 * 46 short 0
 * 48       payload, then zeros up to a multiple of 8
 * </pre>
 *
 * <p><b>Salt.</b> Segment files are recycled: a dropped file is renamed and overwritten. Each generation of a file has
 * a random salt, so leftovers of an earlier generation are never mistaken for records. The salt also allows a search
 * for records without knowing their boundaries: they start at multiples of 8 and have the salt at offset 8.
 *
 * <p><b>Unsynced.</b> A record proves that all entries up to {@code index - 1 - unsynced} had been synced before it was
 * written. Recovery uses this to classify a hole. A hole followed by a record that proves it was synced is corruption.
 * A hole followed only by records of the same unfinished write is a torn write: the disk had reordered the pages of
 * that write before a power failure.
 */
final class RecordFormat {
    static final int HEADER_BYTES = 48;
    static final int ALIGNMENT_BYTES = 8;
    static final int LENGTH_MAX = 1 << 30;

    static final int CRC = 0;
    static final int LENGTH = 4;
    static final int SALT = 8;
    static final int INDEX = 16;
    static final int TERM = 24;
    static final int MARK = 32;
    static final int UNSYNCED = 40;
    static final int TYPE = 44;
    static final int FLAGS = 45;
    static final int RESERVED = 46;

    static final byte FLAG_MARK = 1;

    private RecordFormat() {}

    /** Returns the size of the whole record. */
    static long bytes(int payloadLength) {
        return ((long) HEADER_BYTES + payloadLength + (ALIGNMENT_BYTES - 1)) & -ALIGNMENT_BYTES;
    }

    /** Writes the header of entry {@code i} at {@code at}, with 0 for the checksum. Does not move the position. */
    static void putHeader(ByteBuffer buffer, int at, EntryBatch batch, int i, int length) {
        buffer.putInt(at + CRC, 0);
        buffer.putInt(at + LENGTH, length);
        buffer.putLong(at + INDEX, batch.index(i));
        buffer.putLong(at + TERM, batch.term(i));
        boolean marked = batch.hasMark(i);
        buffer.putLong(at + MARK, marked ? batch.mark(i) : 0);
        buffer.put(at + TYPE, batch.type(i).code());
        buffer.put(at + FLAGS, marked ? FLAG_MARK : 0);
        buffer.putShort(at + RESERVED, (short) 0);
    }

    /** Writes the remaining header fields, which come from the log rather than the entry. */
    static void putPlace(ByteBuffer buffer, int at, long salt, long unsynced) {
        buffer.putLong(at + SALT, salt);
        buffer.putInt(at + UNSYNCED, (int) Math.min(Integer.MAX_VALUE, unsynced));
    }

    /**
     * Adds {@code [from, to)} of the buffer to the checksum; leaves its position at {@code to} and its limit unchanged.
     */
    static void update(CRC32C crc, ByteBuffer buffer, int from, int to) {
        int limit = buffer.limit();
        buffer.limit(to).position(from);
        crc.update(buffer);
        buffer.limit(limit);
    }
}
