package dev.balsa.node.admin;

import dev.balsa.node.bootstrap.ClusterVersion;
import dev.balsa.node.config.Scope;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.files.WholeFile;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.SharedConfig;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.config.ConfigText;
import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.task.BackgroundFailures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings that the metadata group replicates. They take precedence over a node's configuration. The node keeps a
 * copy in a file, because it opens its ports before it has replayed its log. Thread-safe.
 */
public final class ClusterSettings {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSettings.class);
    private static final String FILE = "settings";
    private static final long RETRY_MILLIS = 20;

    private final Settings settings;
    private final MetadataStore metadata;
    private final Supplier<Frontend> frontend;
    private final ClusterVersion version;
    private final Path file;
    private SharedConfig applied = SharedConfig.NONE;

    public ClusterSettings(Settings settings, MetadataStore metadata, Supplier<Frontend> frontend,
            ClusterVersion version, Path directory) {
        this.version = version;
        this.settings = settings;
        this.metadata = metadata;
        this.frontend = frontend;
        this.file = directory.resolve(FILE);
    }

    private SharedConfig saved() throws IOException {
        try {
            return Files.exists(file) ? SharedConfig.of(Files.readAllBytes(file)) : SharedConfig.NONE;
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is damaged: copy it from another node, or remove it", e);
        }
    }

    /** Applies the saved settings and follows the group. Call it after all listeners are registered. */
    public void start() throws IOException {
        SharedConfig saved = saved();
        saved.values().forEach((name, value) -> {
            if (settings.table().find(name) != null && !settings.value(name).equals(text(value))) {
                LOG.warn("{} is '{}' because of CONFIG SET, not '{}' as configured; BALSA CONFIG RESET {} returns to"
                        + " the configuration", name, text(value), settings.value(name), name);
            }
        });
        apply(saved);
        // The watcher runs on the group's loop, which must not wait for a change that opens a port.
        metadata.watch(ClusterMetadata::config, SharedConfig::version,
                next -> Thread.ofVirtual().name("cluster-settings").start(() -> apply(next)));
    }

    private static String text(SharedConfig.Value value) {
        return ConfigText.of(value.text().getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Applies the changes since the last version. A value that was set on this node alone stays until the next one. */
    private synchronized void apply(SharedConfig next) {
        if (next.version() <= applied.version()) {
            return;
        }
        Map<String, String> changes = new TreeMap<>();
        applied.values().keySet().stream().filter(name -> !next.values().containsKey(name))
                .forEach(name -> changes.put(name, settings.startValue(name)));
        next.values().forEach((name, value) -> {
            if (value.version() > applied.version()) {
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
        try {
            Path draft = Files.write(file.resolveSibling(FILE + ".new"), next.toBytes());
            WholeFile.putInPlace(draft, file);
        } catch (IOException e) {
            BackgroundFailures.record("saving the cluster settings", e);
        }
    }

    private synchronized SharedConfig applied() {
        return applied;
    }

    // BALSA CONFIG SET|LOCAL name value ..., RESET name ..., LIST. Other nodes send APPLY. Proxies send SHARED, which
    // is SET, but replies with the number of settings that it could change on this node only, if there are any.
    void run(AdminCall call, BiFunction<AdminCall, Integer, @Nullable List<Settings.Change>> parser) {
        String verb = call.word(2);
        switch (verb) {
            case String _ when Set.of("set", "shared", "reset").contains(verb) && version.isUnfinalized() ->
                    call.reply().error("ERR " + ClusterVersion.unfinalizedReason(version.number()));
            case "set", "shared", "local" -> {
                List<Settings.Change> changes = parser.apply(call, 3);
                if (changes != null) {
                    call.answerFrom(reply -> change(verb, changes, reply));
                }
            }
            case "reset" -> reset(call);
            case "list" -> {
                SharedConfig now = applied();
                call.reply().map(now.values().size());
                now.values().forEach((name, value) -> call.reply().entry(name, ConfigText.bytes(text(value))));
            }
            case "apply" -> {
                // The message is only a hint to catch up, so that it cannot override the group.
                call.answerFrom(reply -> {
                    apply(metadata.read().config());
                    reply.ok();
                });
            }
            default -> call.syntaxError();
        }
    }

    private void change(String verb, List<Settings.Change> changes, RespWriter reply) throws InterruptedException {
        String refused = verb.equals("local") ? settings.set(changes) : set(changes);
        long local = changes.stream().map(change -> settings.table().find(change.name()))
                .filter(row -> row != null && !Scope.isClusterWide(row)).count();
        if (refused == null && verb.equals("shared") && local > 0) {
            reply.integer(local);
        } else {
            ConfigCommands.answer(refused, reply);
        }
    }

    private void reset(AdminCall call) {
        List<String> names = new ArrayList<>();
        for (String word : call.words(3)) {
            Directive directive = settings.table().find(word);
            if (directive == null || !Scope.isClusterWide(directive)) {
                call.reply().error("ERR '" + word + "' is not a setting of the cluster");
                return;
            }
            names.add(directive.name());
        }
        call.answerFrom(reply -> ConfigCommands.answer(replicate(RequestBytes.words(0, names)), reply));
    }

    /** Applies the changes here, which validates them, and then replicates them. Returns null or the error line. */
    private @Nullable String set(List<Settings.Change> changes) throws InterruptedException {
        List<Directive> known = changes.stream().map(change -> settings.table().find(change.name()))
                .filter(Objects::nonNull).toList();
        List<Settings.Change> before =
                known.stream().map(row -> new Settings.Change(row.name(), settings.value(row.name()))).toList();
        List<byte[]> pairs = new ArrayList<>();
        synchronized (this) {
            String refused = settings.set(changes);
            if (refused != null) {
                return refused;
            }
            known.stream().filter(Scope::isClusterWide).forEach(row ->
                    pairs.addAll(RequestBytes.words(row.name(), ConfigText.bytes(settings.value(row.name())))));
        }
        String failure = pairs.isEmpty() ? null : replicate(RequestBytes.words(pairs.size() / 2, pairs));
        if (failure != null) {
            var _ = settings.set(before);
        }
        return failure;
    }

    /** Returns null once the change is committed and the running nodes have applied it, or else the error line. */
    private @Nullable String replicate(List<byte[]> arguments) throws InterruptedException {
        long timeout = TimeUnit.MILLISECONDS.toNanos(frontend.get().settings().routeTimeoutMillis());
        long deadline = System.nanoTime() + timeout;
        while (true) {
            try {
                RespReply reply =
                        metadata.cluster().call(metadata.replica().id(), InternalCommand.SET_CONFIG.words(arguments));
                apply(SharedConfig.of(((RespReply.Bulk) reply).bytes()));
                frontend.get().askOthers(2, InternalCommand.CONFIG.words("APPLY"), true).join();
                return null;
            } catch (IOException e) {
                // The command is idempotent, so it is also repeated after an unknown outcome.
                String line = String.valueOf(e.getMessage());
                if (line.startsWith("ERR ") || System.nanoTime() - deadline > 0) {
                    return line.matches("[A-Z]{3,} .*") ? line : "ERR the outcome is unknown: " + line;
                }
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }
}
