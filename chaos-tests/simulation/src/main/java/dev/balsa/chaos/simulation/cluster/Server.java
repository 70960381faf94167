package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.disk.Disk;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.trial.Host;
import dev.balsa.chaos.simulation.trial.SimulatedLog;
import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.node.config.NodeConfig;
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
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A node or a proxy, which runs from the product's entry point on. */
final class Server extends Host {
    static final int PORT = 6379;
    static final int CLUSTER_PORT = 6479;
    static final int RAFT_PORT = 16_379;
    static final String NODES = "$NODES";

    private static final String JOIN_REFUSED = "the upgrade is not finalized";
    private static final MethodHandle SERVE = serverCommand();

    private final List<String> directives;
    private final Supplier<List<String>> nodes;
    private final SimulatedLog log;

    /**
     * The server is a node if its machine has a disk.
     *
     * @param nodes the cluster addresses that replace {@value #NODES} in the directives at each start
     */
    Server(String name, Machine machine, List<String> directives, Supplier<List<String>> nodes, SimulatedLog log) {
        super(name, machine);
        this.directives = directives;
        this.nodes = nodes;
        this.log = log;
    }

    private List<String> arguments() {
        List<String> others = nodes.get().stream()
                .filter(node -> !node.equals(clusterAddress()))
                .toList();
        return directives.stream()
                .map(line -> line.replace(NODES, String.join(isNode() ? "," : " ", others)))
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

    boolean isNode() {
        return disk() != null;
    }

    /** Returns the node's ID, which is configured. */
    static String id(Machine machine) {
        return HexFormat.of().toHexDigits((byte) machine.number()).repeat(20);
    }

    InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.ofLiteral(machine().host()), port);
    }

    String clusterAddress() {
        return machine().host() + ":" + CLUSTER_PORT;
    }

    /** A node stops for good if it has been removed from the cluster or may not join it. */
    @Override
    protected boolean serve() throws IOException {
        String exit = run();
        log.trace("exits: " + exit);
        Disk disk = disk();
        return disk == null || !(isRemoved(disk.root()) || exit.startsWith(JOIN_REFUSED));
    }

    private String run() {
        try {
            return "status "
                    + (isNode()
                            ? (int) SERVE.invokeExact(NodeConfig.load(null, arguments()))
                            : ProxyMain.run(ProxyConfig.read(arguments()), _ -> {}));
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
        return map != null && map.node(id(machine())) == null;
    }
}
