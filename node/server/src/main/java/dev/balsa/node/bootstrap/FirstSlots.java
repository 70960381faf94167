package dev.balsa.node.bootstrap;

import dev.balsa.node.files.NumberFile;
import dev.balsa.proto.cluster.ClusterMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The slots that groups had before any had moved. A log does not say which they were, and a replica that applies it
 * from its beginning must know: a script fails at a key of another group, and must fail or not as it did then.
 *
 * @param groups how many the cluster was bootstrapped with; 0: not known
 */
public record FirstSlots(int groups) {
    private static NumberFile file(Path directory) {
        return new NumberFile(directory.resolve("first-groups"),
                "How many groups the cluster was founded with. Balsa needs it: leave it as it is.");
    }

    /** Those of a node that starts with this map. */
    public static FirstSlots of(Path directory, ClusterMap map) throws IOException {
        FirstSlots kept = new FirstSlots(file(directory).read());
        FirstSlots now = map.epoch() > 1 ? kept : new FirstSlots(map.groups().size());
        if (!now.equals(kept)) {
            now.keep(directory);
        }
        return now;
    }

    /** Writes it down for every later start. */
    public void keep(Path directory) throws IOException {
        file(directory).write(groups);
    }

    /** The group with the slots that it began with. */
    public ClusterMap.Group of(ClusterMap.Group row) {
        return groups == 0 ? row : new ClusterMap.Group(row.id(),
                row.id() < groups ? List.of(StaticMap.range(row.id(), groups)) : List.of(), row.members());
    }
}
