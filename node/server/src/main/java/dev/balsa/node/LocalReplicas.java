package dev.balsa.node;

import dev.balsa.node.bootstrap.InitialMap;
import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.node.client.ThreadScheduler;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.controller.Controller;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.Scheduler;
import dev.balsa.node.files.Directories;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.replica.SlotGroupConfig;
import dev.balsa.node.replica.Window;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftLimits;
import dev.balsa.raft.jraft.JRaftHost;
import dev.balsa.raft.jraft.ReplicaCheck;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a replica of each group that the cluster map assigns to this node, and closes the others. The controller
 * compares the metadata with the open replicas, so nothing has to be resumed after a restart. Thread-safe.
 */
final class LocalReplicas implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);

    private final NodeConfig config;
    private final LocalMember identity;
    private final ClusterMap.Node self;
    private final InitialMap initialMap;
    private final GroupSettings settings;
    private final EventLoopGroup loops;
    private final JRaftHost raft;
    private final Replica.Surroundings shared;
    private final ReplicaRegistry groups;
    private final Consumer<Replica> onCreated;
    private final String groupPrefix;
    /** Replicas of groups that are not in the map yet, and get no requests. */
    private final Map<Integer, Replica> bootstrapping = new ConcurrentHashMap<>();

    private volatile ClusterMetadata followed = ClusterMetadata.NONE;
    private boolean closed;

    /**
     * Does not open any replica.
     *
     * @param groups receives the replicas that serve
     * @param shared the services that all groups of the process share
     * @param onCreated receives each replica before it applies its first entry
     * @param groupPrefix precedes the names of the groups in Raft
     */
    LocalReplicas(
            NodeConfig config,
            LocalMember identity,
            InitialMap initialMap,
            GroupSettings settings,
            EventLoopGroup loops,
            JRaftHost raft,
            Replica.Surroundings shared,
            ReplicaRegistry groups,
            Consumer<Replica> onCreated,
            String groupPrefix) {
        this.onCreated = onCreated;
        this.groupPrefix = groupPrefix;
        this.config = config;
        this.identity = identity;
        this.self = Objects.requireNonNull(identity.map().node(identity.nodeId()));
        this.initialMap = initialMap;
        this.settings = settings;
        this.loops = loops;
        this.raft = raft;
        groups.measureWith(raft::slowness);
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

    /** Opens the replicas that the map assigns to this node. Must be called first. */
    void start() {
        ClusterMap map = identity.map();
        for (ClusterMap.Group group : map.groups()) {
            boolean initial = map.epoch() == 1 && !initialMap.isLost(group.id());
            // The node may still be a Raft member of a group that the map no longer assigns to it.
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

    /** Returns the node IDs by Raft address. */
    static Map<String, String> ids(ClusterMap map) {
        return map.nodes().stream()
                .collect(Collectors.toMap(ClusterMap.Node::raftAddress, ClusterMap.Node::id, (id, _) -> id));
    }

    private static List<String> addresses(ClusterMap map, Predicate<String> ids) {
        return map.nodes().stream()
                .filter(node -> ids.test(node.id()))
                .map(ClusterMap.Node::raftAddress)
                .toList();
    }

    /** @param initialMembers if this node is not listed, the members that already have the data */
    private Replica open(ClusterMap.Group group, List<String> initialMembers) {
        String name = Replica.name(group.id());
        RaftConfig raftConfig = new RaftConfig(
                groupPrefix + name,
                config.dir().resolve(name),
                self.raftAddress(),
                initialMembers,
                new RaftConfig.Elections(config.electionTimeoutMillis(), config.electionSpreadMillis()),
                new RaftConfig.Log(config.raftLog(), config.logMemoryMaxBytes()),
                RaftLimits.of(
                        4 * Math.max(Window.ENTRIES_MAX, config.entriesInFlightMax()), config.diskReserveBytes()));
        Replica replica = new Replica(
                identity.firstSlots().of(group),
                limits(),
                leastUsedLoop(),
                shared,
                self.raftAddress(),
                new SecureRandom().nextLong());
        onCreated.accept(replica);
        replica.open(raft.start(raftConfig.withTimes(replica.times()), replica.machine()));
        return replica;
    }

    /** Returns the loop with the fewest replicas. Netty's round robin would skip loops, because others call it too. */
    private EventLoop leastUsedLoop() {
        List<EventLoop> used = Stream.concat(groups.stream(), bootstrapping.values().stream())
                .map(Replica::loop)
                .toList();
        return (EventLoop) StreamSupport.stream(loops.spliterator(), false)
                .min(Comparator.comparingInt(loop -> Collections.frequency(used, loop)))
                .orElseThrow();
    }

    private SlotGroupConfig limits() {
        // All groups fill their apply queues at the same time when they replay their logs.
        long replicas = Math.max(
                1, identity.map().groups().stream().filter(this::isMember).count());
        long heapShare = Runtime.getRuntime().maxMemory() / 8 / replicas;
        return new SlotGroupConfig(
                config.databases(),
                config.arenaMaxBytes(),
                config.batchMaxBytes(),
                config.batchMaxCommands(),
                config.commandMaxBytes(),
                config.entriesInFlightMax(),
                config.waitingMaxBytes(),
                config.blockedClientsMax(),
                Math.min(config.applyQueueMaxBytes(), heapShare),
                settings::snapshotLogBytes,
                config.snapshotBytesPerSecondMax(),
                config.rdbCompression());
    }

    // -- adding and removing groups ---------------------------------------------------------------------------------

    /** Returns the controller that opens and closes replicas as the map and the spec change. */
    Controller controller(MetadataStore metadata, RemoteGroups remote) {
        // Opening a replica blocks in file I/O, which would occupy the carrier of a virtual thread.
        Scheduler threads = new ThreadScheduler(
                Thread.ofPlatform().daemon().name("balsa-groups").factory());
        return _ -> {
            ClusterMetadata now = metadata.cached();
            boolean due = now.map().epoch() != followed.map().epoch()
                    || now.groups().version() != followed.groups().version()
                    || groups.stream().anyMatch(this::isSurplus);
            return !due
                    ? List.of()
                    : List.of(threads.step("opening and closing replicas", () -> {
                        // The read is linearizable, because a replay of the log would bring removed groups back.
                        ClusterMetadata newest = metadata.read();
                        follow(metadata.map(newest), newest.groups(), remote);
                        followed = newest;
                    }));
        };
    }

    /** Returns whether the map assigns the group to other nodes instead of this one. */
    private boolean isSurplus(Replica group) {
        ClusterMap map = identity.map();
        ClusterMap.Group row = map.group(group.id());
        return row != null && !isMember(row) && map.node(self.id()) != null;
    }

    /** Closes and deletes the replicas of groups that have removed this node. */
    private void leave(RemoteGroups remote) throws IOException, InterruptedException {
        for (Replica group : groups.stream().filter(this::isSurplus).toList()) {
            int id = group.id();
            if (!remote.counts(id)) {
                LOG.info("group {} has moved to other nodes, removing the local replica", id);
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
                groups.add(known != null ? known : open(group, addresses(map, id -> isOther(group, id))));
                LOG.info("group {} is now serving on this node", group.id());
            }
        }
        spec.bootstrapping().forEach((id, initialMembers) -> {
            // Without all of them, this node would bootstrap with a different member list.
            boolean complete = initialMembers.stream().allMatch(node -> map.node(node) != null);
            if (complete
                    && map.group(id) == null
                    && !bootstrapping.containsKey(id)
                    && initialMembers.contains(self.id())) {
                LOG.info("group {} is being bootstrapped", id);
                ClusterMap.Group row = new ClusterMap.Group(id, List.of(), initialMembers);
                bootstrapping.put(id, open(row, addresses(map, initialMembers::contains)));
            }
        });
        end(map, spec);
        leave(remote);
    }

    /** Removes the groups that are neither in the map nor bootstrapping. They have no slots and never will. */
    private void end(ClusterMap map, ClusterSpec spec) throws IOException {
        ClusterMap kept = StartMap.kept(config.dir());
        if (kept == null ? map.epoch() > 1 : kept.epoch() < map.epoch()) {
            // A restart with the old map would miss the directory of a group that it lists.
            throw new IOException("the latest cluster map has not been saved yet");
        }
        Predicate<Integer> needed =
                id -> map.group(id) != null || spec.bootstrapping().containsKey(id);
        List<Replica> ended = new ArrayList<>(bootstrapping.values());
        groups.forEach(ended::add);
        ended.removeIf(group -> needed.test(group.id()));
        for (Replica group : ended) {
            LOG.info("group {} was removed from the cluster", group.id());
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

    /** See {@link JRaftHost#failingTasks}. */
    List<String> failingTasks() {
        return raft.failingTasks();
    }
}
