package dev.balsa.raft.log;

/**
 * The sizes of a segment log. Immutable.
 *
 * @param segmentBytes length of a segment file; a batch larger than that gets a segment of its own size
 * @param writeBufferBytes direct memory that a batch is encoded into; a larger batch takes several writes
 * @param spareSegmentsMax dropped segments that are kept for reuse instead of deleted
 */
public record SegmentLogConfig(int segmentBytes, int writeBufferBytes, int spareSegmentsMax) {
    private static final int MEBIBYTE = 1 << 20;

    public SegmentLogConfig {
        if (segmentBytes < 2 * SegmentHeader.DATA_START || segmentBytes > 1024 * MEBIBYTE) {
            throw new IllegalArgumentException("segmentBytes must be 8 KiB to 1 GiB, is " + segmentBytes);
        }
        if (writeBufferBytes < 256 || writeBufferBytes > 64 * MEBIBYTE) {
            throw new IllegalArgumentException("writeBufferBytes must be 256 bytes to 64 MiB, is " + writeBufferBytes);
        }
        if (spareSegmentsMax < 0) {
            throw new IllegalArgumentException("spareSegmentsMax " + spareSegmentsMax);
        }
    }

    /** 64 MiB segments, 1 MiB buffer, 2 spares. */
    public static SegmentLogConfig defaults() {
        return new SegmentLogConfig(64 * MEBIBYTE, MEBIBYTE, 2);
    }

    public SegmentLogConfig withSegmentBytes(int bytes) {
        return new SegmentLogConfig(bytes, writeBufferBytes, spareSegmentsMax);
    }

    public SegmentLogConfig withWriteBufferBytes(int bytes) {
        return new SegmentLogConfig(segmentBytes, bytes, spareSegmentsMax);
    }

    public SegmentLogConfig withSpareSegmentsMax(int count) {
        return new SegmentLogConfig(segmentBytes, writeBufferBytes, count);
    }
}
