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
 * How a node becomes a member of a cluster that is there: it asks the address in {@code join} who is there, and enters
 * itself into the cluster's map. The leaders of the groups see it, and have it copy their data. Used by the main
 * thread.
 */
public final class Joining {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int SHORT_MILLIS = 1_000;
    private static final int PLAIN_PORT = 6379;

    private final NodeConfig config;
    private final ClusterMap.@Nullable Node self;
    private final String address;

    /** @param self null: nothing is to be announced */
    private Joining(NodeConfig config, ClusterMap.@Nullable Node self, String address) {
        this.config = config;
        this.self = self;
        this.address = address;
    }

    /** What a node's configuration means: it may be a member already, found no cluster, or is to join one. */
    public static Joining of(NodeConfig config) throws IOException {
        if (!config.members().isEmpty()) {
            if (!config.value("join").isEmpty()) {
                throw new UserError("'join' is for a cluster that is there, and cluster-node or cluster-members found"
                        + " one: leave out one of the two");
            }
            return isNew(config.dir()) ? orBootstrap(config) : new Joining(config, null, "");
        }
        ClusterMap kept = StartMap.kept(config.dir());
        if (kept != null) {
            String id = NodeIdentity.loadOrCreate(config.dir(), config.nodeId());
            // A node that was removed hears it when it starts.
            return new Joining(kept.node(id) == null ? config : config.asMember(id, kept.nodes()), null, "");
        }
        return config.value("join").isEmpty() ? new Joining(config, null, "") : ask(config);
    }

    private static boolean isNew(Path directory) {
        return !Files.exists(directory.resolve("map")) && !Files.exists(directory.resolve("g0"));
    }

    /**
     * A node that founds a cluster with others may be late: they have one already, which does not know it. Then it is
     * one node more.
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
                // It is not there yet, or has another secret: whoever founds says so.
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
                // People know the port for clients; nodes speak on the other one, and are refused there.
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
        throw new UserError("no cluster is found by 'join " + config.value("join") + "' ("
                + String.join("; ", failures) + "). It names nodes that run, by their cluster ports; and cluster-secret"
                + " must be the same as theirs");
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

    /** @param reached the address from which the cluster was reached: it leads back */
    private static ClusterMap.Node self(NodeConfig config, String reached) throws IOException {
        String id = NodeIdentity.loadOrCreate(config.dir(), config.nodeId());
        String host = config.value("node-name").isEmpty() ? StaticMap.host(config, reached) : config.value("node-name");
        int client = config.clientPort();
        int cluster = config.clusterPort() != 0 ? config.clusterPort() : client + NamedMembers.CLUSTER_DISTANCE;
        return new ClusterMap.Node(id, host, client, cluster, config.raftPort());
    }

    /** With the members that are there. */
    public NodeConfig config() {
        return config;
    }

    /** Enters this node into the cluster's map, if it is new there: its ports are free, and its directory its own. */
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
