package dev.balsa.node.replica;

import dev.balsa.node.engine.Database;
import dev.balsa.node.state.ReplicaState;
import java.util.ArrayList;
import java.util.List;

/**
 * Statistics of a group's data, published by its loop to other threads. Immutable.
 *
 * @param keys the key counts, by database
 * @param leavingBytes the part of usedBytes that is garbage and will be freed
 * @param snapshotListBytes the key list of an open snapshot, which is not part of usedBytes
 * @param fragmentationBytes the unused space in the pages that hold data
 * @param compacting whether a pass of compaction is in progress
 * @param movedBlobs the blobs that compaction has moved
 * @param heapBytes the metadata of values on the heap
 * @param appliedWrites logged commands that have changed data since the process started
 * @param freedLater objects that UNLINK and FLUSHALL ASYNC have queued for lazy freeing
 * @param hits key lookups by reads that found the key
 * @param failures commands that failed with an internal error
 * @param indexes the number of search indexes that are defined
 * @param indexingPaused whether the indexes lack the memory to follow the keys
 * @param slotsVersion the number of changes to the group's slots
 * @param followsSource whether a migration from another server makes the group read-only
 * @param skippedCommands the positions of the logged commands that the replica has not executed
 */
public record GroupStats(
        List<Keys> keys,
        long usedBytes,
        long leavingBytes,
        long snapshotListBytes,
        long fragmentationBytes,
        boolean compacting,
        long movedBlobs,
        long heapBytes,
        long logMillis,
        long appliedWrites,
        long expiredKeys,
        long expiredFields,
        long evictedKeys,
        long freedLater,
        long hits,
        long misses,
        long failures,
        long watchedKeys,
        Scripts scripts,
        int indexes,
        boolean indexingPaused,
        int slotsVersion,
        boolean followsSource,
        List<String> skippedCommands,
        Tier tier) {

    /**
     * The data in the disk tier.
     *
     * @param bytes the memory that it would take
     */
    public record Tier(long bytes, long keys, long parts) {}

    /**
     * The figures of one database.
     *
     * @param withExpiry keys with an expiry time
     * @param withFieldExpiry hashes with expiring fields
     * @param meanExpiryMillis an estimate of the mean expiry time of the keys that have one
     * @param refusedWrites the writes that this replica has refused for lack of memory
     */
    public record Keys(
            long count,
            long withExpiry,
            long withFieldExpiry,
            long meanExpiryMillis,
            long bytes,
            long evicted,
            long refusedWrites) {
        public static final Keys NONE = new Keys(0, 0, 0, 0, 0, 0, 0);

        /** Combines the counts of two groups. */
        public Keys plus(Keys other) {
            long expiring = withExpiry + other.withExpiry;
            double sum = (double) withExpiry * (double) meanExpiryMillis
                    + (double) other.withExpiry * (double) other.meanExpiryMillis;
            return new Keys(
                    count + other.count,
                    expiring,
                    withFieldExpiry + other.withFieldExpiry,
                    expiring == 0 ? 0 : Math.round(sum / (double) expiring),
                    bytes + other.bytes,
                    evicted + other.evicted,
                    refusedWrites + other.refusedWrites);
        }

        /** Returns an estimate of the mean TTL of the keys that have one. */
        public long meanTtlMillis(long nowMillis) {
            return withExpiry == 0 ? 0 : Math.max(0, meanExpiryMillis - nowMillis);
        }
    }

    public Keys keys(int database) {
        return database < keys.size() ? keys.get(database) : Keys.NONE;
    }

    public long keyCount() {
        long count = 0;
        for (Keys database : keys) {
            count += database.count();
        }
        return count;
    }

    /**
     * Statistics of scripts and functions.
     *
     * @param bytes the approximate size of their source code
     */
    public record Scripts(long cached, long libraries, long functions, long bytes, long evicted) {}

    static GroupStats of(EntryRunner runner) {
        ReplicaState state = runner.state();
        List<Keys> keys = new ArrayList<>(state.keyspace().databases());
        for (int i = 0; i < state.keyspace().databases(); i++) {
            Database database = state.keyspace().database(i);
            keys.add(new Keys(
                    database.size(),
                    database.sizeWithExpiry(),
                    database.sizeWithFieldExpiry(),
                    database.meanExpiryMillis(),
                    database.usedBytes(),
                    runner.removals().evictedKeys(i),
                    runner.refusedWrites.of(i)));
        }
        return new GroupStats(
                keys,
                state.usedBytes(),
                state.keyspace().leavingBytes(),
                state.keyspace().snapshotListBytes(),
                state.keyspace().fragmentationBytes(),
                state.keyspace().compaction().isRunning(),
                state.keyspace().compaction().movedBlobs(),
                state.heapBytes(),
                runner.logMillis(),
                runner.appliedWrites(),
                runner.removals().expiredKeys(),
                runner.removals().expiredFields(),
                runner.removals().evictedKeys(),
                runner.removals().freedLater(),
                runner.hits(),
                runner.misses(),
                runner.removals().failures(),
                state.marks().size(),
                new Scripts(
                        state.scripts().size(),
                        state.scripts().libraries().size(),
                        runner.functions(),
                        state.scripts().bytes() + state.keyspace().libraries().bytes(),
                        state.scripts().evicted()),
                state.indexes().catalog().indexes().size(),
                state.indexes().lacksMemory(),
                state.slots().version(),
                state.source().isFollowed(),
                state.skippedCommands().list(),
                new Tier(
                        state.keyspace().coldBytes(),
                        state.keyspace().tier().coldKeys(),
                        state.keyspace().tier().coldParts()));
    }
}
