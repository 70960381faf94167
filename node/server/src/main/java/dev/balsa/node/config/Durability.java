package dev.balsa.node.config;

import dev.balsa.proxy.config.Settings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects settings that can lose acknowledged writes. The log, the status and the console show the warning. */
public final class Durability {
    private static final Logger LOG = LoggerFactory.getLogger(Durability.class);

    private Durability() {}

    /** Logs the warning at startup and whenever CONFIG SET weakens durability. */
    public static void logWarnings(NodeConfig config, Settings settings) {
        settings.follow("appendfsync", value -> {
            String warning = warning(config, value);
            if (!warning.isEmpty()) {
                LOG.warn("{}", warning);
            }
        });
    }

    /** Returns the warning for the current value of {@code appendfsync}, or an empty string if writes are durable. */
    public static String warning(NodeConfig config, String appendFsync) {
        // RocksDB reads the setting only when it opens a log.
        boolean fixed =
                config.raftLog().equals("rocksdb") && !config.appendFsync().equals("always");
        String effective = fixed ? config.appendFsync() : appendFsync;
        return effective.equals("always")
                ? ""
                : "appendfsync is " + effective
                        + ": a power failure or kernel crash can lose acknowledged writes; set appendfsync always"
                        + (fixed ? " and restart" : "");
    }
}
