package dev.balsa.node.cli.remote;

import dev.balsa.node.client.AdminClient;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.Endpoint;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for connecting to a running cluster through any one of its nodes. */
public final class AnyNode {
    @Option(names = "--addr", paramLabel = "HOST:PORT", description = AccessOptions.ADDRESS_HELP)
    private @Nullable String given;

    @Mixin
    private final AccessOptions access = new AccessOptions();

    private @Nullable Endpoint endpoint;
    private @Nullable String anyKey;
    private @Nullable ClusterReport last;

    /** @throws UserError as {@link AccessOptions#endpoint(String)} */
    public Endpoint endpoint() {
        if (endpoint == null) {
            endpoint = access.endpoint(given);
        }
        return endpoint;
    }

    public ConnectOptions access() {
        return endpoint().access();
    }

    /**
     * Returns an address that accepts commands on any key. The first call contacts the server.
     */
    public String address() throws IOException {
        if (anyKey == null) {
            anyKey = endpoint().forAnyKey().address();
        }
        return anyKey;
    }

    /** Queries all nodes. If the given node is unreachable, the nodes of the last report answer. */
    public ClusterReport report() {
        return report(List.of());
    }

    public ClusterReport report(List<List<String>> questions) {
        ConnectOptions options = access();
        ClusterReport before = last;
        try {
            last = StatusQuery.ask(endpoint().address(), options, questions);
        } catch (UserError gone) {
            last = before == null ? null : another(before, options, questions);
            if (last == null) {
                last = before;
                throw gone;
            }
        }
        return last;
    }

    private static @Nullable ClusterReport another(
            ClusterReport known, ConnectOptions options, List<List<String>> questions) {
        for (ClusterMap.Node node : known.map().nodes()) {
            try {
                return StatusQuery.ask(ClusterReport.addressOf(node), options, questions);
            } catch (UserError _) {
                // Try the next node.
            }
        }
        return null;
    }

    public AdminClient admin() {
        return new AdminClient(this::report, access());
    }
}
