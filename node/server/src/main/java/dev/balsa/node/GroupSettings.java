package dev.balsa.node;

import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.clock.ClusterClock;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.metrics.DatabaseMemory;
import dev.balsa.node.replica.ApplyListener;
import dev.balsa.node.replica.CommandGuard;
import dev.balsa.node.replica.DatabaseLimit;
import dev.balsa.node.replica.DiskTier;
import dev.balsa.node.replica.EvictionSettings;
import dev.balsa.node.replica.GraphFile;
import dev.balsa.node.replica.GroupEnvironment;
import dev.balsa.node.replica.GroupStats;
import dev.balsa.node.replica.MessageSink;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.state.ScriptLimits;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.ReplySpool;
import dev.balsa.proxy.buffer.ClientHeap;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** This node's {@link GroupEnvironment}. Many of its settings change immediately with CONFIG SET. Thread-safe. */
final class GroupSettings implements GroupEnvironment {
    /** The lowest distinct value of {@code list-max-listpack-size}; lower values are equivalent. */
    private static final int LIST_SIZE_LEAST = -5;

    private final LocalMember identity;
    private final ReplicaRegistry groups;
    private final KeyspaceNotifications notifications;
    private final ScriptServices scripts;
    private final LongSupplier busyReplyMillis;
    private final LongSupplier snapshotLogBytes;
    private final NodeMemory memory;
    private final Function<String, CommandGuard> guards;
    private final Function<String, GraphFile> graphFiles;
    private final LoadProgress progress;
    private final ClusterClock clock;
    private final ReplicaMinimum replicaMinimum;
    private volatile boolean compacts;
    private volatile EvictionSettings eviction = EvictionSettings.DEFAULT;
    private volatile EncodingLimits encodingLimits = EncodingLimits.DEFAULT;
    private volatile ScriptLimits scriptLimits = ScriptLimits.DEFAULT;

    /** @param groups this node's replicas, which may change at any time */
    GroupSettings(
            Settings settings,
            NodeMemory memory,
            LocalMember identity,
            ReplicaRegistry groups,
            KeyspaceNotifications notifications,
            ScriptServices scripts,
            Function<String, CommandGuard> guards,
            Function<String, GraphFile> graphFiles,
            LoadProgress progress,
            ClusterClock clock) {
        this.clock = clock;
        this.graphFiles = graphFiles;
        this.guards = guards;
        this.progress = progress;
        this.memory = memory;
        this.identity = identity;
        this.groups = groups;
        replicaMinimum = new ReplicaMinimum(groups, identity::map);
        this.notifications = notifications;
        this.scripts = scripts;
        settings.follow("notify-keyspace-events", notifications::configure);
        this.busyReplyMillis = settings.number("busy-reply-threshold");
        this.snapshotLogBytes = settings.number("snapshot-log-bytes");
        followMemory(settings);
        settings.follow("activedefrag", value -> {
            compacts = value.equals("yes");
            groups.forEach(Replica::evictionChanged);
        });
        followShared(settings);
    }

    private void followMemory(Settings settings) {
        Settings.JointApplier limits = values -> {
            memory.maxMemory(Long.parseLong(values.apply("maxmemory")), Long.parseLong(values.apply("node-maxmemory")));
            memory.tier().placement(values.apply("tier-placement"));
            memory.tier().maxBytes(Long.parseLong(values.apply("tier-max-bytes")));
            groups.forEach(Replica::evictionChanged);
            return null;
        };
        var _ = limits.apply(settings::value);
        settings.onAnyChange(List.of("maxmemory", "node-maxmemory", "tier-max-bytes", "tier-placement"), limits);
    }

    /** Tracks the eviction settings and the limits that a leader replicates. */
    private void followShared(Settings settings) {
        int databases = Integer.parseInt(settings.value("databases"));
        settings.onChange("database-memory", value -> DatabaseMemory.problem(value, databases));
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

    /** Makes the data and the state of clients take from one share of the heap. */
    void shareHeapWith(ClientHeap clients) {
        memory.shareHeapWith(clients);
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
        return clock::millis;
    }

    @Override
    public long latestMillis() {
        return clock.latestMillis();
    }

    @Override
    public boolean tryConfirmClock() {
        return clock.tryConfirm();
    }

    @Override
    public String clusterAddress(@Nullable String raftAddress) {
        ClusterMap.Node node = identity.leaders().nodeAt(raftAddress);
        return node == null ? "" : node.clusterAddress();
    }

    @Override
    public long overMemoryBytes() {
        return memory.overBytes();
    }

    @Override
    public long overHeapBytes() {
        return memory.overHeapShareBytes();
    }

    @Override
    public boolean evictElsewhere() {
        return evictIf(eviction.evicts() && groups.size() > 1, eviction::canEvict);
    }

    @Override
    public boolean evictElsewhere(int database) {
        return evictIf(
                eviction.policy(database).evicts() && groups.size() > 1, group -> eviction.canEvict(group, database));
    }

    private boolean evictIf(boolean allowed, Predicate<GroupStats> hasVictims) {
        boolean possible = allowed && groups.stream().map(Replica::stats).anyMatch(hasVictims);
        if (possible) {
            evictIfFull();
        }
        return possible;
    }

    /** Lets the groups that this node leads evict. Called periodically, because groups led elsewhere fill it too. */
    void evictIfFull() {
        if (eviction.evicts() && overMemoryBytes() > 0
                || eviction.databases().values().stream().anyMatch(this::mustEvict)) {
            groups.forEach(Replica::evictionChanged);
        }
    }

    private boolean mustEvict(DatabaseLimit limit) {
        return limit.policy().evicts() && limit.bytes() > 0 && databaseBytes(limit.database()) > limit.bytes();
    }

    @Override
    public long databaseBytes(int database) {
        long bytes = 0;
        for (Replica group : groups) {
            bytes += group.databaseBytes(database);
        }
        return bytes;
    }

    @Override
    public String outOfMemory() {
        return memory.refusal(GroupEnvironment.super.outOfMemory());
    }

    ReplicaMinimum replicaMinimum() {
        return replicaMinimum;
    }

    @Override
    public boolean lacksReplicas(String group) {
        return replicaMinimum.isMissedBy(group);
    }

    @Override
    public long freeMemoryBytes() {
        return memory.freeBytes();
    }

    @Override
    public boolean holdsTooMuch() {
        return memory.holdsTooMuch();
    }

    @Override
    public ReplySpool.Memory replyMemory() {
        return memory;
    }

    @Override
    public DiskTier tier() {
        return memory.tier();
    }

    /** Leaders are transferred to a node that is not drained, and would then wait for its campaign. */
    @Override
    public boolean prefersToFollow() {
        return memory.isSmall()
                && groups.find(0)
                        .filter(metadata ->
                                metadata.cluster().groups().policy().drained().contains(identity.nodeId()))
                        .isPresent();
    }

    @Override
    public CommandGuard guard(String group) {
        return guards.apply(group);
    }

    @Override
    public GraphFile graphFile(String group) {
        return graphFiles.apply(group);
    }

    @Override
    public void loading(Path file, long bytes) {
        progress.read(file, bytes);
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
