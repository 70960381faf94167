package dev.balsa.node.membership;

import dev.balsa.node.bootstrap.Recovery;
import dev.balsa.node.bootstrap.RecoveryFile;
import dev.balsa.node.client.ThreadScheduler;
import dev.balsa.node.cluster.Placement;
import dev.balsa.node.controller.Controller;
import dev.balsa.node.controller.ControllerLoop;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.NodeStatusClient;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.twophase.CrossGroupCommand.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last stage of a {@link Recovery}: one survivor removes the lost nodes from the cluster map, once. */
public final class LostNodeRemoval implements Controller {

    private static final Logger LOG = LoggerFactory.getLogger(LostNodeRemoval.class);

    private final Recovery recovery;
    private final Path directory;
    private final MetadataStore metadata;
    private final NodeStatusClient nodes;
    private volatile boolean done;

    public LostNodeRemoval(RecoveryFile state, Path directory, MetadataStore metadata, NodeStatusClient nodes) {
        this.recovery = state.recovery();
        this.directory = directory;
        this.metadata = metadata;
        this.nodes = nodes;
        this.done = state.stage() != RecoveryFile.Stage.PREPARED;
    }

    @Override
    public long intervalMillis() {
        return ControllerLoop.TICK_MILLIS;
    }

    @Override
    public List<Step> reconcile(long nowMillis) {
        return done || metadata.replica().raft().leadership().leader() == null
                ? List.of()
                : List.of(ThreadScheduler.VIRTUAL.step("removing the lost nodes", this::remove));
    }

    private void remove() throws IOException, InterruptedException {
        ClusterMetadata state = metadata.read();
        ClusterMap stored = metadata.map(state);
        ClusterMap map = stored;
        Set<String> joined = joined(stored);
        for (ClusterMap.Node node : stored.nodes()) {
            if (!recovery.survivors().contains(node.id()) && !joined.contains(node.id())) {
                map = Placement.left(map, node.id(), state.groups().policy().spread(), Map.of());
            }
        }
        // A survivor may have received a map that the log lacks, and adopts only a higher epoch.
        if (metadata.compareAndSetMap(map) && map.epoch() >= recovery.epoch()) {
            new RecoveryFile(recovery, RecoveryFile.Stage.DONE).write(directory);
            done = true;
            LOG.warn("recovered from a lost quorum with the nodes {}", map.names(recovery.survivors()));
        }
    }

    /** A node joins once the map has changed. That can precede this step, for example if a crash repeats it. */
    private Set<String> joined(ClusterMap map) throws InterruptedException {
        return map.epoch() <= recovery.epoch()
                ? Set.of()
                : nodes.status(map.nodes()).values().stream()
                        .filter(status -> Recovery.of(status).equals(recovery))
                        .map(NodeStatus::id)
                        .collect(Collectors.toSet());
    }
}
