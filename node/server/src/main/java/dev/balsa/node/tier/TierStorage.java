package dev.balsa.node.tier;

import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.node.engine.tier.RecordStore;
import dev.balsa.node.tier.RecordFiles.Change;
import dev.balsa.proxy.transport.BusyPoll;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/*
 *     put, delete ──► WriteQueue ──► TierWriter ──► RecordFiles
 *                         │                              │
 *     get ◄─── unwritten records ◄── StagedRecords ◄─────┤  fetch: on a reader thread
 *       ◄────────────────────────────────────────────────┘  otherwise: on the caller's thread
 */
/** Provides the {@link RecordStore} of each keyspace. It uses no thread and no file until it is enabled. Thread-safe. */
final class TierStorage implements TierWriter.Client, AutoCloseable {
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long CLOSE_MILLIS = 1_000;

    /** The records of a longer queue would survive collections. */
    private static final long QUEUE_BYTES = 2 << 20;

    /** The limit of the staged records, and that of the queue with deletions. */
    private static final long HEAP_BYTES =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 32);

    private final Supplier<TierWriter.Setup> setup;
    private final WriteQueue queue = new WriteQueue(QUEUE_BYTES, 2 * HEAP_BYTES);
    private final StagedRecords staged = new StagedRecords(HEAP_BYTES);
    private final Map<Integer, Store> stores = new ConcurrentHashMap<>();
    private final ReentrantLock directoryLock = new ReentrantLock();
    private final AtomicInteger numbers = new AtomicInteger();

    private final AtomicLong records = new AtomicLong();
    private final AtomicLong recordBytes = new AtomicLong();
    private final LongAdder reads = new LongAdder();
    private final LongAdder blockingReads = new LongAdder();
    private final LongAdder writes = new LongAdder();

    /** Null while the tier is disabled and empty. */
    private volatile @Nullable TierWriter writer;

    private boolean enabled;
    private volatile boolean closed;

    TierStorage(Supplier<TierWriter.Setup> setup) {
        this.setup = setup;
    }

    synchronized void enable(boolean wanted) {
        enabled = wanted;
        if (wanted) {
            startWriter();
        }
    }

    private synchronized void startWriter() {
        if (writer == null && !closed) {
            TierWriter started = new TierWriter(setup.get(), queue, this);
            writer = started;
            started.start();
        }
    }

    @Override
    public synchronized boolean tryRelease() {
        if (enabled || !queue.clearIf(() -> records.get() == 0)) {
            return false;
        }
        writer = null;
        return true;
    }

    @Override
    public ReentrantLock directoryLock() {
        return directoryLock;
    }

    RecordStore newStore(Consumer<IOException> onFailure) {
        return newStore(onFailure, () -> {});
    }

    RecordStore newStore(Consumer<IOException> onFailure, Runnable onClose) {
        return new Store(numbers.incrementAndGet(), onFailure, onClose);
    }

    // -- state ------------------------------------------------------------------------------------------------------

    /** Returns null while the tier is disabled and empty. */
    @Nullable
    TierWriter writer() {
        return writer;
    }

    /** Returns whether the disk takes records, or is about to. */
    boolean isUsable() {
        TierWriter now = writer;
        return now != null
                && !closed
                && now.failure().isEmpty()
                && now.shortage().isEmpty();
    }

    boolean hasRoom() {
        TierWriter now = writer;
        return now != null && now.files() != null && isUsable() && queue.hasRoom();
    }

    WriteQueue queue() {
        return queue;
    }

    /** Waits until the queue has changed, or for the timeout. */
    void awaitChange(long timeoutMillis) {
        try {
            queue.await(timeoutMillis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the disk tier", e);
        }
    }

    boolean isStalled() {
        TierWriter now = writer;
        return now != null && Math.max(now.busyNanos(), staged.busyNanos()) > STALL_NANOS;
    }

    @Override
    public long records() {
        return records.get();
    }

    @Override
    public long recordBytes() {
        return recordBytes.get();
    }

    long reads() {
        return reads.sum();
    }

    long blockingReads() {
        return blockingReads.sum();
    }

    long writes() {
        return writes.sum();
    }

    @Override
    public void written(List<Change> changes) {
        for (Change change : changes) {
            if (change instanceof Change.Put put) {
                Store store = stores.get(put.store());
                if (store != null) {
                    store.unwritten.remove(put.id().serial());
                }
            }
        }
    }

    private RecordFiles files() throws IOException {
        TierWriter now = writer;
        RecordFiles files = now == null ? null : now.files();
        if (files == null) {
            throw new IOException("the disk tier is closed");
        }
        return files;
    }

    @Override
    public void close() {
        TierWriter last;
        synchronized (this) {
            closed = true;
            last = writer;
        }
        staged.close();
        try {
            if (last != null) {
                last.stop();
                var _ = last.awaitEnd(CLOSE_MILLIS); // The next start deletes what is left.
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The records of one keyspace. */
    private final class Store implements RecordStore {
        private final int number;
        private final Consumer<IOException> onFailure;
        private final Runnable onClose;
        private final Map<Long, byte[]> unwritten = new ConcurrentHashMap<>();
        private long count;
        private long bytes;
        private boolean used;
        private volatile boolean dropped;

        Store(int number, Consumer<IOException> onFailure, Runnable onClose) {
            this.onClose = onClose;
            this.number = number;
            this.onFailure = onFailure;
        }

        @Override
        public void put(RecordId id, byte[] record) {
            if (!used) {
                used = true;
                stores.put(number, this);
            }
            if (count(1, id.length()) == 1) {
                startWriter(); // The tier may have been disabled and closed since the caller has checked it.
            }
            writes.increment();
            unwritten.put(id.serial(), record);
            queue.add(new Change.Put(number, id, record));
        }

        @Override
        public void delete(RecordId id) {
            unwritten.remove(id.serial());
            queue.add(new Change.Delete(number, id));
            long _ = count(-1, -id.length());
        }

        /** Returns the number of records of all stores. */
        private long count(long more, long moreBytes) {
            count += more;
            bytes += moreBytes;
            recordBytes.addAndGet(moreBytes);
            return records.addAndGet(more);
        }

        @Override
        public byte @Nullable [] get(RecordId id) throws IOException {
            byte[] record = staged.take(number, id);
            record = record == null ? unwritten.get(id.serial()) : record;
            if (record != null) {
                return record;
            }
            reads.increment();
            blockingReads.increment();
            return files().get(number, id);
        }

        @Override
        public void fetch(RecordId id, Runnable done) {
            byte[] record = unwritten.get(id.serial());
            if (record == null) {
                BusyPoll.current().extendForDiskRead();
                staged.fetch(number, id, () -> tryRead(id), done);
            } else {
                staged.hold(number, id, record);
                done.run();
            }
        }

        @Override
        public void readAhead(RecordId id) {
            if (!unwritten.containsKey(id.serial())) {
                staged.readAhead(number, id, () -> tryRead(id));
            }
        }

        /** The record may have been deleted meanwhile. If it is needed, {@link #get} reports the failure. */
        private byte @Nullable [] tryRead(RecordId id) {
            try {
                reads.increment();
                return files().get(number, id);
            } catch (IOException _) {
                return null;
            }
        }

        @Override
        public Scan scan() {
            return new Scan() {
                private @Nullable Scan onDisk;

                @Override
                public byte @Nullable [] get(RecordId id) throws IOException {
                    byte[] record = unwritten.get(id.serial());
                    if (record == null) {
                        onDisk = onDisk == null ? files().scan(number) : onDisk;
                        record = onDisk.get(id);
                    }
                    return record == null ? files().get(number, id) : record;
                }

                @Override
                public void close() {
                    if (onDisk != null) {
                        onDisk.close();
                    }
                }
            };
        }

        @Override
        public void failed(IOException cause) {
            // The reader of a view may outlive its keyspace.
            if (!dropped && !closed) {
                onFailure.accept(cause);
            }
        }

        @Override
        public void close() {
            dropped = true;
            if (stores.remove(number) != null) {
                queue.add(new Change.DeleteAll(number));
                long _ = count(-count, -bytes);
            }
            onClose.run();
        }
    }
}
