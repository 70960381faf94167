package dev.balsa.node.bootstrap;

import dev.balsa.node.files.Directories;
import dev.balsa.node.files.WholeFile;
import dev.balsa.node.replica.Replica;
import dev.balsa.proto.log.Feature;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.raft.jraft.ForcedMembership;
import dev.balsa.raft.log.DiskSync;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code recovery} in a node's directory: the last {@link Recovery}, and this node's stage in it. Each stage
 * can be repeated after a crash. A directory without the file has never seen a recovery.
 */
public record RecoveryFile(Recovery recovery, Stage stage) {

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryFile.class);
    private static final String NAME = "recovery";
    private static final String NOTE = "# The last recovery from a lost quorum. Do not edit or remove this file.";
    private static final String VERSION = "version 1";

    public enum Stage {
        /** The replicas must be prepared at the next start. */
        REQUESTED,
        /** The replicas are prepared, and this node must remove the lost nodes from the map. */
        PREPARED,
        DONE,
        /** The cluster has continued without this node, whose data is therefore obsolete. */
        FENCED
    }

    /** @throws ConfigFile.ConfigException if the file is malformed */
    public static RecoveryFile read(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return new RecoveryFile(Recovery.NONE, Stage.DONE);
        }
        List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        try {
            if (lines.size() != 4 || !lines.get(1).equals(VERSION)) {
                throw new IllegalArgumentException("unknown format");
            }
            return new RecoveryFile(Recovery.parse(lines.get(2)), Stage.valueOf(lines.get(3)));
        } catch (IllegalArgumentException e) {
            throw new ConfigFile.ConfigException(file + " is damaged (" + e.getMessage() + "): if the other nodes have"
                    + " a quorum, start this node with an empty directory");
        }
    }

    public void write(Path directory) throws IOException {
        WholeFile.write(directory.resolve(NAME), List.of(NOTE, VERSION, recovery.text(), stage.name()));
    }

    /** Writes this state in place of a request, which a start may have prepared in part before it crashed. */
    public void replaceRequest(Path directory) throws IOException {
        for (Path group : Directories.groups(directory)) {
            ForcedMembership.clear(group);
        }
        write(directory);
    }

    /** Returns whether any replica in the directory has ever been a member of its group. */
    public static boolean hasData(Path directory) throws IOException {
        return Files.isDirectory(directory)
                && Directories.groups(directory).stream().anyMatch(ForcedMembership::hasLog);
    }

    /**
     * Prepares the stopped replicas for a requested recovery, and returns the resulting state. A seed becomes the only
     * member of its group. Another replica of that group is set aside, and the seed sends it a new copy.
     *
     * @throws ConfigFile.ConfigException if the node is fenced
     */
    public static RecoveryFile prepare(Path directory, String nodeId) throws IOException {
        RecoveryFile found = read(directory);
        if (found.stage == Stage.FENCED) {
            throw new FencedError(directory);
        }
        if (found.stage != Stage.REQUESTED) {
            return found;
        }
        Recovery recovery = found.recovery;
        for (Map.Entry<Integer, String> seed : recovery.seeds().entrySet()) {
            Path group = directory.resolve(Replica.name(seed.getKey()));
            if (ForcedMembership.hasLog(group) && seed.getValue().equals(nodeId)) {
                ForcedMembership.request(group);
            } else if (ForcedMembership.hasLog(group)) {
                Path aside = DiskSync.createDirectories(directory.resolve("before-recovery-" + recovery.generation()));
                Files.move(group, aside.resolve(group.getFileName()));
                DiskSync.directory(aside);
                LOG.warn(
                        "moved {} to {}, because another survivor has a newer log; delete it after the recovery",
                        group,
                        aside);
            }
        }
        // The map cannot change at the first version, and the members that could not read later formats are gone.
        VersionFile version = VersionFile.of(directory);
        version.raise(Math.max(version.number(), Feature.CLUSTER_CHANGES.since().number()));
        boolean changesMap = recovery.survivors().getFirst().equals(nodeId);
        RecoveryFile prepared = new RecoveryFile(recovery, changesMap ? Stage.PREPARED : Stage.DONE);
        prepared.write(directory);
        return prepared;
    }
}
