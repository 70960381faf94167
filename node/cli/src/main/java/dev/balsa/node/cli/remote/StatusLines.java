package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ConnectionFailure;
import dev.balsa.node.status.ClusterReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats {@code balsa status --porcelain}, which a shell can read without a JSON parser. Stateless. */
public final class StatusLines {
    private StatusLines() {}

    public static String of(ClusterReport report) {
        List<String> lines = new ArrayList<>();
        lines.add("healthy " + (report.healthy() ? "yes" : "no"));
        lines.add("groups " + report.map().groups().size());
        lines.add("initial-groups " + report.initialGroups());
        for (ClusterReport.Answer answer : report.answers()) {
            lines.add("node " + (answer.report() == null ? "down " : "up ")
                    + answer.node().host() + " " + answer.node().id());
        }
        return String.join("\n", lines) + "\n";
    }

    public static String of(ConnectionFailure failure) {
        return "error " + failure.kind().name().toLowerCase(Locale.ROOT) + "\n";
    }
}
