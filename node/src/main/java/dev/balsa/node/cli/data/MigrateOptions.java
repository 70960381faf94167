package dev.balsa.node.cli.data;

import dev.balsa.node.cli.error.UserError;
import dev.balsa.node.cli.remote.Access;
import dev.balsa.node.cli.remote.AccessOptions;
import dev.balsa.node.migrate.SourceAddress;
import dev.balsa.node.migrate.Target;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsConfig;
import dev.balsa.proxy.tls.TlsConfig.Identity;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** From where and to where data move. */
final class MigrateOptions {
    @Parameters(arity = "0..1", paramLabel = "redis://HOST:PORT",
            description = "The Redis that they come from; rediss:// by TLS. Its password is in BALSA_SOURCE_PASSWORD.")
    private @Nullable String source;

    @Option(names = "--to", defaultValue = "127.0.0.1:6379", paramLabel = "HOST:PORT",
            description = "A node of the cluster that takes them (default ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private String target;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private AccessOptions access;

    SourceAddress source() {
        if (source == null) {
            throw new UserError("from where? For example: balsa migrate redis://10.0.0.5:6379 --to 10.0.1.1:6379");
        }
        return SourceAddress.parse(source);
    }

    Access sourceAccess() {
        String password = Objects.requireNonNullElse(System.getenv(SourceAddress.PASSWORD), "");
        if (!source().tls()) {
            return new Access(source().user(), password, null);
        }
        try {
            TlsConfig trusting = new TlsConfig(Identity.NONE, Identity.NONE, "", "", ClientAuth.NONE,
                    TlsConfig.PROTOCOLS, TlsConfig.HANDSHAKE_TIMEOUT_MILLIS, 0);
            return new Access(source().user(), password, Tls.forTools(trusting, false));
        } catch (IOException e) {
            throw new UserError(String.valueOf(e.getMessage()));
        }
    }

    Target target() {
        return new Target(target, access.access());
    }
}
