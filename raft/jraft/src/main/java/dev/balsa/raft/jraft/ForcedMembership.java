package dev.balsa.raft.jraft;

import dev.balsa.raft.log.DiskSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Makes a stopped replica the only member of its group, after the quorum has been lost permanently, as etcd's {@code
 * --force-new-cluster} does. The replica then commits its whole log. The caller must keep the other members away.
 *
 * <p>The request is a file, which is removed when the new configuration is in the log and before any member is added.
 */
public final class ForcedMembership {

    private static final String FILE_NAME = "force-membership";

    private ForcedMembership() {}

    /** Returns whether the replica in that directory has ever been a member of its group. */
    public static boolean hasLog(Path directory) {
        return Files.isDirectory(directory.resolve(Storages.LOG));
    }

    /** Takes effect when the replica is opened. The replica must have a log. */
    public static void request(Path directory) throws IOException {
        DiskSync.file(Files.write(directory.resolve(FILE_NAME), new byte[0]));
        DiskSync.directory(directory);
    }

    static boolean isRequested(Path directory) {
        return Files.exists(directory.resolve(FILE_NAME));
    }

    /** Removes the request, which has been carried out or is withdrawn. */
    public static void clear(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(FILE_NAME));
        DiskSync.directory(directory);
    }
}
