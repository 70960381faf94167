package dev.balsa.node;

import dev.balsa.node.cluster.InitialMap;
import dev.balsa.node.cluster.StartMap;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.files.Directories;
import dev.balsa.node.replica.HostedGroup;
import dev.balsa.node.replica.SlotGroupConfig;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of this node: one of each group that has it for a member in the cluster's map. Opens them at the start;
 * later it compares what the first group says of the others with what is here, so it needs nobody's word, and nothing
 * has to be resumed after a restart. Thread-safe.
 */
final class LocalReplicas implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);
    private static final int ANSWER_SECONDS = 10;

    private final NodeConfig config;
    private final NodeView.Identity identity;
    private final ClusterMap.Node self;
    private final InitialMap founded;
    private final GroupSettings settings;
    private final EventLoopGroup loops;
    private final JRaftHost raft;
    private final HostedGroup.Surroundings shared;
    private final List<HostedGroup> groups;
    /** Not in the map yet: nobody asks them for keys. */
    private final Map<Integer, HostedGroup> founding = new ConcurrentHashMap<>();
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile Listener listener = new Listener() {};
    private volatile ClusterMetadata followed = ClusterMetadata.NONE;
    private boolean closed;

    /** Hears of groups that come and go after the start; on a thread that may block. */
    interface Listener {
        /** It serves from now on. */
        default void comes(HostedGroup group) {}

        /** It has ended, or is on other nodes now. */
        default void goes(HostedGroup group) {}

        /** Whether a group counts this node among its members. Blocks. */
        default boolean counts(int group) throws IOException, InterruptedException {
            return true;
        }
    }

    /**
     * Opens nothing yet.
     *
     * @param groups gets those that serve; read by everybody
     * @param shared what all groups of the process share
     */
    LocalReplicas(NodeConfig config, NodeView.Identity identity, InitialMap founded, GroupSettings settings,
            EventLoopGroup loops, JRaftHost raft, HostedGroup.Surroundings shared, List<HostedGroup> groups) {
        this.config = config;
        this.identity = identity;
        this.self = Objects.requireNonNull(identity.map().node(identity.nodeId()));
        this.founded = founded;
        this.settings = settings;
        this.loops = loops;
        this.raft = raft;
        this.shared = shared;
        this.groups = groups;
    }

    /** Checks the files of all replicas that {@link #start} will open, and changes nothing. */
    static void verify(Path directory, ClusterMap map, ClusterMap.Node self) {
        for (ClusterMap.Group group : map.groups()) {
            String name = "g" + group.id();
            ReplicaCheck.verify(name, directory.resolve(name), self.raftAddress());
        }
    }

    /** Opens those that the map has. Comes before everything else. */
    void start() {
        ClusterMap map = identity.map();
        for (ClusterMap.Group group : map.groups()) {
            boolean founder = map.epoch() == 1 && !founded.isLost(group.id());
            // It may still count as a member where it is no longer to be one.
            if (isMember(group) || Files.isDirectory(config.dir().resolve("g" + group.id()))) {
                groups.add(open(group, addresses(map, id -> founder || isOther(group, id))));
            }
        }
    }

    private boolean isMember(ClusterMap.Group group) {
        return group.members().contains(self.id());
    }

    private boolean isOther(ClusterMap.Group group, String node) {
        return !node.equals(self.id()) && group.members().contains(node);
    }

    /** Tells of what comes and goes from now on. */
    void setListener(Listener by) {
        listener = by;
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
    private HostedGroup open(ClusterMap.Group group, List<String> initialMembers) {
        String name = "g" + group.id();
        RaftConfig raftConfig = new RaftConfig(
                name,
                config.dir().resolve(name),
                self.raftAddress(),
                initialMembers,
                new RaftConfig.Elections(config.electionTimeoutMillis(), config.electionSpreadMillis()),
                new RaftConfig.Log(config.raftLog(), settings::syncsEachBatch, config.logMemoryMaxBytes()),
                RaftLimits.of(Math.max(64, config.entriesInFlightMax() * 4), config.diskReserveBytes()));
        return new HostedGroup(identity.firstSlots().of(group), limits(), loops.next(), shared, raft, raftConfig,
                new SecureRandom().nextLong());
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

    /** Called about once a second. */
    void reconcile() {
        HostedGroup first = groups.getFirst();
        ClusterMetadata now = first.cluster();
        ClusterMetadata before = followed;
        boolean news = now.map().epoch() != before.map().epoch()
                || now.groups().version() != before.groups().version();
        boolean surplus = groups.stream().anyMatch(this::isSurplus);
        if ((news || surplus) && busy.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("balsa-groups").start(() -> {
                try {
                    // What is committed, and not what the log said once: else groups that have ended would come back.
                    ClusterMetadata newest = first.newest(ReplicaState::cluster).get(ANSWER_SECONDS, TimeUnit.SECONDS);
                    follow(newest);
                    followed = newest;
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } catch (Exception e) {
                    LOG.debug("the groups of this node are looked at again", e);
                } finally {
                    busy.set(false);
                }
            });
        }
    }

    /** Whether others are to have it in place of this node. */
    private boolean isSurplus(HostedGroup group) {
        ClusterMap map = identity.map();
        ClusterMap.Group row = map.group(group.spec().id());
        return row != null && !isMember(row) && map.node(self.id()) != null;
    }

    /** Closes those whose groups go on without this node. */
    private void leave() throws IOException, InterruptedException {
        for (HostedGroup group : groups.stream().filter(this::isSurplus).toList()) {
            int id = group.spec().id();
            if (!listener.counts(id)) {
                LOG.info("group {} is on other nodes now", id);
                groups.remove(group);
                listener.goes(group);
                group.end();
                Directories.remove(config.dir().resolve("g" + id));
            }
        }
    }

    private synchronized void follow(ClusterMetadata state) throws IOException, InterruptedException {
        ClusterMap map = state.map().epoch() == 0 ? identity.map() : ClusterMapCodec.decode(state.map().bytes());
        if (closed || map.node(self.id()) == null) {
            return;
        }
        raft.memberIds(ids(map));
        for (ClusterMap.Group group : map.groups()) {
            if (isMember(group) && groups.stream().noneMatch(here -> here.spec().id() == group.id())) {
                HostedGroup known = founding.remove(group.id());
                HostedGroup opened = known != null ? known : open(group, addresses(map, id -> isOther(group, id)));
                groups.add((int) groups.stream().filter(here -> here.spec().id() < group.id()).count(), opened);
                listener.comes(opened);
                LOG.info("group {} serves from now on", group.id());
            }
        }
        ClusterSpec plan = state.groups();
        plan.bootstrapping().forEach((id, initialMembers) -> {
            // With fewer of them the list would be another one.
            boolean complete = initialMembers.stream().allMatch(node -> map.node(node) != null);
            if (complete && map.group(id) == null && !founding.containsKey(id) && initialMembers.contains(self.id())) {
                LOG.info("group {} is being founded", id);
                ClusterMap.Group row = new ClusterMap.Group(id, List.of(), initialMembers);
                founding.put(id, open(row, addresses(map, initialMembers::contains)));
            }
        });
        end(map, plan);
        leave();
    }

    /** Groups that are neither in the map nor about to be have no slots, and never will have any. */
    private void end(ClusterMap map, ClusterSpec plan) throws IOException {
        ClusterMap kept = StartMap.kept(config.dir());
        if (kept == null ? map.epoch() > 1 : kept.epoch() < map.epoch()) {
            // A start would miss the directory of a group that stands there.
            throw new IOException("the newest map is not written down yet");
        }
        Predicate<Integer> needed = id -> map.group(id) != null || plan.bootstrapping().containsKey(id);
        List<HostedGroup> ended = new ArrayList<>(founding.values());
        ended.addAll(groups);
        ended.removeIf(group -> needed.test(group.spec().id()));
        for (HostedGroup group : ended) {
            LOG.info("group {} has ended", group.spec().id());
            founding.remove(group.spec().id());
            if (groups.remove(group)) {
                listener.goes(group);
            }
            group.end();
        }
        for (Path directory : Directories.groups(config.dir())) {
            int id = Integer.parseInt(directory.getFileName().toString().substring(1));
            if (id < plan.next() && !needed.test(id)) {
                Directories.remove(directory);
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        founding.values().forEach(HostedGroup::close);
        groups.forEach(HostedGroup::close);
        raft.close();
    }
}
