package dev.balsa.node.replica;

import dev.balsa.node.engine.rdb.RdbProgress;
import dev.balsa.node.engine.rdb.Throttle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Limits the impact of a snapshot on the log, which shares its disk and cores. The snapshot is rate-limited and synced
 * incrementally, so that no fsync of the log waits for hundreds of megabytes. Owned by the writing thread.
 */
public final class Pace implements RdbProgress {
    private static final long SYNC_BYTES = 4L << 20;

    private final FileChannel channel;
    private final Throttle throttle;
    private final BooleanSupplier urgent;
    private boolean unlimited;
    private long syncedBytes;

    public Pace(FileChannel channel, long bytesPerSecondMax) {
        this(channel, bytesPerSecondMax, () -> false);
    }

    /** @param urgent whether the snapshot retains too much memory, which lifts the rate limit for good */
    public Pace(FileChannel channel, long bytesPerSecondMax, BooleanSupplier urgent) {
        this.urgent = urgent;
        this.channel = channel;
        this.throttle = new Throttle(bytesPerSecondMax, System::nanoTime, LockSupport::parkNanos);
    }

    @Override
    public void moved(long bytes, long keys) {
        if (bytes - syncedBytes >= SYNC_BYTES) {
            syncedBytes = bytes;
            sync();
        }
        unlimited |= urgent.getAsBoolean();
        if (!unlimited) {
            throttle.moved(bytes, keys);
        }
    }

    private void sync() {
        try {
            channel.force(false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
