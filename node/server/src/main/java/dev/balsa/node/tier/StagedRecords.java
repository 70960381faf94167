package dev.balsa.node.tier;

import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.proxy.transport.ThreadPriority;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads records on a pool of threads, and keeps each one until the commands that have asked for it have loaded it. If
 * they take too much memory, the oldest are dropped, and are read again when they are needed. Thread-safe.
 */
final class StagedRecords implements AutoCloseable {
    private static final int ENTRY_BYTES = 128;

    /** Reading ahead stops while this many reads are waiting. */
    private static final int BACKLOG_MAX = 256;

    private final long limitBytes;
    private final ThreadPoolExecutor readers;
    private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>();
    private long bytes;
    private int reading;
    private long progressNanos;

    private record Key(int store, long serial) {}

    private static final class Entry {
        final long bytes;
        int uses;
        byte @Nullable [] record;

        /** Null once the read has ended. */
        @Nullable
        List<Runnable> waiters = new ArrayList<>(1);

        Entry(long bytes) {
            this.bytes = bytes;
        }
    }

    StagedRecords(long limitBytes) {
        this.limitBytes = limitBytes;
        int threads = Math.clamp(4L * Runtime.getRuntime().availableProcessors(), 8, 64);
        readers = new ThreadPoolExecutor(
                threads,
                threads,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                readerFactory(),
                new ThreadPoolExecutor.DiscardPolicy());
        readers.allowCoreThreadTimeOut(true);
    }

    /** The readers outnumber the processors. At the priority of the event loops, they would delay resident values. */
    private static ThreadFactory readerFactory() {
        ThreadFactory threads =
                Thread.ofPlatform().daemon().name("balsa-tier-reader-", 1).factory();
        return worker -> threads.newThread(() -> {
            ThreadPriority.lowerCurrent();
            worker.run();
        });
    }

    /**
     * @param read returns null if the record cannot be read
     * @param done called on any thread when the read has ended
     */
    void fetch(int store, RecordId id, Supplier<byte @Nullable []> read, Runnable done) {
        Key key = new Key(store, id.serial());
        synchronized (this) {
            Entry entry = entries.get(key);
            if (entry == null) {
                entry = start(key, id, read);
            }
            entry.uses++;
            if (entry.waiters != null) {
                entry.waiters.add(done);
                return;
            }
        }
        done.run();
    }

    /** Like {@link #fetch}, for a record that is in memory at present. */
    synchronized void hold(int store, RecordId id, byte[] record) {
        Key key = new Key(store, id.serial());
        Entry entry = entries.get(key);
        if (entry == null) {
            entry = add(key, id);
            entry.waiters = null;
            entry.record = record;
        }
        entry.uses++;
    }

    synchronized void readAhead(int store, RecordId id, Supplier<byte @Nullable []> read) {
        Key key = new Key(store, id.serial());
        if (reading < BACKLOG_MAX && id.length() < limitBytes / 64 && !entries.containsKey(key)) {
            var _ = start(key, id, read);
        }
    }

    private Entry add(Key key, RecordId id) {
        Entry entry = new Entry(ENTRY_BYTES + (long) id.length());
        while (bytes + entry.bytes > limitBytes && !entries.isEmpty()) {
            bytes -= entries.pollFirstEntry().getValue().bytes;
        }
        entries.put(key, entry);
        bytes += entry.bytes;
        return entry;
    }

    private Entry start(Key key, RecordId id, Supplier<byte @Nullable []> read) {
        Entry entry = add(key, id);
        if (reading++ == 0) {
            progressNanos = System.nanoTime();
        }
        readers.execute(() -> finish(entry, read));
        return entry;
    }

    private void finish(Entry entry, Supplier<byte @Nullable []> read) {
        byte[] record = null;
        try {
            record = read.get();
        } finally {
            ended(entry, record).forEach(Runnable::run);
        }
    }

    private synchronized List<Runnable> ended(Entry entry, byte @Nullable [] record) {
        List<Runnable> waiters = entry.waiters == null ? List.of() : entry.waiters;
        entry.waiters = null;
        entry.record = record;
        reading--;
        progressNanos = System.nanoTime();
        return waiters;
    }

    /** Returns a record that has been read, or null. */
    synchronized byte @Nullable [] take(int store, RecordId id) {
        Key key = new Key(store, id.serial());
        Entry entry = entries.get(key);
        if (entry == null) {
            return null;
        }
        if (--entry.uses <= 0) {
            entries.remove(key);
            bytes -= entry.bytes;
        }
        return entry.record;
    }

    /** Returns for how long reads have been waiting without any of them ending. */
    synchronized long busyNanos() {
        return reading == 0 ? 0 : System.nanoTime() - progressNanos;
    }

    @Override
    public void close() {
        readers.shutdown();
    }
}
