package dev.balsa.proxy.tracking;

import dev.balsa.proxy.buffer.ClientHeap;
import io.netty.channel.EventLoop;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/*
 * A client of any process must be notified when a key that it has read changes, and keys change at their group's
 * leader:
 *
 *     write ──► leader ──► its own clients that have read the key
 *                    └───► one link for each process with tracking clients ──► its clients that have read the key
 *
 * The readers of a key are recorded only in the client's own process, so a read costs the leader nothing. Instead, a
 * leader sends every changed key to every process with tracking clients (only the keys with their prefixes, if all of
 * them use BCAST). This costs about as much as replication, and nothing while no client uses tracking.
 *
 * Links are not ordered relative to each other, so an invalidation may arrive before the reply that it makes stale. The
 * connection (command/Tracking) therefore records a key when the command is sent, and notifies the client after the
 * reply. An invalidation may also arrive long after a reply that already includes its change. A client that caches that
 * reply only then keeps it, and must be notified of the next change. A reader is therefore removed only by an
 * invalidation that is known to be newer than its reply: the link sends a PING periodically, and everything after the
 * PONG is newer than the PING. Any possible loss (a broken link, a leader change) invalidates all cached values.
 */

/** The clients of a process that use client-side caching. Thread-safe: each event loop owns its own table. */
public final class Invalidations {
    private static final byte[] EVERYTHING = {};
    /** With more prefixes, or longer ones, a process asks the nodes for all changes. */
    private static final int SENT_PREFIXES_MAX = 100;

    private static final int SENT_PREFIX_BYTES_MAX = 1024;

    private final ClientHeap.Account heap;
    private final ConcurrentHashMap<EventLoop, LoopTable> loops = new ConcurrentHashMap<>();
    /** The number of local clients that track each prefix. */
    private final Map<byte[], Integer> prefixes = new TreeMap<>(Arrays::compareUnsigned);

    private final AtomicInteger clients = new AtomicInteger();
    private final AtomicInteger listeners = new AtomicInteger();
    private final LongAdder sentToFrontends = new LongAdder();
    private final AtomicLong keys = new AtomicLong();
    private final AtomicLong items = new AtomicLong();
    private volatile long keysMax = 1_000_000;
    private volatile KeyChangeSource source = KeyChangeSource.NONE;

    public Invalidations(ClientHeap.Account heap) {
        this.heap = heap;
    }

    /** Sets the source of changes from other processes. Must be called before there are clients. */
    public void source(KeyChangeSource from) {
        source = from;
    }

    public KeyChangeSource source() {
        return source;
    }

    /** Sets the maximum number of tracked keys ({@code tracking-table-max-keys}); 0: no limit. */
    public void keysMax(long max) {
        keysMax = max;
        onEveryLoop(table -> {
            table.trim();
            table.send();
        });
    }

    /** Returns whether an event loop's table exceeds its share of the maximum number of keys, or of their heap. */
    boolean isFull(long remembered, long bytes) {
        long max = keysMax;
        int tables = Math.max(1, loops.size());
        return max > 0 && remembered > Math.max(1, max / tables) || !heap.allows(bytes * tables);
    }

    /** True if any local client or any link is subscribed to changes. */
    public boolean wanted() {
        return listeners.get() > 0;
    }

    // -- subscriptions ------------------------------------------------------------------------------------------

    /** The table of the caller's loop. */
    public LoopTable table(EventLoop loop) {
        return loops.computeIfAbsent(loop, l -> new LoopTable(l, this));
    }

    /** Adjusts the number of tracking clients. */
    void countClients(int more) {
        clients.addAndGet(more);
        listeners.addAndGet(more);
    }

    /** Adjusts the number of subscribed links from other processes. */
    void countFrontends(int more) {
        listeners.addAndGet(more);
    }

    void count(long moreKeys, long moreItems, long moreBytes) {
        heap.add(moreBytes);
        keys.addAndGet(moreKeys);
        items.addAndGet(moreItems);
    }

    void sentToFrontends(int changed) {
        sentToFrontends.add(changed);
    }

    /** Registers a local client's interest in keys with a prefix; an empty prefix matches all keys. */
    synchronized void want(byte[] prefix) {
        if (prefixes.merge(prefix, 1, Integer::sum) == 1) {
            notifySource();
        }
    }

    /** Reverts {@link #want}. */
    synchronized void unwant(byte[] prefix) {
        if (prefixes.computeIfPresent(prefix, (_, n) -> n == 1 ? null : n - 1) == null) {
            notifySource();
        }
    }

    private void notifySource() {
        boolean all = prefixes.containsKey(EVERYTHING)
                || prefixes.size() > SENT_PREFIXES_MAX
                || prefixes.keySet().stream().anyMatch(prefix -> prefix.length > SENT_PREFIX_BYTES_MAX);
        source.wanted(all ? List.of(EVERYTHING) : List.copyOf(prefixes.keySet()));
    }

    // -- changes ------------------------------------------------------------------------------------------------

    /**
     * Reports keys that changed in a group that this process leads. {@link #send} flushes the invalidations.
     *
     * @param origin the origin ID of the client that changed them, or 0 if no client is to be excluded
     */
    public void changed(List<byte[]> changed, long origin) {
        onEveryLoop(table -> table.changed(changed, origin, Long.MAX_VALUE, true));
    }

    /** Reports that all keys of a group that this process leads have changed. */
    public void allChanged() {
        onEveryLoop(table -> table.allChanged(true));
    }

    /**
     * Called when this process gains or loses the leadership of a group. Invalidations from the previous leader may
     * have been lost, and those of the next leader are missed by processes that have no link to it.
     */
    public void leaderChanged() {
        onEveryLoop(table -> {
            table.mayHaveMissed(true);
            table.send();
        });
    }

    /**
     * Reports keys that changed in a group that another process leads.
     *
     * @param sinceNanos a lower bound on the time of the changes
     */
    public void received(List<byte[]> changed, long origin, long sinceNanos) {
        onEveryLoop(table -> {
            table.changed(changed, origin, sinceNanos, false);
            table.send();
        });
    }

    /** Reports that changes in other processes may have been missed. */
    public void mayHaveMissed() {
        onEveryLoop(table -> {
            table.mayHaveMissed(false);
            table.send();
        });
    }

    /** Flushes the reported invalidations. Those for the caller's event loop are sent before this returns. */
    public void send() {
        onEveryLoop(LoopTable::send);
    }

    private void onEveryLoop(Consumer<LoopTable> action) {
        loops.forEach((loop, table) -> {
            if (loop.inEventLoop()) {
                action.accept(table);
            } else {
                loop.execute(() -> action.accept(table));
            }
        });
    }

    // -- statistics ---------------------------------------------------------------------------------------------

    /** The number of local clients with tracking enabled. */
    public int clients() {
        return clients.get();
    }

    /** The number of keys that local clients have read and that have not been invalidated since. */
    public long keys() {
        return keys.get();
    }

    /** Like {@link #keys}, but counted once per client. */
    public long items() {
        return items.get();
    }

    /** Prefixes of clients that use BCAST. */
    public long prefixes() {
        long sum = 0;
        for (LoopTable table : loops.values()) {
            sum += table.prefixes();
        }
        return sum;
    }

    /** The number of changed keys sent to other processes since startup. */
    public long sentToFrontends() {
        return sentToFrontends.sum();
    }
}
