package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.config.Settings.Change;
import dev.balsa.proxy.frontend.FrontendSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;

/** A node's client directives take effect at startup and when CONFIG SET changes them. */
class FrontendDirectivesTest {
    private static final Map<String, ToLongFunction<FrontendSettings>> NUMBERS = Map.of(
            "maxclients", FrontendSettings::maxclients,
            "maxmemory-clients", FrontendSettings::clientsMaxBytes,
            "timeout", FrontendSettings::timeoutSeconds,
            "tcp-keepalive", FrontendSettings::keepaliveSeconds,
            "busy-poll-micros", frontend -> frontend.busyPollNanos() / 1_000,
            "client-subscriptions-max", FrontendSettings::subscriptionsMax,
            "client-unanswered-max", FrontendSettings::unansweredMax,
            "route-timeout-millis", FrontendSettings::routeTimeoutMillis,
            "busy-wait-millis", FrontendSettings::busyWaitMillis,
            "client-query-buffer-limit", frontend -> frontend.requestLimits().requestMaxBytes());

    @Test
    void each_number_counts_at_the_start_and_when_it_changes() {
        List<String> arguments = new ArrayList<>();
        NUMBERS.keySet().forEach(name -> arguments.addAll(List.of("--" + name, first(name))));
        NodeConfig config = NodeConfig.load(null, arguments);
        Settings settings = config.settings();
        FrontendSettings frontend = FrontendDirectives.bind(settings, config);
        NUMBERS.forEach((name, value) ->
                assertThat(value.applyAsLong(frontend)).as(name).isEqualTo(Long.parseLong(first(name))));
        NUMBERS.forEach((name, value) -> {
            String next = Long.toString(Long.parseLong(first(name)) + 1);
            assertThat(settings.set(List.of(new Change(name, next)))).as(name).isNull();
            assertThat(value.applyAsLong(frontend)).as(name).isEqualTo(Long.parseLong(next));
        });
    }

    /** Returns a value that is not the default of any directive. */
    private static String first(String name) {
        return name.equals("client-query-buffer-limit") ? "2000000" : "77";
    }

    @Test
    void the_longest_command_follows_from_the_longest_argument_unless_it_is_set() {
        NodeConfig config = NodeConfig.load(null, List.of("--proto-max-bulk-len", "700mb"));
        FrontendSettings frontend = FrontendDirectives.bind(config.settings(), config);
        assertThat(frontend.requestLimits().requestMaxBytes()).isEqualTo(1400 << 20);
    }
}
