package dev.balsa.node.replica.keystats;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Scans the keys of a locally led group in small slices between loop iterations, and starts again when they have
 * changed. It uses at most 1% of the loop's time, much less under client load, and none while nothing changes. A query
 * never triggers a scan. Keys are scanned in hash order, so a partial scan is a representative sample. Owned by the
 * group's loop.
 */
public final class KeyCensus {
    private static final long SLICE_NANOS = 100_000;
    private static final int KEYS_AT_ONCE = 32;
    private static final long BUSY_MILLIS = 50;
    private static final long IDLE_MILLIS = 2;
    /** The minimum pause between scans. The pause is also at least {@code REST_FACTOR} times the last scan's cost. */
    private static final long REST_NANOS = 5_000_000_000L;

    private static final long REST_FACTOR = 100;
    private static final int LARGEST_MAX = 20;
    private static final int LARGE_NAME_MAX_BYTES = 4_096;

    private final EventLoop loop;
    private final Supplier<Keyspace> keyspace;
    private final BooleanSupplier leads;
    private final BooleanSupplier mayLook;
    private final LongSupplier reads;
    private @Nullable Walk walk;
    private @Nullable Walk last;
    private long restUntilNanos;
    private long lookedAtChange = -1;
    private boolean scheduled;
    private boolean closed;
    /** Published to other threads. */
    private volatile @Nullable KeyCounts lastCounts;

    /**
     * @param leads whether this replica is the leader; only the leader scans
     * @param mayLook whether no command is in progress
     * @param reads the number of keys that clients have read
     */
    public KeyCensus(
            EventLoop loop,
            Supplier<Keyspace> keyspace,
            BooleanSupplier leads,
            BooleanSupplier mayLook,
            LongSupplier reads) {
        this.loop = loop;
        this.keyspace = keyspace;
        this.leads = leads;
        this.mayLook = mayLook;
        this.reads = reads;
        this.restUntilNanos = System.nanoTime();
    }

    /** Called when keys or the leader may have changed. Cheap. */
    public void changed() {
        if (!leads.getAsBoolean()) {
            walk = null;
            last = null;
            lastCounts = null;
        } else if (walk == null && !isCurrent()) {
            schedule(TimeUnit.NANOSECONDS.toMillis(Math.max(0, restUntilNanos - System.nanoTime())));
        }
    }

    /** Returns the best available statistics, or null if this replica is not the leader. */
    public @Nullable KeyCounts counts() {
        if (!leads.getAsBoolean()) {
            return null;
        }
        Walk now = walk;
        Walk before = last;
        Walk better = now != null && (before == null || now.tree.keys() > before.tree.keys()) ? now : before;
        return better == null ? new Walk(keyspace.get()).counts() : better.counts();
    }

    /** Returns the result of the last complete scan, or null if there is none. Thread-safe. */
    public @Nullable KeyCounts lastCounts() {
        return lastCounts;
    }

    /** Stops scanning, because the keyspace is about to be closed. */
    public void close() {
        closed = true;
        walk = null;
    }

    private boolean isCurrent() {
        return last != null && last.keyspace == keyspace.get() && lookedAtChange == mark();
    }

    /** Returns a value that changes when keys change. The memory term covers removals without a command. */
    private long mark() {
        return keyspace.get().changeCount() * 31 + keyspace.get().usedBytes();
    }

    private void schedule(long millis) {
        if (!scheduled && !closed) {
            scheduled = true;
            var _ = loop.schedule(this::work, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void work() {
        scheduled = false;
        if (closed || !leads.getAsBoolean()) {
            walk = null;
            return;
        }
        if (!mayLook.getAsBoolean()) {
            schedule(BUSY_MILLIS);
            return;
        }
        Walk now = walk;
        if (now == null || now.keyspace != keyspace.get()) {
            now = new Walk(keyspace.get());
            walk = now;
            lookedAtChange = mark();
        }
        long accesses = keyspace.get().changeCount() + reads.getAsLong();
        boolean idle = accesses == now.accesses;
        now.accesses = accesses;
        now.slices++;
        if (now.resume(System.nanoTime() + SLICE_NANOS)) {
            schedule(idle ? IDLE_MILLIS : BUSY_MILLIS);
            return;
        }
        last = now;
        lastCounts = now.counts();
        walk = null;
        restUntilNanos = System.nanoTime() + Math.max(REST_NANOS, REST_FACTOR * now.slices * SLICE_NANOS);
        changed();
    }

    /** One scan of all keys. */
    private static final class Walk {
        private final Keyspace keyspace;
        private final PrefixTree tree = new PrefixTree();
        private final PriorityQueue<KeyCounts.Large> largest =
                new PriorityQueue<>(LARGEST_MAX, Comparator.comparingLong(KeyCounts.Large::bytes));
        private final byte[] name = new byte[PrefixTree.NAME_MAX_BYTES];
        private final long millis = System.currentTimeMillis();
        private int database;
        private long cursor;
        private long accesses = -1;
        private long slices;

        Walk(Keyspace keyspace) {
            this.keyspace = keyspace;
        }

        /** Scans more keys. Returns false when none are left. */
        boolean resume(long untilNanos) {
            while (database < keyspace.databases()) {
                Database keys = keyspace.database(database);
                cursor = keys.size() == 0 ? 0 : keys.scan(cursor, KEYS_AT_ONCE, ref -> countKey(keys, ref));
                database += cursor == 0 ? 1 : 0;
                if (System.nanoTime() - untilNanos > 0) {
                    return true;
                }
            }
            return false;
        }

        private void countKey(Database keys, long ref) {
            int length = keys.copyKey(ref, name);
            long bytes = keys.memoryBytes(ref);
            tree.add(name, length, bytes, keys.expireAtMillis(ref) == 0);
            KeyCounts.Large least = largest.peek();
            if (largest.size() < LARGEST_MAX || least != null && bytes > least.bytes()) {
                byte[] whole = new byte[Math.min(LARGE_NAME_MAX_BYTES, keys.keyLength(ref))];
                keys.copyKey(ref, whole);
                if (largest.size() == LARGEST_MAX) {
                    largest.remove();
                }
                largest.add(new KeyCounts.Large(
                        new String(whole, StandardCharsets.ISO_8859_1), database, keys.typeLabel(ref), bytes));
            }
        }

        KeyCounts counts() {
            long keys = 0;
            for (int i = 0; i < keyspace.databases(); i++) {
                keys += keyspace.database(i).size();
            }
            // Scales to the current key count, because keys are added and deleted during the scan.
            double factor = tree.keys() == 0 ? 1 : (double) keys / tree.keys();
            List<KeyCounts.Prefix> prefixes = tree.prefixes();
            prefixes.replaceAll(prefix -> prefix.scaled(factor));
            return new KeyCounts(
                    keys,
                    Math.min(keys, tree.keys()),
                    millis,
                    Math.round(tree.bytes() * factor),
                    Math.round(tree.lasting() * factor),
                    Math.round(tree.missingBytes() * factor),
                    prefixes,
                    new ArrayList<>(largest));
        }
    }
}
