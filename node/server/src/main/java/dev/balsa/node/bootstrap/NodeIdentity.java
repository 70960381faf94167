package dev.balsa.node.bootstrap;

import dev.balsa.node.files.WholeFile;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.raft.log.DiskSync;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;

/**
 * The id of a node that was given none: made once, then kept in the file {@code node-id} of its directory. Stateless.
 */
public final class NodeIdentity {
    /** Its name in the node's directory. */
    public static final String FILE = "node-id";

    private NodeIdentity() {}

    /**
     * The id in {@code directory}, made if there is none.
     *
     * @param configured an id from the configuration, or empty
     * @throws IOException if the file cannot be read or written
     * @throws ConfigFile.ConfigException if it holds something else, or another id than the configured one
     */
    public static String loadOrCreate(Path directory, String configured) throws IOException {
        Path file = directory.resolve(FILE);
        if (Files.exists(file)) {
            String kept = Files.readString(file, StandardCharsets.US_ASCII).strip();
            if (!kept.matches("[0-9a-f]{40}")) {
                throw new ConfigFile.ConfigException(file + " does not hold a node id of 40 hex digits");
            }
            if (!configured.isEmpty() && !configured.equals(kept)) {
                throw new ConfigFile.ConfigException(directory + " belongs to node " + kept + ", and this is node " + configured
                        + ": give this node the directory it had, or an empty one");
            }
            return kept;
        }
        String id = configured.isEmpty() ? random() : configured;
        DiskSync.createDirectories(directory);
        WholeFile.write(file, List.of(id));
        return id;
    }

    /** 40 hex digits of chance. */
    public static String random() {
        byte[] bytes = new byte[20];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
