package dev.balsa.node.bootstrap;

import dev.balsa.node.files.Directories;
import dev.balsa.node.files.NumberFile;
import dev.balsa.proxy.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The cluster version of a node, which limits the formats that it may write. It is stored in the file {@code level}. A
 * directory from the first release stays at version 1 until an operator finalizes the upgrade, so that the upgrade can
 * be rolled back. A group uses the lowest version among its members. Thread-safe.
 */
public final class ClusterVersion {
    /** Only formats that the first release can read are written. */
    public static final int FIRST = 1;
    /** Nodes, groups and slots may change. */
    public static final int RESHARDING = 2;

    /** The commands, options and formats of Redis 8.8 and Valkey 9.1 are available. */
    public static final int REDIS_8 = 3;

    /** The highest cluster version that this release supports. */
    public static final int NEWEST = REDIS_8;

    private final NumberFile file;
    private final boolean startedUnfinalized;
    private volatile int level;

    private ClusterVersion(NumberFile file, int level) {
        this.file = file;
        this.level = level;
        this.startedUnfinalized = isUnfinalized();
    }

    /**
     * Reads or initializes the version. Must be called before any group writes to the directory.
     *
     * @throws ConfigFile.ConfigException if the directory is at the cluster version of a later release
     */
    public static ClusterVersion of(Path directory) throws IOException {
        NumberFile file = new NumberFile(directory.resolve("level"),
                "The cluster version of this directory. Raise it with: balsa cluster finalize-upgrade");
        int level = file.read();
        if (level > NEWEST) {
            throw new ConfigFile.ConfigException(directory + " is at cluster version " + level
                    + ", but this release supports at most " + NEWEST + ": start the release that finalized the"
                    + " upgrade");
        }
        if (level == 0) {
            // Every later release writes a map file.
            boolean old = !Directories.groups(directory).isEmpty() && !Files.exists(directory.resolve(MapFile.NAME));
            level = old ? FIRST : NEWEST;
            file.write(level);
        }
        return new ClusterVersion(file, level);
    }

    /** Returns the cause and the remedy of a refusal at a cluster version below the newest. */
    public static String unfinalizedReason(int level) {
        return "the upgrade is not finalized (cluster version " + level + "); run 'balsa cluster finalize-upgrade'";
    }

    public int number() {
        return level;
    }

    /** Returns whether the cluster version is below the highest that this release supports. */
    public boolean isUnfinalized() {
        return level < NEWEST;
    }

    /** Returns whether this process has started on a directory of an earlier release. */
    public boolean startedUnfinalized() {
        return startedUnfinalized;
    }

    /** @throws IllegalArgumentException if the version is lower than the current one, or unknown */
    public synchronized void raise(long to) throws IOException {
        if (to < level || to > NEWEST) {
            throw new IllegalArgumentException(to < level
                    ? "this node is at cluster version " + level + ", which cannot be lowered"
                    : "this release supports no cluster version above " + NEWEST);
        }
        file.write((int) to);
        level = (int) to;
    }
}
