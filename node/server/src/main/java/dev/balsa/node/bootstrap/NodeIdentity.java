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

/** A node's ID. Unless it is configured, it is generated once. It is stored in the file {@code node-id}. Stateless. */
public final class NodeIdentity {
    /** The name of the file in the data directory. */
    public static final String FILE = "node-id";

    private NodeIdentity() {}

    /**
     * Returns the ID stored in {@code directory}, creating it if there is none.
     *
     * @param configured an ID from the configuration, or empty
     * @throws IOException if the file cannot be read or written
     * @throws ConfigFile.ConfigException if the file is malformed, or its ID differs from the configured one
     */
    public static String loadOrCreate(Path directory, String configured) throws IOException {
        Path file = directory.resolve(FILE);
        if (Files.exists(file)) {
            String kept = Files.readString(file, StandardCharsets.US_ASCII).strip();
            if (!kept.matches("[0-9a-f]{40}")) {
                throw new ConfigFile.ConfigException(file + " does not hold a node id of 40 hex digits");
            }
            if (!configured.isEmpty() && !configured.equals(kept)) {
                throw new ConfigFile.ConfigException(directory + " belongs to node " + kept + ", but this is node "
                        + configured
                        + ": use this node's own directory, or an empty one");
            }
            return kept;
        }
        String id = configured.isEmpty() ? random() : configured;
        DiskSync.createDirectories(directory);
        WholeFile.write(file, List.of(id));
        return id;
    }

    /** Returns 40 random hex digits. */
    public static String random() {
        byte[] bytes = new byte[20];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
