package dev.balsa.node.cli;

import dev.balsa.node.bootstrap.StaticMap;
import dev.balsa.node.client.IoErrors;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.config.UserError;
import dev.balsa.raft.log.DiskSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * What a server needs of its machine: a directory, and ports. Looked at before anything is begun, so that what is
 * missing is one sentence. Stateless.
 */
final class PreflightChecks {
    private static final String OTHER_PORT = "Stop that, or choose another one with ";

    private PreflightChecks() {}

    /** @throws UserError with the first thing that is missing */
    static void check(NodeConfig config) {
        if (config.value("raft-log").equals("rocksdb")
                && PreflightChecks.class.getResource("/org/rocksdb/RocksDB.class") == null) {
            // It is larger than all the rest.
            throw new UserError("this package is without RocksDB: leave raft-log at segments, or build it with "
                    + "deploy/package/build --with-rocksdb");
        }
        directory(config.dir());
        ports(config.bind(), config.port(), "port");
        ports(config.bind(), config.tlsPort(), "tls-port");
        ports(config.bind(), config.clusterPort(), "cluster-port");
        raftPort(config);
    }

    private static void raftPort(NodeConfig config) {
        boolean alone = config.members().isEmpty();
        // Who has no id yet is alone.
        String self = alone ? "self" : config.nodeId();
        String host = config.raftBind();
        for (ClusterMap.Node node : StaticMap.of(config, self).nodes()) {
            host = host.isEmpty() && node.id().equals(self) ? node.host() : host;
        }
        PortCheck.requireFree(host, config.raftPort(), "raft-port, for replication",
                alone ? OTHER_PORT + "--raft-port" : "Stop that, or name another one in every cluster-node line");
    }

    /** Makes it if it is not there. */
    static void directory(Path directory) {
        try {
            DiskSync.createDirectories(directory);
        } catch (IOException e) {
            throw new UserError("the directory " + directory + " cannot be made: " + IoErrors.reason(e));
        }
        if (!Files.isWritable(directory)) {
            throw new UserError("the directory " + directory + " cannot be written to by this user");
        }
    }

    /** @param port none if it is not above 0 */
    static void ports(List<String> bind, int port, String directive) {
        for (String host : bind) {
            // With a minus: only if it is there.
            if (port > 0 && !host.startsWith("-")) {
                PortCheck.requireFree(
                        Bind.at(host, port).getHostString(), port, directive, OTHER_PORT + "--" + directive);
            }
        }
    }
}
