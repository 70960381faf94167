package dev.balsa.node.replica;

import dev.balsa.node.engine.rdb.RdbProgress;
import dev.balsa.node.engine.rdb.Throttle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.util.concurrent.locks.LockSupport;

/**
 * Limits the impact of a snapshot on the log, which shares its disk and cores. The snapshot is rate-limited and synced
 * incrementally, so that no fsync of the log waits for hundreds of megabytes. Owned by the writing thread.
 */
public final class Pace implements RdbProgress {
    private static final long SYNC_BYTES = 4L << 20;

    private final FileChannel channel;
    private final Throttle throttle;
    private long syncedBytes;

    public Pace(FileChannel channel, long bytesPerSecondMax) {
        this.channel = channel;
        this.throttle = new Throttle(bytesPerSecondMax, System::nanoTime, LockSupport::parkNanos);
    }

    @Override
    public void moved(long bytes, long keys) {
        if (bytes - syncedBytes >= SYNC_BYTES) {
            syncedBytes = bytes;
            sync();
        }
        throttle.moved(bytes, keys);
    }

    private void sync() {
        try {
            channel.force(false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
