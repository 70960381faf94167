package dev.balsa.node.cli.remote;

import dev.balsa.node.bootstrap.FirstSlots;
import dev.balsa.node.bootstrap.NodeIdentity;
import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.node.bootstrap.StaticMap;
import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.MetadataClient;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.cluster.MapChange;
import dev.balsa.node.config.NamedMembers;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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

    /** @param self null if the node need not be added to the map */
    private Joining(NodeConfig config, ClusterMap.@Nullable Node self, String address) {
        this.config = config;
        this.self = self;
        this.address = address;
    }

    /** Determines whether the node is already a member, is standalone, bootstraps a cluster or joins one. */
    public static Joining of(NodeConfig config) throws IOException {
        if (!config.members().isEmpty()) {
            if (!config.value("join").isEmpty()) {
                throw new UserError("'join' joins an existing cluster, but cluster-node and cluster-members bootstrap"
                        + " a new one: use only one of them");
            }
            return isNew(config.dir()) ? orBootstrap(config) : new Joining(config, null, "");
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
     * Checks whether the other configured members already form a cluster without this node. If so, the node joins that
     * cluster instead of bootstrapping one.
     */
    private static Joining orBootstrap(NodeConfig config) throws IOException {
        ConnectOptions access = ConnectOptions.link(config);
        for (ClusterMap.Node other : config.members()) {
            if (other.id().equals(config.nodeId())) {
                continue;
            }
            try (RespClient client = RespClient.open(other.clusterAddress(), access, SHORT_MILLIS)) {
                if (ClusterReport.map(client, other.clusterAddress()).node(config.nodeId()) != null) {
                    break;
                }
            } catch (IOException | UserError e) {
                // The member is not up yet, or has a different secret, which the bootstrap reports.
                continue;
            }
            if (ClusterReport.ask(other.clusterAddress(), access).leads().getFirst().leader() != null) {
                ClusterMap.Node self = config.members().stream()
                        .filter(node -> node.id().equals(config.nodeId())).findFirst().orElseThrow();
                return new Joining(config, self, other.clusterAddress());
            }
        }
        return new Joining(config, null, "");
    }

    private static Joining ask(NodeConfig config) throws IOException {
        ConnectOptions access = ConnectOptions.link(config);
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
            ClusterMap map = ClusterReport.map(client, address);
            ClusterMap.Node self = self(config, client.localAddress());
            return new Joining(config.asMember(self.id(), map.with(self).nodes()), self, address);
        }
    }

    private static String clusterPortBeside(String address) {
        int colon = address.lastIndexOf(':');
        int port = Integer.parseInt(address.substring(colon + 1)) + NamedMembers.CLUSTER_DISTANCE;
        return address.substring(0, colon) + ":" + port;
    }

    /** @param reached the local address of the connection to the cluster, at which other nodes can reach this one */
    private static ClusterMap.Node self(NodeConfig config, String reached) throws IOException {
        String id = NodeIdentity.loadOrCreate(config.dir(), config.nodeId());
        String host = config.value("node-name").isEmpty() ? StaticMap.host(config, reached) : config.value("node-name");
        int client = config.clientPort();
        int cluster = config.clusterPort() != 0 ? config.clusterPort() : client + NamedMembers.CLUSTER_DISTANCE;
        return new ClusterMap.Node(id, host, client, cluster, config.raftPort());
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
            return;
        }
        ConnectOptions access = ConnectOptions.link(config);
        ClusterReport report = ClusterReport.ask(address, access);
        PlacementPolicy.Spread spread = ReplicaCount.desired(report);
        new FirstSlots((int) report.answers().stream().filter(answer -> answer.report() != null)
                .mapToLong(answer -> answer.report().number("first-groups")).max().orElse(0)).keep(config.dir());
        ClusterMap map = new MetadataClient(() -> ClusterReport.ask(address, access), access)
                .apply(new MapChange.AddNode(self, spread));
        StartMap.keep(config.dir(), map);
    }
}
