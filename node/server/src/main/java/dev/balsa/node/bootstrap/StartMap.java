package dev.balsa.node.bootstrap;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The cluster map that a node starts with: that of its configuration, until nodes have come or gone for the first time;
 * from then on the one in its directory. What changed while it was down it hears from the others. Stateless.
 */
public final class StartMap {
    private StartMap() {}

    /**
     * The map of a node.
     *
     * @param nodeId of this node
     * @throws ConfigFile.ConfigException if it is a node of that cluster no longer
     */
    public static ClusterMap of(NodeConfig config, String nodeId) throws IOException {
        ClusterMap kept = kept(config.dir());
        if (kept == null) {
            return StaticMap.of(config, nodeId);
        }
        ClusterMap.Node self = kept.node(nodeId);
        if (self == null) {
            throw new ConfigFile.ConfigException("this node was removed from its cluster, and " + config.dir()
                    + " holds what it had by then. To take part again it needs an empty directory, and 'join HOST:PORT'"
                    + " of any node");
        }
        return kept.with(own(config, self));
    }

    /** The node's own line: its ports and address may have been changed since. */
    private static ClusterMap.Node own(NodeConfig config, ClusterMap.Node kept) {
        boolean founder = config.given().contains("cluster-node") || config.membersByName();
        if (founder) {
            return config.members().stream().filter(node -> node.id().equals(kept.id())).findFirst().orElse(kept);
        }
        String name = config.value("node-name");
        return new ClusterMap.Node(kept.id(), name.isEmpty() ? StaticMap.host(config, kept.host()) : name,
                config.clientPort(), config.clusterPort(), config.raftPort());
    }

    /** What stands in a directory, null = nothing that the configuration would not know. */
    public static @Nullable ClusterMap kept(Path directory) throws IOException {
        if (!Files.exists(directory.resolve(MapFile.NAME))) {
            return null;
        }
        MapFile.Content content = MapFile.read(directory);
        return content.nodes().isEmpty() ? null : new ClusterMap(content.epoch(), content.nodes(), content.groups());
    }

    /** Keeps a map for the next start. */
    public static void keep(Path directory, ClusterMap map) throws IOException {
        MapFile.write(directory, new MapFile.Content(map.epoch(), map.nodes(), map.groups()));
    }
}
