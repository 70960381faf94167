package dev.balsa.node.client;

import dev.balsa.node.bootstrap.ClusterVersion;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.List;

/** The levels of a cluster's nodes: what they may write. Stateless. */
public final class ClusterVersions {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final String LEVEL = "level";

    private ClusterVersions() {}

    /** Those that answer, and are below a level. */
    public static List<ClusterReport.Answer> below(ClusterReport report, int level) {
        return report.answers().stream().filter(answer -> answer.report() != null
                && answer.report().has(LEVEL) && answer.report().number(LEVEL) < level).toList();
    }

    /** @throws UserError if a node may write nothing that the first version cannot read */
    public static void requireResharding(ClusterReport report) {
        if (!below(report, ClusterVersion.RESHARDING).isEmpty()) {
            throw new UserError(unfinalizedReason(report));
        }
    }

    /** Names the lowest level of a cluster that is below the newest, and the next step. */
    public static String unfinalizedReason(ClusterReport report) {
        boolean first = !below(report, ClusterVersion.RESHARDING).isEmpty();
        return ClusterVersion.unfinalizedReason(first ? ClusterVersion.FIRST : ClusterVersion.RESHARDING);
    }

    /** @throws UserError unless all nodes can have that level */
    public static void requirePossible(ClusterReport report, int level) {
        if (level < ClusterVersion.FIRST || level > ClusterVersion.NEWEST) {
            throw new UserError(
                    "there are the levels " + ClusterVersion.FIRST + " to " + ClusterVersion.NEWEST + ", not " + level);
        }
        for (ClusterReport.Answer answer : report.answers()) {
            String node = report.map().name(answer.node().id());
            if (answer.report() == null) {
                throw new UserError(node + " does not answer, and may run a version that could not follow: start it"
                        + " with this one");
            }
            if (!answer.report().has(LEVEL)) {
                throw new UserError(node + " runs an older version, which could not follow: upgrade it first");
            }
            // The release that knows level 2 at most does not report its highest level.
            if (level > ClusterVersion.RESHARDING && !answer.report().has("level-max")) {
                throw new UserError(node + " runs a version that does not know level " + level + ": upgrade it first");
            }
            // Scripts confirm level 2 of clusters that now begin at level 3.
            if (answer.report().number(LEVEL) > level && level == ClusterVersion.FIRST) {
                throw new UserError(node + " is at level " + answer.report().number(LEVEL) + ", and levels only rise."
                        + " The way back is a dump: SAVE, and 'balsa import' into a cluster of the former version");
            }
        }
    }

    /** Raises each node that is below it; whoever is stopped on the way does the same again. */
    public static void raise(ClusterReport report, int level, ConnectOptions access) throws IOException {
        for (ClusterReport.Answer answer : below(report, level)) {
            try (RespClient client = RespClient.open(ClusterReport.addressOf(answer.node()), access, TIMEOUT_MILLIS)) {
                client.ask(InternalCommand.LEVEL.array(level));
            }
        }
    }

    /** @throws UserError if the status of a node lacks a field, which shows that its release cannot do something */
    public static void requireField(ClusterReport report, String field, String ability) {
        for (ClusterReport.Answer answer : report.answers()) {
            if (answer.report() != null && !answer.report().has(field)) {
                throw new UserError(report.map().name(answer.node().id()) + " runs an older version, which cannot "
                        + ability + ": upgrade it first");
            }
        }
    }
}
