package dev.balsa.node.bootstrap;

import dev.balsa.node.files.Directories;
import dev.balsa.node.files.NumberFile;
import dev.balsa.proxy.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What a node may write, by the file {@code level} in its directory. One that the first version has left stays at level
 * 1 until somebody raises it, so that an upgrade can be undone. A group goes by the lowest level of its members.
 * Thread-safe.
 */
public final class ClusterVersion {
    /** Nothing is written that the first version cannot read. */
    public static final int FIRST = 1;
    /** Nodes, groups and slots may change. */
    public static final int RESHARDING = 2;

    /** The commands, options and formats of Redis 8.8 and Valkey 9.1 are available. */
    public static final int REDIS_8 = 3;

    /** Everything that this version can. */
    public static final int NEWEST = REDIS_8;

    private final NumberFile file;
    private volatile int level;

    private ClusterVersion(NumberFile file, int level) {
        this.file = file;
        this.level = level;
    }

    /**
     * Comes before anything of groups is written to the directory.
     *
     * @throws ConfigFile.ConfigException if its level is one of a later version
     */
    public static ClusterVersion of(Path directory) throws IOException {
        NumberFile file = new NumberFile(directory.resolve("level"), "What Balsa may write here: balsa cluster level.");
        int level = file.read();
        if (level > NEWEST) {
            throw new ConfigFile.ConfigException(directory + " is at level " + level + ", and this version reads level "
                    + NEWEST + " at most: start the version that has raised it");
        }
        if (level == 0) {
            // Every later version has written its map.
            boolean old = !Directories.groups(directory).isEmpty() && !Files.exists(directory.resolve(MapFile.NAME));
            level = old ? FIRST : NEWEST;
            file.write(level);
        }
        return new ClusterVersion(file, level);
    }

    /** Returns the cause and the remedy of a refusal at a level below the newest. */
    public static String unfinalizedReason(int level) {
        return "the upgrade is not finalized (cluster version " + level + "); run 'balsa cluster finalize-upgrade'";
    }

    public int number() {
        return level;
    }

    /** Whether it is below what this version can. */
    public boolean isUnfinalized() {
        return level < NEWEST;
    }

    /** @throws IllegalArgumentException unless the level is the present one, or a higher one that there is */
    public synchronized void raise(long to) throws IOException {
        if (to < level || to > NEWEST) {
            throw new IllegalArgumentException(to < level ? "this node is at level " + level + ", and levels only rise"
                    : "this version knows no level above " + NEWEST);
        }
        file.write((int) to);
        level = (int) to;
    }
}
