package dev.balsa.node;

import dev.balsa.node.archiving.BackupScheduler;
import dev.balsa.node.backup.BackupStatus;
import dev.balsa.node.bootstrap.FirstSlots;
import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.bootstrap.Recovery;
import dev.balsa.node.bootstrap.VersionFile;
import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.controller.balance.LoadBalancer;
import dev.balsa.node.dump.DumpFile;
import dev.balsa.node.engine.Expiry;
import dev.balsa.node.metrics.GroupState;
import dev.balsa.node.metrics.NodeState;
import dev.balsa.node.psync.PsyncServer;
import dev.balsa.node.replica.GroupLoad;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.replica.SavedState;
import dev.balsa.node.replica.keystats.KeyCounts;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.status.NodeFacts;
import dev.balsa.node.tier.TierStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.Slowness;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The view of a node that the administration commands use. Thread-safe. */
final class NodeView implements NodeState {
    private final NodeConfig config;
    private final LocalMember identity;
    private final ReplicaRegistry groups;
    private final Supplier<Frontend> frontend;
    private final Consumer<Boolean> shutdown;
    private final long startMillis = System.currentTimeMillis();
    private final Services services;
    private final Supplier<NodeFacts> facts;

    /** The background services that report their state. */
    record Services(
            DumpFile dump,
            PsyncServer psync,
            BackupScheduler backups,
            Supplier<List<String>> migrations,
            LoadBalancer balancer,
            NodeMemory memory) {}

    /** @param shutdown ends the process; if the argument is true, without transferring leadership first */
    NodeView(
            LocalMember identity,
            NodeConfig config,
            ReplicaRegistry groups,
            Services services,
            Supplier<NodeFacts> facts,
            Supplier<Frontend> frontend,
            Consumer<Boolean> shutdown) {
        this.facts = facts;
        this.config = config;
        this.identity = identity;
        this.groups = groups;
        this.services = services;
        this.frontend = frontend;
        this.shutdown = shutdown;
    }

    @Override
    public BackupStatus backups() {
        return services.backups.status();
    }

    @Override
    public long backupBufferBytes() {
        return services.backups.bufferedBytes();
    }

    @Override
    public boolean backUp() {
        return services.backups.copyNow();
    }

    @Override
    public List<String> moves() {
        return services.migrations.get();
    }

    @Override
    public String balance() {
        return services.balancer.next();
    }

    @Override
    public boolean isBehind() {
        return groups.stream().anyMatch(group -> group.isBehind() || group.isRebuilding());
    }

    @Override
    public TierStatus tier() {
        return services.memory.tier().status();
    }

    @Override
    public long maxMemoryBytes() {
        return services.memory.maxMemoryBytes();
    }

    @Override
    public Slowness slowness() {
        return groups.slowness();
    }

    @Override
    public NodeFacts facts() {
        return facts.get();
    }

    @Override
    public Recovery recovery() {
        return identity.recovery();
    }

    @Override
    public long lastTerm(int group) {
        return groups.find(group).map(here -> here.raft().lastTerm()).orElse(0L);
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return CompletableFuture.allOf(
                groups.stream().map(group -> group.newest(_ -> true)).toArray(CompletableFuture[]::new));
    }

    @Override
    public VersionFile level() {
        return identity.level();
    }

    @Override
    public FirstSlots firstSlots() {
        return identity.firstSlots();
    }

    @Override
    public GroupLoad.Counters load(int group) {
        return groups.find(group).map(here -> here.load().counters()).orElse(GroupLoad.Counters.NONE);
    }

    @Override
    public NodeConfig config() {
        return config;
    }

    @Override
    public String nodeId() {
        return identity.nodeId();
    }

    @Override
    public ClusterMap map() {
        return identity.map();
    }

    @Override
    public int desiredGroups() {
        return groups.metadataGroup().cluster().groups().desired();
    }

    @Override
    public List<String> members(int group) {
        return groups.find(group).stream()
                .flatMap(here -> here.raft().peers().stream())
                .map(address -> {
                    ClusterMap.Node node = leaders().nodeAt(address);
                    return node == null ? address : node.id();
                })
                .toList();
    }

    @Override
    public PlacementPolicy policy() {
        return groups.metadataGroup().cluster().groups().policy();
    }

    @Override
    public LeaderTable leaders() {
        return identity.leaders();
    }

    @Override
    public long startMillis() {
        return startMillis;
    }

    @Override
    public Frontend frontend() {
        return frontend.get();
    }

    @Override
    public void expiry(Expiry when) {
        groups.forEach(group -> group.expiry(when));
    }

    @Override
    public long usedBytes() {
        long used = 0;
        for (Replica group : groups) {
            used += group.usedBytes();
        }
        return used;
    }

    @Override
    public List<GroupState> groups() {
        return groups.stream().map(this::state).toList();
    }

    private GroupState state(Replica group) {
        int id = group.id();
        GroupStatus raft = group.raft().status();
        return new GroupState(
                Objects.requireNonNullElse(map().group(id), group.spec()),
                // The table keeps the last leader as a hint for routing, also after the replica has lost it.
                raft.leader() == null ? null : leaders().leader(id),
                leaders().leaderChanges(id),
                raft,
                group.stats(),
                group.saved().view(),
                group.times());
    }

    @Override
    public List<String> followers() {
        return services.psync.followers();
    }

    @Override
    public int refusedFollowers() {
        return services.psync.refusals().size();
    }

    @Override
    public CompletableFuture<Void> save() {
        String missing = Placement.missing(map(), nodeId());
        return missing.isEmpty()
                ? services.dump.save()
                : CompletableFuture.failedFuture(new IllegalStateException(missing));
    }

    @Override
    public CompletableFuture<Void> saveLast() {
        if (map().nodes().size() > 1) {
            return save();
        }
        return CompletableFuture.allOf(groups.stream().map(Replica::pauseWrites).toArray(CompletableFuture[]::new))
                .thenCompose(_ -> services.dump.save())
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        groups.forEach(Replica::resumeWrites);
                    }
                });
    }

    @Override
    public boolean cancelSave() {
        return services.dump.cancel();
    }

    @Override
    public SavedState.View dump() {
        return services.dump.view();
    }

    @Override
    public long changesSinceDump() {
        return services.dump.appliedWrites() - services.dump.view().writesAtLast();
    }

    @Override
    public CompletableFuture<Void> rewriteLogs() {
        return CompletableFuture.allOf(groups.stream().map(Replica::rewriteLog).toArray(CompletableFuture[]::new));
    }

    @Override
    public CompletableFuture<Boolean> transferAll(@Nullable String toNodeId) {
        List<CompletableFuture<Boolean>> transfers = new ArrayList<>();
        for (Replica group : groups) {
            if (group.isLeader()) {
                transfers.add(
                        toNodeId == null
                                ? transferToAny(group)
                                : transfer(group, group.successor(address -> isAt(address, toNodeId))));
            }
        }
        return CompletableFuture.allOf(transfers.toArray(CompletableFuture[]::new))
                .handle((done, failure) -> failure == null && transfers.stream().allMatch(CompletableFuture::join));
    }

    /** The best successor may decline, because it has just started. */
    private CompletableFuture<Boolean> transferToAny(Replica group) {
        String allowed = group.successor(this::mayLead);
        String first = allowed != null ? allowed : group.successor(_ -> true);
        return transfer(group, first)
                .thenCompose(moved -> moved || !group.isLeader()
                        ? CompletableFuture.completedFuture(moved)
                        : transfer(group, group.successor(address -> !address.equals(first) && mayLead(address))));
    }

    private static CompletableFuture<Boolean> transfer(Replica group, @Nullable String peer) {
        return peer == null ? CompletableFuture.completedFuture(false) : group.transferLeadership(peer);
    }

    private boolean mayLead(String raftAddress) {
        ClusterMap.Node node = leaders().nodeAt(raftAddress);
        return node == null || !policy().drained().contains(node.id());
    }

    private boolean isAt(String raftAddress, String id) {
        ClusterMap.Node node = leaders().nodeAt(raftAddress);
        return node != null && node.id().equals(id);
    }

    @Override
    public void shutdown(boolean now) {
        shutdown.accept(now);
    }

    @Override
    public CompletableFuture<Digest> digest(int group) {
        return hosted(group).digest().thenApply(digest -> new Digest(digest.index(), digest.hex()));
    }

    @Override
    public CompletableFuture<KeyCounts> keyCounts() {
        List<CompletableFuture<@Nullable KeyCounts>> parts =
                groups.stream().map(Replica::keyCounts).toList();
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(_ -> KeyCounts.sum(parts.stream()
                        .map(CompletableFuture::join)
                        .filter(Objects::nonNull)
                        .toList()));
    }

    @Override
    public KeyCounts lastKeyCounts() {
        return KeyCounts.sum(groups.stream()
                .map(Replica::lastKeyCounts)
                .filter(Objects::nonNull)
                .toList());
    }

    @Override
    public CompletableFuture<Long> countKeysInSlot(int slot) {
        return ledWith(slot).thenCompose(group -> group.countKeysInSlot(slot));
    }

    @Override
    public CompletableFuture<List<byte[]>> keysInSlot(int slot, int count) {
        return ledWith(slot).thenCompose(group -> group.keysInSlot(slot, count));
    }

    @Override
    public CompletableFuture<int[]> keysOfLedSlots() {
        int[] keys = new int[Slots.COUNT];
        Arrays.fill(keys, -1);
        return CompletableFuture.allOf(groups.stream()
                        .filter(Replica::isLeader)
                        .map(group -> group.countKeys(
                                slot -> {
                                    ClusterMap.Group owner = leaders().groupOf(slot);
                                    return owner != null && owner.id() == group.id();
                                },
                                keys))
                        .toArray(CompletableFuture[]::new))
                .thenApply(_ -> keys);
    }

    private CompletableFuture<Replica> ledWith(int slot) {
        ClusterMap.Group group = leaders().groupOf(slot);
        boolean here = group != null && groups.find(group.id()).isPresent();
        if (group == null || !here || !hosted(group.id()).isLeader()) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("slot " + slot + " is not led by this node"));
        }
        return CompletableFuture.completedFuture(hosted(group.id()));
    }

    private Replica hosted(int id) {
        return groups.find(id).orElseThrow(() -> new IllegalArgumentException("this node has no group " + id));
    }

    @Override
    public boolean areUsersConfirmed() {
        return frontend.get().users().areConfirmed();
    }

    @Override
    public Definition users() {
        return frontend.get().users().definition();
    }

    @Override
    public void resetCounts() {
        groups.forEach(Replica::resetCounts);
        frontend.get().stats().reset();
    }

    @Override
    public @Nullable Client client(long clientId) {
        return frontend.get().clients().describe(clientId, Client::new);
    }
}
