package dev.balsa.node;

import dev.balsa.node.files.WholeFile;
import dev.balsa.proxy.pubsub.Broker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * The file {@code run}, which holds the ID of a node's last run. A process that links to the next run learns from it
 * whether it has missed a whole run, and thus its messages. Stateless.
 */
final class LastRun {
    private static final String FILE = "run";

    private LastRun() {}

    /** Starts a run and records it. An unreadable file counts as a missed run. */
    static Broker.Run begin(Path directory, int tlsPort, int sentinelPort) throws IOException {
        Path file = directory.resolve(FILE);
        String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1).strip() : "";
        long previous = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
        long id = Math.max(System.currentTimeMillis(), previous + 1);
        try {
            WholeFile.write(file, List.of(Long.toString(id)));
        } catch (IOException e) {
            // A node with a full disk must start.
            LoggerFactory.getLogger(LastRun.class).warn("cannot write {}: {}", file, e.getMessage());
        }
        return new Broker.Run(id, previous, tlsPort, sentinelPort);
    }
}
