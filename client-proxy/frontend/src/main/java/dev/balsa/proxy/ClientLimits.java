package dev.balsa.proxy;

import dev.balsa.proxy.config.ClientDirectives;
import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.connection.OpenFiles;
import dev.balsa.proxy.frontend.FrontendSettings;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Applies the {@link ClientDirectives} to the frontend of a node or proxy. Stateless. */
public final class ClientLimits {
    private static final long REQUEST_BYTES_MAX = 4L << 30;
    /** The maximum length of a Java array. */
    private static final long BULK_BYTES_MAX = Integer.MAX_VALUE - 64;

    private ClientLimits() {}

    /** Applies the startup values. By default, the limit of a request follows that of an argument. */
    public static void configure(FrontendSettings frontend, UnaryOperator<String> values, List<String> given) {
        for (Directive row : ClientDirectives.ALL) {
            String value = values.apply(row.name());
            boolean derived = row.name().equals("client-query-buffer-limit")
                    && !given.contains(row.name())
                    && value.equals(row.initial());
            if (!derived) {
                apply(frontend, row.name(), value);
            }
        }
    }

    /** Lowers {@code maxclients} to what the system allows, and applies later changes by CONFIG SET. */
    public static void follow(FrontendSettings frontend, Settings settings) {
        frontend.maxclients(OpenFiles.clients(frontend.maxclients()));
        settings.found("maxclients", Integer.toString(frontend.maxclients()));
        for (Directive row : ClientDirectives.ALL) {
            settings.onAnyChange(List.of(row.name()), values -> change(frontend, row.name(), values.apply(row.name())));
        }
    }

    private static @Nullable String change(FrontendSettings frontend, String name, String value) {
        if (name.equals("maxclients") && Kind.toInt(value) > OpenFiles.clientsMax()) {
            return "The operating system is not able to handle the specified number of clients, try with "
                    + OpenFiles.clientsMax();
        }
        apply(frontend, name, value);
        return null;
    }

    private static void apply(FrontendSettings frontend, String name, String value) {
        switch (name) {
            case "maxclients" -> frontend.maxclients(Kind.toInt(value));
            case "timeout" -> frontend.timeoutSeconds(Kind.toInt(value));
            case "client-subscriptions-max" -> frontend.subscriptionsMax(Kind.toInt(value));
            case "client-unanswered-max" -> frontend.unansweredMax(Kind.toInt(value));
            case "tracking-table-max-keys" -> frontend.trackedKeysMax(Long.parseLong(value));
            case "route-timeout-millis" -> frontend.routeTimeoutMillis(Long.parseLong(value));
            case "busy-wait-millis" -> frontend.busyWaitMillis(Long.parseLong(value));
            case "proto-max-bulk-len" ->
                frontend.requestLimits(frontend.requestLimits()
                        .withBulkMaxBytes((int) Math.min(Long.parseLong(value), BULK_BYTES_MAX)));
            case "client-query-buffer-limit" ->
                frontend.requestLimits(frontend.requestLimits()
                        .withRequestMaxBytes(Math.min(Long.parseLong(value), REQUEST_BYTES_MAX)));
            case "client-output-buffer-limit" -> outputLimit(frontend, value);
            default -> throw new IllegalArgumentException("no client limit " + name);
        }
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
                    // The server of Redis replicas reads that class itself.
                }
            }
        }
    }
}
