package dev.balsa.node.cli;

import dev.balsa.node.bootstrap.StaticMap;
import dev.balsa.node.client.IoErrors;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.config.Bind;
import dev.balsa.raft.log.DiskSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks the data directory and the ports before startup, so that a problem is reported in one sentence. Stateless. */
final class PreflightChecks {
    private static final String OTHER_PORT = "Stop that process, or choose a different port with ";

    private PreflightChecks() {}

    /** @throws UserError for the first check that fails */
    static void check(NodeConfig config) {
        directory(config.dir());
        ports(config.bind(), config.port(), "port");
        ports(config.bind(), config.tlsPort(), "tls-port");
        ports(config.bind(), config.clusterPort(), "cluster-port");
        raftPort(config);
    }

    private static void raftPort(NodeConfig config) {
        boolean alone = config.members().isEmpty();
        // A standalone server may not have an id yet.
        String self = alone ? "self" : config.nodeId();
        String host = config.raftBind();
        for (ClusterMap.Node node : StaticMap.of(config, self).nodes()) {
            host = host.isEmpty() && node.id().equals(self) ? node.host() : host;
        }
        PortCheck.requireFree(
                host,
                config.raftPort(),
                "raft-port, for replication",
                alone
                        ? OTHER_PORT + "--raft-port"
                        : "Stop that process, or change the port in every cluster-node line");
    }

    /** Creates the directory if necessary, and checks that it is writable. */
    static void directory(Path directory) {
        try {
            DiskSync.createDirectories(directory);
        } catch (IOException e) {
            throw new UserError("the directory " + directory + " cannot be created: " + IoErrors.reason(e));
        }
        if (!Files.isWritable(directory)) {
            throw new UserError("the directory " + directory + " is not writable by this user");
        }
    }

    /** @param port not checked unless it is positive */
    static void ports(List<String> bind, int port, String directive) {
        for (String host : bind) {
            // A leading minus marks an optional address.
            if (port > 0 && !host.startsWith("-")) {
                PortCheck.requireFree(
                        Bind.at(host, port).getHostString(), port, directive, OTHER_PORT + "--" + directive);
            }
        }
    }
}
