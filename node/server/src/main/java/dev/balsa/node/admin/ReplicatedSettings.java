package dev.balsa.node.admin;

import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.files.WholeFile;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.SharedConfig;
import dev.balsa.proxy.config.ConfigText;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.task.BackgroundFailures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the settings that the metadata group replicates, which take precedence over the node's configuration. The
 * node keeps a copy in a file, because it serves clients before it has replayed its log. Thread-safe.
 */
public final class ReplicatedSettings {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedSettings.class);
    private static final String FILE = "settings";

    private final Settings settings;
    private final Path file;
    private SharedConfig applied = SharedConfig.NONE;
    /** The newest version that has come from the group, rather than from the file. */
    private SharedConfig committed = SharedConfig.NONE;

    private volatile boolean verified;

    public ReplicatedSettings(Settings settings, Path directory) {
        this.settings = settings;
        this.file = directory.resolve(FILE);
    }

    private SharedConfig saved() throws IOException {
        try {
            return Files.exists(file) ? SharedConfig.of(Files.readAllBytes(file)) : SharedConfig.NONE;
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is damaged: copy it from another node, or remove it", e);
        }
    }

    /** Applies the saved values. Call it before the components read their settings. */
    public void load() throws IOException {
        SharedConfig saved = saved();
        saved.values().forEach((name, value) -> {
            if (settings.table().find(name) != null && !settings.value(name).equals(text(value))) {
                LOG.warn(
                        "{} is '{}' because of CONFIG SET, not '{}' as configured; BALSA CONFIG RESET {} returns to"
                                + " the configuration",
                        name,
                        text(value),
                        settings.value(name),
                        name);
            }
        });
        apply(saved, false);
    }

    public void follow(MetadataStore metadata) {
        // The watcher runs on the group's loop, which must not wait for a change that opens a port.
        metadata.watch(
                ClusterMetadata::config,
                SharedConfig::version,
                next -> Thread.ofVirtual().name("cluster-settings").start(() -> apply(next)));
    }

    static String text(SharedConfig.Value value) {
        return ConfigText.of(value.text().getBytes(StandardCharsets.ISO_8859_1));
    }

    synchronized void apply(SharedConfig next) {
        committed = next.version() > committed.version() ? next : committed;
        if (next.version() > applied.version()) {
            apply(next, true);
        }
    }

    /**
     * Reverts the saved changes that a recovery has lost. The file can be ahead of the log, because the node that
     * receives a CONFIG SET applies the leader's reply.
     *
     * @param current the result of a linearizable read
     */
    public synchronized void verify(SharedConfig current) {
        apply(current);
        if (!applied.equals(committed)) {
            apply(committed, true);
        }
        verified = true;
    }

    public boolean isVerified() {
        return verified;
    }

    /** Applies the changes since the last version. A value that was set on this node alone stays until the next one. */
    private synchronized void apply(SharedConfig next, boolean save) {
        Map<String, String> changes = new TreeMap<>();
        applied.values().keySet().stream()
                .filter(name -> !next.values().containsKey(name))
                .forEach(name -> changes.put(name, settings.startValue(name)));
        next.values().forEach((name, value) -> {
            if (!value.equals(applied.values().get(name))) {
                changes.put(name, text(value));
            }
        });
        changes.forEach((name, value) -> {
            String refused = settings.set(List.of(new Settings.Change(name, value)));
            if (refused != null) {
                BackgroundFailures.record("cluster settings", new IllegalArgumentException(refused));
            }
        });
        applied = next;
        if (save) {
            save(next);
        }
    }

    private void save(SharedConfig next) {
        try {
            Path draft = Files.write(file.resolveSibling(FILE + ".new"), next.toBytes());
            WholeFile.putInPlace(draft, file);
        } catch (IOException e) {
            BackgroundFailures.record("saving the cluster settings", e);
        }
    }

    synchronized SharedConfig applied() {
        return applied;
    }
}
