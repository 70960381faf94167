package dev.balsa.chaos.simulation.raft;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What a replica has on disk. The term, the vote and snapshots are durable at once, and entries after a sync. */
final class RaftStorage {
    private final List<Entry> entries = new ArrayList<>();
    /** The entry before the first one of the log. */
    private Snapshot base = Snapshot.NONE;

    private Snapshot snapshot = Snapshot.NONE;
    private long synced;
    private long syncing;

    long term;
    String vote = "";
    /** A replica without data neither votes nor replicates until it has bootstrapped or a leader has admitted it. */
    boolean admitted;
    /** Whether a leader admitted this replica, which is thus no initial member. */
    boolean joinedLater;

    /**
     * @param data null for an entry of Raft's own
     * @param members the configuration from this entry on
     */
    record Entry(long term, @Nullable ByteBuffer data, List<String> members) {}

    /** @param directory null if the state is empty */
    record Snapshot(
            long index,
            long term,
            List<String> members,
            @Nullable Path directory) {
        static final Snapshot NONE = new Snapshot(0, 0, List.of(), null);
    }

    void bootstrap(List<String> members) {
        base = new Snapshot(0, 0, members, null);
        admitted = true;
    }

    long baseIndex() {
        return base.index;
    }

    long lastIndex() {
        return base.index + entries.size();
    }

    long syncedIndex() {
        return synced;
    }

    Snapshot snapshot() {
        return snapshot;
    }

    @Nullable
    Entry entry(long index) {
        return index <= base.index || index > lastIndex() ? null : entries.get((int) (index - base.index - 1));
    }

    /** Returns -1 if the log does not reach the index. */
    long termAt(long index) {
        Entry entry = entry(index);
        return entry != null ? entry.term : index == base.index ? base.term : -1;
    }

    /** Returns the entries after one index, up to another. */
    List<Entry> between(long after, long last) {
        return List.copyOf(entries.subList((int) (after - base.index), (int) (last - base.index)));
    }

    /** Returns the latest configuration, which is in force before it is committed. */
    List<String> members() {
        return entries.isEmpty() ? base.members : entries.getLast().members;
    }

    void append(Entry entry) {
        entries.add(entry);
    }

    void truncateAfter(long index) {
        entries.subList((int) (index - base.index), entries.size()).clear();
        synced = Math.min(synced, index);
        syncing = Math.min(syncing, index);
    }

    void beginSync() {
        syncing = lastIndex();
    }

    void endSync() {
        synced = Math.max(synced, syncing);
    }

    /** Keeps an arbitrary prefix of the entries that were not synced. */
    void recover(RandomGenerator random) {
        truncateAfter(random.nextLong(synced, lastIndex() + 1));
        synced = lastIndex();
    }

    /** Stores a snapshot. The log keeps the entries after it, if it contains the snapshot's last entry. */
    void compact(Snapshot newer) {
        if (newer.index > snapshot.index) {
            boolean continues = termAt(newer.index) == newer.term;
            entries.subList(0, continues ? (int) (newer.index - base.index) : entries.size())
                    .clear();
            snapshot = newer;
            base = newer;
            synced = continues ? Math.max(synced, newer.index) : newer.index;
            syncing = Math.min(syncing, lastIndex());
        }
    }
}
