package dev.balsa.node.change;

import dev.balsa.node.change.Outcome.Plan;
import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.NodeLinks;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.RecordCodec;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's instance of the administration service, and its way to that of the metadata leader. Thread-safe; blocks. */
public final class AdminRouter {
    private static final Logger LOG = LoggerFactory.getLogger(AdminRouter.class);

    private final MetadataStore metadata;
    private final ClusterAdmin local;
    private final NodeAccess slow;

    /** @param slowLinks for commands that take seconds, which must not delay the queries on {@code links} */
    public AdminRouter(MetadataStore metadata, NodeLinks links, NodeLinks slowLinks) {
        this.metadata = metadata;
        this.local = new ClusterAdmin(
                new NodeAccess(metadata, links), metadata.cluster().scheduler());
        this.slow = new NodeAccess(metadata, slowLinks);
    }

    /** Answers BALSA CHANGE, which is never forwarded. */
    public Outcome serve(ChangeRequest request) throws InterruptedException {
        if (!metadata.isLeader()) {
            return new Refusal(Code.NOT_LEADER, "the node does not lead group 0").outcome();
        }
        try {
            return local.execute(request);
        } catch (RuntimeException e) {
            LOG.error("{} failed", request, e);
            return new Refusal(Code.REJECTED, "internal error: " + e).outcome();
        }
    }

    /** @throws Refusal unless the leader accepts the change */
    public void apply(Change change) throws IOException, InterruptedException {
        ChangeRequest request = new ChangeRequest(ChangeRequest.Mode.APPLY, change);
        // Waits until the group has a leader and, after a join, has added this node.
        var _ = metadata.readRetrying();
        var _ = LeaderRetry.send(
                        metadata.cluster().scheduler(), metadata.cluster().extraWaitMillis(), () -> send(request))
                .expect(Plan.class);
    }

    private Outcome send(ChangeRequest request) throws IOException, InterruptedException {
        ClusterMap.Node leader = metadata.cluster().leaders().leader(ReplicaRegistry.METADATA_GROUP);
        if (leader == null) {
            throw new IOException("group 0 has no leader");
        }
        NodeStatus status = RecordCodec.read(NodeStatus.class, slow.ask(leader, InternalCommand.STATUS.words()));
        return ClusterAdmin.runsOn(status)
                ? LeaderRetry.outcome(slow.ask(leader, request.words()))
                : local.execute(request);
    }
}
