package dev.balsa.node;

import dev.balsa.node.config.MachineMemory;
import dev.balsa.node.engine.EvictionPolicy;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.replica.ApplyListener;
import dev.balsa.node.replica.EvictionSettings;
import dev.balsa.node.replica.GroupEnvironment;
import dev.balsa.node.replica.MessageSink;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.replica.keystats.HeapShare;
import dev.balsa.node.state.ScriptLimits;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Settings;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** This node's {@link GroupEnvironment}. Many of its settings change immediately with CONFIG SET. Thread-safe. */
final class GroupSettings implements GroupEnvironment {
    /** The lowest distinct value of {@code list-max-listpack-size}; lower values are equivalent. */
    private static final int LIST_SIZE_LEAST = -5;
    /** The memory use assumed for a node without keys. */
    private static final long EMPTY_BYTES = 1024;

    private final NodeView.Identity identity;
    private final ReplicaRegistry groups;
    private final KeyspaceNotifications notifications;
    private final ScriptServices scripts;
    private final LongSupplier busyReplyMillis;
    private final LongSupplier snapshotLogBytes;
    private final long machineLimitBytes = MachineMemory.ofThisProcess().dataLimitBytes();
    private volatile long maxMemoryBytes;
    private volatile boolean compacts;
    private volatile boolean syncEachBatch = true;
    private volatile EvictionSettings eviction = EvictionSettings.DEFAULT;
    private volatile EncodingLimits encodingLimits = EncodingLimits.DEFAULT;
    private volatile ScriptLimits scriptLimits = ScriptLimits.DEFAULT;

    /** @param groups this node's replicas, which may change at any time */
    GroupSettings(Settings settings, NodeView.Identity identity, ReplicaRegistry groups,
            KeyspaceNotifications notifications, ScriptServices scripts) {
        this.identity = identity;
        this.groups = groups;
        this.notifications = notifications;
        this.scripts = scripts;
        settings.follow("notify-keyspace-events", notifications::configure);
        this.busyReplyMillis = settings.number("busy-reply-threshold");
        this.snapshotLogBytes = settings.number("snapshot-log-bytes");
        settings.follow("appendfsync", value -> syncEachBatch = value.equals("always"));
        settings.followNumber("maxmemory", bytes -> {
            maxMemoryBytes = bytes;
            groups.forEach(Replica::evictionChanged);
        });
        settings.follow("activedefrag", value -> {
            compacts = value.equals("yes");
            groups.forEach(Replica::evictionChanged);
        });
        followShared(settings);
    }

    /** Tracks the eviction settings and the limits that a leader replicates. */
    private void followShared(Settings settings) {
        for (String name : EvictionSettings.DIRECTIVES) {
            settings.follow(name, value -> {
                eviction = eviction.with(name, value);
                groups.forEach(Replica::evictionChanged);
            });
        }
        for (String name : EncodingLimits.DIRECTIVES) {
            settings.follow(name, value -> {
                encodingLimits = encodingLimits.with(name, Math.max(LIST_SIZE_LEAST, Kind.toInt(value)));
                groups.forEach(Replica::shareSettings);
            });
        }
        for (String name : ScriptLimits.DIRECTIVES) {
            settings.followNumber(name, limit -> {
                scriptLimits = scriptLimits.with(name, limit);
                groups.forEach(Replica::shareSettings);
            });
        }
    }

    /** Returns whether an entry is synced to disk before it counts as written. */
    boolean syncsEachBatch() {
        return syncEachBatch;
    }

    /** Returns the log size that triggers a snapshot. */
    long snapshotLogBytes() {
        return snapshotLogBytes.getAsLong();
    }

    @Override
    public ClusterVersion version() {
        return identity.level().get();
    }

    @Override
    public List<ApplyListener> listeners(int group) {
        return List.of(notifications.listener(group));
    }

    @Override
    public LongSupplier wallMillis() {
        return System::currentTimeMillis;
    }

    @Override
    public String clusterAddress(@Nullable String raftAddress) {
        ClusterMap.Node node = identity.leaders().nodeAt(raftAddress);
        return node == null ? "" : node.clusterAddress();
    }

    @Override
    public long overMemoryBytes() {
        return Math.max(overMaxMemoryBytes(), overHeapShareBytes());
    }

    @Override
    public boolean evictElsewhere() {
        EvictionPolicy policy = eviction.policy();
        boolean possible = policy.evicts() && groups.size() > 1 && groups.stream()
                .flatMap(group -> group.stats().keys().stream())
                .anyMatch(keys -> (policy.onlyWithExpiry() ? keys.withExpiry() : keys.count()) > 0);
        if (possible) {
            evictIfFull();
        }
        return possible;
    }

    /** Lets the groups that this node leads evict. Called periodically, because groups led elsewhere fill it too. */
    void evictIfFull() {
        if (eviction.policy().evicts() && overMemoryBytes() > 0) {
            groups.forEach(Replica::evictionChanged);
        }
    }

    @Override
    public String outOfMemory() {
        return overMaxMemoryBytes() <= 0 ? HeapShare.USED_UP
                : maxMemoryBytes == 0 ? MachineMemory.USED_UP : GroupEnvironment.super.outOfMemory();
    }

    private long overHeapShareBytes() {
        // This runs for each write. Far from the limit, a slightly stale value is sufficient.
        boolean near = heapBytes(false) > HeapShare.MAX_BYTES / 4 * 3;
        return near ? heapBytes(true) - HeapShare.MAX_BYTES : 0;
    }

    private long heapBytes(boolean exactly) {
        long bytes = 0;
        for (Replica group : groups) {
            bytes += group.heapBytes(exactly);
        }
        return bytes;
    }

    private long overMaxMemoryBytes() {
        long max = maxMemoryBytes;
        if (max == 0) {
            max = machineLimitBytes;
            // This runs for each write. Far from the limit, a slightly stale value is sufficient.
            if (publishedUsedBytes() < max / 2) {
                return 0;
            }
        }
        // The base amount makes maxmemory 1 reject every write, even without keys.
        long needed = EMPTY_BYTES;
        for (Replica group : groups) {
            needed += group.neededBytes();
        }
        return needed - max;
    }

    private long publishedUsedBytes() {
        long bytes = 0;
        for (Replica group : groups) {
            bytes += group.publishedUsedBytes();
        }
        return bytes;
    }

    @Override
    public boolean compacts() {
        return compacts;
    }

    @Override
    public EvictionSettings eviction() {
        return eviction;
    }

    @Override
    public EncodingLimits encodingLimits() {
        return encodingLimits;
    }

    @Override
    public ScriptLimits scriptLimits() {
        return scriptLimits;
    }

    @Override
    public long busyReplyMillis() {
        return busyReplyMillis.getAsLong();
    }

    @Override
    public MessageSink messages() {
        return scripts;
    }
}
