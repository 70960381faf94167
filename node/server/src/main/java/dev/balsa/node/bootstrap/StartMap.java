package dev.balsa.node.bootstrap;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.files.Directories;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster map with which a node starts: that of its configuration until the first membership change, and the saved
 * one after that. The node learns later changes from the other members. Stateless.
 */
public final class StartMap {
    private StartMap() {}

    /**
     * Returns the map with which this node starts.
     *
     * @param nodeId the ID of this node
     * @throws ConfigFile.ConfigException if the node has been removed from its cluster
     */
    public static ClusterMap of(NodeConfig config, String nodeId) throws IOException {
        ClusterMap kept = kept(config.dir());
        if (kept == null) {
            return StaticMap.of(config, nodeId);
        }
        ClusterMap.Node self = kept.node(nodeId);
        if (self == null) {
            throw new ConfigFile.ConfigException("this node was removed from its cluster, and " + config.dir()
                    + " holds its old data. To rejoin, start it with an empty directory and 'join HOST:PORT' with the"
                    + " address of any node");
        }
        return kept.with(own(config, self));
    }

    /** Returns the node's own entry. Its configured ports and address may have changed since the map was saved. */
    private static ClusterMap.Node own(NodeConfig config, ClusterMap.Node kept) {
        boolean initialMember = config.given().contains("cluster-node") || config.membersByName();
        if (initialMember) {
            return config.members().stream()
                    .filter(node -> node.id().equals(kept.id()))
                    .findFirst()
                    .orElse(kept);
        }
        String name = config.value("node-name");
        return new ClusterMap.Node(
                kept.id(),
                name.isEmpty() ? StaticMap.host(config, kept.host()) : name,
                config.clientPort(),
                config.clusterPort(),
                config.raftPort());
    }

    /** Returns the saved map, or null if none is saved or it adds nothing to the configuration. */
    public static @Nullable ClusterMap kept(Path directory) throws IOException {
        if (!Files.exists(directory.resolve(MapFile.NAME))) {
            return null;
        }
        MapFile.Content content = MapFile.read(directory);
        return content.nodes().isEmpty()
                ? null
                : new ClusterMap(content.epoch(), content.nodes(), content.groups(), content.stableNumbers());
    }

    /** Returns the IDs of the cluster's groups, as far as the directory of a stopped node shows them. */
    public static List<Integer> groups(Path directory) throws IOException {
        return Files.exists(directory.resolve(MapFile.NAME))
                ? MapFile.read(directory).groups().stream()
                        .map(ClusterMap.Group::id)
                        .toList()
                : Directories.groups(directory).stream()
                        .map(group ->
                                Integer.valueOf(group.getFileName().toString().substring(1)))
                        .sorted()
                        .toList();
    }

    /** Saves a map for the next start. */
    public static void keep(Path directory, ClusterMap map) throws IOException {
        MapFile.write(directory, new MapFile.Content(map.epoch(), map.nodes(), map.groups(), map.stableNumbers()));
    }
}
