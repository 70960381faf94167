package dev.balsa.node;

import dev.balsa.node.admin.AdminBackend;
import dev.balsa.node.admin.AdminRow;
import dev.balsa.node.admin.Administration;
import dev.balsa.node.admin.ClusterAdminCommands;
import dev.balsa.node.admin.ClusterSettings;
import dev.balsa.node.admin.FollowerCounts;
import dev.balsa.node.admin.HeatCommand;
import dev.balsa.node.admin.LogLevels;
import dev.balsa.node.admin.MigrationCommands;
import dev.balsa.node.admin.NodeMigrationPolicy;
import dev.balsa.node.admin.ReplicatedSettings;
import dev.balsa.node.admin.WaitCommands;
import dev.balsa.node.aof.Staging;
import dev.balsa.node.archiving.BackupElection;
import dev.balsa.node.archiving.BackupScheduler;
import dev.balsa.node.archiving.ClusterIdentity;
import dev.balsa.node.archiving.LocalPeer;
import dev.balsa.node.archiving.NodeCluster;
import dev.balsa.node.bootstrap.FirstSlots;
import dev.balsa.node.bootstrap.InitialMap;
import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.bootstrap.MemberAddresses;
import dev.balsa.node.bootstrap.NodeIdentity;
import dev.balsa.node.bootstrap.RecoveryFile;
import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.node.bootstrap.VersionFile;
import dev.balsa.node.change.AdminRouter;
import dev.balsa.node.changefeed.Feeds;
import dev.balsa.node.client.ThreadScheduler;
import dev.balsa.node.clock.ClockExchange;
import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.controller.ClusterClient;
import dev.balsa.node.controller.ControllerLoop;
import dev.balsa.node.controller.GroupController;
import dev.balsa.node.controller.LeaderBalancer;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.NodeLinks;
import dev.balsa.node.controller.NodeStatusClient;
import dev.balsa.node.controller.PlacementController;
import dev.balsa.node.controller.TransactionRecovery;
import dev.balsa.node.controller.balance.LoadBalancer;
import dev.balsa.node.dump.DumpFile;
import dev.balsa.node.dump.SavePoints;
import dev.balsa.node.export.SlotsUsed;
import dev.balsa.node.membership.LostNodeRemoval;
import dev.balsa.node.membership.MembershipReconciler;
import dev.balsa.node.membership.PeerProbe;
import dev.balsa.node.metrics.LatencyEvents;
import dev.balsa.node.metrics.NodeState;
import dev.balsa.node.metrics.SlowLog;
import dev.balsa.node.metrics.SlowRequests;
import dev.balsa.node.metrics.Versions;
import dev.balsa.node.psync.DoubleCollect;
import dev.balsa.node.psync.PsyncServer;
import dev.balsa.node.replica.GraphFile;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.reshard.SlotMigrationController;
import dev.balsa.node.tier.NodeTier;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.acl.UserFile;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.connection.Listeners;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.proxy.connection.SocketFile;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.http.HttpConfig;
import dev.balsa.proxy.http.HttpPort;
import dev.balsa.proxy.pubsub.Broker;
import dev.balsa.proxy.server.OneServer;
import dev.balsa.proxy.task.PeriodicTask;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsLinks;
import dev.balsa.proxy.upstream.ChannelLinks;
import dev.balsa.proxy.upstream.Generation;
import dev.balsa.proxy.upstream.UpstreamSettings;
import dev.balsa.proxy.upstream.Upstreams;
import dev.balsa.raft.LeasePolicy;
import dev.balsa.raft.jraft.JRaftHost;
import dev.balsa.raft.jraft.rpc.RpcConfig;
import dev.balsa.raft.log.DiskSync;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles a node in phases: storage, replicas, routing, services, frontend, ports. Each phase gets the results of the
 * earlier ones as arguments. The forward references are {@link #frontend} and {@link #admin}.
 */
final class NodeBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final int TASK_MILLIS = 1_000;
    private static final int EVICTION_MILLIS = 250;
    private static final int PROGRESS_MILLIS = 250;

    private final NodeConfig config;
    private final String groupPrefix;
    private final Settings settings;
    private final Tls tls;
    private final LocalMember identity;
    private final ClusterMap.Node self;
    private final InitialMap initialMap;
    private final RecoveryFile recovery;
    private final Node node;
    private final EventLoopGroup loops;
    private final ExecutorService background;
    /** Runs the controllers and samples the metrics. They take Raft's locks and read files, which delays requests. */
    private final ScheduledExecutorService control = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("balsa-control").factory());

    private final ClusterCredentials credentials;
    private final ReplicaRegistry registry = new ReplicaRegistry();
    private final ClockExchange clocks;
    private final Broker broker;
    private final KeyspaceNotifications notifications;
    private final ScriptServices scripts = new ScriptServices();
    private final Set<Integer> groupsWithLeader = ConcurrentHashMap.newKeySet();
    /** Administration commands inspect the frontend that serves them. No client exists before it is complete. */
    private final CompletableFuture<Frontend> frontend = new CompletableFuture<>();

    /** The node asks itself without a connection, because it may have no cluster port. */
    private final CompletableFuture<AdminBackend> admin = new CompletableFuture<>();

    private final CompletableFuture<Void> portsOpen = new CompletableFuture<>();

    private record Latency(SlowLog slowLog, LatencyEvents events, SlowRequests requests) {}

    private record Replicas(
            LocalReplicas local,
            GroupSettings settings,
            NodeMemory memory,
            DumpFile dump,
            Feeds feeds,
            LocalPeer backups) {}

    private record Routing(
            NodeClusterView routes,
            UpstreamSettings links,
            @Nullable TlsLinks tls,
            BiFunction<String, Args, CompletableFuture<byte[]>> ask,
            MetadataStore metadata,
            NodeStatusClient nodes,
            NodeStatusClient probes) {}

    /** Starts a node, and returns when its ports are open. */
    static Node start(NodeConfig config) throws IOException {
        return new NodeBuilder(config, "").build(LogLevels::set);
    }

    /** Like {@link #start}, for a node that must not change the log level of the process. */
    static Node startGuest(NodeConfig config) throws IOException {
        NodeBuilder builder = new NodeBuilder(config, NodeMain.GUEST_PREFIX);
        try {
            return builder.build(_ -> {});
        } catch (IOException | RuntimeException e) {
            builder.node.close();
            throw e;
        }
    }

    /** Checks the data directory. */
    private NodeBuilder(NodeConfig config, String groupPrefix) throws IOException {
        this.config = config;
        this.groupPrefix = groupPrefix;
        config.warnings().forEach(LOG::warn);
        DiskSync.createDirectories(config.dir());
        tls = Tls.start(config::value, config.tlsLinks());
        String nodeId = NodeIdentity.loadOrCreate(config.dir(), config.nodeId());
        recovery = RecoveryFile.prepare(config.dir(), nodeId);
        VersionFile level = VersionFile.of(config.dir());
        ClusterMap map = StartMap.of(config, nodeId);
        initialMap = InitialMap.check(config.dir(), map, group -> SlotsUsed.of(group, config.databases()));
        if (map.epoch() == 1 || LastRun.exists(config.dir())) {
            initialMap.warnOfMissing();
        }
        identity = new LocalMember(
                nodeId, new LeaderTable(map), level, FirstSlots.of(config.dir(), map), recovery.recovery());
        self = Objects.requireNonNull(map.node(nodeId));
        LocalReplicas.verify(config.dir(), map, self);
        settings = config.settings();
        node = new Node(settings.number("shutdown-timeout"));
        credentials = new ClusterCredentials(config, settings, identity);
        clocks = new ClockExchange(registry, nodeId, identity::map);
        broker = new Broker(
                config.clusterPort() == 0
                        ? null
                        : LastRun.next(config.dir(), config.tlsPort(), Kind.toInt(config.value("sentinel-port"))),
                System::nanoTime);
        notifications = new KeyspaceNotifications(broker);
        int threads = config.ioThreads(
                (int) map.groups().stream()
                        .filter(group -> group.members().contains(nodeId))
                        .count(),
                Runtime.getRuntime().availableProcessors());
        settings.found("io-threads", Integer.toString(threads));
        loops = RespServer.newLoops(threads, config.ioTransport());
        background = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name("balsa-background").factory());
    }

    private Node build(Consumer<String> logLevel) throws IOException {
        node.onClose(() -> {
            background.shutdown();
            control.shutdown();
            if (frontend.isDone()) {
                frontend.resultNow().clients().closeAll();
            }
            var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
        });
        // The HTTP port answers probes while the replicas load.
        HttpPort http = HttpPort.open(HttpConfig.of(config::value), tls, loops);
        if (http != null) {
            node.onStop(http::leave);
            node.onClose(http::close);
        }
        ReplicatedSettings replicated = new ReplicatedSettings(settings, config.dir());
        replicated.load();
        Latency latency = trackLatency();
        LoadProgress progress = new LoadProgress(config, loops, tls);
        node.onClose(progress::endStart);
        Replicas replicas = openReplicas(latency, progress);
        Routing routing = connect(replicas);
        ControllerLoop controllers = new ControllerLoop();
        NodeView.Services services = createServices(replicas, routing, controllers);
        var facts = new FactCollector(
                config, settings, registry, replicas.local, services, controllers, tls, clocks, frontend::resultNow);
        NodeView view =
                new NodeView(identity, config, registry, services, facts::collect, frontend::resultNow, node::stop);
        ClusterSettings shared =
                new ClusterSettings(settings, replicated, routing.metadata, frontend::resultNow, identity.level());
        PeerProbe probe = new PeerProbe(
                identity,
                config.dir(),
                registry.metadataGroup(),
                routing.probes,
                new PeerProbe.Lifecycle(node::restart, node::restartToJoin, node::fail));
        controllers.add(probe).add(new LostNodeRemoval(recovery, config.dir(), routing.metadata, routing.nodes));
        if (identity.recovery().generation() > 0) {
            controllers.add(_ -> replicated.isVerified()
                            || registry.metadataGroup().raft().status().leader() == null
                    ? List.of()
                    : List.of(ThreadScheduler.VIRTUAL.step(
                            "verifying the saved settings",
                            () -> replicated.verify(
                                    routing.metadata.readRetrying().config()))));
        }
        Administration administration = new Administration(
                view,
                settings,
                latency.slowLog,
                latency.requests,
                latency.events,
                linksOver(routing.ask),
                shared,
                clusterCommands(view, replicas, routing, services, probe));
        node.onClose(administration::close);
        settings.follow("loglevel", logLevel);
        Frontend clients = startFrontend(routing, administration);
        replicas.settings.shareHeapWith(clients.heap());
        startTasks(replicas, services, controllers);
        Listeners listeners = new Listeners(config.bind(), clients, loops, tls);
        node.onClose(listeners::close);
        node.onClose(services.backups()::close);
        node.serving(view, new GracefulShutdown(registry, () -> view.transferAll(null), clients, listeners));
        replicated.follow(routing.metadata);
        if (identity.map().nodes().size() == 1) {
            registry.forEach(replica -> progress.awaitReplay(replica, node::isStopped));
        }
        progress.endStart();
        openPorts(listeners, routing.tls);
        portsOpen.complete(null);
        compareClocks(routing.routes);
        settings.checkAllAreFollowed();
        if (http != null) {
            http.serve(administration.metrics(), clients);
        }
        ClusterMap map = identity.map();
        LOG.info(
                "Balsa {} serves: node {} ({}), port {}, tls-port {}, cluster-port {}, {} of {} members, data in {}",
                Versions.BALSA,
                map.name(identity.nodeId()),
                identity.nodeId(),
                config.port(),
                config.tlsPort(),
                config.clusterPort(),
                map.groups().size() == 1 ? "one group" : map.groups().size() + " groups",
                map.nodes().size(),
                config.dir());
        return node;
    }

    // -- replicas ---------------------------------------------------------------------------------------------------

    private Latency trackLatency() {
        LatencyEvents events = new LatencyEvents(System::currentTimeMillis);
        node.onClose(events::close);
        SlowLog slowLog = new SlowLog(System::currentTimeMillis, this::client);
        return new Latency(slowLog, events, new SlowRequests(slowLog, events, System::currentTimeMillis, this::client));
    }

    private NodeState.@Nullable Client client(long id) {
        return id == 0 ? null : frontend.resultNow().clients().describe(id, NodeState.Client::new);
    }

    private Replicas openReplicas(Latency latency, LoadProgress progress) throws IOException {
        Set<String> skipped = CrashGuard.positions(config.value("skip-commands"));
        NodeMemory memory = openMemory();
        GroupSettings groupSettings = new GroupSettings(
                settings,
                memory,
                identity,
                registry,
                notifications,
                scripts,
                group -> new CrashGuard(group, config.dir().resolve(group), skipped),
                group -> new GraphFile(config.dir().resolve(group).resolve("graphs"), config.diskReserveBytes()),
                progress,
                clocks.clock());
        var limits = new DumpFile.Limits(
                config.dbFileName().isEmpty(), config.snapshotBytesPerSecondMax(), config.diskReserveBytes());
        // The dump has its own thread, so that snapshots do not wait for it with their views open.
        DumpFile dump = new DumpFile(
                config.dumpFile(),
                self.host() + ":" + config.clientPort(),
                limits,
                registry,
                task -> Thread.ofPlatform().daemon().name("balsa-dump").start(task));
        Feeds feeds = new Feeds(registry, identity.nodeId(), identity::map, identity.level());
        LocalPeer backups = new LocalPeer(registry, config, settings);
        LocalReplicas local = new LocalReplicas(
                config,
                identity,
                initialMap,
                groupSettings,
                loops,
                openRaft(),
                new Replica.Surroundings(groupSettings, latency.requests, background, this::onLeader, node::fail),
                registry,
                replica -> {
                    feeds.attach(replica);
                    backups.attach(replica);
                },
                groupPrefix);
        node.onClose(local::close);
        node.onClose(backups::close);
        Staging redisData = FirstStart.begin(config, progress);
        FirstStart.setRedisFilesAside(config, redisData, dump);
        if (redisData == null) {
            // The feeds record the replay of the logs.
            feeds.follow(settings);
            local.start();
        } else {
            local.start();
            new FirstStart(registry, node::isStopped, progress).run(config, redisData);
            feeds.follow(settings);
        }
        return new Replicas(local, groupSettings, memory, dump, feeds, backups);
    }

    private NodeMemory openMemory() {
        // The log may be on the same disk, and must not lose its reserve to the tier.
        NodeMemory memory = new NodeMemory(
                registry,
                limits -> new NodeTier(registry, limits, config.tierDir(), 2 * config.diskReserveBytes(), node::fail));
        NodeTier tier = memory.tier();
        node.onClose(tier::close);
        tier.removeOldFiles();
        // A group that has loaded its snapshot must make room for the next one.
        every(EVICTION_MILLIS, "disk tier", () -> {
            if (tier.isActive()) {
                registry.forEach(Replica::checkTier);
            }
        });
        return memory;
    }

    private JRaftHost openRaft() {
        JRaftHost host = new JRaftHost(
                new JRaftHost.Listen(config.raftBind().isEmpty() ? self.host() : config.raftBind(), self.raftPort()),
                RpcConfig.defaults(identity.recovery().clusterName())
                        .withName(self.raftAddress(), config.membersByName())
                        .withSecret(config.clusterSecret(), credentials::admitsRaftPeer)
                        .withAlternateSecret(config.value("cluster-alternate-secret"))
                        .withTls(RaftLinks.of(config.value("tls-replication"), tls)),
                loops);
        if (identity.level().get() != ClusterVersion.NEWEST) {
            LOG.warn("new features are disabled: {}", identity.level().get().unfinalizedReason());
        }
        // The first release does not know the journal, and could not open the logs after a crash.
        if (identity.level().supports(Feature.JOURNAL)) {
            host.shareLog(config.dir());
        }
        followLeasePolicy(host);
        delayBootstrap(host);
        host.starting(true);
        var _ = portsOpen.thenRun(() -> host.starting(false));
        host.memberIds(LocalReplicas.ids(identity.map()));
        if (config.membersByName()) {
            host.requireOwnName(self.raftAddress());
        }
        return host;
    }

    /** Gives an existing cluster the time to find a node that has lost its disk; see {@link PeerProbe}. */
    private void delayBootstrap(JRaftHost host) {
        long millis = config.bootstrapDelayMillis();
        if (millis > 0 && identity.map().epoch() == 1) {
            host.holdBootstrap(true);
            var _ = frontend.thenRunAsync(
                    () -> host.holdBootstrap(node.isStopped() || !node.joins().isEmpty()),
                    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS));
        }
    }

    private void followLeasePolicy(JRaftHost host) {
        Settings.JointApplier apply = values -> {
            String mode =
                    values.apply("read-consistency").toUpperCase(Locale.ROOT).replace('-', '_');
            host.leasePolicy(new LeasePolicy(LeasePolicy.Mode.valueOf(mode), Kind.toInt(values.apply("lease-millis"))));
            return null;
        };
        var _ = apply.apply(settings::value);
        settings.onAnyChange(List.of("read-consistency", "lease-millis"), apply);
    }

    private void onLeader(int group, long term, String raftAddress) {
        identity.leaders().onLeader(group, term, raftAddress.isEmpty() ? null : raftAddress);
        if (!raftAddress.isEmpty()
                && identity.map().group(group) != null
                && groupsWithLeader.add(group)
                && groupsWithLeader.size() == identity.map().groups().size()) {
            background.execute(this::keepMap);
        }
    }

    private void keepMap() {
        try {
            initialMap.keep();
        } catch (IOException e) {
            LOG.warn("cannot save the cluster map in {}: {}", config.dir(), e.getMessage());
        }
    }

    // -- routing ----------------------------------------------------------------------------------------------------

    private Routing connect(Replicas replicas) {
        TlsLinks clusterTls = TlsLinks.of(config.value("tls-cluster"), tls);
        UpstreamSettings anyNode =
                UpstreamSettings.DEFAULT.withSecret(credentials::linkSecret).withTls(clusterTls);
        UpstreamSettings links =
                anyNode.withGeneration(new Generation(identity.recovery().generation()));
        NodeClusterView routes = new NodeClusterView(identity, replicas.feeds::group, links, settings, loops.next());
        node.onClose(routes::close);
        // Only the probe has links to the nodes of other generations.
        Upstreams probes = new Upstreams(anyNode, routes);
        node.onClose(probes::close);
        BiFunction<String, Args, CompletableFuture<byte[]>> ask =
                (address, query) -> routes.ask(loops.next(), address, query);
        ClusterClient cluster = new ClusterClient(
                identity.leaders(),
                routes::send,
                ThreadScheduler.VIRTUAL,
                new NodeMigrationPolicy(settings, identity.level()),
                () -> registry.slowness().extraWaitMillis());
        return new Routing(
                routes,
                links,
                clusterTls,
                ask,
                new MetadataStore(registry.metadataGroup(), cluster),
                new NodeStatusClient(linksOver(ask), cluster.scheduler()),
                new NodeStatusClient(
                        (to, query) -> probes.ask(loops.next(), to.clusterAddress(), query), cluster.scheduler()));
    }

    private NodeLinks linksOver(BiFunction<String, Args, CompletableFuture<byte[]>> ask) {
        return (to, command) -> to.id().equals(self.id())
                ? admin.thenCompose(own -> own.ask(loops.next(), command))
                : ask.apply(to.clusterAddress(), command);
    }

    // -- services ---------------------------------------------------------------------------------------------------

    private NodeView.Services createServices(Replicas replicas, Routing routing, ControllerLoop controllers) {
        MetadataStore metadata = routing.metadata;
        ClusterIdentity cluster = new ClusterIdentity(identity, metadata, config.dir());
        PsyncServer psync = new PsyncServer(
                registry,
                config,
                settings,
                frontend::resultNow,
                new DoubleCollect.Others(identity.nodeId(), identity.leaders(), routing.ask),
                identity.recovery().shortId(),
                cluster::owner);
        BackupScheduler backups = createBackups(cluster, replicas.backups, routing, psync.doubleCollect());
        var migrations = new SlotMigrationController(registry, metadata, settings.number("move-bytes-per-second-max"));
        LoadBalancer balancer = new LoadBalancer(metadata, routing.nodes, settings.number("balance-after-seconds"));
        controllers
                .add(new TransactionRecovery(registry, metadata))
                .add(new LeaderBalancer(
                        () -> registry.stream()
                                .map(group -> new LedGroup(
                                        group,
                                        identity,
                                        () -> metadata.cached().groups().policy()))
                                .toList(),
                        settings.number("spread-leaders-after-millis")))
                .add(new MembershipReconciler(
                        identity,
                        registry,
                        metadata,
                        config.dir(),
                        background,
                        new MembershipReconciler.Others(routing.ask, routing.nodes, () -> node.stop(false))))
                .add(migrations)
                .add(replicas.local.controller(metadata, routing.routes.elsewhere()))
                .add(new GroupController(metadata, routing.nodes))
                .add(new PlacementController(metadata, routing.nodes, settings.number("replace-dead-after-seconds")))
                .add(balancer)
                .add(_ -> {
                    routing.routes.elsewhere().tick(metadata.cached().groups().bootstrapping());
                    return List.of();
                });
        return new NodeView.Services(
                replicas.dump, psync, backups, () -> migrations.doing(controllers), balancer, replicas.memory);
    }

    private BackupScheduler createBackups(
            ClusterIdentity cluster, LocalPeer local, Routing routing, DoubleCollect cuts) {
        Upstreams links = new Upstreams(routing.links, routing.routes);
        node.onClose(links::close);
        EventLoop loop = loops.next();
        return new BackupScheduler(
                settings,
                new NodeCluster(
                        cluster,
                        local,
                        (to, request) -> links.command(loop, to.clusterAddress(), request, 2),
                        cuts,
                        () -> UserFile.lines(frontend.resultNow().users().definition())),
                local,
                new BackupElection(identity, registry.metadataGroup()));
    }

    private List<AdminRow> clusterCommands(
            NodeView view, Replicas replicas, Routing routing, NodeView.Services services, PeerProbe probe) {
        AdminRouter changes = new AdminRouter(
                routing.metadata,
                linksOver((address, query) -> routing.routes.askNow(loops.next(), address, query)),
                linksOver((address, command) -> routing.routes.command(loops.next(), address, command)));
        var hotKeys = new HotKeyExchange(
                registry,
                replicas.memory.tier(),
                replicas.memory::isSmall,
                identity.nodeId(),
                identity::map,
                identity.leaders(),
                routing.ask);
        every(HotKeyExchange.TICK_MILLIS, "hot keys", hotKeys::tick);
        List<AdminRow> own = List.of(
                new AdminRow(InternalCommand.HOT_KEYS, hotKeys::receive),
                new AdminRow(InternalCommand.AT, call -> {
                    call.later();
                    routing.routes.at(
                            call.request(),
                            call.args().copy(),
                            frontend.resultNow().commands());
                }),
                new AdminRow("cluster|meet", new ClusterMeet(view, registry, routing.ask, node::stopToJoin)::run),
                services.backups().row(),
                HeatCommand.row(registry));
        List<AdminRow> migrations = new MigrationCommands(view, routing.metadata, changes).table();
        return Stream.of(
                        own,
                        new ClusterAdminCommands(view, changes).table(),
                        new WaitCommands(new FollowerCounts(registry, identity.leaders(), linksOver(routing.ask)))
                                .table(),
                        services.psync().table(),
                        replicas.feeds.table(),
                        migrations,
                        probe.table())
                .flatMap(List::stream)
                .toList();
    }

    private void startTasks(Replicas replicas, NodeView.Services services, ControllerLoop controllers) {
        settings.follow("save", value -> replicas.dump.saveAt(new SavePoints(value)));
        every(TASK_MILLIS, "save points", () -> {
            if (identity.map().hasAllGroups(identity.nodeId())) {
                replicas.dump.tick(System.currentTimeMillis());
            }
        });
        every(TASK_MILLIS, "replication stream", services.psync()::tick);
        every(BackupScheduler.TICK_MILLIS, "backup scheduler", services.backups()::reconcile);
        ReplicaMinimum minimum = replicas.settings.replicaMinimum();
        minimum.follow(settings, services.psync()::onlineReplicas);
        every(control, ReplicaMinimum.TICK_MILLIS, "counting replicas", minimum::count);
        every(EVICTION_MILLIS, "eviction", replicas.settings::evictIfFull);
        if (broker.run() != null) {
            every(Broker.TICK_MILLIS, "Pub/Sub leases", broker::tick);
            every(PROGRESS_MILLIS, "Pub/Sub positions", () -> registry.forEach(Replica::reportApplied));
        }
        every(TASK_MILLIS, "change feeds", replicas.feeds::reconcile);
        every(
                control,
                ControllerLoop.TICK_MILLIS,
                "cluster controllers",
                () -> controllers.tick(TimeUnit.NANOSECONDS.toMillis(System.nanoTime())));
        node.onClose(controllers::close);
    }

    private void compareClocks(NodeClusterView routes) {
        EventLoop loop = loops.next();
        Runnable tick = () -> clocks.tick((address, query) -> routes.askNow(loop, address, query));
        tick.run();
        every(loop, ClockExchange.TICK_MILLIS, "clock comparison", tick);
    }

    private void every(int millis, String name, Runnable task) {
        every(loops.next(), millis, name, task);
    }

    private void every(ScheduledExecutorService executor, int millis, String name, Runnable task) {
        // The executors outlive the replicas, whose memory the task may read.
        node.onClose(PeriodicTask.start(executor, millis, name, task)::close);
    }

    // -- frontend and ports -----------------------------------------------------------------------------------------

    private Frontend startFrontend(Routing routing, Administration administration) throws IOException {
        List<CommandSpec> commands =
                Commands.TABLE.all().stream().map(Command::spec).toList();
        Frontend made = new Frontend(
                FrontendDirectives.bind(settings, config), commands, routing.routes, administration.backend(), broker);
        frontend.complete(made);
        notifications.serve(made);
        scripts.serve(made);
        OneServer.install(made, new GroupsShare(registry));
        administration.start(control);
        admin.complete(administration.backend());
        node.onClose(NodeUsers.start(config, settings, made, routing.metadata)::close);
        made.members(peer -> MemberAddresses.contain(identity.map(), peer));
        credentials.usersLoaded(made.users().links());
        // Without a cluster-secret, the links of proxies wait for the users as clients do.
        var merge = new ConfiguredUserMerge(
                made.users(), routing.metadata, identity.level(), routing.routes::others, routing.ask);
        UserRefresh refresh = new UserRefresh(made.users(), routing.metadata, routing.ask, merge, this::awaitLinks);
        node.onClose(refresh::close);
        made.userReads().start(loops.next());
        node.onClose(made.userReads()::close);
        refresh.start(routing.routes.others());
        every(TASK_MILLIS, "user refresh", refresh::poll);
        every(TASK_MILLIS, "search cursors", made.cursors()::removeExpired);
        node.onClose(new ChannelLinks(made, routing.links, loops.next(), routing.routes::others)::close);
        return made;
    }

    private void awaitLinks() {
        if (identity.map().nodes().size() > 1) {
            broker.awaitLinks();
        }
    }

    private void openPorts(Listeners listeners, @Nullable TlsLinks clusterTls) throws IOException {
        Broker.Run run = broker.run();
        if (run != null) {
            LastRun.record(config.dir(), run);
        }
        awaitLinks();
        if (!config.value("unixsocket").isEmpty()) {
            listeners.open(SocketFile.of(config.unixSocket(), config::value));
        }
        listeners.followPort(settings, config.members().size() < 2);
        listeners.follow(settings, config.tlsLinks());
        listeners.openSentinelPort(settings, config.port() == 0 && config.tlsPort() != 0);
        listeners.open(
                config.clusterPort() == 0 ? -1 : config.clusterPort(),
                Mode.CLUSTER,
                clusterTls == null ? null : clusterTls.accepting(Tls.Port.CLUSTER));
    }
}
