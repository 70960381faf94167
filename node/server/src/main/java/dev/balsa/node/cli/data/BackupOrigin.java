package dev.balsa.node.cli.data;

import dev.balsa.node.backup.NodeOrigin;
import dev.balsa.node.backup.Origin;
import dev.balsa.node.cli.remote.AccessOptions;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.migrate.SourceAddress;
import dev.balsa.proxy.config.UserError;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that specify the cluster to back up. */
final class BackupOrigin {
    @Option(names = "--addr", defaultValue = "127.0.0.1:6379", paramLabel = "HOST:PORT",
            description = "Address of the node to back up from (default: ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private String address;

    @Mixin
    private final AccessOptions access = new AccessOptions();

    Origin origin() {
        ConnectOptions who = access.access();
        int colon = address.lastIndexOf(':');
        if (colon < 1 || !address.substring(colon + 1).matches("[0-9]{1,5}")) {
            throw new UserError("'" + address + "' is not a valid address: use host:port");
        }
        return new NodeOrigin(new SourceAddress(address.substring(0, colon),
                Integer.parseInt(address.substring(colon + 1)), who.user(), who.tls() != null), who);
    }
}
