package dev.balsa.node;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.acl.UserLimits;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Kind.BytesOrPercent;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.connection.OpenFiles;
import dev.balsa.proxy.frontend.FrontendSettings;
import dev.balsa.proxy.frontend.FrontendSettings.DebugAccess;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the frontend's directives, at startup and on CONFIG SET. Stateless. */
final class FrontendDirectives {
    private static final Logger LOG = LoggerFactory.getLogger(FrontendDirectives.class);

    private static final long REQUEST_BYTES_MAX = 4L << 30;
    /** The maximum length of a Java array. */
    private static final long BULK_BYTES_MAX = Integer.MAX_VALUE - 64;

    private FrontendDirectives() {}

    static FrontendSettings bind(Settings settings, NodeConfig config) {
        FrontendSettings frontend = new FrontendSettings()
                .databases(config.databases())
                .tcpBacklog(Kind.toInt(config.value("tcp-backlog")))
                .debugAccess(DebugAccess.valueOf(config.debugCommand().toUpperCase(Locale.ROOT)));
        frontend.follow(settings);
        if (!frontend.protectedMode()
                && !Bind.isLoopback(config.bind())
                && config.requirepass().isEmpty()) {
            LOG.warn(
                    "any client that can reach {} is accepted without authentication: protected-mode is no and the"
                            + " default user has no password",
                    config.value("bind"));
        }
        frontend.aclFile(config.aclFile());
        frontend.requirepass(config.requirepass());
        frontend.maxclients(OpenFiles.clients(config.maxClients()));
        settings.found("maxclients", Integer.toString(frontend.maxclients()));
        settings.onChange("maxclients", value -> {
            int clients = Kind.toInt(value);
            if (clients > OpenFiles.clientsMax()) {
                return "The operating system is not able to handle the specified number of clients, try with "
                        + OpenFiles.clientsMax();
            }
            frontend.maxclients(clients);
            return null;
        });
        clientsMemory(frontend, settings::value);
        settings.onAnyChange(List.of("maxmemory-clients", "maxmemory"), values -> clientsMemory(frontend, values));
        settings.follow(UserLimits.DIRECTIVE, frontend.userLimits()::set);
        settings.followNumber("timeout", seconds -> frontend.timeoutSeconds((int) seconds));
        settings.followNumber("client-subscriptions-max", count -> frontend.subscriptionsMax((int) count));
        settings.followNumber("client-unanswered-max", requests -> frontend.unansweredMax((int) requests));
        settings.followNumber("tracking-table-max-keys", frontend::trackedKeysMax);
        settings.followNumber("route-timeout-millis", frontend::routeTimeoutMillis);
        settings.followNumber("busy-wait-millis", frontend::busyWaitMillis);
        settings.followNumber(
                "client-query-buffer-limit",
                bytes -> frontend.requestLimits(
                        frontend.requestLimits().withRequestMaxBytes(Math.min(bytes, REQUEST_BYTES_MAX))));
        settings.followNumber(
                "proto-max-bulk-len",
                bytes -> frontend.requestLimits(
                        frontend.requestLimits().withBulkMaxBytes((int) Math.min(bytes, BULK_BYTES_MAX))));
        if (config.given().contains("client-query-buffer-limit")) {
            // Otherwise the limit is derived from proto-max-bulk-len.
            frontend.requestLimits(frontend.requestLimits()
                    .withRequestMaxBytes(
                            Math.min(Long.parseLong(settings.value("client-query-buffer-limit")), REQUEST_BYTES_MAX)));
        }
        settings.follow("client-output-buffer-limit", value -> outputLimit(frontend, value));
        return frontend;
    }

    /** As in Redis, a percentage of {@code maxmemory} means no limit while {@code maxmemory} is 0. */
    private static @Nullable String clientsMemory(FrontendSettings frontend, UnaryOperator<String> values) {
        frontend.clientsMaxBytes(
                BytesOrPercent.of(values.apply("maxmemory-clients"), Long.parseLong(values.apply("maxmemory"))));
        return null;
    }

    /** @param value the classes in sequence: {@code normal hard soft seconds slave … pubsub …} */
    private static void outputLimit(FrontendSettings frontend, String value) {
        String[] words = value.split(" ", -1);
        for (int i = 0; i + 3 < words.length; i += 4) {
            long hard = Long.parseLong(words[i + 1]);
            long soft = Long.parseLong(words[i + 2]);
            int seconds = Integer.parseInt(words[i + 3]);
            switch (words[i]) {
                case "normal" -> frontend.outputLimit(hard, soft, seconds);
                case "pubsub" -> frontend.messagesLimit(new FrontendSettings.OutputLimit(hard, soft, seconds));
                default -> {
                    // No client is a replica.
                }
            }
        }
    }
}
