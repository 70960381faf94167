package dev.balsa.node.cli.data;

import dev.balsa.node.cli.remote.AccessOptions;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.Endpoint;
import dev.balsa.node.migrate.IndexCopy;
import dev.balsa.node.migrate.MigrationTarget;
import dev.balsa.node.source.SourceAddress;
import dev.balsa.proto.error.UserError;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that specify the source and the target of a migration. */
final class MigrateOptions {
    @Parameters(
            arity = "0..1",
            paramLabel = "redis://HOST:PORT",
            description = "URL of the source Redis; use rediss:// for TLS. The password is read from"
                    + " BALSA_SOURCE_PASSWORD.")
    private @Nullable String source;

    @Option(names = "--to", paramLabel = "HOST:PORT", description = AccessOptions.ADDRESS_HELP)
    private @Nullable String target;

    @Option(
            names = "--source-cacert",
            paramLabel = "FILE",
            description = "CA certificate for verifying the source (default: Java's trust store).")
    private String sourceCa = "";

    @Option(names = "--source-cert", paramLabel = "FILE", description = "Client certificate to present to the source.")
    private String sourceCert = "";

    @Option(names = "--source-key", paramLabel = "FILE", description = "Private key for --source-cert.")
    private String sourceKey = "";

    @Option(
            names = "--source-any-name",
            description = "Do not verify the host name in the source's certificate. Requires --source-cacert.")
    private boolean anyName;

    @Option(
            names = "--search-names",
            paramLabel = "NAME,...",
            description = "The index aliases and spelling dictionaries of the source, which it cannot list. Required"
                    + " for a copy of search indexes; the value may be empty.")
    private @Nullable String searchNames;

    @Mixin
    private final AccessOptions access = new AccessOptions();

    SourceAddress source() {
        if (source == null) {
            throw new UserError(
                    "missing source URL. For example: balsa migrate redis://10.0.0.5:6379 --to 10.0.1.1:6379");
        }
        return SourceAddress.parse(source);
    }

    ConnectOptions sourceAccess() {
        String password = Objects.requireNonNullElse(System.getenv(SourceAddress.PASSWORD), "");
        boolean hasOwn = !(sourceCa + sourceCert + sourceKey).isEmpty();
        if (hasOwn && !source().tls() || anyName && sourceCa.isEmpty()) {
            throw new UserError(
                    "the --source options need a rediss:// address, and --source-any-name needs" + " --source-cacert");
        }
        if (!source().tls()) {
            return new ConnectOptions(source().user(), password, null);
        }
        return sharesTlsOptions()
                ? access.withTls(source().user(), password, true)
                : new ConnectOptions(
                        source().user(),
                        password,
                        AccessOptions.context(sourceCert, sourceKey, sourceCa, "", false),
                        !anyName);
    }

    /** Without --tls, the options --cacert, --cert and --key can only refer to a rediss:// source. */
    private boolean sharesTlsOptions() {
        return access.hasUnusedTlsOptions()
                && source != null
                && source().tls()
                && (sourceCa + sourceCert + sourceKey).isEmpty();
    }

    IndexCopy search() {
        return new IndexCopy(
                source(),
                sourceAccess(),
                searchNames == null
                        ? null
                        : Stream.of(searchNames.split(",", -1))
                                .filter(name -> !name.isEmpty())
                                .toList());
    }

    MigrationTarget target() {
        Endpoint at = access.endpoint(target, sharesTlsOptions());
        return new MigrationTarget(at.address(), at.access());
    }
}
