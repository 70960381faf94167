package dev.balsa.node.cli;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.warmup.WarmUp;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.ClientLimits;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.config.ClientDirectives;
import dev.balsa.proxy.config.ConnectionDirectives;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.proxy.frontend.FrontendSettings;
import dev.balsa.proxy.tls.TlsDirectives;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A running local cluster: the nodes are child processes, and the proxy runs in this process. Used by one thread; any
 * thread may stop it.
 */
final class Up implements AutoCloseable {
    /** The maximum time without progress during startup. The total startup time is unlimited. */
    private static final long STILL_MAX_MILLIS = 60_000;

    private static final long STOP_MAX_MILLIS = 12_000;

    private final UpOptions options;
    private final UpFiles files;
    private final List<String> directives;
    private final UpBoard board;
    private final List<NodeConfig> configs;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<Thread> watches = new ArrayList<>();
    private final EventLoopGroup loops;
    private final BackgroundTraining training;
    private final CountDownLatch stop = new CountDownLatch(1);
    private @Nullable Proxy frontend;
    private boolean closed;
    /** The proxy's HTTP port, or 0 for none. */
    private int httpPort;

    /** @param directives the arguments that every node gets */
    Up(UpFiles files, List<String> directives, PrintWriter out) {
        this.directives = directives;
        this.options = files.options();
        this.files = files;
        this.configs = files.configs(directives);
        // The file of the last node lists all members, also after the cluster has grown.
        ClusterMap members = new ClusterMap(1, configs.getLast().members(), List.of());
        this.board = new UpBoard(
                out,
                options.groups(),
                configs.stream().map(config -> members.name(config.nodeId())).toList());
        this.training = new BackgroundTraining(board::println);
        this.loops = RespServer.newLoops(1, configs.getFirst().ioTransport());
    }

    /** Starts everything and returns when clients can be served. */
    void start() throws IOException, InterruptedException {
        long from = System.nanoTime();
        checkPorts();
        board.plain("starting " + options.nodes() + " nodes with "
                + (options.groups() == 1 ? "one group" : options.groups() + " groups") + " in "
                + options.directory());
        for (int i = 1; i <= options.nodes(); i++) {
            int number = i;
            NodeProcess node = new NodeProcess(
                    i,
                    options.nodeDirectory(i),
                    () -> Stream.concat(directives.stream(), httpDirectives(number).stream())
                            .toList(),
                    board,
                    options.restart());
            if (node.isRemoved()) {
                board.plain("  " + board.name(i) + "  was removed from the cluster");
                continue;
            }
            node.start();
            nodes.add(node);
            NodeConfig config = configs.get(i - 1);
            board.plain("  " + board.name(i) + "  pid " + node.pid() + "  cluster port " + config.clusterPort()
                    + "  raft port " + config.raftPort() + "  directory "
                    + options.nodeDirectory(i).getFileName());
            watches.add(Thread.ofVirtual().name("watch-" + i).start(new NodeWatch(i, config, board)));
        }
        UpStart wait = new UpStart(board, nodes);
        if (!wait.awaitReady(STILL_MAX_MILLIS)) {
            throw new UserError(
                    "the cluster failed to start: " + wait.missing() + ". See " + options.directory() + "/node*/log");
        }
        frontend = startFrontend();
        board.plain("  leaders  " + board.leaders());
        board.plain(String.format(
                Locale.ROOT,
                "ready %s:%d in %.1f s. Try: redis-cli %s-p %d set greeting hello",
                options.bind(),
                options.port(),
                (System.nanoTime() - from) / 1e9,
                servesTls() ? files.clientOptions() : "",
                options.port()));
        if (httpPort != 0) {
            board.plain("console    http://127.0.0.1:" + httpPort);
            board.plain("metrics    http://127.0.0.1:" + httpPort + "/metrics; the nodes use the next ports");
        }
        board.startReporting();
        training.startIfRequested();
    }

    /**
     * Returns the default HTTP port directive of node {@code i}, unless its configuration has one. The user did not
     * request this port, so it is omitted if it is in use.
     */
    private List<String> httpDirectives(int i) {
        NodeConfig config = configs.get(i - 1);
        boolean free = !config.given().contains("http-port") && isFreeForHttp(options.httpPort(i));
        return free ? List.of("--http-port", Integer.toString(options.httpPort(i))) : List.of();
    }

    /** Always false in a TLS-only cluster. */
    private boolean isFreeForHttp(int port) {
        return !servesTls()
                && configs.stream().noneMatch(config -> config.raftPort() == port)
                && PortCheck.isFree(port);
    }

    private void checkPorts() {
        String other = files.holdsData()
                ? "Stop that process, or create another cluster with a different --port and --dir"
                : "Stop that process, or use a different --port";
        PortCheck.requireFree(options.bind(), options.port(), "the proxy", other);
        for (int i = 1; i <= options.nodes(); i++) {
            NodeConfig config = configs.get(i - 1);
            String name = "node " + board.name(i);
            PortCheck.requireFree("127.0.0.1", config.clientPort(), name + " for clients", other);
            PortCheck.requireFree("127.0.0.1", config.clusterPort(), name + " for cluster-aware clients", other);
            PortCheck.requireFree("127.0.0.1", config.raftPort(), name + " for replication", other);
        }
    }

    private Proxy startFrontend() {
        httpPort = isFreeForHttp(options.httpPort(0)) ? options.httpPort(0) : 0;
        List<String> seeds = configs.stream()
                .map(config -> "127.0.0.1:" + config.clusterPort())
                .toList();
        // The proxy requires the same password as the nodes.
        String password = configs.getFirst().requirepass();
        FrontendSettings settings = new FrontendSettings().requirepass(password);
        NodeConfig first = configs.getFirst();
        settings.databases(first.databases());
        ClientLimits.configure(settings, first::value, first.given());
        try {
            ProxyConfig config = new ProxyConfig(
                    seeds,
                    List.of(options.bind()),
                    servesTls() ? -1 : options.port(),
                    1,
                    configs.getFirst().ioTransport(),
                    configs.getFirst().clusterSecret(),
                    (int) (STILL_MAX_MILLIS / 1000),
                    proxyDirectives(),
                    null,
                    settings);
            Proxy proxy = Proxy.start(config, loops, this::stop);
            WarmUp.start(proxy, config);
            return proxy;
        } catch (IOException e) {
            throw new UserError("the proxy failed to start: " + e.getMessage());
        }
    }

    /** The proxy follows the configuration of the first node. */
    private boolean servesTls() {
        return configs.getFirst().port() == 0 && configs.getFirst().tlsPort() != 0;
    }

    private Map<String, String> proxyDirectives() {
        NodeConfig node = configs.getFirst();
        Map<String, String> values = new HashMap<>();
        Stream.of(ConnectionDirectives.ALL, ClientDirectives.ALL, TlsDirectives.ALL)
                .flatMap(List::stream)
                .filter(row -> !row.name().matches("http-.*|sentinel-port"))
                .forEach(row -> values.put(row.name(), node.value(row.name())));
        values.put("tls-port", servesTls() ? Integer.toString(options.port()) : "0");
        values.put("http-port", Integer.toString(httpPort));
        return values;
    }

    void awaitStop() throws InterruptedException {
        stop.await();
    }

    /** Releases {@link #awaitStop}. Any thread may call this, including a signal handler. */
    void stop() {
        stop.countDown();
    }

    /** Stops the proxy and then all nodes, and waits until their processes have exited. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        training.close();
        watches.forEach(Thread::interrupt);
        if (frontend != null) {
            frontend.close();
        }
        nodes.forEach(NodeProcess::stop);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STOP_MAX_MILLIS);
        nodes.forEach(node -> node.awaitStop(deadline));
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        files.close();
        if (!nodes.isEmpty()) {
            board.plain("stopped");
        }
    }
}
