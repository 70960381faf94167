package dev.balsa.node.change;

import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.NodeLinks;
import dev.balsa.node.controller.NodeStatusClient;
import dev.balsa.node.controller.Scheduler;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Reaches the cluster through the replicas and links of a node. Thread-safe. */
record NodeAccess(MetadataStore metadata, NodeLinks links) implements ClusterAccess {
    private static final long GROUP_MILLIS = 5_000;
    /** Just above the longest delay between the connection attempts of a link. */
    private static final long BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(550);

    @Override
    public ClusterSpec spec() throws IOException, InterruptedException {
        return read().groups();
    }

    @Override
    public ClusterReport report() throws IOException, InterruptedException {
        ClusterMap map = metadata.map(read());
        NodeStatusClient nodes = new NodeStatusClient(links, scheduler());
        long start = scheduler().nanos();
        Map<String, NodeStatus> statuses = nodes.status(map.nodes());
        if (statuses.size() < map.nodes().size() && scheduler().nanos() - start < BACKOFF_NANOS) {
            // A link fails at once during its backoff, also if the node has just returned.
            scheduler().sleep(BACKOFF_NANOS);
            statuses = nodes.status(map.nodes());
        }
        return ClusterReport.of(map, statuses);
    }

    private ClusterMetadata read() throws IOException, InterruptedException {
        return LeaderRetry.send(scheduler(), metadata::read);
    }

    @Override
    public RespReply call(int group, List<byte[]> words) throws IOException, InterruptedException {
        return LeaderRetry.send(
                scheduler(),
                () -> LeaderRetry.fromLeader(
                        scheduler().await(metadata.cluster().exchange(group, words), GROUP_MILLIS)));
    }

    @Override
    public RespReply ask(ClusterMap.Node node, List<byte[]> words) throws IOException, InterruptedException {
        return RespReply.parse(metadata.cluster().await(links.ask(node, RequestBytes.request(words))));
    }

    private Scheduler scheduler() {
        return metadata.cluster().scheduler();
    }
}
