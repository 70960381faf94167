package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ClusterVersions;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.ReplicaHealth;
import dev.balsa.node.client.UserError;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Changes which nodes a cluster has. The first group keeps the map: a change is worked out here and written there if
 * nobody else was faster, else worked out again. The groups' members follow by themselves. Used by one thread.
 */
public final class MapChange {
    private static final int TRIES_MAX = 32;
    private static final byte[] COMMAND = "BALSA".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SUBCOMMAND = "SETMAP".getBytes(StandardCharsets.US_ASCII);

    private final Supplier<ClusterReport> reports;
    private final GroupLeader first;

    public MapChange(Supplier<ClusterReport> reports, ConnectOptions access) {
        this.reports = reports;
        this.first = new GroupLeader(0, reports, access);
    }

    /**
     * Makes the change.
     *
     * @param change of a map that may be newer than any seen before, or have the change already; it throws a {@link
     *     UserError} if it cannot be
     * @return the map in force
     */
    public ClusterMap apply(UnaryOperator<ClusterMap> change) throws IOException, InterruptedException {
        ClusterReport report = reports.get();
        requireNewNodes(report);
        ClusterVersions.requireResharding(report);
        ClusterMap map = report.map();
        for (int i = 0; i < TRIES_MAX; i++) {
            ClusterMap changed = change.apply(map);
            if (changed.equals(map)) {
                return map;
            }
            RespReply reply = first.ask(COMMAND, SUBCOMMAND, ClusterMapCodec.encode(changed.next()));
            if (!(reply instanceof RespReply.Array(List<RespReply> items) && items.size() == 2
                    && items.get(0) instanceof RespReply.Int(long done)
                    && items.get(1) instanceof RespReply.Bulk now)) {
                throw new IOException("an answer that was not expected: " + reply);
            }
            map = ClusterMapCodec.decode(now.bytes());
            if (done == 1) {
                return map;
            }
        }
        throw new UserError("the cluster's nodes are being changed by others, too: try again");
    }

    /** One that does not know such changes would go on by its configuration. */
    private static void requireNewNodes(ClusterReport report) {
        for (ClusterReport.Answer answer : report.answers()) {
            if (answer.report() != null && !answer.report().fields().containsKey("map-epoch")) {
                throw new UserError(ReplicaHealth.name(report, answer.node().id())
                        + " runs an older version, which cannot"
                        + " follow when nodes come and go: upgrade it first");
            }
        }
    }
}
