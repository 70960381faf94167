package dev.balsa.node;

import dev.balsa.node.bootstrap.Recovery;
import dev.balsa.node.bootstrap.RecoveryFile;
import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.node.bootstrap.StaticMap;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.raft.jraft.Callers;
import dev.balsa.raft.jraft.JRaftHost;
import dev.balsa.raft.jraft.rpc.RpcConfig;
import dev.balsa.raft.jraft.rpc.RpcTimes;
import java.io.IOException;
import java.util.Optional;

/**
 * Keeps a member that began as a standalone server from starting as one again after it has lost its disk. Its
 * configuration names no other node, but the other members keep calling its Raft port. Stateless.
 */
public final class LostDiskCheck {
    private LostDiskCheck() {}

    /**
     * Must be called before anything is written to the directory, so that a later {@code join} finds it empty.
     *
     * @throws ConfigFile.ConfigException if a cluster has a member at this node's address
     */
    public static void run(NodeConfig config) throws IOException {
        // Without a cluster port, a server can neither grow nor join.
        if (config.clusterPort() == 0
                || config.members().size() > 1
                || !config.value("join").isEmpty()
                || RecoveryFile.hasData(config.dir())
                || StartMap.kept(config.dir()) != null) {
            return;
        }
        // Only the address matters. The real ID must not be generated yet.
        ClusterMap.Node self = StaticMap.of(config, "0".repeat(40)).nodes().getFirst();
        Optional<String> caller = Callers.await(
                new JRaftHost.Listen(config.raftBind().isEmpty() ? self.host() : config.raftBind(), self.raftPort()),
                RpcConfig.defaults(Recovery.NONE.clusterName())
                        .withName(self.raftAddress(), config.membersByName())
                        .withSecret(config.clusterSecret(), _ -> true)
                        .withAlternateSecret(config.value("cluster-alternate-secret"))
                        .withTls(RaftLinks.of(
                                config.value("tls-replication"), Tls.start(config::value, config.tlsLinks()))),
                waitMillis(config, self));
        if (caller.isPresent()) {
            throw new ConfigFile.ConfigException(config.dir() + " has no data, but the node at " + caller.get()
                    + " counts on a member of its cluster at " + self.raftAddress() + ". To rejoin that cluster, start"
                    + " this node with 'join HOST:PORT' and the address of any other node. To start a new server"
                    + " instead, first run 'balsa cluster remove' for this address, or give it another raft-port");
        }
    }

    /** Covers two connection attempts of a member. On loopback, a failed attempt takes no time. */
    private static long waitMillis(NodeConfig config, ClusterMap.Node self) {
        long configured = Long.parseLong(config.value("bootstrap-delay-millis"));
        long attemptMillis = Bind.isLoopback(self.host()) ? 0 : RpcTimes.DEFAULT.connectTimeoutMillis();
        return configured > 0 ? configured : 2 * (attemptMillis + RpcTimes.DEFAULT.reconnectMaxMillis());
    }
}
