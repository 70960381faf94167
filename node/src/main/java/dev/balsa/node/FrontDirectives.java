package dev.balsa.node;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.observe.Versions;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Kind.BytesOrPercent;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.connection.OpenFiles;
import dev.balsa.proxy.front.FrontSettings;
import dev.balsa.proxy.front.FrontSettings.DebugAccess;
import java.util.List;
import java.util.Locale;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Which directives the front acts on: their values at the start, and what CONFIG SET makes of them. Stateless. */
final class FrontDirectives {
    private static final Logger LOG = LoggerFactory.getLogger(FrontDirectives.class);

    private static final long REQUEST_BYTES_MAX = 4L << 30;
    /** Of an array in Java. */
    private static final long BULK_BYTES_MAX = Integer.MAX_VALUE - 64;

    private FrontDirectives() {}

    static FrontSettings bind(Settings settings, NodeConfig config) {
        FrontSettings front = new FrontSettings()
                .databases(config.databases())
                .shownVersion(Versions.REDIS)
                .tcpBacklog(Kind.toInt(config.value("tcp-backlog")))
                .debugAccess(DebugAccess.valueOf(config.debugCommand().toUpperCase(Locale.ROOT)));
        front.follow(settings);
        if (!front.protectedMode() && !Bind.isLoopback(config.bind()) && config.requirepass().isEmpty()) {
            LOG.warn("everybody who reaches {} is served: protected-mode is no and the default user has no password",
                    config.value("bind"));
        }
        front.aclFile(config.aclFile());
        settings.onChange("requirepass", front::changeRequirepass);
        front.maxclients(OpenFiles.clients(config.maxClients()));
        settings.found("maxclients", Integer.toString(front.maxclients()));
        settings.onChange("maxclients", value -> {
            int clients = Kind.toInt(value);
            if (clients > OpenFiles.clientsMax()) {
                return "The operating system is not able to handle the specified number of clients, try with "
                        + OpenFiles.clientsMax();
            }
            front.maxclients(clients);
            return null;
        });
        clientsMemory(front, settings::value);
        settings.onAnyChange(List.of("maxmemory-clients", "maxmemory"), values -> clientsMemory(front, values));
        number(settings, "timeout", seconds -> front.timeoutSeconds((int) seconds));
        number(settings, "client-subscriptions-max", count -> front.subscriptionsMax((int) count));
        number(settings, "client-unanswered-max", requests -> front.unansweredMax((int) requests));
        number(settings, "tracking-table-max-keys", front::trackedKeysMax);
        number(settings, "route-timeout-millis", front::routeTimeoutMillis);
        number(settings, "busy-wait-millis", front::busyWaitMillis);
        number(settings, "client-query-buffer-limit",
                bytes -> front.requestLimits(
                        front.requestLimits().withRequestMaxBytes(Math.min(bytes, REQUEST_BYTES_MAX))));
        number(settings, "proto-max-bulk-len",
                bytes -> front.requestLimits(
                        front.requestLimits().withBulkMaxBytes((int) Math.min(bytes, BULK_BYTES_MAX))));
        if (config.given().contains("client-query-buffer-limit")) {
            // Else it follows from the longest argument.
            front.requestLimits(front.requestLimits()
                    .withRequestMaxBytes(
                            Math.min(Long.parseLong(settings.value("client-query-buffer-limit")), REQUEST_BYTES_MAX)));
        }
        settings.onChange("client-output-buffer-limit", value -> {
            outputLimit(front, value);
            return null;
        });
        return front;
    }

    /** A part of {@code maxmemory} is none while that has no limit, as with Redis. */
    private static @Nullable String clientsMemory(FrontSettings front, UnaryOperator<String> values) {
        front.clientsMaxBytes(BytesOrPercent.of(values.apply("maxmemory-clients"),
                Long.parseLong(values.apply("maxmemory"))));
        return null;
    }

    /** Now, and whenever CONFIG SET changes it. */
    private static void number(Settings settings, String directive, LongConsumer setter) {
        settings.onChange(directive, value -> {
            setter.accept(Long.parseLong(value));
            return null;
        });
    }

    /** @param value the classes one after the other: {@code normal hard soft seconds slave … pubsub …} */
    private static void outputLimit(FrontSettings front, String value) {
        String[] words = value.split(" ", -1);
        for (int i = 0; i + 3 < words.length; i += 4) {
            long hard = Long.parseLong(words[i + 1]);
            long soft = Long.parseLong(words[i + 2]);
            int seconds = Integer.parseInt(words[i + 3]);
            switch (words[i]) {
                case "normal" -> front.outputLimit(hard, soft, seconds);
                case "pubsub" -> front.messagesLimit(new FrontSettings.OutputLimit(hard, soft, seconds));
                default -> {
                    // No client is a replica.
                }
            }
        }
    }
}
