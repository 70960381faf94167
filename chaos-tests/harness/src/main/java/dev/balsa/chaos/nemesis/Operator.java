package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.node.cli.Balsa;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.StatusQuery;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.error.UserError;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;

/** Runs administrative commands as an operator would. Stateless. */
final class Operator {
    private Operator() {}

    /** The outcome and the last output line of {@code balsa cluster}. */
    record Result(boolean done, String line) {}

    static Result cluster(NodeProcess asked, String... words) {
        List<String> line = new ArrayList<>(List.of("cluster"));
        line.addAll(List.of(words));
        line.addAll(List.of("--addr", asked.ports().clusterAddress()));
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        int status = Balsa.commandLine().setOut(out).setErr(out).execute(line.toArray(String[]::new));
        return new Result(status == 0, output.toString().lines().reduce("", (_, last) -> last));
    }

    /** Returns whether all nodes are reachable and each group has the members in the cluster map, all up to date. */
    static boolean isWhole(NodeProcess asked) {
        ClusterReport report = report(asked);
        return report.healthy() && report.map().nodes().stream().allMatch(node -> report.isUpToDate(node));
    }

    /** @throws IllegalStateException if the node does not answer */
    static ClusterReport report(NodeProcess asked) {
        try {
            return StatusQuery.ask(asked.ports().clusterAddress(), new ConnectOptions("", "", null));
        } catch (UserError e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }
}
