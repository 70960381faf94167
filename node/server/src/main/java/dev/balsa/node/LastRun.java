package dev.balsa.node;

import dev.balsa.node.files.WholeFile;
import dev.balsa.proxy.pubsub.Broker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code run}, which holds the ID of a node's last run. A process that links to the next run learns from it
 * whether it has missed a whole run, and thus its messages. Stateless.
 */
final class LastRun {
    private static final Logger LOG = LoggerFactory.getLogger(LastRun.class);
    private static final String FILE = "run";

    private LastRun() {}

    /** Returns whether a node has served from this directory before. */
    static boolean exists(Path directory) {
        return Files.exists(directory.resolve(FILE));
    }

    /** Returns the next run. An unreadable file counts as a missed run. */
    static Broker.Run next(Path directory, int tlsPort, int sentinelPort) throws IOException {
        Path file = directory.resolve(FILE);
        String text = Files.exists(file)
                ? Files.readString(file, StandardCharsets.ISO_8859_1).strip()
                : "";
        long previous = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
        return new Broker.Run(Math.max(System.currentTimeMillis(), previous + 1), previous, tlsPort, sentinelPort);
    }

    /** Records the run before it serves clients. */
    static void record(Path directory, Broker.Run run) {
        try {
            WholeFile.write(directory.resolve(FILE), List.of(Long.toString(run.id())));
        } catch (IOException e) {
            // A node with a full disk must start.
            LOG.warn("cannot write the file '{}' in {}: {}", FILE, directory, e.getMessage());
        }
    }
}
