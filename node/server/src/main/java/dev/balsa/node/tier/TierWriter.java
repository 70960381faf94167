package dev.balsa.node.tier;

import dev.balsa.node.tier.RecordFiles.Change;
import dev.balsa.proxy.task.BackgroundFailures;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that owns the files of the disk tier. It opens them, writes the queued changes, watches the free space,
 * and deletes the files when the tier is no longer needed. A write that fails is retried for as long as it takes, and
 * its records stay readable in the queue meanwhile.
 */
final class TierWriter {
    private static final Logger LOG = LoggerFactory.getLogger(TierWriter.class);
    private static final long POLL_MILLIS = 250;
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long COMPACTION_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
    static final long GARBAGE_MIN_BYTES = 32 << 20;

    /** An upper bound of what the files store beside each record. */
    private static final long RECORD_OVERHEAD_BYTES = 48;

    private final Setup setup;
    private final WriteQueue queue;
    private final Client client;
    private final AtomicBoolean compacting = new AtomicBoolean();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("balsa-tier-writer").unstarted(this::run);

    private volatile @Nullable RecordFiles files;
    private volatile String failure = "";
    private volatile String shortage = "";
    private volatile long diskBytes;
    private volatile long busySinceNanos;
    private volatile long compactedNanos = System.nanoTime();
    private volatile boolean stopped;
    private @Nullable FileStore fileStore;
    private long checkedNanos;
    private long lostDeletions;

    /**
     * @param reserveBytes no further records are accepted while the disk has less free space
     * @param onCorruption stops the node
     */
    record Setup(
            Path directory,
            RecordFiles.Opener opener,
            long bufferBytes,
            long reserveBytes,
            Consumer<Throwable> onCorruption) {}

    /** The owner of the records. */
    interface Client {
        void written(List<Change> changes);

        long records();

        long recordBytes();

        /** Returns true, and forgets this writer, if the tier is disabled and empty. */
        boolean tryRelease();

        /** Held by the writer that owns the directory. A released one keeps it until it has deleted its files. */
        Lock directoryLock();
    }

    TierWriter(Setup setup, WriteQueue queue, Client client) {
        this.setup = setup;
        this.queue = queue;
        this.client = client;
    }

    void start() {
        thread.start();
    }

    /** Returns null until the files are open. */
    @Nullable
    RecordFiles files() {
        return files;
    }

    /** Returns why the files cannot be opened or written, or an empty string. */
    String failure() {
        return failure;
    }

    /** Describes the lack of disk space, or returns an empty string. */
    String shortage() {
        return shortage;
    }

    long diskBytes() {
        return diskBytes;
    }

    /** Returns the duration of the current operation on the disk. */
    long busyNanos() {
        long since = busySinceNanos;
        return since == 0 ? 0 : System.nanoTime() - since;
    }

    private void run() {
        client.directoryLock().lock();
        try {
            while (!stopped && !tryServe()) {
                queue.await(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error bug) {
            setup.onCorruption.accept(bug);
        } finally {
            client.directoryLock().unlock();
        }
    }

    /** Returns false if the files could not be opened, and should be tried again. */
    private boolean tryServe() throws InterruptedException {
        busySinceNanos = System.nanoTime();
        try (TierDirectory _ = TierDirectory.claim(setup.directory);
                RecordFiles opened = setup.opener.open(setup.directory, setup.bufferBytes)) {
            LOG.info("the disk tier is in {}, with {} MB of buffers", setup.directory, setup.bufferBytes >> 20);
            report("");
            checkDisk(opened);
            files = opened;
            serve(opened);
        } catch (IOException e) {
            if (files == null) {
                report("cannot open the disk tier: " + e);
            } else {
                BackgroundFailures.record("deleting the files of the disk tier", e);
            }
        } finally {
            busySinceNanos = 0;
        }
        return files != null || client.tryRelease();
    }

    private void serve(RecordFiles opened) throws InterruptedException {
        List<Change> batch = List.of();
        while (!stopped) {
            busySinceNanos = 0;
            if (client.tryRelease()) {
                LOG.info("the disk tier is empty, and has been closed");
                return;
            }
            if (batch.isEmpty()) {
                batch = queue.take(POLL_MILLIS);
            } else {
                queue.await(POLL_MILLIS);
            }
            busySinceNanos = System.nanoTime();
            if (!batch.isEmpty() && tryWrite(opened, batch)) {
                client.written(batch);
                queue.written(batch);
                batch = List.of();
            }
            if (System.nanoTime() - checkedNanos > CHECK_NANOS) {
                checkDisk(opened);
                collectGarbage(opened);
            }
        }
    }

    private boolean tryWrite(RecordFiles opened, List<Change> batch) {
        try {
            opened.write(batch);
            report("");
            return true;
        } catch (IOException e) {
            report("cannot write to the disk tier: " + e.getMessage());
            stopIfCorrupt(e);
            return false;
        }
    }

    private void stopIfCorrupt(IOException e) {
        if (e instanceof RecordFiles.CorruptionException && !stopped) {
            setup.onCorruption.accept(new IOException("the disk tier is damaged, and a restart rebuilds it", e));
        }
    }

    private void report(String problem) {
        if (problem.isEmpty() && !failure.isEmpty()) {
            LOG.info("the disk tier works again");
        } else if (!problem.equals(failure) && !stopped) {
            LOG.error(problem);
        }
        failure = problem;
    }

    private void checkDisk(RecordFiles opened) {
        checkedNanos = System.nanoTime();
        diskBytes = opened.diskBytes();
        boolean lacks = freeBytes() < setup.reserveBytes;
        if (lacks == shortage.isEmpty()) {
            shortage = lacks
                    ? "the disk of " + setup.directory + " has less than " + (setup.reserveBytes >> 20) + " MB free"
                    : "";
            LOG.warn(lacks ? "the disk tier accepts no values: " + shortage : "the disk tier has free space again");
        }
        if (lostDeletions == 0 && queue.lostDeletions() > 0) {
            lostDeletions = queue.lostDeletions();
            LOG.warn("the disk tier is too slow for the deletions: some of its space is freed only by a restart");
        }
    }

    private long freeBytes() {
        try {
            fileStore = fileStore == null ? Files.getFileStore(setup.directory) : fileStore;
            return fileStore.getUsableSpace();
        } catch (IOException unknown) {
            return Long.MAX_VALUE; // A write will show whether the disk works.
        }
    }

    /** Compactions follow the writes, so the files would keep their size after a large deletion on an idle node. */
    private void collectGarbage(RecordFiles opened) {
        long needed = client.recordBytes() + client.records() * RECORD_OVERHEAD_BYTES;
        if (diskBytes > needed + needed / 2 + GARBAGE_MIN_BYTES
                && System.nanoTime() - compactedNanos > COMPACTION_PAUSE_NANOS
                && compacting.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("balsa-tier-compaction").start(() -> compact(opened));
        }
    }

    private void compact(RecordFiles opened) {
        try {
            opened.compact();
        } catch (IOException e) {
            if (!stopped) {
                BackgroundFailures.record("compacting the disk tier", e);
            }
            stopIfCorrupt(e);
        } finally {
            compactedNanos = System.nanoTime();
            compacting.set(false);
        }
    }

    /** Makes the thread delete the files and end. */
    void stop() {
        stopped = true;
        queue.written(List.of());
    }

    /** Returns whether the thread has ended within the timeout. */
    boolean awaitEnd(long timeoutMillis) throws InterruptedException {
        thread.join(timeoutMillis);
        return !thread.isAlive();
    }
}
