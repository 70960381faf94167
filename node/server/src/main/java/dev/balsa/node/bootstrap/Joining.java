package dev.balsa.node.bootstrap;

import dev.balsa.node.change.Change;
import dev.balsa.node.change.LeaderRetry;
import dev.balsa.node.change.Refusal;
import dev.balsa.node.client.AdminClient;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.node.client.ThreadScheduler;
import dev.balsa.node.client.ToolAccess;
import dev.balsa.node.config.NamedMembers;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Joins a node to an existing cluster. The node fetches the map from an address in {@code join} and adds itself to it.
 * The group leaders then add the node as a member and replicate their data to it. Used by the main thread.
 */
public final class Joining {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int SHORT_MILLIS = 1_000;
    private static final int PLAIN_PORT = 6379;

    private final NodeConfig config;
    private final ClusterMap.@Nullable Node self;
    private final String address;
    /** The version of a new data directory. An upgrade that is not finalized must stay reversible on this node too. */
    private ClusterVersion version = ClusterVersion.NEWEST;

    /** @param self null if the node need not be added to the map */
    private Joining(NodeConfig config, ClusterMap.@Nullable Node self, String address) {
        requireAuthentication(config);
        this.config = config;
        this.self = self;
        this.address = address;
    }

    /** A Raft peer can read and write all data, so a member does not offer that to the network unless told to. */
    private static void requireAuthentication(NodeConfig config) {
        if (config.members().isEmpty()
                || config.authenticatesPeers()
                || config.value("protected-mode").equals("no")) {
            return;
        }
        String host = config.raftBind().isEmpty() ? configured(config).host() : config.raftBind();
        if (!Bind.isLoopback(host)) {
            throw new ConfigFile.ConfigException("raft-port would listen on " + host + " without authentication, and"
                    + " give any host access to all data: set cluster-secret to the same value on all nodes, or set"
                    + " tls-replication yes. Set protected-mode no only if the whole network is trusted");
        }
    }

    /** Determines whether the node is already a member, is standalone, bootstraps a cluster or joins one. */
    public static Joining of(NodeConfig config) throws IOException {
        if (!config.members().isEmpty()) {
            return !isNew(config.dir())
                    ? new Joining(config, null, "")
                    : config.value("join").isEmpty() ? orBootstrap(config) : ask(config);
        }
        ClusterMap kept = StartMap.kept(config.dir());
        if (kept != null) {
            String id = NodeIdentity.loadOrCreate(config.dir(), config.nodeId());
            // A removed node reports its removal during startup.
            return new Joining(kept.node(id) == null ? config : config.asMember(id, kept.nodes()), null, "");
        }
        return config.value("join").isEmpty() ? new Joining(config, null, "") : ask(config);
    }

    private static boolean isNew(Path directory) {
        return !Files.exists(directory.resolve("map")) && !Files.exists(directory.resolve("g0"));
    }

    /**
     * Checks whether the other configured members already form a cluster that differs from the configuration. If so,
     * the node joins that cluster instead of bootstrapping one.
     */
    private static Joining orBootstrap(NodeConfig config) throws IOException {
        ConnectOptions access = MemberLogin.of(config);
        Joining bootstrap = new Joining(config, null, "");
        for (ClusterMap.Node other : config.members()) {
            if (other.id().equals(config.nodeId())) {
                continue;
            }
            try (RespClient client = RespClient.open(other.clusterAddress(), access, SHORT_MILLIS)) {
                ClusterMap map = StatusQuery.map(client, other.clusterAddress());
                NodeStatus status = StatusQuery.status(client);
                MemberState peer = MemberState.of(status);
                bootstrap.version = status.knownVersion();
                if (map.node(config.nodeId()) != null) {
                    if (map.epoch() > Math.max(1, peer.recovery().epoch())) {
                        return new Joining(config, configured(config), other.clusterAddress());
                    }
                    continue;
                }
            } catch (IOException | UserError e) {
                // The member is not up yet, or has a different secret, which the bootstrap reports.
                continue;
            }
            if (StatusQuery.ask(other.clusterAddress(), access)
                            .leads()
                            .getFirst()
                            .leader()
                    != null) {
                return new Joining(config, configured(config), other.clusterAddress());
            }
        }
        return bootstrap;
    }

    private static ClusterMap.Node configured(NodeConfig config) {
        return config.members().stream()
                .filter(node -> node.id().equals(config.nodeId()))
                .findFirst()
                .orElseThrow();
    }

    private static Joining ask(NodeConfig config) throws IOException {
        ConnectOptions access = MemberLogin.of(config);
        List<String> failures = new ArrayList<>();
        for (String word : config.value("join").trim().split("[, ]+", -1)) {
            String address = word.contains(":") ? word : word + ":" + (PLAIN_PORT + NamedMembers.CLUSTER_DISTANCE);
            try {
                return ask(config, address, access);
            } catch (UserError refusal) {
                // Users often give the client port, which rejects links between nodes. Try the cluster port as well.
                failures.add(address + ": " + refusal.getMessage());
                try {
                    return ask(config, clusterPortBeside(address), access);
                } catch (IOException | UserError e) {
                    failures.add(clusterPortBeside(address) + ": " + e.getMessage());
                }
            } catch (IOException e) {
                failures.add(address + ": " + e.getMessage());
            }
        }
        throw new UserError("no cluster found with 'join " + config.value("join") + "' ("
                + String.join("; ", failures) + "). Specify the cluster ports of running nodes, and use the same"
                + " cluster-secret as they do");
    }

    private static Joining ask(NodeConfig config, String address, ConnectOptions access) throws IOException {
        try (RespClient client = RespClient.open(address, access, TIMEOUT_MILLIS)) {
            ClusterMap map = StatusQuery.map(client, address);
            if (!config.members().isEmpty()) {
                return new Joining(config, configured(config), address);
            }
            ClusterMap.Node self = self(config, client.localAddress(), map, access);
            return new Joining(config.asMember(self.id(), map.with(self).nodes()), self, address);
        }
    }

    private static String clusterPortBeside(String address) {
        int colon = address.lastIndexOf(':');
        int port = Integer.parseInt(address.substring(colon + 1)) + NamedMembers.CLUSTER_DISTANCE;
        return address.substring(0, colon) + ":" + port;
    }

    /** @param reached the local address of the connection to the cluster, at which other nodes can reach this one */
    private static ClusterMap.Node self(NodeConfig config, String reached, ClusterMap map, ConnectOptions access)
            throws IOException {
        String host = config.value("node-name").isEmpty() ? StaticMap.host(config, reached) : config.value("node-name");
        int client = config.clientPort();
        int cluster = config.clusterPort() != 0 ? config.clusterPort() : client + NamedMembers.CLUSTER_DISTANCE;
        // A node that has lost its disk has lost its generated ID too, and takes that of the member at its address.
        boolean nameless =
                config.nodeId().isEmpty() && !Files.exists(config.dir().resolve(NodeIdentity.FILE));
        String id = map.nodes().stream()
                .filter(node -> nameless && node.host().equals(host) && node.raftPort() == config.raftPort())
                .filter(node -> !isRunning(node, access))
                .map(ClusterMap.Node::id)
                .findAny()
                .orElse(config.nodeId());
        return new ClusterMap.Node(
                NodeIdentity.loadOrCreate(config.dir(), id), host, client, cluster, config.raftPort());
    }

    private static boolean isRunning(ClusterMap.Node node, ConnectOptions access) {
        try (RespClient _ = RespClient.open(node.clusterAddress(), access, SHORT_MILLIS)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the configuration with the cluster's current members. */
    public NodeConfig config() {
        return config;
    }

    /**
     * Adds this node to the cluster map if it is new. Called after its ports are checked and its directory is locked.
     */
    public void announce() throws IOException, InterruptedException {
        if (self == null) {
            VersionFile.of(config.dir(), version);
            return;
        }
        ConnectOptions access = MemberLogin.of(config);
        ClusterReport report = StatusQuery.ask(address, access);
        VersionFile.of(config.dir(), report.lowestVersion());

        new FirstSlots(report.initialGroups()).keep(config.dir());
        // A member that has lost its disk needs no leader to start.
        ClusterMap map = report.map().nodes().contains(self) ? report.map() : add(self, access);
        Recovery recovery = latestRecovery(report);
        if (!recovery.equals(Recovery.NONE)) {
            new RecoveryFile(recovery, RecoveryFile.Stage.DONE).write(config.dir());
        }
        StartMap.keep(config.dir(), map);
    }

    private static Recovery latestRecovery(ClusterReport report) {
        return report.statuses().values().stream()
                .map(Recovery::of)
                .max(Comparator.comparingLong(Recovery::generation))
                .orElse(Recovery.NONE);
    }

    /** Returns a map that lists the node. */
    private ClusterMap add(ClusterMap.Node node, ConnectOptions access) throws IOException, InterruptedException {
        Supplier<ClusterReport> reports = () -> StatusQuery.ask(address, access);
        return LeaderRetry.send(ThreadScheduler.VIRTUAL, () -> reports.get().extraWaitMillis(), () -> {
            ClusterReport before = reports.get();
            if (before.map().epoch() <= latestRecovery(before).epoch()) {
                throw new IOException("the cluster is still recovering from a lost quorum: start the node again");
            }
            try {
                var _ = new AdminClient(reports, access).submit(Change.AddNode.of(node), false);
            } catch (Refusal refusal) {
                // Nodes that join together wait for each other.
                if (refusal.code() == Refusal.Code.CONFLICT) {
                    throw new IOException(refusal.getMessage(), refusal);
                }
                throw refusal;
            }
            ClusterMap map = new ToolAccess(reports, access).report().map();
            if (!map.nodes().contains(node)) {
                throw new IOException("this node was added, but " + address
                        + " does not have the new cluster map yet: start the node again");
            }
            return map;
        });
    }
}
