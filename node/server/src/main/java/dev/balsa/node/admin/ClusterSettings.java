package dev.balsa.node.admin;

import dev.balsa.node.bootstrap.VersionFile;
import dev.balsa.node.config.Scope;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.state.metadata.SharedConfig;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.acl.UserLimits;
import dev.balsa.proxy.config.ConfigText;
import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.frontend.Frontend;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** BALSA CONFIG, which also serves CONFIG SET for non-cluster clients. Immutable. */
public record ClusterSettings(
        Settings settings,
        ReplicatedSettings replicated,
        MetadataStore metadata,
        Supplier<Frontend> frontend,
        VersionFile version) {
    private static final long RETRY_MILLIS = 20;

    // BALSA CONFIG SET|LOCAL name value ..., RESET name ..., LIST. Other nodes send APPLY [requirepass value].
    // Proxies send SHARED, which is SET, but replies with the number of settings that it could change on this node
    // only, if there are any.
    void run(AdminCall call, BiFunction<AdminCall, Integer, @Nullable List<Settings.Change>> parser) {
        String verb = call.word(2);
        switch (verb) {
            case String _
            when Set.of("set", "shared", "reset").contains(verb) && !version.supports(Feature.SHARED_CONFIG) ->
                call.reply().error(version.get().unfinalizedError());
            case "set", "shared", "local" -> {
                List<Settings.Change> changes = parser.apply(call, 3);
                if (changes != null) {
                    call.answerFrom(reply -> change(verb, changes, reply));
                }
            }
            case "reset" -> reset(call);
            case "list" -> {
                SharedConfig now = replicated.applied();
                call.reply().map(now.values().size());
                now.values()
                        .forEach((name, value) ->
                                call.reply().entry(name, ConfigText.bytes(ReplicatedSettings.text(value))));
            }
            case "apply" -> {
                // The message is only a hint to catch up, so that it cannot override the group.
                String password =
                        call.args().count() == 5 ? ConfigText.of(call.args().copy(4)) : null;
                call.answerFrom(reply -> {
                    if (password == null) {
                        replicated.apply(metadata.read().config());
                    } else {
                        password().adopt(password);
                    }
                    reply.ok();
                });
            }
            default -> call.syntaxError();
        }
    }

    DefaultPassword password() {
        return new DefaultPassword(settings, metadata, frontend.get());
    }

    private void change(String verb, List<Settings.Change> changes, RespWriter reply) throws InterruptedException {
        if (!changes.stream().allMatch(this::isKnownToAllNodes)) {
            reply.error(version.get().unfinalizedError());
            return;
        }
        String refused = password().change(changes, () -> verb.equals("local") ? settings.set(changes) : set(changes));
        long local = changes.stream()
                .filter(change -> !change.name().equals(DefaultPassword.DIRECTIVE))
                .map(change -> settings.table().find(change.name()))
                .filter(row -> row != null && !Scope.isClusterWide(row))
                .count();
        if (refused == null && verb.equals("shared") && local > 0) {
            reply.integer(local);
        } else {
            ConfigCommands.answer(refused, reply);
        }
    }

    /** A node of an earlier release would keep its value, and could evict the keys of a protected database. */
    private boolean isKnownToAllNodes(Settings.Change change) {
        String value = change.value();
        return switch (change.name().toLowerCase(Locale.ROOT)) {
            case "database-memory", UserLimits.DIRECTIVE -> version.supports(Feature.TENANT_LIMITS);
            case "min-replicas-to-write", "min-slaves-to-write" ->
                version.supports(Feature.REPLICA_MINIMUM) || value.equals("0");
            case "maxmemory-policy" ->
                version.supports(Feature.SERVER_FEATURES)
                        || !value.toLowerCase(Locale.ROOT).endsWith("-lrm");
            case "notify-keyspace-events" ->
                version.supports(Feature.SERVER_FEATURES) || !value.matches(".*[ocaSTIV].*");
            default -> true;
        };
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
        List<Directive> known = changes.stream()
                .map(change -> settings.table().find(change.name()))
                .filter(Objects::nonNull)
                .toList();
        List<Settings.Change> before = known.stream()
                .map(row -> new Settings.Change(row.name(), settings.value(row.name())))
                .toList();
        List<byte[]> pairs = new ArrayList<>();
        synchronized (replicated) {
            String refused = settings.set(changes);
            if (refused != null) {
                return refused;
            }
            known.stream()
                    .filter(Scope::isClusterWide)
                    .forEach(row ->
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
                replicated.apply(SharedConfig.of(((RespReply.Bulk) reply).bytes()));
                frontend.get()
                        .askOthers(2, InternalCommand.CONFIG.words("APPLY"), true)
                        .join();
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
