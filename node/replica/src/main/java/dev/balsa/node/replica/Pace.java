package dev.balsa.node.replica;

import dev.balsa.node.engine.rdb.RdbProgress;
import dev.balsa.node.engine.rdb.Throttle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps a snapshot out of the way of the log on the same disk and cores: written no faster than allowed, and synced in
 * pieces, so that no fsync of the log has to wait for hundreds of megabytes of it. Owned by the writing thread.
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
