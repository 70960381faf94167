package dev.balsa.node;

import dev.balsa.node.aof.Staging;
import dev.balsa.node.backup.BackupScheduler;
import dev.balsa.node.changefeed.Feeds;
import dev.balsa.node.cluster.ClusterVersion;
import dev.balsa.node.cluster.FirstSlots;
import dev.balsa.node.cluster.InitialMap;
import dev.balsa.node.cluster.LeaderBalancer;
import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.cluster.MemberAddresses;
import dev.balsa.node.cluster.NodeIdentity;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.cluster.StartMap;
import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.controller.GroupController;
import dev.balsa.node.controller.PlacementController;
import dev.balsa.node.controller.TransactionRecovery;
import dev.balsa.node.controller.balance.LoadBalancer;
import dev.balsa.node.dump.DumpFile;
import dev.balsa.node.dump.SavePoints;
import dev.balsa.node.export.SlotsUsed;
import dev.balsa.node.files.DumpNote;
import dev.balsa.node.observe.AdminCall;
import dev.balsa.node.observe.AdminRow;
import dev.balsa.node.observe.Administration;
import dev.balsa.node.observe.LatencyEvents;
import dev.balsa.node.observe.NodeState;
import dev.balsa.node.observe.SlowLog;
import dev.balsa.node.observe.SlowRequests;
import dev.balsa.node.observe.Versions;
import dev.balsa.node.psync.ConsistentCuts;
import dev.balsa.node.psync.PsyncServer;
import dev.balsa.node.replica.HostedGroup;
import dev.balsa.node.reshard.ClusterAdminCommands;
import dev.balsa.node.reshard.Groups;
import dev.balsa.node.reshard.MigrationCommands;
import dev.balsa.node.reshard.NodeStatusClient;
import dev.balsa.node.reshard.SlotMigrations;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.acl.LinkLogin;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.connection.Listeners;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.proxy.connection.SocketFile;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.http.HttpConfig;
import dev.balsa.proxy.http.HttpPort;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsLinks;
import dev.balsa.proxy.upstream.ChannelLinks;
import dev.balsa.proxy.upstream.UpstreamSettings;
import dev.balsa.raft.jraft.JRaftHost;
import dev.balsa.raft.jraft.rpc.RpcConfig;
import dev.balsa.raft.segment.DiskSync;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node: replicas of the slot groups, and the fronts that clients connect to. Built in the order of its dependencies
 * and closed in the opposite one. Owned by the main thread; {@link #stop} may be called from any.
 */
final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    /** Of the time to stop, what closing takes after everybody was told. */
    private static final int CLOSING_MILLIS = 1_500;
    private static final int LOOK_MILLIS = 1_000;
    private static final int LOANS_MILLIS = 250;
    private static final int EVICTION_MILLIS = 250;

    private final NodeConfig config;
    private final NodeView.Identity identity;
    private final InitialMap founded;
    private final Set<Integer> led = ConcurrentHashMap.newKeySet();
    private final EventLoopGroup loops;
    private final @Nullable HttpPort http;
    private final ExecutorService background;
    private final List<HostedGroup> groups = new CopyOnWriteArrayList<>();
    private final LocalReplicas replicas;
    private final Tls tls;
    private final Listeners listeners;
    private final CompletableFuture<Integer> stopped = new CompletableFuture<>();
    private final AtomicBoolean leaving = new AtomicBoolean();
    private final Settings settings;
    private final SlowLog slowLog;
    private final LatencyEvents latencyEvents = new LatencyEvents(System::currentTimeMillis);
    private final SlowRequests slowRequests;
    private final DumpFile dump;
    private final NodeView view;
    private final NodeClusterView routes;
    private final PsyncServer psync;
    private final BackupScheduler backups;
    private final Feeds feeds;
    private final Administration administration;
    private final Frontend frontend;
    private final ChannelLinks channelLinks;
    private final MembershipReconciler members;
    private final SlotMigrations moves;
    private final NodeStatusClient others = new NodeStatusClient(this::ask);
    private final KeyspaceNotifications notifications = new KeyspaceNotifications();
    private final GroupSettings groupSettings;
    private final LongSupplier stopSeconds;
    private volatile String joins = "";
    /** Null until the users are known. */
    private volatile @Nullable LinkLogin linkLogin;

    /** Starts everything; returns when the ports are open. */
    Node(NodeConfig config) throws IOException {
        this.config = config;
        config.warnings().forEach(LOG::warn);
        DiskSync.createDirectories(config.dir());
        this.tls = Tls.start(config::value, config.tlsLinks());
        String nodeId = NodeIdentity.loadOrCreate(config.dir(), config.nodeId());
        ClusterVersion level = ClusterVersion.of(config.dir());
        ClusterMap map = StartMap.of(config, nodeId);
        this.founded = InitialMap.check(config.dir(), map, group -> SlotsUsed.of(group, config.databases()));
        this.identity = new NodeView.Identity(nodeId, new LeaderTable(map), level, FirstSlots.of(config.dir(), map));
        LocalReplicas.verify(config.dir(), map, self(map, nodeId));
        this.loops = RespServer.newLoops(config.ioThreads(), config.ioTransport());
        this.http = HttpPort.open(HttpConfig.of(config::value), tls, loops);
        this.background = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name("balsa-background").factory());
        this.settings = config.settings();
        this.stopSeconds = settings.number("shutdown-timeout");
        this.groupSettings = new GroupSettings(settings, identity, groups, notifications);
        this.slowLog = new SlowLog(System::currentTimeMillis, this::client);
        this.slowRequests = new SlowRequests(slowLog, latencyEvents, System::currentTimeMillis, this::client);
        ClusterMap.Node self = self(map, nodeId);
        this.dump = newDump(self);
        this.view = new NodeView(identity, config, groups, dump, this::frontend, this::stop);
        this.replicas = newReplicas(self);
        startGroups();
        this.psync = new PsyncServer(groups, config, settings, this::frontend,
                new ConsistentCuts.Others(nodeId, identity.leaders(), this::ask));
        this.feeds = new Feeds(groups, settings, () -> Placement.missing(identity.map(), nodeId));
        this.backups = new BackupScheduler(settings, psync.origin(), this::keepsBackups, this::backupVacancy,
                config.dir());
        this.administration = new Administration(view, settings, slowLog, slowRequests, latencyEvents, this::ask,
                moreCommands());
        view.followers(psync::followers);
        view.backups(backups);
        TlsLinks clusterTls = TlsLinks.of(config.value("tls-cluster"), tls);
        UpstreamSettings links = UpstreamSettings.DEFAULT.withSecret(this::linkSecret).withTls(clusterTls);
        this.routes = new NodeClusterView(identity, this::local, links, settings, loops.next());
        List<CommandSpec> commands = Commands.TABLE.all().stream().map(Command::spec).toList();
        this.frontend = newFrontend(commands);
        administration.start(loops.next());
        NodeUsers.start(config, settings, frontend, groups);
        frontend.members(peer -> MemberAddresses.contain(identity.map(), peer));
        linkLogin = frontend.users().links();
        this.channelLinks =
                new ChannelLinks(frontend.channels(), frontend.invalidations(), links, loops.next(), routes::others);
        this.members = new MembershipReconciler(identity, groups, config.dir(), background,
                new MembershipReconciler.Others(this::ask, () -> stop(false)));
        this.moves = startControllers();
        saveByItself();
        this.listeners = new Listeners(config.bind(), frontend, loops, tls);
        serve(clusterTls);
    }

    private void serve(@Nullable TlsLinks clusterTls) throws IOException {
        openPorts(clusterTls);
        settings.checkAllAreFollowed();
        if (http != null) {
            http.serve(administration.metrics(), frontend);
        }
        ClusterMap map = identity.map();
        LOG.info("Balsa {} serves: node {}, port {}, tls-port {}, cluster-port {}, {} of {} members, data in {}",
                Versions.BALSA, identity.nodeId(), config.port(), config.tlsPort(), config.clusterPort(),
                map.groups().size() == 1 ? "one group" : map.groups().size() + " groups", map.nodes().size(),
                config.dir());
    }

    private void openPorts(@Nullable TlsLinks clusterTls) throws IOException {
        if (!config.value("unixsocket").isEmpty()) {
            listeners.open(SocketFile.of(config.unixSocket(), config::value));
        }
        listeners.followPort(settings, config.members().size() < 2);
        listeners.follow(settings, config.tlsLinks());
        listeners.open(config.clusterPort() == 0 ? -1 : config.clusterPort(), Mode.CLUSTER,
                clusterTls == null ? null : clusterTls.accepting(Tls.Port.CLUSTER));
    }

    private LocalReplicas newReplicas(ClusterMap.Node self) {
        return new LocalReplicas(config, identity, founded, groupSettings, loops, openRaft(self),
                new HostedGroup.Surroundings(groupSettings, slowRequests, background, this::onLeader, this::fail),
                groups);
    }

    private JRaftHost openRaft(ClusterMap.Node self) {
        JRaftHost host = new JRaftHost(
                new JRaftHost.Listen(config.raftBind().isEmpty() ? self.host() : config.raftBind(), self.raftPort()),
                RpcConfig.defaults("balsa").withName(self.raftAddress(), config.membersByName())
                        .withSecret(config.clusterSecret(), this::admitsRaftPeer)
                        .withTls(RaftLinks.of(config.value("tls-replication"), tls)),
                loops);
        if (identity.level().isUnfinalized()) {
            LOG.warn("what is new in this version is not used: {}",
                    ClusterVersion.unfinalizedReason(identity.level().number()));
        }
        // The first version does not know the journal, and would not open the logs after a crash.
        if (identity.level().number() > ClusterVersion.FIRST) {
            host.shareLog(config.dir());
        }
        host.memberIds(LocalReplicas.ids(identity.map()));
        if (config.membersByName()) {
            host.requireOwnName(self.raftAddress());
        }
        return host;
    }

    private String linkSecret() {
        LinkLogin login = linkLogin;
        return login == null || identity.map().nodes().size() > 1 ? config.clusterSecret() : login.standaloneSecret();
    }

    /** A Raft peer can write anything, so knowing the secret counts only as long as it does for a link. */
    private boolean admitsRaftPeer(SocketAddress peer) {
        LinkLogin login = linkLogin;
        return (login == null ? identity.map().nodes().size() > 1 || !config.value("cluster-secret").isEmpty()
                : login.isSecretValid()) || MemberAddresses.contain(identity.map(), peer);
    }

    private Frontend newFrontend(List<CommandSpec> commands) {
        Frontend made =
                new Frontend(FrontendDirectives.bind(settings, config), commands, routes, administration.backend());
        notifications.serve(made, administration.backend());
        settings.onChange("notify-keyspace-events", value -> {
            notifications.publish(value, made.channels());
            return null;
        });
        return made;
    }

    private DumpFile newDump(ClusterMap.Node self) {
        var limits = new DumpFile.Limits(
                config.dbFileName().isEmpty(), config.snapshotBytesPerSecondMax(), config.diskReserveBytes());
        // A thread of its own: the groups' snapshots must not wait for it with their views open.
        return new DumpFile(config.dumpFile(), self.host() + ":" + config.clientPort(), limits, groups,
                task -> Thread.ofPlatform().daemon().name("balsa-dump").start(task));
    }

    private void startGroups() throws IOException {
        Staging found = FirstStart.begin(config);
        if (found == null || found.isAppendOnly()) {
            // Beside appendonly files the dump may be the newer one: it is kept under another name.
            setDumpAside();
        }
        if (found == null) {
            RedisFiles.warn(config);
        }
        replicas.start();
        if (found != null) {
            takeOver(found);
        }
    }

    private void setDumpAside() {
        try {
            dump.setForeignAside();
        } catch (IOException e) {
            LOG.warn("{} is not loaded, and cannot be renamed: {}", config.dumpFile(), e.toString());
        }
    }

    /** A server alone takes over the data of a Redis that it finds at its first start. */
    private void takeOver(Staging data) throws IOException {
        for (HostedGroup group : groups) {
            group.awaitLeadership();
        }
        try (data) {
            new FirstStart(groups, stopped::isDone).write(data);
        }
        if (!config.dbFileName().isEmpty()) {
            DumpNote.know(List.of(config.dumpFile()));
        }
        FirstStart.end(config.dir());
    }

    private void saveByItself() {
        settings.onChange("save", value -> {
            dump.saveAt(new SavePoints(value));
            return null;
        });
        every(LOOK_MILLIS, "save points", () -> {
            if (Placement.hasAll(identity.map(), identity.nodeId())) {
                dump.tick(System.currentTimeMillis());
            }
        });
        every(LOOK_MILLIS, "replication stream", psync::tick);
        every(LOOK_MILLIS, "backup scheduler", backups::reconcile);
        every(EVICTION_MILLIS, "eviction", groupSettings::evictIfFull);
        every(LOOK_MILLIS, "change feeds", feeds::reconcile);
    }

    private void every(int millis, String name, Runnable task) {
        var _ = loops.next().scheduleWithFixedDelay(
                BackgroundFailures.guarded(name, task), millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Whoever leads the first group; where not all nodes have every group, the first one that has. */
    private boolean keepsBackups() {
        ClusterMap.Node writer = backupWriter();
        return writer == null ? groups.getFirst().raft().leadership().isLeader()
                : writer.id().equals(identity.nodeId());
    }

    /** Null if the leader of group 0 writes the backups. */
    private ClusterMap.@Nullable Node backupWriter() {
        ClusterMap map = identity.map();
        List<ClusterMap.Node> whole = map.nodes().stream().filter(node -> Placement.hasAll(map, node.id())).toList();
        return whole.isEmpty() || whole.size() == map.nodes().size() ? null : whole.getFirst();
    }

    /** The leader of group 0, of which every node is a member, notices that the writer is down. */
    private String backupVacancy() {
        ClusterMap.Node writer = backupWriter();
        boolean down = writer != null && groups.getFirst().raft().status().followers().stream()
                .anyMatch(follower -> follower.peer().equals(writer.raftAddress()) && !follower.alive());
        return writer != null && down
                ? "node " + writer.clusterAddress() + ", which has all groups and writes the backups, is down" : "";
    }

    private Groups allGroups() {
        // A lambda, for there are no routes yet when this is first called.
        return new Groups(identity.leaders(), group -> routes.backend(group), loops.next(),
                () -> groupSettings.syncsEachBatch() && !feeds.areOn());
    }

    /** Who leads them, who their members are, which slots they have. */
    private SlotMigrations startControllers() {
        Groups all = allGroups();
        SlotMigrations slots = new SlotMigrations(groups, all, settings.number("move-bytes-per-second-max"));
        TransactionRecovery transactions = new TransactionRecovery(groups, all);
        every(LOANS_MILLIS, "transaction recovery", transactions::reconcile);
        GroupController controller = new GroupController(groups, all, others);
        LeaderBalancer spread = new LeaderBalancer(() -> groups.stream()
                .map(group -> new LedGroup(group, identity, view::policy)).toList(),
                settings.number("spread-leaders-after-millis"));
        replicas.setListener(new LocalReplicas.Listener() {
            @Override
            public void comes(HostedGroup group) {
                feeds.add(group);
                psync.groupAdded(group);
            }

            @Override
            public void goes(HostedGroup group) {
                feeds.remove(group);
                psync.groupRemoved(group);
            }

            @Override
            public boolean counts(int group) throws IOException, InterruptedException {
                return routes.elsewhere().counts(group);
            }
        });
        PlacementController places =
                new PlacementController(groups, all, others, settings.number("replace-dead-after-seconds"));
        LoadBalancer balance =
                new LoadBalancer(groups.getFirst(), all, others, settings.number("balance-after-seconds"));
        view.movers(slots::doing, balance::next);
        every(LOOK_MILLIS, "cluster controllers", () -> {
            spread.reconcile(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
            members.reconcile();
            slots.reconcile();
            replicas.reconcile();
            controller.reconcile();
            places.reconcile();
            balance.reconcile();
            routes.elsewhere().tick(groups.getFirst().cluster().groups().bootstrapping());
        });
        return slots;
    }

    private NodeState.@Nullable Client client(long id) {
        // 0 is the import of the first start, which runs before there is a front.
        return id == 0 ? null : view.client(id);
    }

    private Frontend frontend() {
        return frontend;
    }

    private CompletableFuture<byte[]> ask(String address, Args question) {
        return routes.ask(loops.next(), address, question);
    }

    private List<AdminRow> moreCommands() {
        List<AdminRow> own = List.of(new AdminRow("balsa|at", this::at), feeds.row(),
                new AdminRow("cluster|failover", this::failover), new AdminRow("cluster|forget", this::forget),
                new AdminRow("cluster|meet", this::meet), LoadBalancer.heatOf(groups));
        List<AdminRow> migrations = new MigrationCommands(view, groups.getFirst(), allGroups(), others).table();
        return Stream.of(own, psync.table(), migrations).flatMap(List::stream).toList();
    }

    private void failover(AdminCall call) {
        redisOrders().failover(call);
    }

    private void forget(AdminCall call) {
        redisOrders().forget(call);
    }

    private void meet(AdminCall call) {
        new ClusterMeet(view, groups, this::ask, address -> {
            joins = address;
            stop(false);
        }).run(call);
    }

    /** The address of the cluster that it ends for, to join that; empty: it ends for good. */
    String joins() {
        return joins;
    }

    private ClusterAdminCommands redisOrders() {
        return new ClusterAdminCommands(view, groups.getFirst(), allGroups(), this::ask);
    }

    private void at(AdminCall call) {
        call.later();
        routes.at(call.request(), call.args().copy(), frontend.commands());
    }

    private @Nullable Backend local(int group) {
        return feeds.group(group);
    }

    private void onLeader(int group, long term, String raftAddress) {
        identity.leaders().onLeader(group, term, raftAddress.isEmpty() ? null : raftAddress);
        if (!raftAddress.isEmpty() && identity.map().group(group) != null && led.add(group)
                && led.size() == identity.map().groups().size()) {
            background.execute(this::keepMap);
        }
    }

    private void keepMap() {
        try {
            founded.keep();
        } catch (IOException e) {
            LOG.warn("the map cannot be written to {}: {}", config.dir(), e.getMessage());
        }
    }

    private static ClusterMap.Node self(ClusterMap map, String nodeId) {
        return map.nodes().stream().filter(node -> node.id().equals(nodeId)).findFirst().orElseThrow();
    }

    /** Waits until the node is told to stop; the process's exit status. */
    int awaitStop() {
        return stopped.join();
    }

    /** @param now without handing over leadership first */
    void stop(boolean now) {
        if (http != null) {
            http.leave();
        }
        long millis = stopMillis() - CLOSING_MILLIS;
        if (now || millis <= 0) {
            stopped.complete(0);
        } else if (leaving.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("balsa-leaving").start(() -> leave(millis));
        }
    }

    private void leave(long millis) {
        try {
            new GracefulShutdown(groups, () -> view.transferAll(null), frontend.clients(), listeners::close, millis)
                    .run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            stopped.complete(0);
        }
    }

    /** How long stopping may take, everything included. */
    long stopMillis() {
        return TimeUnit.SECONDS.toMillis(stopSeconds.getAsLong());
    }

    /** A replica here cannot go on: the process ends at once, and its supervisor starts it anew. */
    private void fail(Throwable cause) {
        LOG.error("this node cannot go on and stops", cause);
        stopped.complete(1);
    }

    @Override
    public void close() {
        backups.close();
        listeners.close();
        channelLinks.close();
        routes.close();
        moves.close();
        administration.close();
        latencyEvents.close();
        replicas.close();
        if (http != null) {
            http.close();
        }
        background.shutdown();
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
