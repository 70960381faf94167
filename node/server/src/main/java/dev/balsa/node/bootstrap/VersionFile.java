package dev.balsa.node.bootstrap;

import dev.balsa.node.files.Directories;
import dev.balsa.node.files.NumberFile;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import dev.balsa.proxy.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The highest {@link ClusterVersion} that a node allows, stored in the file {@code level}. A directory of an earlier
 * release keeps its version until an operator finalizes the upgrade, so that the upgrade can be rolled back.
 * Thread-safe.
 */
public final class VersionFile {
    private final NumberFile file;
    private final NumberFile originFile;
    private final ClusterVersion origin;
    private volatile ClusterVersion version;

    private VersionFile(NumberFile file, ClusterVersion version) throws IOException {
        this.file = file;
        this.version = version;
        originFile = new NumberFile(
                file.path().resolveSibling("first-level"),
                "The cluster version from which this directory was upgraded.");
        int recorded = originFile.read();
        origin = recorded == 0 ? version : ClusterVersion.of(recorded);
    }

    /**
     * Reads or initializes the version. Must be called before any group writes to the directory.
     *
     * @throws ConfigFile.ConfigException if the directory is at the cluster version of a later release
     */
    public static VersionFile of(Path directory) throws IOException {
        return of(directory, ClusterVersion.NEWEST);
    }

    /** @param initial the version of a new directory */
    public static VersionFile of(Path directory, ClusterVersion initial) throws IOException {
        NumberFile file = new NumberFile(
                directory.resolve("level"),
                "The cluster version of this directory. Raise it with: balsa cluster finalize-upgrade");
        int number = file.read();
        if (number > ClusterVersion.NEWEST.number()) {
            throw new ConfigFile.ConfigException(directory + " is at cluster version " + number
                    + ", but this release supports at most " + ClusterVersion.NEWEST.number()
                    + ": start the release that finalized the upgrade");
        }
        if (number == 0) {
            // Every later release writes a map file.
            boolean old = !Directories.groups(directory).isEmpty() && !Files.exists(directory.resolve(MapFile.NAME));
            number = (old ? ClusterVersion.V1 : initial).number();
            file.write(number);
        }
        return new VersionFile(file, ClusterVersion.of(number));
    }

    public ClusterVersion get() {
        return version;
    }

    /** Returns the version before the first upgrade that this directory has recorded, or else the current one. */
    public ClusterVersion origin() {
        return origin;
    }

    public int number() {
        return version.number();
    }

    public boolean supports(Feature feature) {
        return version.supports(feature);
    }

    /** @throws IllegalArgumentException if the version is lower than the current one, or unknown */
    public synchronized void raise(long to) throws IOException {
        if (to < number() || to > ClusterVersion.NEWEST.number()) {
            throw new IllegalArgumentException(
                    to < number()
                            ? "this node is at cluster version " + number() + ", which cannot be lowered"
                            : "this release supports no cluster version above " + ClusterVersion.NEWEST.number());
        }
        if (to > number()) {
            // First, so that a repeated finalization finds the steps that an interrupted one has left.
            originFile.write(origin.number());
        }
        file.write((int) to);
        version = ClusterVersion.of(to);
    }
}
