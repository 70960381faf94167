package dev.balsa.node.engine;

import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.Parted;
import dev.balsa.node.engine.value.SplitMix64;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/*
 * The problem: find the values that are least likely to be used, without keeping the keys ordered by their use.
 *
 * A hand circles over the keys, as in the CLOCK algorithm, and moves the values that belong to the coldest quarter of
 * those that it has seen last. Neighbors in the order of hashes are a random sample, so that quarter approximates the
 * coldest quarter of all. The order of the hand is also the order of the records, so the store receives sorted runs.
 *
 * A list or a stream that is too large to move as a whole moves its inner parts. It does so regardless of its use if it
 * takes a large share of the memory, because an active queue with a long backlog is never idle.
 */
/** Chooses the values that move to the disk tier, and finds those that are there. Owned by the engine thread. */
public final class TierSweep {
    /** The choice of values. No reply depends on it. */
    public enum Placement {
        /** The least used values, by the statistics of the eviction policy. */
        COLDEST,
        /** Half of the values that can move, however small. For tests. */
        RANDOM,
        /** Every value that can move, however small. For tests. */
        ALL
    }

    /** A smaller value would save little more than its stub takes. */
    private static final int VALUE_MIN_BYTES = 64;

    /** The bytes that move in one step: about 100 microseconds of work. */
    private static final int STEP_BYTES = 128 << 10;

    private static final int SAMPLES = 128;
    private static final int SAMPLES_PER_UPDATE = 16;

    /** One in this many bytes is a large share of the memory. */
    private static final int LARGE_SHARE = 32;

    private final Keyspace keyspace;
    private final Tier tier;
    private final SweepHand hand;
    private final SplitMix64 random = new SplitMix64(0);

    private final long[] samples = new long[SAMPLES];
    private long sampled;
    private long threshold;
    private long attempts;

    /** The value whose parts are moving. */
    private @Nullable Unfinished unfinished;

    // A value that has no key yet, and the position from which its parts are resident.
    private @Nullable Parted building;
    private long buildingPosition;
    private long buildingParts;

    // The current round.
    private long movableBytes;
    private long moves;

    private long rounds;
    private boolean exhausted;
    private boolean idle;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Unfinished(Database database, byte[] key, long position, boolean recalls) {}

    TierSweep(Keyspace keyspace, Tier tier) {
        this.keyspace = keyspace;
        this.tier = tier;
        hand = new SweepHand(keyspace);
    }

    /** The number of completed rounds. */
    public long rounds() {
        return rounds;
    }

    /** Returns whether the memory is full of data that cannot move, as far as the last round has found. */
    public boolean isExhausted() {
        return exhausted && !hasFoundEnough();
    }

    /** Returns whether nothing has moved since the start of the last round, as when a view needs all values. */
    public boolean isIdle() {
        return idle && moves == 0;
    }

    /** Discards what the last round has found, because the data may be different by now. */
    public void reset() {
        exhausted = false;
        idle = false;
        // The keys behind the hand were seen at another time, so this round cannot show exhaustion.
        movableBytes = Long.MAX_VALUE / 2;
    }

    private boolean hasFoundEnough() {
        return movableBytes > keyspace.slabs().usedBytes() / LARGE_SHARE;
    }

    private void endRound() {
        exhausted = !hasFoundEnough();
        idle = moves == 0;
        // The samples may be those of colder values, which have all moved.
        sampled = idle ? 0 : sampled;
        movableBytes = 0;
        moves = 0;
        rounds++;
    }

    void alsoSpill(@Nullable Parted value) {
        if (value != null && value.coldParts() == 0) {
            buildingPosition = 0;
            buildingParts = 0;
        }
        building = value;
    }

    // -- moving to disk -----------------------------------------------------------------------------------------

    /**
     * Visits some keys, and moves some values. This invalidates references, like any change to the keyspace.
     *
     * @param nowMillis the clock that reads use
     */
    public void spill(Placement placement, long nowMillis) {
        keyspace.space().coldParts().caches(placement == Placement.COLDEST);
        if (building != null && building.parts() > buildingParts) {
            spillBuilding(building, placement);
        } else if (unfinished != null) {
            moveParts(unfinished);
        } else if (hand.nextBatch()) {
            spillBatch(placement, nowMillis);
        } else {
            endRound();
        }
    }

    private void spillBuilding(Parted value, Placement placement) {
        long before = value.coldParts();
        long next =
                movesByParts((LargeValue) value, placement) ? value.spill(buildingPosition, STEP_BYTES) : Parted.END;
        moves += value.coldParts() - before;
        if (next == Parted.END) {
            buildingParts = value.parts();
        } else {
            buildingPosition = next;
        }
    }

    private void spillBatch(Placement placement, long nowMillis) {
        Database database = hand.database();
        long budget = STEP_BYTES;
        for (int i = 0; i < hand.size(); i++) {
            long ref = hand.ref(i);
            if (hand.isCold(i)) {
                continue;
            }
            if (database.isLarge(ref) && movesByParts(database.large(ref), placement)) {
                offerParts(database, ref, placement, nowMillis);
            } else if (tier.isMovable(database, ref)) {
                budget -= offer(database, hand.slot(i), ref, placement, nowMillis);
            }
            if (budget <= 0 || unfinished != null) {
                hand.stopAfter(i);
                return;
            }
        }
    }

    private static boolean movesByParts(LargeValue value, Placement placement) {
        return value instanceof Parted parted
                && (parted.coldParts() > 0
                        || value.memoryBytes() > Tier.LARGE_MAX_BYTES
                        || placement != Placement.COLDEST && parted.parts() > 2);
    }

    /** Returns the work done, in bytes. */
    private long offer(Database database, int slot, long ref, Placement placement, long nowMillis) {
        boolean large = database.isLarge(ref);
        long bytes = large ? database.large(ref).memoryBytes() : database.valueLength(ref);
        if (placement == Placement.COLDEST && bytes < VALUE_MIN_BYTES) {
            return 0;
        }
        movableBytes += bytes;
        long before = attempts;
        keyspace.savepoint().moving(ref, () -> {
            boolean pays = placement != Placement.COLDEST || tier.freesMemory(database, slot, ref);
            if (pays && isChosen(database, ref, placement, nowMillis)) {
                attempts++;
                moves += tier.spill(database, ref) ? 1 : 0;
            }
        });
        return attempts == before ? 0 : large ? 4 * bytes : bytes;
    }

    private void offerParts(Database database, long ref, Placement placement, long nowMillis) {
        LargeValue value = database.large(ref);
        Parted parted = (Parted) value;
        long inner = parted.parts() - parted.coldParts() - 2;
        if (inner <= 0) {
            return;
        }
        long bytes = value.memoryBytes() / parted.parts() * inner;
        if (bytes > keyspace.slabs().usedBytes() / LARGE_SHARE || isChosen(database, ref, placement, nowMillis)) {
            unfinished = new Unfinished(database, database.key(ref), 0, false);
        }
        // Otherwise the attempt shows how much can move.
        if (unfinished == null || keyspace.space().isViewOpen() || value.isHeld()) {
            movableBytes += bytes;
        }
    }

    private boolean isChosen(Database database, long ref, Placement placement, long nowMillis) {
        if (placement != Placement.COLDEST) {
            return placement == Placement.ALL || random.next() < 0;
        }
        AccessClock clock = keyspace.accessClock();
        AccessPolicy policy = database.accessPolicy();
        long coldness = policy == AccessPolicy.FREQUENCY
                ? 255 - clock.frequency(policy, database.accessClock(ref), nowMillis)
                : clock.idleSeconds(policy, database.accessClock(ref), nowMillis);
        samples[(int) (sampled++ % SAMPLES)] = coldness;
        if (sampled % SAMPLES_PER_UPDATE == 0 || sampled < SAMPLES_PER_UPDATE) {
            long[] sorted = Arrays.copyOf(samples, (int) Math.min(sampled, SAMPLES));
            Arrays.sort(sorted);
            // A few values that are much colder than the rest move first.
            threshold = Math.max(sorted[sorted.length * 3 / 4], sorted[sorted.length * 31 / 32] / 2);
        }
        return coldness >= threshold;
    }

    private void moveParts(Unfinished moving) {
        unfinished = null;
        Database database = moving.database;
        long ref = database.locate(moving.key, 0, moving.key.length);
        if (ref == Keyspace.MISSING || !database.isLarge(ref) || !(database.large(ref) instanceof Parted)) {
            return;
        }
        keyspace.savepoint().moving(ref, () -> moveParts(moving, ref));
    }

    private void moveParts(Unfinished moving, long ref) {
        Database database = moving.database;
        LargeValue value = keyspace.large().forWrite(database.at(ref));
        Parted parted = (Parted) value;
        long before = value.coldBytes();
        long next =
                moving.recalls ? parted.recall(moving.position, STEP_BYTES) : parted.spill(moving.position, STEP_BYTES);
        if (value.coldBytes() > before) {
            moves++;
            movableBytes += value.coldBytes() - before;
        }
        unfinished = next == Parted.END ? null : new Unfinished(database, moving.key, next, moving.recalls);
    }

    // -- moving to memory ---------------------------------------------------------------------------------------

    /**
     * Visits some keys. Moves parts of lists and streams to memory, and reports whole values for {@link Tier#recall}.
     */
    public void findCold(BiConsumer<Integer, byte[]> keys) {
        if (unfinished != null) {
            moveParts(new Unfinished(unfinished.database, unfinished.key, unfinished.position, true));
        } else if (!hand.nextBatch()) {
            rounds++;
        } else {
            Database database = hand.database();
            for (int i = 0; i < hand.size() && unfinished == null; i++) {
                long ref = hand.ref(i);
                if (hand.isCold(i)) {
                    keys.accept(database.index, database.key(ref));
                } else if (database.isLarge(ref) && database.large(ref).coldBytes() > 0) {
                    unfinished = new Unfinished(database, database.key(ref), 0, true);
                    hand.stopAfter(i);
                }
            }
        }
    }
}
