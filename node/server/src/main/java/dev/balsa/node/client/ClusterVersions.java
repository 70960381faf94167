package dev.balsa.node.client;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.NodeReport;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** Checks and raises the cluster version of the nodes, which determines the formats that they may write. Stateless. */
public final class ClusterVersions {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final String LEVEL = "level";
    private static final String CLUSTER_ENABLED = "info-cluster-enabled";

    private ClusterVersions() {}

    /** Returns the responding nodes whose cluster version is below {@code version}. */
    public static List<ClusterReport.Answer> below(ClusterReport report, ClusterVersion version) {
        return report.answers().stream()
                .filter(answer -> answer.report() != null
                        && answer.report().has(LEVEL)
                        && answer.report().number(LEVEL) < version.number())
                .toList();
    }

    /** Returns the version in the status of a node, as far as this release knows it. The first release reports none. */
    public static ClusterVersion of(NodeReport status) {
        return ClusterVersion.of(Math.clamp(status.number(LEVEL), 1, ClusterVersion.NEWEST.number()));
    }

    /** Returns the lowest cluster version among the responding nodes. */
    public static ClusterVersion lowest(ClusterReport report) {
        return below(report, ClusterVersion.NEWEST).stream()
                .map(answer -> of(Objects.requireNonNull(answer.report())))
                .min(Comparator.naturalOrder())
                .orElse(ClusterVersion.NEWEST);
    }

    /** @throws UserError if a node is still restricted to the formats of the first release */
    public static void requireResharding(ClusterReport report) {
        ClusterVersion lowest = lowest(report);
        if (!lowest.supports(Feature.CLUSTER_CHANGES)) {
            throw new UserError(lowest.unfinalizedReason());
        }
    }

    /**
     * Returns the cluster version with this number.
     *
     * @throws UserError unless all nodes support it
     */
    public static ClusterVersion requirePossible(ClusterReport report, int level) {
        ClusterVersion version;
        try {
            version = ClusterVersion.of(level);
        } catch (IllegalArgumentException unknown) {
            throw new UserError(String.valueOf(unknown.getMessage()));
        }
        for (ClusterReport.Answer answer : report.answers()) {
            String node = report.map().name(answer.node().id());
            if (answer.report() == null) {
                throw new UserError(
                        node + " is not responding and may not be upgraded yet: start it with this" + " release");
            }
            if (!answer.report().has(LEVEL)) {
                throw new UserError(node + " runs an older release, which does not support cluster versions: upgrade"
                        + " it first");
            }
            // The release that supports at most cluster version 2 does not report its maximum.
            if (level > Math.max(ClusterVersion.V2.number(), answer.report().number("level-max"))) {
                throw new UserError(
                        node + " runs a release that does not support cluster version " + level + ": upgrade it first");
            }
            // Existing scripts request version 2 on clusters that start at a higher version, so that is not an error.
            if (answer.report().number(LEVEL) > level && version == ClusterVersion.V1) {
                throw new UserError(
                        node + " is at cluster version " + answer.report().number(LEVEL)
                                + ", which cannot be lowered. To downgrade, run SAVE and load the dump with 'balsa import'"
                                + " into a cluster of the previous release");
            }
        }
        return version;
    }

    /** Raises every node that is below the version. Idempotent, so an interrupted run can be repeated. */
    public static void raise(ClusterReport report, ClusterVersion version, ConnectOptions access) throws IOException {
        for (ClusterReport.Answer answer : below(report, version)) {
            try (RespClient client = RespClient.open(ClusterReport.addressOf(answer.node()), access, TIMEOUT_MILLIS)) {
                client.ask(InternalCommand.LEVEL.array(version.number()));
            }
        }
    }

    /**
     * Replicates the value that {@code info-cluster-enabled auto} has in an upgraded cluster, because a node that
     * starts after the finalization cannot tell such a cluster from a new one. Returns false if nothing is changed.
     */
    public static boolean keepClusterEnabled(ClusterReport report, ConnectOptions access) throws IOException {
        ClusterMap.Node node = report.answers().getFirst().node();
        if (node.clusterPort() == 0) {
            return false;
        }
        try (RespClient client = RespClient.open(ClusterReport.addressOf(node), access, 3 * TIMEOUT_MILLIS)) {
            if (!(client.ask("CONFIG", "GET", CLUSTER_ENABLED) instanceof RespReply.Array(List<RespReply> pair))
                    || !(pair.getLast() instanceof RespReply.Bulk value)
                    || !value.text().equals("auto")) {
                return false;
            }
            client.ask(InternalCommand.CONFIG.array("SET", CLUSTER_ENABLED, "yes"));
            return true;
        } catch (IOException | UserError e) {
            throw new UserError("the upgrade is finalized, but older cluster clients may be unable to connect after the"
                    + " next restart (" + e.getMessage() + "): run CONFIG SET " + CLUSTER_ENABLED + " yes");
        }
    }

    /** @throws UserError if a node's status lacks the field, which means that its release lacks the ability */
    public static void requireField(ClusterReport report, String field, String ability) {
        for (ClusterReport.Answer answer : report.answers()) {
            if (answer.report() != null && !answer.report().has(field)) {
                throw new UserError(report.map().name(answer.node().id()) + " runs an older release, which cannot "
                        + ability + ": upgrade it first");
            }
        }
    }
}
