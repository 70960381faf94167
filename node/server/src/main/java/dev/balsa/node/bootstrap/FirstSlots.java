package dev.balsa.node.bootstrap;

import dev.balsa.node.files.NumberFile;
import dev.balsa.proto.cluster.ClusterMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The slots that the groups had before the first migration. The log does not record them, but a replica that replays it
 * from the start needs them: a script fails on a key of another group, and must have the same result as it had
 * originally.
 *
 * @param groups the number of groups at bootstrap; 0 if unknown
 */
public record FirstSlots(int groups) {
    private static NumberFile file(Path directory) {
        return new NumberFile(
                directory.resolve("first-groups"),
                "The number of groups with which the cluster was bootstrapped. Do not edit or remove this file.");
    }

    /** Returns the initial slots for a node that starts with this map, and saves them if they are new. */
    public static FirstSlots of(Path directory, ClusterMap map) throws IOException {
        FirstSlots kept = new FirstSlots(file(directory).read());
        FirstSlots now = map.epoch() > 1 ? kept : new FirstSlots(map.groups().size());
        if (!now.equals(kept)) {
            now.keep(directory);
        }
        return now;
    }

    /** Saves the value for later starts. */
    public void keep(Path directory) throws IOException {
        file(directory).write(groups);
    }

    /** Returns the group with its initial slots. */
    public ClusterMap.Group of(ClusterMap.Group row) {
        return groups == 0
                ? row
                : new ClusterMap.Group(
                        row.id(),
                        row.id() < groups ? List.of(StaticMap.range(row.id(), groups)) : List.of(),
                        row.members());
    }
}
