package dev.balsa.node;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.ClientLimits;
import dev.balsa.proxy.acl.UserLimits;
import dev.balsa.proxy.config.Bind;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Kind.BytesOrPercent;
import dev.balsa.proxy.config.Settings;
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
        ClientLimits.configure(frontend, settings::value, config.given());
        ClientLimits.follow(frontend, settings);
        clientsMemory(frontend, settings::value);
        settings.onAnyChange(List.of("maxmemory-clients", "maxmemory"), values -> clientsMemory(frontend, values));
        settings.follow(UserLimits.DIRECTIVE, frontend.userLimits()::set);
        return frontend;
    }

    /** As in Redis, a percentage of {@code maxmemory} means no limit while {@code maxmemory} is 0. */
    private static @Nullable String clientsMemory(FrontendSettings frontend, UnaryOperator<String> values) {
        frontend.clientsMaxBytes(
                BytesOrPercent.of(values.apply("maxmemory-clients"), Long.parseLong(values.apply("maxmemory"))));
        return null;
    }
}
