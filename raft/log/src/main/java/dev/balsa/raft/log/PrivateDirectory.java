package dev.balsa.raft.log;

import static java.nio.file.attribute.PosixFilePermission.OTHERS_EXECUTE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A directory for values and password hashes, which the other users of the machine must not read. Stateless. */
public final class PrivateDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateDirectory.class);

    private PrivateDirectory() {}

    /**
     * Durably creates the directory if it is missing. If all users can enter it, only its owner keeps access. A mode
     * that admits just a group is the operator's choice, and stays.
     */
    public static Path create(Path directory) throws IOException {
        DiskSync.createDirectories(directory);
        if (Files.getPosixFilePermissions(directory).contains(OTHERS_EXECUTE)) {
            try {
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            } catch (IOException e) {
                // The directory has another owner, or its mount options fix the mode.
                LOG.warn("all users can read {}, and its mode cannot be changed: {}", directory, e.toString());
            }
        }
        return directory;
    }
}
