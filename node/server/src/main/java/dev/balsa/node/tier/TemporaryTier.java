package dev.balsa.node.tier;

import dev.balsa.node.aof.Overflow;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.TierPolicy;
import dev.balsa.node.engine.TierSweep;
import dev.balsa.node.engine.rdb.RdbCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Retention;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The disk tier of a keyspace in which a restore, an import or a comparison stages its data. Stateless. */
public final class TemporaryTier implements Overflow {
    private static final long BUFFER_BYTES = 64 << 20;
    private static final long WAIT_MILLIS = 10;

    /** After a round that has found little, the next one waits until the memory has grown by one in this many bytes. */
    private static final int GROWTH_SHARE = 16;

    @Override
    public void attach(Keyspace keyspace, long memoryBytes, Path beside) {
        Policy policy = new Policy(keyspace, memoryBytes, beside);
        keyspace.tier().attach(policy.storage.newStore(_ -> {}, policy::close), new RdbCodec(), policy);
    }

    /** Touches the disk only when the memory is full. Owned by the keyspace's thread. */
    private static final class Policy implements TierPolicy {
        private final Keyspace keyspace;
        private final long memoryBytes;
        private final Path beside;
        private final TierStorage storage = new TierStorage(this::setup);
        private @Nullable Path directory;
        private long restsUntilBytes;

        Policy(Keyspace keyspace, long memoryBytes, Path beside) {
            this.keyspace = keyspace;
            this.memoryBytes = memoryBytes;
            this.beside = beside;
        }

        /** The directory of temporary files may be in memory, so it is the second choice. */
        private TierWriter.Setup setup() {
            try {
                Path parent = beside.toAbsolutePath().getParent();
                directory = parent != null && Files.isWritable(parent)
                        ? Files.createTempDirectory(parent, "balsa-staging")
                        : Files.createTempDirectory("balsa-staging");
                // A failure shows when the next record is written or read.
                return new TierWriter.Setup(directory, RocksRecords::open, BUFFER_BYTES, BUFFER_BYTES, _ -> {});
            } catch (IOException e) {
                throw new UncheckedIOException("the data does not fit in memory, and there is no directory for it", e);
            }
        }

        @Override
        public Retention retention() {
            return Retention.NONE;
        }

        @Override
        public void relieve() {
            TierSweep sweep = keyspace.tier().sweep();
            while (keyspace.slabs().usedBytes() > Math.max(memoryBytes, restsUntilBytes)) {
                awaitRoom();
                long rounds = sweep.rounds();
                sweep.spill(TierSweep.Placement.COLDEST, keyspace.nowMillis());
                if (sweep.rounds() != rounds) {
                    long used = keyspace.slabs().usedBytes();
                    restsUntilBytes = sweep.isExhausted() || sweep.isIdle() ? used + used / GROWTH_SHARE : 0;
                }
            }
        }

        private void awaitRoom() {
            while (!storage.hasRoom()) {
                storage.enable(true);
                TierWriter writer = storage.writer();
                if (writer != null && !storage.isUsable()) {
                    String problem = "the data does not fit in memory, and " + writer.failure() + writer.shortage();
                    throw new UncheckedIOException(problem, new IOException(problem));
                }
                storage.awaitChange(WAIT_MILLIS);
            }
        }

        void close() {
            storage.close();
            if (directory != null) {
                try {
                    TierDirectory.remove(directory);
                } catch (IOException e) {
                    throw new UncheckedIOException("cannot delete " + directory, e);
                }
            }
        }
    }
}
