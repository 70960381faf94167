package dev.balsa.node.change;

import dev.balsa.node.change.Outcome.Plan;
import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Raises the cluster version of the nodes, which determines the formats that they may write. */
record UpgradeRules(Attempt attempt) {
    private static final String CLUSTER_ENABLED = "info-cluster-enabled";

    /** Each node stores its own version, so an interrupted run must be repeated. Every step follows from the state. */
    Plan raise(Change.FinalizeUpgrade change) throws IOException, InterruptedException {
        ClusterVersion target = version(change);
        ClusterReport report = attempt.report();
        List<ClusterMap.Node> below = new ArrayList<>();
        for (ClusterReport.Answer answer : report.answers()) {
            if (requireSupport(report.map().name(answer.node()), answer.report(), target)
                    .knownVersion()
                    .isBelow(target)) {
                below.add(answer.node());
            }
        }
        String version = "cluster version " + target.number();
        boolean keepsClusterEnabled = target.supports(Feature.SHARED_CONFIG) && dependsOnOrigin(report);
        if (below.isEmpty() && !keepsClusterEnabled) {
            return Plan.nothingToDo("all nodes are at " + version + " or above");
        }
        if (attempt.dryRun()) {
            return Plan.of("all nodes support " + version + "; a rollback will be impossible afterwards");
        }
        for (ClusterMap.Node node : below) {
            attempt.ask(node, InternalCommand.LEVEL.words(target.number()));
        }
        List<String> lines =
                new ArrayList<>(List.of("all nodes are at " + version + "; a rollback is no longer possible"));
        if (keepsClusterEnabled) {
            keepClusterEnabled(report);
            lines.add(CLUSTER_ENABLED + " is now yes, so that cluster clients that are seeded at port keep working");
        }
        return new Plan(true, lines, List.of());
    }

    private static ClusterVersion version(Change.FinalizeUpgrade change) {
        try {
            return ClusterVersion.of(change.version());
        } catch (IllegalArgumentException unknown) {
            throw new Refusal(Code.INVALID, String.valueOf(unknown.getMessage()));
        }
    }

    private static NodeStatus requireSupport(String name, @Nullable NodeStatus status, ClusterVersion target) {
        if (status == null) {
            throw new Refusal(
                    Code.NODE_DOWN,
                    name + " is not responding and may not be upgraded yet: start it with this release");
        }
        if (status.predates(ClusterVersion.V2)) {
            throw new Refusal(
                    Code.UPGRADE_NEEDED,
                    name + " runs an older release, which does not support cluster versions: upgrade it first");
        }
        if (status.predates(target)) {
            throw new Refusal(
                    Code.UPGRADE_NEEDED,
                    name + " runs a release that does not support cluster version " + target.number()
                            + ": upgrade it first");
        }
        // Existing scripts request version 2 on clusters that start at a higher version, so that is not an error.
        if (target == ClusterVersion.V1 && status.knownVersion() != target) {
            throw new Refusal(
                    Code.INVALID,
                    name + " is at cluster version " + status.clusterVersion()
                            + ", which cannot be lowered. To downgrade, run SAVE and load the dump with 'balsa import'"
                            + " into a cluster of the previous release");
        }
        return status;
    }

    /**
     * Returns whether {@code info-cluster-enabled auto} means yes only because the nodes were upgraded. That value must
     * be replicated, because a node that joins later cannot tell such a cluster from a new one.
     */
    private boolean dependsOnOrigin(ClusterReport report) throws IOException, InterruptedException {
        ClusterMap.Node node = settingsNode(report);
        return node.clusterPort() != 0
                && report.statuses().values().stream()
                        .anyMatch(status -> status.beganBelow(Feature.SHARED_CONFIG.since()))
                && attempt.setting(node, CLUSTER_ENABLED).equals("auto");
    }

    private void keepClusterEnabled(ClusterReport report) throws InterruptedException {
        try {
            attempt.ask(settingsNode(report), InternalCommand.CONFIG.words("SET", CLUSTER_ENABLED, "yes"));
        } catch (IOException | Refusal e) {
            throw new Refusal(
                    Code.REJECTED,
                    "the cluster version is raised, but " + CLUSTER_ENABLED + " is not stored yet (" + e.getMessage()
                            + "): repeat the command");
        }
    }

    private static ClusterMap.Node settingsNode(ClusterReport report) {
        return Objects.requireNonNullElse(
                report.leads().getFirst().leader(), report.map().nodes().getFirst());
    }
}
