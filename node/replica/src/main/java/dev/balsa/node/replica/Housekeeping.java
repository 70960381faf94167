package dev.balsa.node.replica;

import dev.balsa.node.engine.Expiry;
import dev.balsa.node.replica.BackgroundWork.Priority;

/** Decides when a replica expires keys, frees and compacts memory, and builds indexes. Owned by the group's loop. */
final class Housekeeping {
    /** The keys that expire in one step of an entry, or after an access. */
    static final int SLICE = 512;
    /** The keys or blobs of one background step: about 50 microseconds. */
    private static final int STEP = 64;

    private final GroupContext group;
    private final EntryRunner runner;
    private final ProposalQueue proposals;
    private final Eviction eviction;
    private final HousekeepingTimer timer;
    private final Indexing indexing;
    private Runnable onChange = () -> {};
    private Expiry expiry = Expiry.AT_ONCE;
    private boolean met;

    Housekeeping(GroupContext group, ProposalQueue proposals, Eviction eviction) {
        this.group = group;
        this.runner = group.runner;
        this.proposals = proposals;
        this.eviction = eviction;
        this.timer = new HousekeepingTimer(group.loop, () -> group.scripts.isRunning() ? 0 : onTimer());
        indexing = new Indexing(group);
        WorkScheduler background = group.background;
        background.onSlice(timer::changed);
        background.add(BackgroundWork.of(() -> hasExpiredKeys() && mayDelete(), this::removeExpiredKeys));
        background.add(indexing);
        GraphFile graphs = group.environment.graphFile(group.name);
        if (graphs != null) {
            background.add(new GraphCache(group, graphs));
        }
        background.add(BackgroundWork.of(
                () -> runner.keyspace().hasGarbage() && mayDelete(),
                () -> runner.keyspace().reclaim(STEP)));
        background.add(BackgroundWork.of(
                () -> runner.keyspace().compaction().hasWork(),
                () -> runner.keyspace().compaction().step(STEP),
                // Growing values leave holes all the time, and most of those pages empty by themselves.
                () -> runner.keyspace().compaction().isUrgent() ? Priority.NORMAL : Priority.LOW));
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
        long next = group.leads() && isActive() ? runner.keyspace().nextExpiryMillis() : HousekeepingTimer.NEVER;
        long millis = next == HousekeepingTimer.NEVER ? next : Math.max(0, next - group.clock.nowMillis());
        return Math.min(millis, indexing.onTimer());
    }

    /** Advances the log time if a key has expired by the clock. */
    void tickIfDue() {
        if (group.leads() && isActive() && runner.keyspace().nextExpiryMillis() <= group.clock.nowMillis()) {
            proposals.tick();
        }
        group.background.wake();
    }

    /** Returns whether active expiry is on. It is off during a migration, where the source deletes the keys. */
    boolean isActive() {
        return expiry == Expiry.AT_ONCE && !runner.state().source().isFollowed();
    }

    void expiry(Expiry when) {
        timer.changed();
        expiry = when;
        group.background.wake();
    }

    /** Called after a read, which may have found an expired key. */
    void hasRead() {
        if (expiry == Expiry.WHEN_MET) {
            group.background.wake();
        }
    }

    /** Removing cold values could outrun the disk. The node wakes the scheduler regularly while it has a tier. */
    private boolean mayDelete() {
        return group.tier == null || group.tier.hasRoomForDeletions();
    }

    private boolean hasExpiredKeys() {
        met |= expiry == Expiry.WHEN_MET
                && !runner.state().source().isFollowed()
                && runner.keyspace().sawExpired();
        return (isActive() || met) && runner.keyspace().nextExpiryMillis() <= runner.logMillis();
    }

    private void removeExpiredKeys() {
        runner.keyspace().removeDue(met ? SLICE : STEP); // This may also remove other expired keys.
        met = false;
    }

    void close() {
        group.background.close();
        timer.close();
    }
}
