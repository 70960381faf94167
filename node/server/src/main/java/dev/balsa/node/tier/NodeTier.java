package dev.balsa.node.tier;

import dev.balsa.node.engine.TierPolicy.Retention;
import dev.balsa.node.engine.TierSweep.Placement;
import dev.balsa.node.engine.tier.RecordStore;
import dev.balsa.node.replica.DiskTier;
import dev.balsa.node.replica.DiskTier.Pressure;
import dev.balsa.node.replica.GroupStats;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.tier.TierStatus.State;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/*
 *     0                             target       limit               maxmemory
 *     ├───────────────────────────────┼────────────┼─────────────────────┤
 *       loaded values stay              values move   writes wait          the buffers of the files
 *
 * The target is a sixteenth below the limit. While a snapshot is open, the values that it needs cannot be freed, and
 * writes wait only an eighth above the limit.
 *
 * The tier is full when the data, wherever it is, exceeds the target plus tier-max-bytes. Leaders then evict or refuse
 * writes. Values keep moving as long as the disk takes them, because a follower cannot refuse an entry.
 */
/** Compares the memory of a node with the limits of its disk tier. Thread-safe. */
public final class NodeTier implements DiskTier, AutoCloseable {
    private static final long BUFFERS_MIN_BYTES = 8 << 20;
    private static final long BUFFERS_MAX_BYTES = 2L << 30;
    private static final int BUFFERS_SHARE = 8;
    private static final int TARGET_SHARE = 16;
    private static final int SNAPSHOT_SHARE = 8;
    private static final long ROOM_WAIT_MILLIS = 10;

    private final ReplicaRegistry groups;
    private final Memory memory;
    private final Path directory;
    private final long reserveBytes;
    private final TierStorage storage;
    private final AtomicLong loadingBytes = new AtomicLong();
    private volatile long maxBytes;
    private volatile long bufferBytes;
    private volatile Placement placement = Placement.COLDEST;

    /** The memory of the node. */
    public interface Memory {
        /** Returns the limit of this node. */
        long limitBytes();

        /** Returns the limit of the nodes that have no lower one of their own. */
        long sharedLimitBytes();

        long usedBytes();

        /** Returns {@link #usedBytes} without the memory that is about to be freed. */
        long neededBytes();

        /** Returns whether the machine or the container has little memory left. */
        boolean isMachineFull();
    }

    /**
     * @param reserveBytes the disk space that the tier leaves free
     * @param onFailure stops the node
     */
    public NodeTier(
            ReplicaRegistry groups, Memory memory, Path directory, long reserveBytes, Consumer<Throwable> onFailure) {
        this.groups = groups;
        this.memory = memory;
        this.directory = directory;
        this.reserveBytes = reserveBytes;
        storage = new TierStorage(() -> {
            bufferBytes = Math.clamp(memory.limitBytes() / BUFFERS_SHARE, BUFFERS_MIN_BYTES, BUFFERS_MAX_BYTES);
            return new TierWriter.Setup(directory, NodeTier::openFiles, bufferBytes, reserveBytes, onFailure);
        });
    }

    private static RecordFiles openFiles(Path directory, long bufferBytes) throws IOException {
        return RocksRecords.open(directory, bufferBytes);
    }

    /** Deletes the files that a crash has left, even if the tier is now disabled. Called before it is enabled. */
    public void removeOldFiles() {
        TierDirectory.removeOldFiles(
                directory, reserveBytes, Thread.ofPlatform().daemon().name("balsa-tier-cleanup")::start);
    }

    /** Sets {@code tier-max-bytes}. */
    public void maxBytes(long bytes) {
        maxBytes = bytes;
        storage.enable(bytes > 0);
    }

    /** Sets {@code tier-placement}. */
    public void placement(String name) {
        placement = Placement.valueOf(name.toUpperCase(Locale.ROOT));
    }

    @Override
    public RecordStore newStore(Consumer<IOException> onFailure) {
        return storage.newStore(onFailure);
    }

    @Override
    public boolean isActive() {
        return storage.writer() != null;
    }

    // -- memory -----------------------------------------------------------------------------------------------------

    /** A tiny limit is not charged for all of the smallest buffers. */
    private long reservedBytes(long limitBytes) {
        return Math.min(bufferBytes, limitBytes / 4);
    }

    /** Returns the memory for data. A tier that is being drained leaves all of it to the values that return. */
    private long dataLimit(long limitBytes) {
        return maxBytes == 0 ? limitBytes + limitBytes / (TARGET_SHARE - 1) : limitBytes - reservedBytes(limitBytes);
    }

    private static long target(long dataLimit) {
        return dataLimit - dataLimit / TARGET_SHARE;
    }

    private long neededBytes() {
        return memory.neededBytes() + loadingBytes.get();
    }

    @Override
    public void loading(long moreBytes) {
        loadingBytes.addAndGet(moreBytes);
    }

    @Override
    public Pressure pressure() {
        if (!storage.isUsable()) {
            return Pressure.NONE;
        }
        long limit = dataLimit(memory.limitBytes());
        long needed = neededBytes();
        if (needed <= target(limit)) {
            // New values make room for the old ones that a snapshot retains, so that writes need not wait for its end.
            boolean retainsMuch = hasOpenView() && memory.usedBytes() > limit + limit / SNAPSHOT_SHARE;
            return retainsMuch ? Pressure.SPILL : Pressure.NONE;
        }
        boolean over = needed > limit && (needed > limit + limit / SNAPSHOT_SHARE || !hasOpenView());
        return over && !isExhausted() ? Pressure.DELAY : Pressure.SPILL;
    }

    private boolean hasOpenView() {
        for (Replica group : groups) {
            if (group.hasOpenView()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the memory is full of data that cannot move. */
    private boolean isExhausted() {
        for (Replica group : groups) {
            if (!group.isTierExhausted()) {
                return false;
            }
        }
        return true;
    }

    private boolean movesValues() {
        return storage.isUsable() && !isExhausted();
    }

    /** If the disk takes nothing, a follower stays in service for as long as the machine has memory. */
    @Override
    public boolean delaysEntries() {
        return isActive() && (storage.isUsable() ? pressure() == Pressure.DELAY : memory.isMachineFull());
    }

    @Override
    public boolean recalls() {
        return maxBytes == 0 && neededBytes() + coldBytes() <= memory.limitBytes();
    }

    @Override
    public Retention retention() {
        long limit = dataLimit(memory.limitBytes());
        long needed = neededBytes();
        if (placement() != Placement.COLDEST || needed > limit) {
            return Retention.NONE;
        }
        // Near the target, keeping every value would make each cold read cause a write.
        return needed < target(limit) - limit / (2 * TARGET_SHARE) ? Retention.ALL : Retention.REPEATED;
    }

    @Override
    public Placement placement() {
        return maxBytes == 0 ? Placement.COLDEST : placement;
    }

    /** Returns the bytes that must be evicted before a write; 0 or negative if there is room. */
    public long overBytes() {
        long needed = memory.neededBytes();
        long overCapacity = needed + coldBytes() - capacity();
        long overMemory = needed - Math.min(memory.limitBytes(), dataLimit(memory.limitBytes()));
        return overMemory <= overCapacity || movesValues() ? overCapacity : overMemory;
    }

    private long capacity() {
        return target(dataLimit(memory.sharedLimitBytes())) + maxBytes;
    }

    private long coldBytes() {
        long bytes = 0;
        for (Replica group : groups) {
            bytes += group.coldBytes();
        }
        return bytes;
    }

    /** Returns whether the data that cannot move exceeds the memory. */
    public boolean isMemoryFull() {
        return isActive() && memory.neededBytes() > dataLimit(memory.limitBytes()) && isExhausted();
    }

    /** Returns the error for a write while {@link #overBytes} is positive, or null if only the memory is at fault. */
    public @Nullable String refusal() {
        if (memory.neededBytes() + coldBytes() <= capacity()) {
            return storage.isUsable()
                    ? null
                    : "OOM command not allowed when used memory > 'maxmemory' and the disk tier accepts no values:"
                            + " see INFO tier";
        }
        return maxBytes == 0
                ? "OOM command not allowed when the values in the disabled disk tier do not fit in 'maxmemory'."
                : "OOM command not allowed when used memory > 'maxmemory' and the disk tier has reached 'tier-max-bytes'.";
    }

    // -- the disk ---------------------------------------------------------------------------------------------------

    @Override
    public boolean hasRoom() {
        return storage.hasRoom();
    }

    @Override
    public boolean hasRoomForDeletions() {
        return storage.queue().hasRoomForDeletions() || !storage.isUsable() || storage.isStalled();
    }

    @Override
    public void awaitRoom() {
        storage.awaitChange(ROOM_WAIT_MILLIS);
    }

    @Override
    public boolean isStalled() {
        return storage.isStalled();
    }

    public TierStatus status() {
        TierWriter writer = storage.writer();
        List<GroupStats> stats = groups.stream().map(Replica::stats).toList();
        long cold = sum(stats, GroupStats.Tier::bytes);
        long free = writer == null ? 0 : capacity() - cold - memory.neededBytes();
        return new TierStatus(
                writer == null ? State.OFF : state(writer, free),
                writer == null ? "" : problem(writer),
                maxBytes,
                cold,
                Math.max(0, free),
                writer == null ? 0 : writer.diskBytes(),
                writer == null ? 0 : reservedBytes(memory.limitBytes()),
                sum(stats, GroupStats.Tier::keys),
                sum(stats, GroupStats.Tier::parts),
                storage.reads(),
                storage.blockingReads(),
                storage.writes(),
                groups.stream().mapToLong(Replica::delayedWrites).sum(),
                movesValues());
    }

    private static long sum(List<GroupStats> stats, ToLongFunction<GroupStats.Tier> field) {
        return stats.stream().map(GroupStats::tier).mapToLong(field).sum();
    }

    private State state(TierWriter writer, long freeBytes) {
        if (!writer.failure().isEmpty()) {
            return State.FAILED;
        } else if (storage.isStalled()) {
            return State.STALLED;
        } else if (writer.files() == null) {
            return State.OPENING;
        } else if (maxBytes == 0) {
            return State.DRAINING;
        }
        return writer.shortage().isEmpty() && freeBytes >= 0 ? State.OK : State.FULL;
    }

    private String problem(TierWriter writer) {
        if (!writer.failure().isEmpty()) {
            return writer.failure();
        }
        return storage.isStalled() ? "the disk of " + directory + " has not responded for seconds" : writer.shortage();
    }

    @Override
    public void close() {
        storage.close();
    }
}
