package dev.balsa.node.bootstrap;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other members, before a node with data starts, whether the cluster was recovered without it. Two old members
 * that return together would otherwise form a quorum, and acknowledge writes until they meet a survivor. A
 * node that is about to begin a recovery asks whether that is still needed. Stateless.
 */
public final class FenceCheck {

    private static final Logger LOG = LoggerFactory.getLogger(FenceCheck.class);
    private static final int TIMEOUT_MILLIS = 700;
    private static final int RECOVERY_TIMEOUT_MILLIS = 3_000;

    private FenceCheck() {}

    /** Records a recovery that the node has missed, which then takes effect at its start. */
    public static void run(NodeConfig config) throws IOException, InterruptedException {
        RecoveryFile known = RecoveryFile.read(config.dir());
        if (config.members().size() < 2 && StartMap.kept(config.dir()) == null
                || !RecoveryFile.hasData(config.dir())
                || known.stage() == RecoveryFile.Stage.FENCED) {
            return;
        }
        ClusterMap map = StartMap.of(config, NodeIdentity.loadOrCreate(config.dir(), config.nodeId()));
        if (known.stage() == RecoveryFile.Stage.REQUESTED
                && known.recovery().survivors().getFirst().equals(config.nodeId())) {
            reconsider(known, config.dir(), peers(map, config, RECOVERY_TIMEOUT_MILLIS));
            return;
        }
        MemberState own = new MemberState(config.nodeId(), true, map.epoch(), known.recovery());
        for (NodeStatus status : peers(map, config, TIMEOUT_MILLIS).values()) {
            MemberState peer = MemberState.of(status);
            MemberState.Action action = own.upon(peer);
            if (action == MemberState.Action.FENCE || action == MemberState.Action.RECOVER) {
                new RecoveryFile(
                                peer.recovery(),
                                action == MemberState.Action.FENCE
                                        ? RecoveryFile.Stage.FENCED
                                        : RecoveryFile.Stage.REQUESTED)
                        .write(config.dir());
                return;
            }
        }
    }

    private static void reconsider(RecoveryFile requested, Path directory, Map<String, NodeStatus> peers)
            throws IOException {
        RecoveryFile decided = RecoveryCheck.atStart(requested, peers);
        if (!decided.equals(requested)) {
            decided.replaceRequest(directory);
            LOG.warn("the requested recovery is canceled, because a group has a quorum again or was recovered by other"
                    + " nodes. If 'balsa status' still reports a lost quorum, run 'balsa cluster recover --addr'");
        }
    }

    /** Returns the peers that answer in time. A name lookup that hangs must not delay the start. */
    private static Map<String, NodeStatus> peers(ClusterMap map, NodeConfig config, int timeoutMillis)
            throws IOException, InterruptedException {
        String self = config.nodeId();
        ConnectOptions access = MemberLogin.of(config);
        Map<String, NodeStatus> found = new ConcurrentHashMap<>();
        List<ClusterMap.Node> others =
                map.nodes().stream().filter(node -> !node.id().equals(self)).toList();
        CountDownLatch asked = new CountDownLatch(others.size());
        for (ClusterMap.Node other : others) {
            Thread.ofVirtual().name("fence-check").start(() -> {
                try (RespClient client = RespClient.open(other.clusterAddress(), access, timeoutMillis)) {
                    NodeStatus peer = StatusQuery.status(client);
                    if (peer.id().equals(other.id())) {
                        found.put(other.id(), peer);
                    }
                } catch (IOException | UserError e) {
                    LOG.debug("{} cannot be asked about recoveries: {}", other.clusterAddress(), e.getMessage());
                } finally {
                    asked.countDown();
                }
            });
        }
        var _ = asked.await(2L * timeoutMillis, TimeUnit.MILLISECONDS);
        return Map.copyOf(found);
    }
}
