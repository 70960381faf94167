package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.files.Directories;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.ProxyMain;
import dev.balsa.proxy.config.ConfigFile;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node or a proxy: a machine, and a supervisor that starts the product's process on it. */
final class Server {
    static final int PORT = 6379;
    static final int CLUSTER_PORT = 6479;
    static final int RAFT_PORT = 16_379;

    private static final int RESTART_MILLIS = 500;
    private static final String JOIN_REFUSED = "the upgrade is not finalized";
    private static final MethodHandle SERVE = serverCommand();

    private final String name;
    private final Machine machine;
    private final @Nullable Path directory;
    private final List<String> arguments;
    private final SimulatedLog log;
    private @Nullable SimulatedProcess process;
    private boolean retired;

    /** @param directory null for a proxy */
    Server(String name, Machine machine, @Nullable Path directory, List<String> directives, SimulatedLog log) {
        this.name = name;
        this.machine = machine;
        this.directory = directory;
        this.log = log;
        this.arguments = directives.stream()
                .flatMap(line -> Stream.of(("--" + line).split(" ", -1)))
                .toList();
    }

    private static MethodHandle serverCommand() {
        try {
            Class<?> command = Class.forName("dev.balsa.node.cli.ServerCommand");
            return MethodHandles.privateLookupIn(command, MethodHandles.lookup())
                    .findStatic(command, "run", MethodType.methodType(int.class, NodeConfig.class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot find the entry point of a node", e);
        }
    }

    Machine machine() {
        return machine;
    }

    boolean isNode() {
        return directory != null;
    }

    /** Returns the node's ID, which is configured. */
    static String id(Machine machine) {
        return HexFormat.of().toHexDigits((byte) machine.number()).repeat(20);
    }

    InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.ofLiteral(machine.host()), port);
    }

    /** Returns null if the process is not running. */
    @Nullable
    SimulatedProcess process() {
        return process != null && process.isAlive() ? process : null;
    }

    /** Returns whether the node has been removed from the cluster or may not join it, and has stopped for good. */
    boolean isRetired() {
        return retired;
    }

    /**
     * Starts the process, unless it runs. Like a service manager, this restarts a process that exits.
     *
     * @param bootMillis the time until the JVM runs the program
     */
    void start(long bootMillis) {
        if (process() == null && !retired) {
            SimulatedProcess started = machine.start(name);
            process = started;
            Thread _ = started.spawn(() -> {
                Thread.sleep(bootMillis);
                String exit = run();
                log.trace("exits: " + exit);
                started.kill();
                retired = directory != null && (isRemoved(directory) || exit.startsWith(JOIN_REFUSED));
                start(RESTART_MILLIS);
            });
        }
    }

    private String run() {
        try {
            return "status "
                    + (directory == null
                            ? ProxyMain.run(ProxyConfig.read(arguments), _ -> {})
                            : (int) SERVE.invokeExact(NodeConfig.load(null, arguments)));
        } catch (IOException | UserError unreachable) {
            return String.valueOf(unreachable.getMessage());
        } catch (ConfigFile.ConfigException refusal) {
            if (!String.valueOf(refusal.getMessage()).startsWith("this node was removed")) {
                throw refusal;
            }
            return String.valueOf(refusal.getMessage());
        } catch (Throwable failure) {
            throw new AssertionError("the process has crashed", failure);
        }
    }

    private boolean isRemoved(Path data) throws IOException {
        ClusterMap map = StartMap.kept(data);
        return map != null && map.node(id(machine)) == null;
    }

    void signal(Consumer<SimulatedProcess> signal) {
        SimulatedProcess running = process();
        if (running != null) {
            signal.accept(running);
        }
    }

    /** Kills the process, and empties the disk. */
    void wipe() throws IOException {
        signal(SimulatedProcess::kill);
        Directories.remove(Objects.requireNonNull(directory));
    }

    @Override
    public String toString() {
        return name;
    }
}
