package dev.balsa.node.replica;

import dev.balsa.node.engine.Expiry;
import dev.balsa.node.search.Indexes;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires keys, reclaims and compacts memory and builds indexes, in slices between iterations of the group's loop,
 * which owns the instance.
 */
final class Housekeeping {
    private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);

    /** Keys and blobs freed in one slice: well under a millisecond. */
    static final int SLICE = 512;
    private static final long INDEXING_NANOS = 1_000_000;
    private static final long ABANDONED_CHECK_MILLIS = 5_000;

    private final GroupContext group;
    private final EntryRunner runner;
    private final ProposalQueue proposals;
    private final Eviction eviction;
    private final HousekeepingTimer timer;
    private final Runnable work = this::work;
    private Runnable onChange = () -> {};
    private boolean scheduled;
    private Expiry expiry = Expiry.AT_ONCE;
    private boolean met;
    private boolean indexingPaused;
    private boolean closed;

    Housekeeping(GroupContext group, ProposalQueue proposals, Eviction eviction) {
        this.group = group;
        this.runner = group.runner;
        this.proposals = proposals;
        this.eviction = eviction;
        this.timer = new HousekeepingTimer(group.loop, () -> group.scripts.isRunning() ? 0 : onTimer());
        runner.onSearchPaused(() -> schedule(false));
    }

    /** Sets a listener that runs on the loop, at most ten times a second, after the statistics may have changed. */
    void onChange(Runnable listener) {
        onChange = listener;
    }

    void changed() {
        timer.changed();
    }

    /** Returns the milliseconds until the next run, which is when the next key expires at the latest. */
    private long onTimer() {
        tickIfDue();
        eviction.evictMore();
        onChange.run();
        logIndexingPause();
        long next = group.leads() && isActive() ? runner.keyspace().nextExpiryMillis() : HousekeepingTimer.NEVER;
        long millis = next == HousekeepingTimer.NEVER ? next : Math.max(0, next - group.clock.nowMillis());
        return runner.state().indexes().searches().dropAbandoned() ? Math.min(millis, ABANDONED_CHECK_MILLIS) : millis;
    }

    private void logIndexingPause() {
        boolean paused = runner.state().indexes().lacksMemory();
        if (paused && !indexingPaused) {
            LOG.warn("group {}: indexing has paused, because arena-max-bytes is nearly used up", group.name);
        }
        indexingPaused = paused;
    }

    /** Advances the log time if a key has expired by the clock. */
    void tickIfDue() {
        if (group.leads() && isActive() && runner.keyspace().nextExpiryMillis() <= group.clock.nowMillis()) {
            proposals.tick();
        }
        schedule(false);
    }

    /** Returns whether active expiry is on. It is off during a migration, where the source deletes the keys. */
    boolean isActive() {
        return expiry == Expiry.AT_ONCE && !runner.state().source().isFollowed();
    }

    void expiry(Expiry when) {
        timer.changed();
        expiry = when;
        schedule(false);
    }

    /** Called after a read, which may have found an expired key. */
    void hasRead() {
        if (expiry == Expiry.WHEN_MET) {
            schedule(false);
        }
    }

    private boolean mayRemove() {
        met |= expiry == Expiry.WHEN_MET && !runner.state().source().isFollowed() && runner.keyspace().sawExpired();
        return isActive() || met;
    }

    /** @param garbage whether there is memory to reclaim */
    void schedule(boolean garbage) {
        if (!scheduled && (garbage || runner.state().indexes().hasWork() || runner.keyspace().compaction().hasWork()
                || mayRemove() && runner.keyspace().nextExpiryMillis() <= runner.logMillis())) {
            scheduled = true;
            // Not execute(): a task that resubmits itself starves socket I/O, in Netty for up to a second.
            var _ = group.loop.schedule(work, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void work() {
        scheduled = false;
        if (!closed && !group.scripts.isRunning()) {
            timer.changed();
            runner.keyspace().time(runner.logMillis(), runner.logMillis());
            if (mayRemove()) {
                runner.keyspace().removeDue(SLICE); // This may also remove other expired keys.
                met = false;
            }
            maintainIndexes();
            runner.keyspace().compaction().step(SLICE);
            schedule(runner.keyspace().reclaim(SLICE));
        }
    }

    private void maintainIndexes() {
        Indexes indexes = runner.state().indexes();
        long began = runner.nanos();
        for (int i = 0; i < SLICE && indexes.hasWork() && runner.nanos() - began < INDEXING_NANOS; i++) {
            indexes.step();
        }
    }

    void close() {
        closed = true;
        timer.close();
    }
}
