package dev.balsa.node.replica;

import dev.balsa.node.engine.Expiry;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Removes what is dead and gives back what was freed, in slices between the turns of the group's loop, which owns it.
 */
final class Housekeeping {
    /** Keys and blobs freed in one slice: well under a millisecond. */
    private static final int SLICE = 512;

    private final EventLoop loop;
    private final EntryRunner runner;
    private final HousekeepingTimer pulse;
    private final BooleanSupplier paused;
    private final Runnable work = this::work;
    private boolean scheduled;
    private Expiry expiry = Expiry.AT_ONCE;
    private boolean met;
    private boolean closed;

    /** @param paused whether there is to be none now; a later call of {@link #schedule} follows */
    Housekeeping(EventLoop loop, EntryRunner runner, HousekeepingTimer pulse, BooleanSupplier paused) {
        this.paused = paused;
        this.loop = loop;
        this.runner = runner;
        this.pulse = pulse;
    }

    /** Whether dead keys are removed without being touched: not while a server is followed that deletes them. */
    boolean isActive() {
        return expiry == Expiry.AT_ONCE && !runner.state().source().isFollowed();
    }

    void expiry(Expiry when) {
        expiry = when;
        schedule(false);
    }

    /** A read has run, which may have met a dead key. */
    void hasRead() {
        if (expiry == Expiry.WHEN_MET) {
            schedule(false);
        }
    }

    private boolean mayRemove() {
        met |= expiry == Expiry.WHEN_MET && !runner.state().source().isFollowed() && runner.keyspace().sawExpired();
        return isActive() || met;
    }

    /** @param garbage whether something is to be given back */
    void schedule(boolean garbage) {
        if (!scheduled && (garbage || mayRemove() && runner.keyspace().nextExpiryMillis() <= runner.logMillis())) {
            scheduled = true;
            // Not execute: a task that puts itself in again keeps the loop from its sockets, in Netty for up to a
            // second.
            var _ = loop.schedule(work, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void work() {
        scheduled = false;
        if (!closed && !paused.getAsBoolean()) {
            pulse.changed();
            runner.keyspace().time(runner.logMillis(), runner.logMillis());
            if (mayRemove()) {
                runner.keyspace().removeDue(SLICE); // Others that are dead may go with the one that was met.
                met = false;
            }
            schedule(runner.keyspace().reclaim(SLICE));
        }
    }

    void close() {
        closed = true;
    }
}
