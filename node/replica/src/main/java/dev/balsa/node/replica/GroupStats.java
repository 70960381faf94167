package dev.balsa.node.replica;

import dev.balsa.node.engine.Database;
import dev.balsa.node.replica.keystats.HeapShare;
import dev.balsa.node.state.ReplicaState;
import java.util.ArrayList;
import java.util.List;

/**
 * What a group's loop tells other threads about its data. Immutable.
 *
 * @param keys by database
 * @param leavingBytes those of usedBytes that nobody needs any more and that will be given back
 * @param heapBytes what its tables count for in their {@link HeapShare}
 * @param appliedWrites commands of the log that have changed something since the process began
 * @param freedLater objects that UNLINK and FLUSHALL ASYNC have left to be freed later
 * @param hits lookups of reads that found their key
 * @param failures commands that failed for a fault in their code
 * @param slotsVersion how often the group's slots have changed
 */
public record GroupStats(
        List<Keys> keys,
        long usedBytes,
        long leavingBytes,
        long heapBytes,
        long logMillis,
        long appliedWrites,
        long expiredKeys,
        long evictedKeys,
        long freedLater,
        long hits,
        long misses,
        long failures,
        Scripts scripts,
        int slotsVersion) {
    /**
     * Keys of one database.
     *
     * @param withExpiry those that expire
     * @param withFieldExpiry hashes of which fields expire
     */
    public record Keys(long count, long withExpiry, long withFieldExpiry) {
        private static final Keys NONE = new Keys(0, 0, 0);
    }

    public Keys keys(int database) {
        return database < keys.size() ? keys.get(database) : Keys.NONE;
    }

    /** Keys of all databases. */
    public long keyCount() {
        long count = 0;
        for (Keys database : keys) {
            count += database.count();
        }
        return count;
    }

    /**
     * Scripts and functions.
     *
     * @param bytes of their texts, about
     */
    public record Scripts(long cached, long libraries, long functions, long bytes) {}

    static GroupStats of(EntryRunner runner) {
        ReplicaState state = runner.state();
        List<Keys> keys = new ArrayList<>(state.keyspace().databases());
        for (int i = 0; i < state.keyspace().databases(); i++) {
            Database database = state.keyspace().database(i);
            keys.add(new Keys(database.size(), database.sizeWithExpiry(), database.sizeWithFieldExpiry()));
        }
        return new GroupStats(
                keys,
                state.usedBytes(),
                state.keyspace().leavingBytes(),
                HeapShare.neededBy(state.keyspace()),
                runner.logMillis(),
                runner.appliedWrites(),
                runner.removals().expiredKeys(),
                runner.removals().evictedKeys(),
                runner.removals().freedLater(),
                runner.hits(),
                runner.misses(),
                runner.removals().failures(),
                new Scripts(state.scripts().size(), state.scripts().libraries().size(), runner.functions(),
                        state.scripts().bytes() + state.keyspace().libraries().bytes()),
                state.slots().version());
    }
}
