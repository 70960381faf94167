package dev.balsa.node.backup;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** Splits a change stream into segments that end at recovery points. Used by one thread. */
final class PieceWriter {
    private static final RespLimits ANY_SIZE = RespLimits.DEFAULT.withBulkMaxBytes(Integer.MAX_VALUE - 64);
    private static final int LARGE_BYTES = 8 << 20;
    /** The JDK copies each write to native memory, and allocates a new buffer for every large one. */
    private static final int WRITE_BYTES = 64 << 10;

    private static final long OLD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final String stream;
    private final RespDecoder decoder = new RespDecoder(ANY_SIZE);
    private final Args command = new Args();
    private byte[] bytes = new byte[1 << 16];
    private int filled;
    private int decoded;
    /** The end of the last recovery point marker in the buffer. */
    private int end;

    private long from;
    private Instant recoveryPoint = Instant.EPOCH;
    private long sinceNanos = System.nanoTime();

    /** @param from the stream offset at which to start */
    PieceWriter(String stream, long from) {
        this.stream = stream;
        this.from = from;
    }

    void add(byte[] more, int count) throws IOException {
        if (count > bytes.length - filled) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(Integer.MAX_VALUE - 64, Math.max(filled + count, 2L * filled)));
        }
        System.arraycopy(more, 0, bytes, filled, count);
        filled += count;
        while (decoded < filled) {
            int length = decoder.decode(bytes, decoded, filled, command);
            if (length < 0) {
                throw new IOException("protocol error in the node's change stream: " + decoder.error());
            }
            if (length == 0) {
                return;
            }
            decoded += length;
            long millis = RecoveryPointMarker.millis(command);
            if (millis != RecoveryPointMarker.NONE) {
                end = decoded;
                recoveryPoint = Instant.ofEpochMilli(millis);
            }
        }
    }

    boolean isDue() {
        return end > 0 && (end > LARGE_BYTES || System.nanoTime() - sinceNanos > OLD_NANOS);
    }

    /** Returns the last recovery point received. */
    Instant recoveryPoint() {
        return recoveryPoint;
    }

    /** Writes the buffered data up to the last recovery point, and returns the offset of the first unwritten byte. */
    long put(Store store) throws IOException {
        if (end > 0) {
            LogPiece piece = new LogPiece(stream, from, from + end, recoveryPoint);
            store.put(piece.name(), into -> {
                for (int at = 0; at < end; at += WRITE_BYTES) {
                    into.write(bytes, at, Math.min(WRITE_BYTES, end - at));
                }
            });
            System.arraycopy(bytes, end, bytes, 0, filled - end);
            from += end;
            filled -= end;
            decoded -= end;
            end = 0;
        }
        sinceNanos = System.nanoTime();
        return from;
    }
}
