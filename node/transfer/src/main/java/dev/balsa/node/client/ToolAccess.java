package dev.balsa.node.client;

import dev.balsa.node.change.ClusterAccess;
import dev.balsa.node.change.LeaderRetry;
import dev.balsa.node.change.Refusal;
import dev.balsa.node.cluster.MetadataMessages;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reaches a cluster from outside, with a connection for each request. Used by one thread.
 *
 * @param reports supplies a fresh report, to find the current leaders
 */
public record ToolAccess(Supplier<ClusterReport> reports, ConnectOptions options) implements ClusterAccess {
    private static final int GROUP_MILLIS = 5_000;
    /** A change may have to wait for another one, and for an election. */
    private static final int NODE_MILLIS = 30_000;

    @Override
    public ClusterSpec spec() throws IOException, InterruptedException {
        ClusterReport report = reports.get();
        if (report.statuses().values().stream()
                .anyMatch(status -> !status.knownVersion().supports(Feature.CLUSTER_CHANGES))) {
            return ClusterSpec.NONE;
        }
        RespReply reply = Refusal.unlessRejected(call(0, MetadataMessages.readSpec()));
        return ClusterSpec.of(MetadataMessages.Result.of(reply).current());
    }

    /**
     * The node that the user has named may learn of a map later than the others. An address may have passed to another
     * cluster.
     */
    @Override
    public ClusterReport report() {
        ClusterReport report = reports.get();
        for (ClusterReport.Answer answer : report.answers()) {
            if (answer.report() != null
                    && answer.report().id().equals(answer.node().id())
                    && answer.report().mapEpoch() > report.map().epoch()) {
                try {
                    report = StatusQuery.ask(ClusterReport.addressOf(answer.node()), options);
                } catch (ConnectionFailure _) {
                    // The node answered a moment ago, so it has just stopped.
                }
            }
        }
        return report;
    }

    @Override
    public RespReply call(int group, List<byte[]> words) throws IOException, InterruptedException {
        return LeaderRetry.send(ThreadScheduler.VIRTUAL, this::extraWaitMillis, () -> {
            ClusterReport report = report();
            ClusterMap.Node leader = leader(report, group);
            ClusterReport.requireClusterPort(leader);
            int millis = GROUP_MILLIS + (int) report.extraWaitMillis();
            return LeaderRetry.fromLeader(exchange(leader, InternalCommand.GROUP.words(group, words), millis));
        });
    }

    long extraWaitMillis() {
        return reports.get().extraWaitMillis();
    }

    static ClusterMap.Node leader(ClusterReport report, int group) throws IOException {
        return report.leads().stream()
                .filter(lead -> lead.group().id() == group)
                .findFirst()
                .map(ClusterReport.Lead::leader)
                .orElseThrow(() -> new IOException("group " + group
                        + (report.map().group(group) == null ? " has been removed" : " has no leader")));
    }

    @Override
    public RespReply ask(ClusterMap.Node node, List<byte[]> words) throws IOException {
        return exchange(node, words, NODE_MILLIS);
    }

    private RespReply exchange(ClusterMap.Node node, List<byte[]> words, int timeoutMillis) throws IOException {
        try (RespClient client = RespClient.open(ClusterReport.addressOf(node), options, timeoutMillis)) {
            return client.exchange(words.toArray(byte[][]::new));
        }
    }
}
