package dev.balsa.node.change;

import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.NodeLinks;
import dev.balsa.node.controller.NodeStatusClient;
import dev.balsa.node.controller.Scheduler;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;

/** Reaches the cluster through the replicas and links of a node. Thread-safe. */
record NodeAccess(MetadataStore metadata, NodeLinks links) implements ClusterAccess {
    private static final long GROUP_MILLIS = 5_000;

    @Override
    public ClusterSpec spec() throws IOException, InterruptedException {
        return metadata.readRetrying().groups();
    }

    @Override
    public ClusterReport report() throws IOException, InterruptedException {
        ClusterMap map = metadata.map(metadata.readRetrying());
        return ClusterReport.of(map, new NodeStatusClient(links, scheduler()).status(map.nodes()));
    }

    @Override
    public RespReply call(int group, List<byte[]> words) throws IOException, InterruptedException {
        LongSupplier extraMillis = metadata.cluster().extraWaitMillis();
        return LeaderRetry.send(
                scheduler(),
                extraMillis,
                () -> LeaderRetry.fromLeader(scheduler()
                        .await(metadata.cluster().exchange(group, words), GROUP_MILLIS + extraMillis.getAsLong())));
    }

    @Override
    public RespReply ask(ClusterMap.Node node, List<byte[]> words) throws IOException, InterruptedException {
        return RespReply.parse(metadata.cluster().await(links.ask(node, RequestBytes.request(words))));
    }

    private Scheduler scheduler() {
        return metadata.cluster().scheduler();
    }
}
