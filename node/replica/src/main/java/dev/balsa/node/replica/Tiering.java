package dev.balsa.node.replica;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.TierSweep;
import dev.balsa.node.engine.TierSweep.Placement;
import dev.balsa.node.replica.DiskTier.Pressure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Decides when the values of a replica move to the disk tier and back. Owned by the group's loop. */
final class Tiering implements BackgroundWork {
    private static final long ROOM_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** After a round that has found little, the sweep rests this long, and this many times as long as the round took. */
    private static final long REST_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int REST_FACTOR = 8;

    /** The rest of a sweep that has found the memory full of data that cannot move, unless the data changes. */
    private static final long UNCHANGED_REST_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** With the placements for tests, this covers a small keyspace after each entry. */
    private static final int STEPS_AFTER_ENTRY = 32;

    private final GroupContext group;
    private final DiskTier tier;
    private final Warming warming;
    private Runnable onSpill = () -> {};

    private long roundNanos;
    private long restsUntilNanos;
    private long restChangeCount;
    private boolean rests;
    private boolean timed;
    private boolean hadPressure;

    /** Whether the placement {@link Placement#ALL} may find resident values. */
    private boolean unswept = true;

    /** Read by other threads. */
    private volatile boolean exhausted;

    Tiering(GroupContext group, DiskTier tier) {
        this.group = group;
        this.tier = tier;
        warming = new Warming(group);
    }

    void onSpill(Runnable listener) {
        onSpill = listener;
    }

    Warming warming() {
        return warming;
    }

    /** Returns whether the memory of the replica is full of data that cannot move. Thread-safe. */
    boolean isExhausted() {
        return exhausted;
    }

    /** Returns whether memory is being freed at present. */
    boolean isMoving() {
        return !isResting() && !tier.isStalled();
    }

    private Keyspace keyspace() {
        return group.runner.keyspace();
    }

    private TierSweep sweep() {
        return keyspace().tier().sweep();
    }

    @Override
    public boolean hasWork() {
        if (!tier.isActive()) {
            return false;
        }
        boolean wanted = spills() || recalls();
        if (!wanted || isResting()) {
            return false;
        }
        if (!tier.hasRoom()) {
            wakeAfter(ROOM_POLL_NANOS);
        }
        return tier.hasRoom();
    }

    private boolean spills() {
        boolean pressure = tier.pressure() != Pressure.NONE;
        if (hadPressure && !pressure) {
            sweep().reset();
            exhausted = false;
            rests = false;
        }
        hadPressure = pressure;
        return pressure || unswept && tier.placement() == Placement.ALL;
    }

    private boolean recalls() {
        return tier.recalls() && !keyspace().tier().isEmpty() && warming.isIdle();
    }

    private boolean isResting() {
        if (rests) {
            boolean futile = exhausted && restChangeCount == keyspace().changeCount();
            long left = restsUntilNanos + (futile ? UNCHANGED_REST_NANOS : 0) - group.runner.nanos();
            rests = left > 0;
            if (rests && !futile) {
                wakeAfter(left);
            }
        }
        return rests;
    }

    private void wakeAfter(long nanos) {
        if (!timed) {
            timed = true;
            var _ = group.loop.schedule(
                    () -> {
                        timed = false;
                        group.background.wake();
                    },
                    nanos,
                    TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void step() {
        long rounds = sweep().rounds();
        long began = group.runner.nanos();
        boolean spills = spills();
        if (spills) {
            spill();
        } else {
            recall();
        }
        long now = group.runner.nanos();
        roundNanos += now - began;
        if (sweep().rounds() != rounds) {
            unswept &= !sweep().isIdle();
            rests = !spills || sweep().isIdle() || sweep().isExhausted();
            restsUntilNanos = now + Math.max(REST_MIN_NANOS, REST_FACTOR * roundNanos);
            restChangeCount = keyspace().changeCount();
            roundNanos = 0;
        }
        if (exhausted != (hadPressure && sweep().isExhausted())) {
            exhausted = !exhausted;
        }
        onSpill.run();
    }

    private void spill() {
        sweep().spill(tier.placement(), group.environment.wallMillis().getAsLong());
    }

    private void recall() {
        List<KeyName> cold = new ArrayList<>();
        sweep().findCold((database, key) -> cold.add(new KeyName(database, key)));
        warming.load(cold);
    }

    /** Called after each entry, and when the state has been replaced. */
    void changed() {
        if (!tier.isActive() || tier.placement() == Placement.COLDEST) {
            return;
        }
        unswept = true;
        if (group.applied.isBehind()) {
            // The next entries would load the same values again.
            return;
        }
        long rounds = sweep().rounds();
        for (int i = 0; i < STEPS_AFTER_ENTRY && sweep().rounds() == rounds && tier.hasRoom(); i++) {
            spill();
        }
    }
}
