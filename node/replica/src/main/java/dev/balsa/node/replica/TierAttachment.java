package dev.balsa.node.replica;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.TierPolicy;
import dev.balsa.node.engine.TierSweep;
import dev.balsa.node.engine.rdb.RdbCodec;
import dev.balsa.node.replica.DiskTier.Pressure;
import java.lang.annotation.Retention;

/**
 * Connects one keyspace to the node's disk tier, and moves its values where the background work cannot: while it is
 * loaded, and within a long command. Owned by the thread that owns the keyspace.
 */
final class TierAttachment implements TierPolicy {
    /** After a complete round, the next one waits until the memory has grown by one in this many bytes. */
    private static final int GROWTH_SHARE = 16;

    private final GroupContext group;
    private final DiskTier tier;
    private final Keyspace keyspace;
    private boolean loading;
    private long reportedBytes;
    private long restsUntilBytes;

    private TierAttachment(GroupContext group, DiskTier tier, Keyspace keyspace) {
        this.group = group;
        this.tier = tier;
        this.keyspace = keyspace;
    }

    /** Attaches a keyspace if the node has a tier. */
    static void attach(GroupContext group, Keyspace keyspace) {
        attachForLoad(group, keyspace).run();
    }

    /** As {@link #attach}. The caller must run the result when the load has ended. */
    static Runnable attachForLoad(GroupContext group, Keyspace keyspace) {
        DiskTier tier = group.tier;
        if (tier == null) {
            return () -> {};
        }
        TierAttachment attachment = new TierAttachment(group, tier, keyspace);
        keyspace.tier().attach(tier.newStore(group::tierFailed), new RdbCodec(), attachment);
        attachment.loading = true;
        return () -> {
            attachment.loading = false;
            attachment.report(0);
        };
    }

    @Override
    public Retention retention() {
        return tier.retention();
    }

    @Override
    public void relieve() {
        if (!tier.isActive() || !loading && !group.environment.holdsTooMuch()) {
            return;
        }
        TierSweep sweep = keyspace.tier().sweep();
        long rounds = sweep.rounds();
        while (hasPressure() && keyspace.usedBytes() >= restsUntilBytes) {
            if (!tier.hasRoom()) {
                tier.awaitRoom();
                continue;
            }
            // The clock does not advance during a load, so that all of its keys are equally cold and move in their
            // order.
            sweep.spill(tier.placement(), keyspace.nowMillis());
            if (sweep.rounds() != rounds && (loading || sweep.isIdle())) {
                restsUntilBytes = keyspace.usedBytes() + keyspace.usedBytes() / GROWTH_SHARE;
            }
            rounds = sweep.rounds();
        }
    }

    private boolean hasPressure() {
        if (loading) {
            report(keyspace.usedBytes());
        }
        return tier.pressure() != Pressure.NONE;
    }

    private void report(long bytes) {
        tier.loading(bytes - reportedBytes);
        reportedBytes = bytes;
    }
}
