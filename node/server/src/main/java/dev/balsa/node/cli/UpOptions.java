package dev.balsa.node.cli;

import dev.balsa.node.config.NamedMembers;
import dev.balsa.proxy.config.UserError;
import java.nio.file.Path;
import java.util.List;

/**
 * What {@code balsa up} was asked for. Immutable.
 *
 * @param nodes {@link #AS_BOOTSTRAPPED}: as many as the directory has, three in a new one
 * @param groups {@link #AS_BOOTSTRAPPED}: as many as the directory has, one in a new one
 * @param port of the frontend; the nodes' ports follow from it
 * @param directory absolute
 * @param tls whether a new cluster speaks TLS, and nothing else
 * @param restart whether a node that died is started again
 */
record UpOptions(int nodes, int groups, int port, String bind, Path directory, boolean tls, boolean restart) {
    static final int AS_BOOTSTRAPPED = 0;
    static final int NODES_MAX = NamedMembers.CLUSTER_DISTANCE - 1;
    private static final int HTTP_DISTANCE = 200;
    private static final int RAFT_DISTANCE = 10_000;
    /** Of the Raft ports where those at the usual distance may be taken by connections that go out. */
    private static final List<Integer> OTHER_RAFT_DISTANCES = List.of(200, -RAFT_DISTANCE);

    UpOptions withNodes(int count) {
        return new UpOptions(count, groups, port, bind, directory, tls, restart);
    }

    UpOptions withGroups(int count) {
        return new UpOptions(nodes, count, port, bind, directory, tls, restart);
    }

    /** Port of node {@code i} (from 1 on) for plain clients. */
    int plainPort(int i) {
        return port + i;
    }

    int clusterPort(int i) {
        return port + NamedMembers.CLUSTER_DISTANCE + i;
    }

    /** @param outgoing ports that the system gives to connections that go out, so that a server may find them taken */
    int raftPort(int i, PortRange outgoing) {
        int distance = RAFT_DISTANCE;
        for (int other : OTHER_RAFT_DISTANCES) {
            boolean better = outgoing.meets(port + distance + 1, port + distance + nodes)
                    && port + other > 0 && !outgoing.meets(port + other + 1, port + other + nodes);
            distance = better ? other : distance;
        }
        return port + distance + i;
    }

    /** Port for probes and metrics of node {@code i}; 0: of the frontend. */
    int httpPort(int i) {
        return port + HTTP_DISTANCE + i;
    }

    Path nodeDirectory(int i) {
        return directory.resolve("node" + i);
    }

    /** Refuses what cannot work, and says what can. */
    void check() {
        if (nodes != AS_BOOTSTRAPPED && (nodes < 1 || nodes >= NamedMembers.CLUSTER_DISTANCE)) {
            throw new UserError("--nodes must be from 1 to " + (NamedMembers.CLUSTER_DISTANCE - 1) + ", not " + nodes);
        }
        if (groups != AS_BOOTSTRAPPED && (groups < 1 || groups > 64)) {
            throw new UserError("--groups must be from 1 to 64, not " + groups);
        }
        int portMax = 65_535 - RAFT_DISTANCE - nodes;
        if (port < 1 || port > portMax) {
            throw new UserError("--port must be from 1 to " + portMax
                    + ", because node ports are counted up from it, not " + port);
        }
    }
}
