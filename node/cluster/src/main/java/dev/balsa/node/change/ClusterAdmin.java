package dev.balsa.node.change;

import dev.balsa.node.change.Outcome.Plan;
import dev.balsa.node.change.Outcome.Progress;
import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.controller.Scheduler;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.log.ClusterVersion;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/*
 *     balsa cluster, a joining node ──┐                      ┌─► plan ──► SETMAP, SETGROUPS, SLOTS ──► controllers
 *                                     ├─► metadata leader ───┤
 *     CLUSTER FORGET, FAILOVER, ... ──┘                      └─► refusal
 *
 * The leader applies one change at a time, so each is validated against the effects of all earlier ones. That does not
 * exclude a controller, a deposed leader or an older tool. A change is therefore stored by compare-and-set, and
 * validated again if that fails.
 */

/** The administration service. It holds all safety rules, and no state of its own. Thread-safe; blocks. */
public final class ClusterAdmin {
    private static final int ATTEMPTS = 32;
    private static final long QUEUE_MILLIS = 10_000;

    private final ClusterAccess access;
    private final Scheduler scheduler;
    /** Completes when all changes that have arrived so far have ended. */
    private final AtomicReference<CompletableFuture<Boolean>> queue =
            new AtomicReference<>(CompletableFuture.completedFuture(true));

    public ClusterAdmin(ClusterAccess access, Scheduler scheduler) {
        this.access = access;
        this.scheduler = scheduler;
    }

    /**
     * Returns whether a node's release has this service. The caller must run the service itself for an older leader.
     */
    public static boolean runsOn(NodeStatus node) {
        return !node.predates(ClusterVersion.V4);
    }

    /**
     * Returns false if a tool must run the service itself: a standalone server may stop even after it has failed, the
     * cluster version can rise without a quorum, and a leader cannot query members that have no cluster port.
     */
    public static boolean needsLeader(Change change, ClusterReport report) {
        if (change instanceof Change.FinalizeUpgrade && report.metadataLeader().isEmpty()) {
            return false;
        }
        ClusterMap map = report.map();
        return map.nodes().size() == 1
                ? !(change instanceof Change.AllowStop)
                : map.nodes().stream().allMatch(node -> node.clusterPort() != 0);
    }

    public Outcome execute(ChangeRequest request) throws InterruptedException {
        try {
            return switch (request.mode()) {
                case PLAN -> decide(request.change(), new Attempt(access, true));
                case APPLY -> applyInTurn(request.change());
                case PROGRESS -> progress(request.change(), new Attempt(access, true));
            };
        } catch (Refusal refusal) {
            return refusal.outcome();
        } catch (UserError invalid) {
            return new Refusal(Code.INVALID, String.valueOf(invalid.getMessage())).outcome();
        } catch (IOException e) {
            return Refusal.unavailable(e.getMessage()).outcome();
        }
    }

    private Plan applyInTurn(Change change) throws IOException, InterruptedException {
        CompletableFuture<Boolean> own = new CompletableFuture<>();
        CompletableFuture<Boolean> earlier = queue.getAndSet(own);
        try {
            awaitTurn(earlier);
            for (int i = 0; i < ATTEMPTS; i++) {
                try {
                    return decide(change, new Attempt(access, false));
                } catch (Attempt.Superseded _) {
                    // The next attempt sees the other change.
                }
            }
            throw concurrentChange();
        } finally {
            var _ = earlier.thenAccept(own::complete);
        }
    }

    private void awaitTurn(CompletableFuture<Boolean> earlier) throws InterruptedException {
        try {
            var _ = scheduler.await(earlier, QUEUE_MILLIS);
        } catch (IOException timeout) {
            throw concurrentChange();
        }
    }

    private static Refusal concurrentChange() {
        return new Refusal(Code.CONFLICT, "the cluster is being changed concurrently: try again");
    }

    private static Plan decide(Change change, Attempt attempt) throws IOException, InterruptedException {
        return switch (change) {
            case Change.AddNode add -> new NodeRules(attempt).add(add);
            case Change.RemoveNode remove -> new NodeRules(attempt).remove(remove);
            case Change.ReplaceNode replace -> new NodeRules(attempt).replace(replace);
            case Change.AllowStop stop -> new StopRules(attempt).allow(stop);
            case Change.Drain drain -> new LeaderRules(attempt).drain(drain);
            case Change.PreferLeader prefer -> new LeaderRules(attempt).prefer(prefer);
            case Change.ClearLeader clear -> new LeaderRules(attempt).clear(clear);
            case Change.SetBalance balance -> Balancing.set(balance, attempt);
            case Change.SetReplicas replicas -> new ReplicaRules(attempt).set(replicas);
            case Change.SetGroups groups -> new GroupRules(attempt).set(groups);
            case Change.AddGroup add -> new GroupRules(attempt).add(add);
            case Change.MoveSlots move -> new SlotRules(attempt).move(move);
            case Change.Cancel _ -> new SlotRules(attempt).cancel();
            case Change.FinalizeUpgrade upgrade -> new UpgradeRules(attempt).raise(upgrade);
        };
    }

    private static Progress progress(Change change, Attempt attempt) throws IOException, InterruptedException {
        return switch (change) {
            case Change.AddNode _, Change.RemoveNode _, Change.ReplaceNode _ ->
                Membership.progress(attempt.report(), _ -> true);
            case Change.Drain drain -> new LeaderRules(attempt).progress(drain);
            case Change.PreferLeader prefer -> new LeaderRules(attempt).progress(prefer);
            case Change.SetReplicas replicas -> new ReplicaRules(attempt).progress(replicas);
            case Change.SetGroups groups -> new GroupRules(attempt).progress(groups);
            case Change.AddGroup _ -> new GroupRules(attempt).bootstrapProgress();
            case Change.MoveSlots move -> new SlotRules(attempt).progress(move);
            case Change.Cancel _ -> new SlotRules(attempt).cancelProgress();
            case Change.AllowStop _, Change.ClearLeader _, Change.SetBalance _, Change.FinalizeUpgrade _ ->
                Progress.done(attempt.report().map());
        };
    }
}
