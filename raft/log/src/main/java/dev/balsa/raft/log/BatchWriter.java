package dev.balsa.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * Encodes a batch into a reusable buffer and writes it, with one write if it fits and several otherwise. Owned by the
 * thread that holds the log's append lock. Does not allocate.
 */
final class BatchWriter {
    /**
     * Zeros are written ahead of the records in steps of this size, so that fdatasync pays for block allocation once
     * per step instead of on every write. This measures as fast as zeroing the whole file, which would stall the log
     * when it rolls to a new segment. A step serves too few large batches to be worth writing twice.
     */
    private static final int STRIDE_BYTES = 256 << 10;

    private final ByteBuffer buffer;
    private final ByteBuffer zeros;
    private final CRC32C crc = new CRC32C();
    private long writtenEnd;

    BatchWriter(int bufferBytes) {
        buffer = ByteBuffer.allocateDirect(bufferBytes).order(ByteOrder.LITTLE_ENDIAN);
        zeros = ByteBuffer.allocateDirect(Math.min(STRIDE_BYTES, bufferBytes));
    }

    ByteBuffer zeros() {
        return zeros;
    }

    /** Space for copying bytes of the file. */
    ByteBuffer scratch() {
        return buffer;
    }

    /** Returns the size of a batch's records in bytes; throws if its indexes are not consecutive. */
    static long measure(EntryBatch batch) {
        long bytes = 0;
        long first = batch.index(0);
        for (int i = 0, count = batch.count(); i < count; i++) {
            int length = batch.payload(i).remaining();
            if (batch.index(i) != first + i || length > RecordFormat.LENGTH_MAX) {
                throw new IllegalArgumentException("non-consecutive or oversized entry " + batch.index(i) + " of "
                        + length + " bytes at " + i + " of a batch from " + first);
            }
            bytes += RecordFormat.bytes(length);
        }
        if (bytes > Integer.MAX_VALUE - SegmentHeader.DATA_START - Long.BYTES) {
            throw new IllegalArgumentException("batch too large: " + bytes + " bytes");
        }
        return bytes;
    }

    /**
     * Writes all entries after the segment's end and stages them. Returns their end offset. After an exception,
     * {@link #writtenEnd} bounds the bytes that may have been written.
     */
    long write(Segment segment, EntryBatch batch, long syncedIndex) throws IOException {
        long salt = segment.header().salt();
        long at = segment.end();
        long bufferAt = at;
        writtenEnd = at;
        buffer.clear();
        int count = batch.count();
        for (int i = 0; i < count; i++) {
            ByteBuffer payload = batch.payload(i);
            long bytes = RecordFormat.bytes(payload.remaining());
            segment.stage(at);
            if (bytes > buffer.remaining()) {
                flush(segment, bufferAt);
                bufferAt = at;
            }
            int p = buffer.position();
            RecordFormat.putHeader(buffer, p, batch, i, payload.remaining());
            RecordFormat.putPlace(buffer, p, salt, batch.index(i) - 1 - syncedIndex);
            if (bytes > buffer.capacity()) {
                writeLarge(segment, at, payload);
                bufferAt = at + bytes;
            } else {
                encode(p, payload, (int) bytes);
            }
            at += bytes;
        }
        flush(segment, bufferAt);
        if (at - segment.end() < STRIDE_BYTES / 4) {
            prepare(segment, at);
        }
        return at;
    }

    /** The offset up to which the last {@link #write} may have changed the file. */
    long writtenEnd() {
        return writtenEnd;
    }

    private void encode(int p, ByteBuffer payload, int bytes) {
        int length = payload.remaining();
        buffer.put(p + RecordFormat.HEADER_BYTES, payload, payload.position(), length);
        int end = p + bytes;
        for (int i = p + RecordFormat.HEADER_BYTES + length; i < end; i++) {
            buffer.put(i, (byte) 0);
        }
        crc.reset();
        RecordFormat.update(crc, buffer, p + Integer.BYTES, end);
        buffer.putInt(p, (int) crc.getValue());
        buffer.position(end);
    }

    private void flush(Segment segment, long at) throws IOException {
        buffer.flip();
        try {
            segment.file().write(buffer, at);
        } finally {
            writtenEnd = Math.max(writtenEnd, at + buffer.position());
            buffer.clear();
        }
    }

    /**
     * Writes a record larger than the buffer, whose header is at the buffer's start. The checksum covers the whole
     * payload, so the payload passes through the buffer twice.
     */
    private void writeLarge(Segment segment, long offset, ByteBuffer payload) throws IOException {
        int header = RecordFormat.HEADER_BYTES;
        long size = RecordFormat.bytes(payload.remaining());
        int chunk = buffer.capacity() - header;
        crc.reset();
        RecordFormat.update(crc, buffer, Integer.BYTES, header);
        for (long done = header; done < size; done += chunk) {
            int count = (int) Math.min(chunk, size - done);
            fill(payload, done - header, count);
            RecordFormat.update(crc, buffer, header, header + count);
        }
        buffer.putInt(0, (int) crc.getValue());
        buffer.clear().limit(header);
        writeOut(segment, offset);
        for (long done = header; done < size; done += chunk) {
            int count = (int) Math.min(chunk, size - done);
            fill(payload, done - header, count);
            buffer.limit(header + count).position(header);
            writeOut(segment, offset + done);
        }
        buffer.clear();
    }

    /** Copies {@code count} bytes of the padded payload into the buffer, after the header. */
    private void fill(ByteBuffer payload, long from, int count) {
        int header = RecordFormat.HEADER_BYTES;
        int real = (int) Math.max(0, Math.min(count, payload.remaining() - from));
        buffer.clear();
        buffer.put(header, payload, payload.position() + (int) from, real);
        for (int i = real; i < count; i++) {
            buffer.put(header + i, (byte) 0);
        }
    }

    private void writeOut(Segment segment, long at) throws IOException {
        int start = buffer.position();
        try {
            segment.file().write(buffer, at);
        } finally {
            writtenEnd = Math.max(writtenEnd, at + buffer.position() - start);
        }
    }

    private void prepare(Segment segment, long end) {
        if (end <= segment.preparedEnd()) {
            return;
        }
        long to = Math.min(segment.sizeBytes(), (end / STRIDE_BYTES + 1) * STRIDE_BYTES);
        try {
            segment.zero(end, to, zeros);
        } catch (IOException e) {
            // Only performance suffers: the batch is written, and a full or failing disk is reported by the batch's own
            // write or fdatasync.
        }
        segment.prepared(to);
    }
}
