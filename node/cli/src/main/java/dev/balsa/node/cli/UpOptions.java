package dev.balsa.node.cli;

import dev.balsa.node.config.NamedMembers;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.config.Arguments;
import dev.balsa.proxy.config.ConfigFile;
import java.nio.file.Path;
import java.util.List;

/**
 * The options of {@code balsa up}. Immutable.
 *
 * @param nodes {@link #AS_BOOTSTRAPPED} for the directory's current number, or three in a new directory
 * @param groups {@link #AS_BOOTSTRAPPED} for the directory's current number, or one in a new directory
 * @param port the proxy's port, from which the nodes' ports are derived
 * @param directory an absolute path
 * @param tls whether a new cluster uses only TLS
 * @param restart whether a node that exits is restarted
 */
record UpOptions(int nodes, int groups, int port, String bind, Path directory, boolean tls, boolean restart) {
    static final int AS_BOOTSTRAPPED = 0;
    static final int NODES_MAX = NamedMembers.CLUSTER_DISTANCE - 1;
    private static final int HTTP_DISTANCE = 200;
    private static final int RAFT_DISTANCE = 10_000;
    /** Alternative offsets of the Raft ports, used if the usual offset falls in the ephemeral port range. */
    private static final List<Integer> OTHER_RAFT_DISTANCES = List.of(200, -RAFT_DISTANCE);

    UpOptions withNodes(int count) {
        return new UpOptions(count, groups, port, bind, directory, tls, restart);
    }

    UpOptions withGroups(int count) {
        return new UpOptions(nodes, count, port, bind, directory, tls, restart);
    }

    /** Returns the port of node {@code i} (starting at 1) for non-cluster clients. */
    int plainPort(int i) {
        return port + i;
    }

    int clusterPort(int i) {
        return port + NamedMembers.CLUSTER_DISTANCE + i;
    }

    /** @param outgoing the system's ephemeral ports, which outgoing connections may occupy */
    int raftPort(int i, PortRange outgoing) {
        int distance = RAFT_DISTANCE;
        for (int other : OTHER_RAFT_DISTANCES) {
            boolean better = outgoing.meets(port + distance + 1, port + distance + nodes)
                    && port + other > 0
                    && !outgoing.meets(port + other + 1, port + other + nodes);
            distance = better ? other : distance;
        }
        return port + distance + i;
    }

    /** Returns the HTTP port of node {@code i}, or of the proxy for 0. */
    int httpPort(int i) {
        return port + HTTP_DISTANCE + i;
    }

    Path nodeDirectory(int i) {
        return directory.resolve("node" + i);
    }

    void check() {
        if (nodes != AS_BOOTSTRAPPED && (nodes < 1 || nodes >= NamedMembers.CLUSTER_DISTANCE)) {
            throw new UserError("--nodes must be from 1 to " + (NamedMembers.CLUSTER_DISTANCE - 1) + ", not " + nodes);
        }
        if (groups != AS_BOOTSTRAPPED && (groups < 1 || groups > 64)) {
            throw new UserError("--groups must be from 1 to 64, not " + groups);
        }
        int portMax = 65_535 - RAFT_DISTANCE - nodes;
        if (port < 1 || port > portMax) {
            throw new UserError(
                    "--port must be from 1 to " + portMax + ", because node ports are derived from it, not " + port);
        }
    }

    /** Refuses the directives that cannot have the same value on all nodes, or that {@code balsa up} sets itself. */
    static void checkDirectives(List<String> words) {
        for (ConfigFile.Directive line : Arguments.parse(words)) {
            if (line.name().matches("(.*-)?port|node-(id|name)|cluster-(node|members)|join|dir|bind|groups")) {
                throw line.error(
                        "'" + line.name() + "' cannot be set for all nodes: use the options of 'balsa up', or edit"
                                + " the node.conf of each node");
            }
        }
    }
}
