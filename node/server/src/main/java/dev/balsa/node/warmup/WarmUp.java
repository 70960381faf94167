package dev.balsa.node.warmup;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.balsa.node.Node;
import dev.balsa.node.metrics.NodeState;
import dev.balsa.node.metrics.ProcessStats;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.connection.OpenFiles;
import dev.balsa.proxy.metrics.Jvm;
import dev.balsa.proxy.task.BackgroundFailures;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses the idle time after a start to have the JVM compile the request path. A background thread sends synthetic
 * requests to a {@link ScratchCluster}, until little is left to compile, the time is up, or real clients arrive.
 *
 * <p>The thread rests between requests instead of running at a lower priority. A thread that waits for a processor
 * delays every safepoint of the JVM, and pool threads that it starts would keep its priority.
 */
public final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final String DIRECTIVE = "warm-up";
    private static final Path MEMORY_FILES = Path.of("/dev/shm");
    private static final Duration QUIET = Duration.ofSeconds(1);
    /** Includes the wait for readiness. */
    private static final Duration TIME_MAX = Duration.ofMinutes(3);

    private static final Duration EXIT_MAX = Duration.ofSeconds(3);
    /** The time in which the last messages of a closed cluster are logged. */
    private static final Duration LINGER = Duration.ofMillis(500);
    /** A new cluster takes branches that a used one does not, as the real server will with its first requests. */
    private static final int CLUSTERS_MAX = 4;
    /** Limits the size of a scratch log to about 10 MB. */
    static final int COMMANDS_OF_A_CLUSTER = 100_000;
    /** Compilation has settled if it takes less than this during the life of a cluster. */
    private static final long SETTLED_MILLIS = 1_000;

    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int PROCESSORS_OF_A_NODE = 2;
    private static final long MIB = 1L << 20;
    /** A node that joins a cluster starts again in the same process, while its first warm-up is still ending. */
    private static final Object ONE_AT_A_TIME = new Object();

    private final Host host;
    private final ScratchCluster.Shape shape;
    private final Path parent;
    private final Idleness idleness;
    private final AtomicInteger commands = new AtomicInteger();
    private volatile boolean exiting;

    /** @param parent receives the scratch directory */
    WarmUp(Host host, ScratchCluster.Shape shape, Path parent) {
        this.host = host;
        this.shape = shape;
        this.parent = parent;
        long deadline = System.nanoTime() + TIME_MAX.toNanos();
        this.idleness = new Idleness(host, () -> exiting || System.nanoTime() - deadline > 0);
    }

    /** Starts warming up a node that serves, and returns immediately. */
    public static void start(Node node) {
        NodeState state = node.state();
        // Larger clusters take the same paths as one of three nodes and two groups.
        var shape = new ScratchCluster.Shape(
                state.map().nodes().size() > 1 ? 3 : 1,
                Math.min(2, state.map().groups().size()),
                false,
                state.config().ioTransport());
        start(
                new Host.OfNode(node),
                shape,
                state.config().value(DIRECTIVE),
                state.map().nodes().stream().map(ClusterMap.Node::clusterAddress));
    }

    /** Starts warming up a proxy that serves, and returns immediately. */
    public static void start(Proxy proxy, ProxyConfig config) {
        start(
                new Host.OfProxy(proxy.frontend()),
                new ScratchCluster.Shape(1, 1, true, config.transport()),
                config.own().getOrDefault(DIRECTIVE, "yes"),
                config.seeds().stream());
    }

    /** @param nodes the addresses of the cluster's nodes */
    private static void start(Host host, ScratchCluster.Shape shape, String directive, Stream<String> nodes) {
        // With fewer processors, the compilers of the nodes on this machine would be busy for minutes.
        long local = nodes.filter(address -> Bind.isLoopback(address.substring(0, address.lastIndexOf(':'))))
                .count();
        boolean enabled = directive.equals("yes")
                && Runtime.getRuntime().availableProcessors() >= PROCESSORS_OF_A_NODE * Math.max(1, local);
        Thread.ofPlatform().daemon().name("balsa-warm-up").start(() -> {
            synchronized (ONE_AT_A_TIME) {
                new WarmUp(host, shape, MEMORY_FILES).runIfUseful(enabled);
            }
        });
    }

    private void runIfUseful(boolean enabled) {
        try {
            if (!Files.isWritable(parent) || !isOptimizing()) {
                return;
            }
            ScratchDirectory.removeAbandoned(parent);
            if (enabled) {
                runUntilExit();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            if (!exiting && !host.isStopped()) {
                BackgroundFailures.record("warm-up", e);
            }
        }
    }

    /** Returns whether the JVM uses its optimizing compiler. */
    private static boolean isOptimizing() {
        HotSpotDiagnosticMXBean vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return vm.getVMOption("UseCompiler").getValue().equals("true")
                && vm.getVMOption("TieredStopAtLevel").getValue().equals("4");
    }

    /** Returns whether the real server has memory and file descriptors to spare. */
    private boolean hasRoom() throws IOException {
        ProcessStats process = ProcessStats.now();
        FileStore files = Files.getFileStore(parent);
        boolean room = files.type().equals("tmpfs")
                && files.getUsableSpace() >= 60 * MIB
                && process.machineBytes() - process.residentBytes() >= 512 * MIB
                && Runtime.getRuntime().maxMemory() - Jvm.now().heapUsedBytes() >= 128 * MIB
                && OpenFiles.clientsMax() >= 1_000;
        if (!room) {
            LOG.debug("no warm-up: too little memory, space in {}, or file descriptors", parent);
        }
        return room;
    }

    /** Waits for idleness and runs the warm-up. If the process exits meanwhile, it waits for the files' removal. */
    private void runUntilExit() throws IOException, InterruptedException {
        if (!idleness.await(QUIET) || !hasRoom()) {
            return;
        }
        Thread worker = Thread.currentThread();
        Thread hook = new Thread(
                () -> {
                    exiting = true;
                    try {
                        var _ = worker.join(EXIT_MAX);
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                },
                "balsa-warm-up-stop");
        if (!unlessExiting(() -> Runtime.getRuntime().addShutdownHook(hook))) {
            return;
        }
        try {
            run();
        } finally {
            boolean _ = unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(hook));
        }
    }

    /** Changes the shutdown hooks, and returns false if it is too late for that. */
    private static boolean unlessExiting(Runnable change) {
        try {
            change.run();
            return true;
        } catch (IllegalStateException _) {
            return false;
        }
    }

    /** Runs the warm-up on this thread. */
    void run() throws IOException, InterruptedException {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        try (ScratchLogs logs = ScratchLogs.open()) {
            try {
                long compiled = Long.MAX_VALUE;
                for (int i = 0; i < CLUSTERS_MAX && compiled >= SETTLED_MILLIS && idleness.lasts(); i++) {
                    long before = compiler.getTotalCompilationTime();
                    drive(logs);
                    compiled = compiler.getTotalCompilationTime() - before;
                    LOG.debug("warm-up: {} commands so far, {} ms of further compilation", commands, compiled);
                }
            } finally {
                Thread.sleep(exiting ? Duration.ZERO : LINGER);
            }
        }
    }

    private void drive(ScratchLogs logs) throws IOException, InterruptedException {
        try (ScratchDirectory directory = ScratchDirectory.create(parent);
                ScratchCluster cluster = new ScratchCluster(logs);
                SyntheticLoad load = new SyntheticLoad(cluster)) {
            cluster.start(shape, directory.path(), idleness::lasts);
            while (idleness.lasts() && !cluster.isReady()) {
                Thread.sleep(Duration.ofNanos(BURST_NANOS));
            }
            send(cluster, load);
        }
    }

    /** Rests a third of the time, and while the real server has an election or a replica that is behind. */
    private void send(ScratchCluster cluster, SyntheticLoad load) throws IOException, InterruptedException {
        long since = System.nanoTime();
        int end = commands.get() + COMMANDS_OF_A_CLUSTER;
        while (commands.get() < end && idleness.lasts()) {
            commands.addAndGet(load.round());
            long worked = System.nanoTime() - since;
            if (worked >= BURST_NANOS) {
                cluster.checkHealth();
                do {
                    Thread.sleep(Duration.ofNanos(Math.min(worked / 2, REST_NANOS_MAX)));
                } while (idleness.lasts() && !host.isReady());
                since = System.nanoTime();
            }
        }
    }

    int commands() {
        return commands.get();
    }
}
