package dev.balsa.node;

import dev.balsa.node.replica.GroupEnvironment;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.tier.NodeTier;
import dev.balsa.proto.resp.ReplySpool;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.buffer.ClientHeap;
import dev.balsa.proxy.config.MachineMemory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Compares the memory of a node's replicas with its limits. Thread-safe. */
final class NodeMemory implements ReplySpool.Memory, NodeTier.Memory {
    /** The memory use assumed for a node without keys. */
    private static final long EMPTY_BYTES = 1024;
    /** Snapshots may retain an eighth of the limit on top of it, and at least this much. */
    private static final long RETAINED_MIN_BYTES = 16 << 20;

    private final ReplicaRegistry groups;
    private final long machineLimitBytes = MachineMemory.ofThisProcess().dataLimitBytes();
    private final AtomicLong replyBytes = new AtomicLong();
    private final NodeTier tier;

    /** The lower of {@code maxmemory} and {@code node-maxmemory}; 0 if neither is set. */
    private volatile long maxMemoryBytes;

    private volatile long sharedBytes;
    private volatile ClientHeap clients = new ClientHeap();

    NodeMemory(ReplicaRegistry groups, Function<NodeTier.Memory, NodeTier> tierOf) {
        this.groups = groups;
        tier = tierOf.apply(this);
    }

    NodeTier tier() {
        return tier;
    }

    /** Sets {@code maxmemory} and {@code node-maxmemory}. */
    void maxMemory(long shared, long own) {
        sharedBytes = shared;
        maxMemoryBytes = own == 0 ? shared : shared == 0 ? own : Math.min(shared, own);
    }

    /** Returns 0 if only the machine limits the memory. */
    long maxMemoryBytes() {
        return maxMemoryBytes;
    }

    /** Returns whether this node has a lower limit than the others. */
    boolean isSmall() {
        return limitBytes() < sharedLimitBytes();
    }

    @Override
    public long limitBytes() {
        return maxMemoryBytes == 0 ? machineLimitBytes : maxMemoryBytes;
    }

    @Override
    public long sharedLimitBytes() {
        return sharedBytes == 0 ? machineLimitBytes : sharedBytes;
    }

    @Override
    public boolean isMachineFull() {
        return usedBytes() > Math.max(machineLimitBytes, maxMemoryBytes);
    }

    void shareHeapWith(ClientHeap heap) {
        clients = heap;
        heap.shareWith(() -> heapBytes(false));
    }

    /** See {@link GroupEnvironment#overMemoryBytes}. */
    long overBytes() {
        return Math.max(overMaxMemoryBytes(), overHeapShareBytes());
    }

    /** Returns the error that names the exceeded limit. */
    String refusal(String atMaxMemory) {
        String ofTier = tier.isActive() && tier.overBytes() > 0 ? tier.refusal() : null;
        if (ofTier != null) {
            return ofTier;
        }
        return overMaxMemoryBytes() <= 0
                ? HeapLimits.LASTING_USED_UP
                : maxMemoryBytes == 0 ? MachineMemory.USED_UP : atMaxMemory;
    }

    /** A {@code maxmemory} above the machine's memory is taken to mean that there is swap space. */
    long freeBytes() {
        long limit = Math.min(Math.max(machineLimitBytes, maxMemoryBytes), Long.MAX_VALUE / 2);
        return limit + limit / 7 - usedBytes() - replyBytes.get();
    }

    /** See {@link GroupEnvironment#holdsTooMuch}. */
    boolean holdsTooMuch() {
        long limit = limitBytes();
        return usedBytes() - limit > Math.max(RETAINED_MIN_BYTES, limit / 8);
    }

    @Override
    public boolean tryReserve(long bytes) {
        // Replies get at most half of what would be free without them.
        if (replyBytes.addAndGet(bytes) > Math.max(HeapLimits.REPLY_BYTES, freeBytes())) {
            release(bytes);
            return false;
        }
        return true;
    }

    @Override
    public void release(long bytes) {
        replyBytes.addAndGet(-bytes);
    }

    /** Sums the exact figures, because a few entries can add much more than the published ones show. */
    long overHeapShareBytes() {
        return heapBytes(true) + clients.bytes() - HeapLimits.LASTING_BYTES;
    }

    private long heapBytes(boolean exactly) {
        long bytes = 0;
        for (Replica group : groups) {
            bytes += group.heapBytes(exactly);
        }
        return bytes;
    }

    private long overMaxMemoryBytes() {
        if (tier.isActive()) {
            return tier.overBytes();
        }
        long max = maxMemoryBytes;
        if (max == 0) {
            max = machineLimitBytes;
            // This runs for each write. Far from the limit, a slightly stale value is sufficient.
            if (publishedUsedBytes() < max / 2) {
                return 0;
            }
        }
        return neededBytes() - max;
    }

    @Override
    public long neededBytes() {
        // The base amount makes maxmemory 1 reject every write, even without keys.
        long needed = EMPTY_BYTES;
        for (Replica group : groups) {
            needed += group.neededBytes();
        }
        return needed;
    }

    private long publishedUsedBytes() {
        long bytes = 0;
        for (Replica group : groups) {
            bytes += group.publishedUsedBytes();
        }
        return bytes;
    }

    @Override
    public long usedBytes() {
        long bytes = 0;
        for (Replica group : groups) {
            bytes += group.usedBytes();
        }
        return bytes;
    }
}
