package dev.balsa.proxy;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.command.SpecReply;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.acl.UserLimits;
import dev.balsa.proxy.acl.UserRecord;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.config.ConfigText;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.connection.Listeners;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.UserReads;
import dev.balsa.proxy.http.HttpConfig;
import dev.balsa.proxy.http.HttpPort;
import dev.balsa.proxy.server.OneServer;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsLinks;
import dev.balsa.proxy.upstream.ChannelLinks;
import dev.balsa.proxy.upstream.Generation;
import dev.balsa.proxy.upstream.UpstreamSettings;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All state that a {@link Proxy} has within one recovery generation. Thread-safe. */
final class ProxyRun implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Proxy.class);
    private static final int RETRY_MILLIS = 200;
    private static final int COMMANDS_REFRESH_SECONDS = 30;
    private static final int USERS_REFRESH_MILLIS = 1_000;

    private final Topology topology;
    private final Frontend frontend;
    private final Listeners listeners;
    private final ChannelLinks channelLinks;
    private final @Nullable HttpPort http;
    private final List<Future<?>> refreshes = new CopyOnWriteArrayList<>();

    private ProxyRun(
            Topology topology,
            Frontend frontend,
            UpstreamSettings settings,
            Listeners listeners,
            @Nullable HttpPort http) {
        this.http = http;
        this.topology = topology;
        this.frontend = frontend;
        this.listeners = listeners;
        this.channelLinks = new ChannelLinks(frontend, settings, topology.loop(), topology::addresses);
    }

    /**
     * The parameters that differ between the runs of a proxy.
     *
     * @param port as in {@link ProxyConfig}
     */
    record Start(List<String> seeds, int port, Settings settings, Generation generation) {}

    /** See {@link Proxy#start}. Also fails if a later generation is found while it waits for the cluster. */
    static ProxyRun start(ProxyConfig config, Start start, EventLoopGroup loops, Runnable shutdown) throws IOException {
        Settings settings = start.settings;
        Tls tls = Tls.start(settings::value, config.tlsLinks());
        HttpPort http = HttpPort.open(HttpConfig.of(settings::value), tls, loops);
        UpstreamSettings links = UpstreamSettings.DEFAULT
                .withSecret(config.masterauth())
                .withTls(TlsLinks.of(settings.value("tls-cluster"), tls))
                .withGeneration(start.generation);
        Topology topology = new Topology(start.seeds, links, loops.next());
        List<CommandSpec> commands;
        try {
            commands = learn(topology, config, start.generation);
        } catch (IOException e) {
            topology.stop();
            tls.close();
            if (http != null) {
                http.close();
            }
            throw e;
        }
        Frontend[] made = new Frontend[1];
        config.frontend().follow(settings);
        ClientLimits.follow(config.frontend(), settings);
        ProxySettings own = new ProxySettings(settings, config.file());
        ProxyAdmin admin = new ProxyAdmin(topology, own, shutdown, links, () -> made[0]);
        Frontend frontend = new Frontend(config.frontend(), commands, topology, admin);
        made[0] = frontend;
        frontend.users().proxyPassword(config.frontend().requirepass());
        frontend.users().secretOfMembers(() -> topology.map().nodes().size() > 1 ? config.masterauth() : "");
        frontend.userReads().start(topology.loop());
        OneServer.install(frontend, () -> "");
        ProxyRun proxy =
                new ProxyRun(topology, frontend, links, new Listeners(config.bind(), frontend, loops, tls), http);
        proxy.awaitUsers(config.startTimeoutSeconds(), start.generation);
        CompletableFuture<Boolean> linked = new CompletableFuture<>();
        proxy.channelLinks.whenEstablished(() -> linked.complete(true));
        linked.join();
        try {
            proxy.listeners.open(start.port, Mode.PLAIN, null);
            proxy.listeners.follow(settings, config.tlsLinks());
            proxy.listeners.openSentinelPort(settings, config.port() < 0);
        } catch (IOException e) {
            proxy.close();
            throw e;
        }
        topology.upstreams().follow(settings);
        settings.checkAllAreFollowed();
        topology.start();
        if (http != null) {
            http.serve(new ProxyMetrics(topology), frontend);
        }
        proxy.refreshes.add(topology.loop()
                .scheduleWithFixedDelay(
                        BackgroundFailures.guarded("command table refresh", proxy::refreshCommands),
                        COMMANDS_REFRESH_SECONDS,
                        COMMANDS_REFRESH_SECONDS,
                        TimeUnit.SECONDS));
        proxy.refreshes.add(topology.loop()
                .scheduleWithFixedDelay(
                        BackgroundFailures.guarded("user refresh", () -> {
                            var _ = proxy.refreshUsers();
                            var _ = proxy.refreshUserLimits();
                        }),
                        USERS_REFRESH_MILLIS,
                        USERS_REFRESH_MILLIS,
                        TimeUnit.MILLISECONDS));
        return proxy;
    }

    private static List<CommandSpec> learn(Topology topology, ProxyConfig config, Generation generation)
            throws IOException {
        int seconds = config.startTimeoutSeconds();
        return insist(seconds, generation, () -> {
            topology.refresh().get(seconds, TimeUnit.SECONDS);
            if (topology.slots().count() == 0) {
                throw new IllegalArgumentException("none of " + config.seeds() + " replied to BALSA MAP");
            }
            return SpecReply.read(topology.askAny(Args.of("COMMAND")).get(seconds, TimeUnit.SECONDS));
        });
    }

    private interface Question<T> {
        T ask() throws InterruptedException, ExecutionException, TimeoutException;
    }

    /** Retries until the query succeeds or times out, because the nodes may still be starting. */
    private static <T> T insist(int seconds, Generation generation, Question<T> question) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        String problem = "no attempt was made";
        try {
            while (System.nanoTime() - deadline < 0 && !generation.later().isDone()) {
                try {
                    return question.ask();
                } catch (ExecutionException | TimeoutException | IllegalArgumentException e) {
                    problem = String.valueOf(e.getMessage());
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the cluster", e);
        }
        throw new IOException("the cluster did not answer within " + seconds + " s: " + problem);
    }

    private void refreshCommands() {
        var _ = topology.askAny(Args.of("COMMAND")).handle((bytes, failure) -> {
            if (failure == null) {
                try {
                    frontend.updateCommands(SpecReply.read(bytes));
                } catch (IllegalArgumentException e) {
                    log.warn("cannot parse the command table received from a node: {}", e.getMessage());
                }
            }
            return bytes;
        });
    }

    /** Waits for the cluster's ACL users, so that no client is served under outdated rules. */
    private void awaitUsers(int seconds, Generation generation) throws IOException {
        try {
            var _ = insist(
                    seconds,
                    generation,
                    () -> CompletableFuture.allOf(refreshUsers(), refreshUserLimits())
                            .thenCompose(_ -> fetchHistory())
                            .thenApply(nothing -> true)
                            .get(seconds, TimeUnit.SECONDS));
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private CompletableFuture<?> refreshUsers() {
        // Any other node may be cut off from the metadata group, which must not keep a revoked password valid here.
        String leader = topology.leaderAddress(0);
        return leader.isEmpty() ? usersOfAnyNode() : CompletableFuture.allOf(usersOfAnyNode(), usersOfLeader(leader));
    }

    /** The history tells whether the proxy's {@code requirepass} is its own. Another node may lack a part of it. */
    private CompletableFuture<?> fetchHistory() {
        if (frontend.settings().requirepass().isEmpty() || frontend.users().version() == 0) {
            return CompletableFuture.completedFuture(true);
        }
        String leader = topology.leaderAddress(UserReads.GROUP);
        CompletableFuture<byte[]> reply = leader.isEmpty()
                ? topology.askAny(UserRecord.query())
                : topology.ask(leader, UserRecord.query())
                        .exceptionallyCompose(_ -> topology.askAny(UserRecord.query()));
        return reply.thenAccept(bytes -> {
            UserRecord record = UserRecord.ofReply(bytes);
            if (record != null) {
                frontend.users().takeHistory(record);
            }
        });
    }

    /** Copies the setting of the nodes. A node of an earlier release has none, which changes nothing here. */
    private CompletableFuture<?> refreshUserLimits() {
        return topology.askAny(Args.of("CONFIG", "GET", UserLimits.DIRECTIVE)).thenAccept(bytes -> {
            if (RespReply.parse(bytes) instanceof RespReply.Array(List<RespReply> items)
                    && items.size() == 2
                    && items.getLast() instanceof RespReply.Bulk(byte[] value)) {
                frontend.settings().userLimits().set(ConfigText.of(value));
            }
        });
    }

    /** Never fails, because a proxy also runs without a leader. */
    private CompletableFuture<?> usersOfLeader(String leader) {
        return topology.ask(leader, InternalCommand.USERS.args(frontend.users().version()))
                .thenAccept(bytes -> {
                    if (RespReply.parse(bytes) instanceof RespReply.Array(List<RespReply> items) && items.size() > 1) {
                        frontend.users().take(Definition.of(items));
                    }
                })
                .handle((_, failure) -> failure == null);
    }

    private CompletableFuture<?> usersOfAnyNode() {
        long known = frontend.users().version();
        return topology.askAny(InternalCommand.USERS.args(known)).thenAccept(bytes -> {
            try {
                frontend.takeUsers(RespReply.parse(bytes));
            } catch (IllegalArgumentException e) {
                log.warn("cannot parse the ACL users received from a node: {}", e.getMessage());
            }
        });
    }

    /** The cluster addresses of the nodes. */
    List<String> nodes() {
        return topology.addresses();
    }

    /** The listening port of the first bind address. */
    int port() {
        return listeners.port();
    }

    Frontend frontend() {
        return frontend;
    }

    /** Stops listening and closes all connections. */
    @Override
    public void close() {
        if (http != null) {
            http.close();
        }
        listeners.close();
        frontend.clients().closeAll();
        channelLinks.close();
        frontend.userReads().close();
        topology.stop();
        refreshes.forEach(refresh -> refresh.cancel(false));
    }
}
