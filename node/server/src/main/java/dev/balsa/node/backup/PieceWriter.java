package dev.balsa.node.backup;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** Cuts a stream of changes into pieces that end at moments. Used by one thread. */
final class PieceWriter {
    private static final RespLimits ANY_SIZE = RespLimits.DEFAULT.withBulkMaxBytes(Integer.MAX_VALUE - 64);
    private static final int LARGE_BYTES = 8 << 20;
    /** The JDK copies each write off the heap; for a longer one that is fresh memory every time. */
    private static final int WRITE_BYTES = 64 << 10;
    private static final long OLD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final String stream;
    private final RespDecoder decoder = new RespDecoder(ANY_SIZE);
    private final Args command = new Args();
    private byte[] bytes = new byte[1 << 16];
    private int filled;
    private int decoded;
    /** Where the last moment among these bytes ends. */
    private int end;
    private long from;
    private Instant recoveryPoint = Instant.EPOCH;
    private long sinceNanos = System.nanoTime();

    /** @param from place of the stream where it begins */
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
                throw new IOException("the node sends what is no command: " + decoder.error());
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

    /** The last one that has come. */
    Instant recoveryPoint() {
        return recoveryPoint;
    }

    /** Writes what there is up to the last moment; returns the place from which on nothing was written. */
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
