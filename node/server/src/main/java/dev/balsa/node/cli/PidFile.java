package dev.balsa.node.cli;

import dev.balsa.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code pidfile}: where scripts and supervisors find the number of this process while it runs. Functions. */
final class PidFile {
    private static final Logger LOG = LoggerFactory.getLogger(PidFile.class);

    private PidFile() {}

    /**
     * Writes it, if there is to be one; it goes when the process has ended well. Files that people have from Redis name
     * places that only root may write to, so it is no reason not to start.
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
            LOG.warn("the pidfile is not written: {}", e.toString());
        }
    }
}
