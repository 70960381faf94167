package dev.balsa.node.cli;

import dev.balsa.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the {@code pidfile} for scripts and supervisors. Stateless. */
final class PidFile {
    private static final Logger LOG = LoggerFactory.getLogger(PidFile.class);

    private PidFile() {}

    /**
     * Writes the file if one is configured; it is deleted on a clean exit. A failure is not fatal, because
     * configurations copied from Redis often name a path that only root can write.
     */
    static void write(NodeConfig config) {
        String name = config.value("pidfile");
        if (name.isEmpty()) {
            return;
        }
        Path file = config.dir().resolve(name);
        try {
            Files.writeString(file, ProcessHandle.current().pid() + "\n");
            file.toFile().deleteOnExit();
        } catch (IOException e) {
            LOG.warn("cannot write the pidfile: {}", e.toString());
        }
    }
}
