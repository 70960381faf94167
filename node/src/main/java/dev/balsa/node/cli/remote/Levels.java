package dev.balsa.node.cli.remote;

import dev.balsa.node.cli.error.UserError;
import dev.balsa.node.cluster.NodeLevel;
import java.io.IOException;
import java.util.List;

/** The levels of a cluster's nodes: what they may write. Stateless. */
public final class Levels {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final String LEVEL = "level";

    private Levels() {}

    /** Those that answer, and are below a level. */
    public static List<ClusterReport.Answer> below(ClusterReport report, int level) {
        return report.answers().stream().filter(answer -> answer.report() != null
                && answer.report().fields().containsKey(LEVEL) && answer.report().number(LEVEL) < level).toList();
    }

    /** @throws UserError if a node may write nothing that the first version cannot read */
    static void requireNewest(ClusterReport report) {
        if (!below(report, NodeLevel.NEWEST).isEmpty()) {
            throw new UserError(NodeLevel.HELD_BACK);
        }
    }

    /** @throws UserError unless all nodes can have that level */
    public static void requirePossible(ClusterReport report, int level) {
        if (level < NodeLevel.FIRST || level > NodeLevel.NEWEST) {
            throw new UserError(
                    "there are the levels " + NodeLevel.FIRST + " to " + NodeLevel.NEWEST + ", not " + level);
        }
        for (ClusterReport.Answer answer : report.answers()) {
            String node = Standing.name(report, answer.node().id());
            if (answer.report() == null) {
                throw new UserError(node + " does not answer, and may run a version that could not follow: start it"
                        + " with this one");
            }
            if (!answer.report().fields().containsKey(LEVEL)) {
                throw new UserError(node + " runs an older version, which could not follow: upgrade it first");
            }
            if (answer.report().number(LEVEL) > level) {
                throw new UserError(node + " is at level " + answer.report().number(LEVEL) + ", and levels only rise."
                        + " The way back is a dump: SAVE, and 'balsa import' into a cluster of the former version");
            }
        }
    }

    /** Raises each node that is below it; whoever is stopped on the way does the same again. */
    public static void raise(ClusterReport report, int level, Access access) throws IOException {
        for (ClusterReport.Answer answer : below(report, level)) {
            try (RespClient client = RespClient.open(ClusterReport.addressOf(answer.node()), access, TIMEOUT_MILLIS)) {
                client.ask("BALSA", "LEVEL", Integer.toString(level));
            }
        }
    }
}
