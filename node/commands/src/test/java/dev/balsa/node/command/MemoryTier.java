package dev.balsa.node.command;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.TierPolicy;
import dev.balsa.node.engine.TierSweep;
import dev.balsa.node.engine.TierSweep.Placement;
import dev.balsa.node.engine.rdb.RdbCodec;
import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.node.engine.tier.RecordStore;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A disk tier on the heap, whose values move on request. */
public final class MemoryTier implements RecordStore, TierPolicy {
    /** {@code -Dbalsa.placement=all} or {@code random} gives every test server a tier with that placement. */
    public static final @Nullable String PLACEMENT = System.getProperty("balsa.placement");

    private static final int STEPS_MAX = 64;

    public final Map<RecordId, byte[]> records = new ConcurrentHashMap<>();
    public final AtomicLong reads = new AtomicLong();
    public final List<IOException> failures = new ArrayList<>();
    private final Keyspace keyspace;
    private final Placement placement;
    private final Random random = new Random(1);
    private @Nullable Retention retention;
    private long writes;
    private long peakBytes;
    private boolean paused;

    public MemoryTier(Keyspace keyspace, Placement placement) {
        this.keyspace = keyspace;
        this.placement = placement;
        retention = placement == Placement.RANDOM ? null : Retention.NONE;
        keyspace.tier().attach(this, new RdbCodec(), this);
    }

    static @Nullable Placement requested() {
        return PLACEMENT == null ? null : Placement.valueOf(PLACEMENT.toUpperCase(Locale.ROOT));
    }

    /** Called after each command. */
    public void afterCommand() {
        keyspace.tier().settle(0);
        if (!paused) {
            sweep();
        }
    }

    /** Stops the sweep after each command. */
    public void pause() {
        paused = true;
    }

    /** Returns the most memory that the keyspace had at a read or a write of a record. */
    public long peakBytes() {
        return peakBytes;
    }

    public void resetPeak() {
        peakBytes = 0;
    }

    /** Sweeps the keys once, or a few thousand of them. */
    public void sweep() {
        sweep(STEPS_MAX);
    }

    public void sweep(int stepsMax) {
        TierSweep sweep = keyspace.tier().sweep();
        long rounds = sweep.rounds();
        for (int i = 0; i < stepsMax && sweep.rounds() == rounds; i++) {
            sweep.spill(placement, keyspace.nowMillis());
        }
    }

    public long writes() {
        return writes;
    }

    public void retention(Retention rule) {
        retention = rule;
    }

    @Override
    public Retention retention() {
        return retention == null ? Retention.values()[random.nextInt(Retention.values().length)] : retention;
    }

    @Override
    public void relieve() {
        sweep(Integer.MAX_VALUE);
    }

    @Override
    public void put(RecordId id, byte[] record) {
        writes++;
        peakBytes = Math.max(peakBytes, keyspace.usedBytes());
        if (records.put(id, record) != null) {
            throw new AssertionError("written twice: " + id);
        }
    }

    @Override
    public void delete(RecordId id) {
        if (records.remove(id) == null) {
            throw new AssertionError("deleted twice: " + id);
        }
    }

    @Override
    public byte @Nullable [] get(RecordId id) {
        reads.incrementAndGet();
        peakBytes = Math.max(peakBytes, keyspace.slabs().usedBytes());
        return records.get(id);
    }

    @Override
    public void failed(IOException cause) {
        failures.add(cause);
    }

    @Override
    public void close() {
        records.clear();
    }
}
