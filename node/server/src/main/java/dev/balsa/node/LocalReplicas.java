package dev.balsa.node;

import dev.balsa.node.bootstrap.InitialMap;
import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.controller.Controller;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.Scheduler;
import dev.balsa.node.files.Directories;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.replica.SlotGroupConfig;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftLimits;
import dev.balsa.raft.jraft.JRaftHost;
import dev.balsa.raft.jraft.ReplicaCheck;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a replica of each group that the cluster map assigns to this node, and closes the others. The controller
 * compares the metadata with the open replicas, so nothing has to be resumed after a restart. Thread-safe.
 */
final class LocalReplicas implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);

    private final NodeConfig config;
    private final NodeView.Identity identity;
    private final ClusterMap.Node self;
    private final InitialMap initialMap;
    private final GroupSettings settings;
    private final EventLoopGroup loops;
    private final JRaftHost raft;
    private final Replica.Surroundings shared;
    private final ReplicaRegistry groups;
    /** Replicas of groups that are not in the map yet, and get no requests. */
    private final Map<Integer, Replica> bootstrapping = new ConcurrentHashMap<>();
    private volatile ClusterMetadata followed = ClusterMetadata.NONE;
    private boolean closed;

    /**
     * Opens nothing yet.
     *
     * @param groups receives the replicas that serve
     * @param shared what all groups of the process share
     */
    LocalReplicas(NodeConfig config, NodeView.Identity identity, InitialMap initialMap, GroupSettings settings,
            EventLoopGroup loops, JRaftHost raft, Replica.Surroundings shared, ReplicaRegistry groups) {
        this.config = config;
        this.identity = identity;
        this.self = Objects.requireNonNull(identity.map().node(identity.nodeId()));
        this.initialMap = initialMap;
        this.settings = settings;
        this.loops = loops;
        this.raft = raft;
        this.shared = shared;
        this.groups = groups;
    }

    /** Checks the files of all replicas that {@link #start} will open, and changes nothing. */
    static void verify(Path directory, ClusterMap map, ClusterMap.Node self) {
        for (ClusterMap.Group group : map.groups()) {
            String name = Replica.name(group.id());
            ReplicaCheck.verify(name, directory.resolve(name), self.raftAddress());
        }
    }

    /** Opens those that the map has. Comes before everything else. */
    void start() {
        ClusterMap map = identity.map();
        for (ClusterMap.Group group : map.groups()) {
            boolean initial = map.epoch() == 1 && !initialMap.isLost(group.id());
            // It may still count as a member where it is no longer to be one.
            if (isMember(group) || Files.isDirectory(config.dir().resolve(Replica.name(group.id())))) {
                groups.add(open(group, addresses(map, id -> initial || isOther(group, id))));
            }
        }
    }

    private boolean isMember(ClusterMap.Group group) {
        return group.members().contains(self.id());
    }

    private boolean isOther(ClusterMap.Group group, String node) {
        return !node.equals(self.id()) && group.members().contains(node);
    }

    /** The nodes' ids by their addresses. */
    static Map<String, String> ids(ClusterMap map) {
        return map.nodes().stream()
                .collect(Collectors.toMap(ClusterMap.Node::raftAddress, ClusterMap.Node::id, (id, _) -> id));
    }

    private static List<String> addresses(ClusterMap map, Predicate<String> ids) {
        return map.nodes().stream().filter(node -> ids.test(node.id())).map(ClusterMap.Node::raftAddress).toList();
    }

    /** @param initialMembers or, without this node among them, those who have the group's data already */
    private Replica open(ClusterMap.Group group, List<String> initialMembers) {
        String name = Replica.name(group.id());
        RaftConfig raftConfig = new RaftConfig(
                name,
                config.dir().resolve(name),
                self.raftAddress(),
                initialMembers,
                new RaftConfig.Elections(config.electionTimeoutMillis(), config.electionSpreadMillis()),
                new RaftConfig.Log(config.raftLog(), settings::syncsEachBatch, config.logMemoryMaxBytes()),
                RaftLimits.of(Math.max(64, config.entriesInFlightMax() * 4), config.diskReserveBytes()));
        Replica replica = new Replica(identity.firstSlots().of(group), limits(), loops.next(), shared,
                self.raftAddress(), new SecureRandom().nextLong());
        replica.open(raft.start(raftConfig.withTimes(replica.times()), replica.machine()));
        return replica;
    }

    private SlotGroupConfig limits() {
        return new SlotGroupConfig(
                config.databases(),
                config.arenaMaxBytes(),
                config.batchMaxBytes(),
                config.batchMaxCommands(),
                config.commandMaxBytes(),
                config.entriesInFlightMax(),
                config.waitingMaxBytes(),
                config.blockedClientsMax(),
                config.applyQueueMaxBytes(),
                settings::snapshotLogBytes,
                config.snapshotBytesPerSecondMax(),
                config.rdbCompression());
    }

    // -- groups that come and go ------------------------------------------------------------------------------------

    /** Returns the controller that opens and closes replicas as the map and the spec change. */
    Controller controller(MetadataStore metadata, RemoteGroups remote) {
        // Opening a replica blocks in file I/O, which would occupy the carrier of a virtual thread.
        Scheduler threads = new ThreadScheduler(Thread.ofPlatform().daemon().name("balsa-groups").factory());
        return _ -> {
            ClusterMetadata now = metadata.cached();
            boolean due = now.map().epoch() != followed.map().epoch()
                    || now.groups().version() != followed.groups().version()
                    || groups.stream().anyMatch(this::isSurplus);
            return !due ? List.of() : List.of(threads.step("opening and closing replicas", () -> {
                // The read is linearizable, because a replay of the log would bring removed groups back.
                ClusterMetadata newest = metadata.read();
                follow(metadata.map(newest), newest.groups(), remote);
                followed = newest;
            }));
        };
    }

    /** Whether others are to have it in place of this node. */
    private boolean isSurplus(Replica group) {
        ClusterMap map = identity.map();
        ClusterMap.Group row = map.group(group.id());
        return row != null && !isMember(row) && map.node(self.id()) != null;
    }

    /** Closes those whose groups go on without this node. */
    private void leave(RemoteGroups remote) throws IOException, InterruptedException {
        for (Replica group : groups.stream().filter(this::isSurplus).toList()) {
            int id = group.id();
            if (!remote.counts(id)) {
                LOG.info("group {} is on other nodes now", id);
                groups.remove(group);
                group.end();
                Directories.remove(config.dir().resolve(Replica.name(id)));
            }
        }
    }

    private synchronized void follow(ClusterMap map, ClusterSpec spec, RemoteGroups remote)
            throws IOException, InterruptedException {
        if (closed || map.node(self.id()) == null) {
            return;
        }
        raft.memberIds(ids(map));
        for (ClusterMap.Group group : map.groups()) {
            if (isMember(group) && groups.find(group.id()).isEmpty()) {
                Replica known = bootstrapping.remove(group.id());
                Replica opened = known != null ? known : open(group, addresses(map, id -> isOther(group, id)));
                groups.add(opened);
                LOG.info("group {} serves from now on", group.id());
            }
        }
        spec.bootstrapping().forEach((id, initialMembers) -> {
            // With fewer of them the list would be another one.
            boolean complete = initialMembers.stream().allMatch(node -> map.node(node) != null);
            if (complete && map.group(id) == null && !bootstrapping.containsKey(id)
                    && initialMembers.contains(self.id())) {
                LOG.info("group {} is being bootstrapped", id);
                ClusterMap.Group row = new ClusterMap.Group(id, List.of(), initialMembers);
                bootstrapping.put(id, open(row, addresses(map, initialMembers::contains)));
            }
        });
        end(map, spec);
        leave(remote);
    }

    /** Groups that are neither in the map nor about to be have no slots, and never will have any. */
    private void end(ClusterMap map, ClusterSpec spec) throws IOException {
        ClusterMap kept = StartMap.kept(config.dir());
        if (kept == null ? map.epoch() > 1 : kept.epoch() < map.epoch()) {
            // A start would miss the directory of a group that stands there.
            throw new IOException("the newest map is not written down yet");
        }
        Predicate<Integer> needed = id -> map.group(id) != null || spec.bootstrapping().containsKey(id);
        List<Replica> ended = new ArrayList<>(bootstrapping.values());
        groups.forEach(ended::add);
        ended.removeIf(group -> needed.test(group.id()));
        for (Replica group : ended) {
            LOG.info("group {} has ended", group.id());
            bootstrapping.remove(group.id());
            groups.remove(group);
            group.end();
        }
        for (Path directory : Directories.groups(config.dir())) {
            int id = Integer.parseInt(directory.getFileName().toString().substring(1));
            if (id < spec.next() && !needed.test(id)) {
                Directories.remove(directory);
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        bootstrapping.values().forEach(Replica::close);
        groups.forEach(Replica::close);
        raft.close();
    }
}
