package dev.balsa.node.membership;

import dev.balsa.node.admin.AdminCall;
import dev.balsa.node.admin.AdminRow;
import dev.balsa.node.bootstrap.FencedError;
import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.bootstrap.MemberState;
import dev.balsa.node.bootstrap.Recovery;
import dev.balsa.node.bootstrap.RecoveryCheck;
import dev.balsa.node.bootstrap.RecoveryFile;
import dev.balsa.node.client.ThreadScheduler;
import dev.balsa.node.controller.Controller;
import dev.balsa.node.controller.NodeStatusClient;
import dev.balsa.node.health.Check;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proxy.twophase.CrossGroupCommand.Step;
import dev.balsa.raft.GroupStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out why this node has no Raft contact with a peer. If either of them has lost its disk or missed a recovery, it
 * restarts or stops as {@link MemberState} decides. While the metadata group is complete, the probe asks only the
 * {@link RemovedPeers}.
 */
public final class PeerProbe implements Controller {

    private static final Logger LOG = LoggerFactory.getLogger(PeerProbe.class);
    private static final int PEERS_OF_A_ROUND = 8;
    private static final int ROUNDS_UNTIL_WARNING = 30;

    private final LocalMember identity;
    private final Path directory;
    private final Replica metadataGroup;
    private final NodeStatusClient nodes;
    private final Lifecycle node;
    private final RemovedPeers removed = new RemovedPeers();
    private int rounds;
    private int roundsWithoutLeader;

    /** The ways in which the probe ends the run of its node. */
    public record Lifecycle(Runnable restart, Consumer<String> restartToJoin, Consumer<Throwable> fail) {}

    public PeerProbe(
            LocalMember identity, Path directory, Replica metadataGroup, NodeStatusClient nodes, Lifecycle node) {
        this.identity = identity;
        this.directory = directory;
        this.metadataGroup = metadataGroup;
        this.nodes = nodes;
        this.node = node;
    }

    public List<AdminRow> table() {
        return List.of(
                new AdminRow(InternalCommand.RECOVER, this::recover),
                new AdminRow(InternalCommand.REJOIN, this::rejoin),
                new AdminRow(
                        InternalCommand.GENERATION,
                        call -> call.reply().integer(identity.recovery().generation())));
    }

    @Override
    public List<Step> reconcile(long nowMillis) {
        List<Step> steps = new ArrayList<>(memberSteps());
        List<ClusterMap.Node> due = removed.due(identity.leaders().gone(), nowMillis);
        if (!due.isEmpty()) {
            steps.add(ThreadScheduler.VIRTUAL.step("probing removed nodes", () -> probeRemoved(due)));
        }
        return steps;
    }

    private List<Step> memberSteps() {
        List<ClusterMap.Node> silent = new ArrayList<>(silentPeers());
        // An election takes less than a round.
        rounds = silent.isEmpty() ? 0 : rounds + 1;
        if (rounds < 2) {
            roundsWithoutLeader = 0;
            return List.of();
        }
        roundsWithoutLeader = metadataGroup.raft().leadership().leader() == null ? roundsWithoutLeader + 1 : 0;
        if (roundsWithoutLeader == ROUNDS_UNTIL_WARNING) {
            LOG.warn("group 0 has had no leader for {} s. {}", ROUNDS_UNTIL_WARNING, Check.NO_LEADER.remedy());
        }
        Collections.rotate(silent, rounds * PEERS_OF_A_ROUND);
        List<ClusterMap.Node> asked = silent.stream().limit(PEERS_OF_A_ROUND).toList();
        return List.of(ThreadScheduler.VIRTUAL.step("probing unreachable members", () -> probe(asked)));
    }

    private List<ClusterMap.Node> silentPeers() {
        GroupStatus group = metadataGroup.raft().status();
        if (group.leader() != null && !metadataGroup.isLeader()) {
            return List.of();
        }
        return identity.map().nodes().stream()
                .filter(peer -> !peer.id().equals(identity.nodeId()))
                .filter(peer -> group.followers().stream()
                        .noneMatch(
                                follower -> follower.alive() && follower.peer().equals(peer.raftAddress())))
                .toList();
    }

    private void probe(List<ClusterMap.Node> peers) throws IOException, InterruptedException {
        Map<String, NodeStatus> answers = nodes.status(peers);
        for (ClusterMap.Node peer : peers) {
            NodeStatus status = answers.get(peer.id());
            // The address may belong to another cluster by now.
            if (status != null && status.id().equals(peer.id()) && !status.predates(ClusterVersion.V3)) {
                meet(peer, MemberState.of(status));
            }
        }
    }

    private void probeRemoved(List<ClusterMap.Node> peers) throws IOException, InterruptedException {
        for (Map.Entry<String, NodeStatus> answer : nodes.status(peers).entrySet()) {
            NodeStatus status = answer.getValue();
            removed.answered(answer.getKey(), status);
            if (RemovedPeers.hasRemoved(status, identity.nodeId())
                    && own().upon(MemberState.of(status)) == MemberState.Action.FENCE) {
                fence(Recovery.of(status));
                return;
            }
        }
    }

    private synchronized void fence(Recovery missed) throws IOException {
        new RecoveryFile(missed, RecoveryFile.Stage.FENCED).write(directory);
        node.fail.accept(new FencedError(directory));
    }

    private MemberState own() throws IOException {
        return new MemberState(
                identity.nodeId(),
                RecoveryFile.hasData(directory),
                identity.map().epoch(),
                identity.recovery());
    }

    private void meet(ClusterMap.Node peer, MemberState state) throws IOException, InterruptedException {
        MemberState own = own();
        switch (own.upon(state)) {
            case JOIN -> join(peer.clusterAddress());
            case RECOVER -> request(state.recovery());
            case FENCE -> fence(state.recovery());
            case NONE -> {
                // The peer's configuration may list no node that still exists.
                ClusterMap.Node self = identity.map().node(own.id());
                if (self != null && state.upon(own) == MemberState.Action.JOIN) {
                    var _ = nodes.ask(peer, InternalCommand.REJOIN.args(self.clusterAddress()));
                }
            }
        }
    }

    private void join(String address) {
        LOG.info("this node has no data, and its cluster exists at {}: restarting to join it", address);
        node.restartToJoin.accept(address);
    }

    private synchronized void request(Recovery recovery) throws IOException {
        Recovery known = RecoveryFile.read(directory).recovery();
        if (known.equals(recovery)) {
            return;
        }
        if (recovery.generation() != known.generation() + 1
                || !recovery.survivors().contains(identity.nodeId())) {
            throw new IOException("another recovery has started meanwhile: repeat the command");
        }
        new RecoveryFile(recovery, RecoveryFile.Stage.REQUESTED).write(directory);
        LOG.warn(
                "restarting to recover from a lost quorum; the survivors are {}",
                identity.map().names(recovery.survivors()));
        node.restart.run();
    }

    // BALSA RECOVER recovery
    private void recover(AdminCall call) {
        String text = call.args().text(2);
        call.answerFrom(reply -> {
            Recovery recovery = Recovery.parse(text);
            if (!recovery.equals(identity.recovery())) {
                ClusterMap map = identity.map();
                Map<String, NodeStatus> statuses = new HashMap<>(nodes.status(map.nodes()));
                statuses.entrySet().removeIf(status -> !status.getValue().id().equals(status.getKey()));
                RecoveryCheck.requireCurrent(recovery, map, statuses);
            }
            request(recovery);
            reply.ok();
        });
    }

    // BALSA REJOIN address
    private void rejoin(AdminCall call) {
        String address = call.args().text(2);
        call.answerFrom(reply -> {
            if (RecoveryFile.hasData(directory)) {
                throw new IOException("this node has data, and joins no other cluster");
            }
            join(address);
            reply.ok();
        });
    }
}
