package dev.balsa.node.tier;

import dev.balsa.node.change.Change;
import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.node.engine.tier.RecordStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.RocksObject;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 *     key   | number of the keyspace: 4 | position: 8 | serial: 8 |      big-endian, so that the order is that of the IDs
 *
 * A key is written once and deleted once, so a deletion is a SingleDelete, which vanishes when it meets its record.
 * There is no write-ahead log, because the files are discarded at each start.
 */
/** The {@link RecordFiles} in one RocksDB database. Thread-safe. */
public final class RocksRecords implements RecordFiles {
    private static final Logger LOG = LoggerFactory.getLogger(RocksRecords.class);
    private static final int KEY_BYTES = Integer.BYTES + 2 * Long.BYTES;

    private final RocksOptions options;
    private final RocksDB db;
    private final WriteOptions writes = new WriteOptions().setDisableWAL(true).setMemtableInsertHintPerBatch(true);
    private final WriteBatch batch = new WriteBatch();
    private final ReadOptions reads = new ReadOptions();
    private final ReadOptions scans = new ReadOptions().setFillCache(false);
    private final CompactRangeOptions compaction = new CompactRangeOptions().setExclusiveManualCompaction(false);
    private final Set<Cursor> cursors = ConcurrentHashMap.newKeySet();

    /** A call into a closed database would crash the process. Each call shares this lock, and closing takes it. */
    private final StampedLock lock = new StampedLock();

    private boolean closed;

    @FunctionalInterface
    private interface Call<T extends @Nullable Object> {
        T run() throws RocksDBException;
    }

    private RocksRecords(RocksOptions options, RocksDB db) {
        this.options = options;
        this.db = db;
    }

    /** See {@link RecordFiles.Opener}. */
    public static RecordFiles open(Path directory, long bufferBytes) throws IOException {
        try {
            RocksDB.loadLibrary();
        } catch (RuntimeException | LinkageError e) {
            throw new IOException("cannot load the native library of RocksDB: " + e, e);
        }
        RocksOptions options = new RocksOptions(bufferBytes);
        try {
            return new RocksRecords(options, open(directory, options));
        } catch (RocksDBException e) {
            options.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    private static RocksDB open(Path directory, RocksOptions options) throws RocksDBException {
        try {
            return RocksDB.open(options.withDirectIo(true), directory.toString());
        } catch (RocksDBException e) {
            RocksDB db = RocksDB.open(options.withDirectIo(false), directory.toString());
            LOG.warn("the disk tier uses the page cache, because direct I/O has failed: {}", e.getMessage());
            return db;
        }
    }

    private <T extends @Nullable Object> T call(Call<T> call) throws IOException {
        long stamp = lock.readLock();
        try {
            if (closed) {
                throw new IOException("the disk tier is closed");
            }
            return call.run();
        } catch (RocksDBException e) {
            boolean corrupt = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
            throw corrupt
                    ? new CorruptionException(String.valueOf(e.getMessage()), e)
                    : new IOException(e.getMessage(), e);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    private static byte[] key(int store, RecordId id) {
        return ByteBuffer.allocate(KEY_BYTES)
                .putInt(store)
                .putLong(id.position())
                .putLong(id.serial())
                .array();
    }

    private static byte[] firstKey(int store) {
        return key(store, new RecordId(0, 0, 0));
    }

    @Override
    public void write(List<Change> changes) throws IOException {
        var _ = call(() -> {
            batch.clear();
            for (Change change : changes) {
                add(change);
            }
            db.write(writes, batch);
            return true;
        });
    }

    private void add(Change change) throws RocksDBException {
        switch (change) {
            case Change.Put(int store, RecordId id, byte[] record) -> batch.put(key(store, id), record);
            case Change.Delete(int store, RecordId id) -> batch.singleDelete(key(store, id));
            case Change.DeleteAll(int store) -> {
                // This frees most of the space at once, for the state that replaces the keyspace.
                db.deleteFilesInRanges(
                        db.getDefaultColumnFamily(), List.of(firstKey(store), firstKey(store + 1)), false);
                batch.deleteRange(firstKey(store), firstKey(store + 1));
            }
        }
    }

    @Override
    public byte @Nullable [] get(int store, RecordId id) throws IOException {
        return this.<byte @Nullable []>call(() -> db.get(reads, key(store, id)));
    }

    @Override
    public RecordStore.Scan scan(int store) {
        return new Cursor(store);
    }

    @Override
    public long diskBytes() {
        try {
            return call(() -> db.getLongProperty("rocksdb.total-sst-files-size")
                    + db.getLongProperty("rocksdb.total-blob-file-size"));
        } catch (IOException closedMeanwhile) {
            return 0;
        }
    }

    @Override
    public void compact() throws IOException {
        var _ = call(() -> {
            db.compactRange(db.getDefaultColumnFamily(), null, null, compaction);
            return true;
        });
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        // This ends a compaction and a stalled write, which share the lock.
        compaction.setCanceled(true);
        db.cancelAllBackgroundWork(false);
        long stamp = lock.writeLock();
        try {
            closed = true;
            cursors.forEach(Cursor::release);
            db.close();
            List.of(batch, writes, reads, scans, compaction).forEach(RocksObject::close);
            options.close();
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    /** Follows ascending IDs with an iterator, which reads ahead. */
    private final class Cursor implements RecordStore.Scan {
        /** Positioning an iterator takes a read on each level, which does not pay for a few records. */
        private static final int POINT_READS = 4;

        private static final int STEPS_MAX = 32;

        /** An iterator keeps obsolete files and write buffers, so it is replaced after this much. */
        private static final long ITERATOR_BYTES = 64 << 20;

        private final int store;
        private final byte[] current = new byte[KEY_BYTES];
        private @Nullable RocksIterator iterator;
        private int pointReads;
        private long bytes;

        Cursor(int store) {
            this.store = store;
        }

        @Override
        public byte @Nullable [] get(RecordId id) throws IOException {
            if (pointReads < POINT_READS) {
                pointReads++;
                return RocksRecords.this.get(store, id);
            }
            return RocksRecords.this.<byte @Nullable []>call(() -> {
                bytes += id.length();
                if (iterator == null || bytes > ITERATOR_BYTES) {
                    release();
                    iterator = db.newIterator(scans);
                    cursors.add(this);
                    bytes = 0;
                }
                return moveTo(iterator, key(store, id)) ? iterator.value() : null;
            });
        }

        private boolean moveTo(RocksIterator at, byte[] key) throws RocksDBException {
            int order = compare(at, key);
            for (int steps = 0; order < 0 && steps < STEPS_MAX; steps++) {
                at.next();
                order = compare(at, key);
            }
            if (order != 0) {
                at.seek(key);
                order = compare(at, key);
                at.status();
            }
            return order == 0;
        }

        private int compare(RocksIterator at, byte[] key) {
            return at.isValid() && at.key(current) == KEY_BYTES ? Arrays.compareUnsigned(current, key) : 1;
        }

        void release() {
            if (iterator != null) {
                iterator.close();
                iterator = null;
                cursors.remove(this);
            }
        }

        @Override
        public void close() {
            long stamp = lock.readLock();
            try {
                release();
            } finally {
                lock.unlockRead(stamp);
            }
        }
    }
}
