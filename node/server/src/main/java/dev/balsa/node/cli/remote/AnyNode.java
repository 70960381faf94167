package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.UserError;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for connecting to a running cluster through any one of its nodes. */
public final class AnyNode {
    @Option(names = "--addr", defaultValue = "127.0.0.1:6379", paramLabel = "HOST:PORT",
            description = "Address of any node or proxy of the cluster (default: ${DEFAULT-VALUE}).")
    @SuppressWarnings("NullAway.Init")
    private String address;

    @Mixin
    private final AccessOptions access = new AccessOptions();

    private @Nullable ClusterReport last;

    /** @throws UserError as {@link AccessOptions#access} */
    public ConnectOptions access() {
        return access.access();
    }

    public String address() {
        return address;
    }

    public ClusterReport report(ConnectOptions who) {
        return ClusterReport.ask(address, who);
    }

    /** Like {@link #report}, for polling: if the given node is unreachable, the nodes of the last report answer. */
    public ClusterReport again(ConnectOptions who) {
        return again(who, List.of());
    }

    public ClusterReport again(ConnectOptions who, List<List<String>> questions) {
        ClusterReport before = last;
        try {
            last = ClusterReport.ask(address, who, questions);
        } catch (UserError gone) {
            last = before == null ? null : another(before, who, questions);
            if (last == null) {
                last = before;
                throw gone;
            }
        }
        return last;
    }

    private static @Nullable ClusterReport another(ClusterReport known, ConnectOptions who,
            List<List<String>> questions) {
        for (ClusterMap.Node node : known.map().nodes()) {
            try {
                return ClusterReport.ask(ClusterReport.addressOf(node), who, questions);
            } catch (UserError _) {
                // Try the next node.
            }
        }
        return null;
    }
}
