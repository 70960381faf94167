package dev.balsa.node.admin;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.ConfigRewrite;
import dev.balsa.proxy.config.ConfigText;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.frontend.Secrets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The CONFIG command. Immutable.
 *
 * @param users the users in force
 * @param resetStatistics resets everything that CONFIG RESETSTAT covers
 */
record ConfigCommands(
        NodeConfig started,
        Settings settings,
        Supplier<Definition> users,
        Runnable resetStatistics,
        ClusterSettings cluster) {
    private static final Set<String> SLOW = Set.of("port", "bind", DefaultPassword.DIRECTIVE);

    List<AdminRow> table() {
        return List.of(
                new AdminRow("config|get", this::get),
                new AdminRow("config|set", this::set),
                new AdminRow("config|resetstat", this::resetStat),
                new AdminRow("config|rewrite", this::rewrite),
                new AdminRow(InternalCommand.CONFIG, call -> cluster.run(call, this::changes)),
                new AdminRow("config|help", ConfigCommands::help));
    }

    // CONFIG GET pattern [pattern ...]
    private void get(AdminCall call) {
        List<String> patterns = new ArrayList<>();
        for (int i = 2; i < call.args().count(); i++) {
            patterns.add(call.args().text(i));
        }
        Map<String, String> found = settings.matching(patterns);
        found.computeIfPresent("requirepass", (_, value) -> DefaultPassword.shown(value, users.get()));
        if (patterns.contains(Secrets.HIDE)) {
            found.replaceAll((name, value) -> ConfigFile.isSecret(name) && !value.isEmpty() ? Secrets.SHOWN : value);
        }
        call.reply().map(found.size());
        found.forEach((name, value) -> {
            call.reply().bulk(name);
            call.reply().bulk(ConfigText.bytes(value));
        });
    }

    /** Parses the names and values from an argument on. Returns null after writing an error. */
    private @Nullable List<Settings.Change> changes(AdminCall call, int first) {
        if ((call.args().count() - first) % 2 != 0) {
            call.syntaxError();
            return null;
        }
        List<Settings.Change> changes = new ArrayList<>();
        for (int i = first; i < call.args().count(); i += 2) {
            changes.add(
                    new Settings.Change(call.word(i), ConfigText.of(call.args().copy(i + 1))));
        }
        String password = DefaultPassword.shown(settings.value("requirepass"), users.get());
        // Once ACL defines the users, CONFIG GET may return a hash. Setting that same value must be a no-op.
        changes.removeIf(
                change -> change.name().equals("requirepass") && change.value().equals(password));
        return changes;
    }

    // CONFIG SET name value [name value ...], for this node alone, except that requirepass is replicated
    private void set(AdminCall call) {
        List<Settings.Change> changes = changes(call, 2);
        if (changes == null) {
            return;
        }
        if (changes.stream().anyMatch(change -> change.name().startsWith("tls-") || SLOW.contains(change.name()))) {
            // These changes read files, open ports or wait for a quorum, which must not block a client event loop.
            call.answerFrom(reply -> answer(cluster.password().change(changes, () -> settings.set(changes)), reply));
        } else {
            answer(settings.set(changes), call.reply());
        }
    }

    static void answer(@Nullable String refused, RespWriter reply) {
        if (refused == null) {
            reply.ok();
        } else {
            reply.error(refused);
        }
    }

    // CONFIG RESETSTAT
    private void resetStat(AdminCall call) {
        resetStatistics.run();
        call.reply().ok();
    }

    // CONFIG REWRITE
    private void rewrite(AdminCall call) {
        Path file = started.file();
        if (file == null) {
            call.reply().error("ERR The server is running without a config file");
            return;
        }
        Map<String, String> values = settings.toKeep();
        values.entrySet().removeIf(row -> isSecretOfEnvironment(row.getKey(), row.getValue()));
        call.answerFrom(reply -> {
            try {
                ConfigRewrite.rewrite(file, settings.table(), values, NodeConfig.load(file, List.of())::value);
                reply.ok();
            } catch (IOException e) {
                reply.error("ERR Rewriting config file: " + e.getMessage());
            }
        });
    }

    /** A secret passed in an environment variable, or in a file that one names, must not be written to another file. */
    private boolean isSecretOfEnvironment(String name, String value) {
        String variable = "BALSA_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
        return ConfigFile.isSecret(name)
                && value.equals(started.value(name))
                && (System.getenv(variable) != null || System.getenv(variable + "_FILE") != null);
    }

    private static void help(AdminCall call) {
        call.help(
                "CONFIG",
                "GET <pattern>",
                "    Return parameters matching the glob-like <pattern> and their values.",
                "SET <directive> <value>",
                "    Set the configuration <directive> to <value>.",
                "RESETSTAT",
                "    Reset statistics reported by the INFO command.",
                "REWRITE",
                "    Rewrite the configuration file.");
    }
}
