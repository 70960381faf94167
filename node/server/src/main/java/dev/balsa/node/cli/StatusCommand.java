package dev.balsa.node.cli;

import dev.balsa.node.bootstrap.ClusterVersion;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.Balance;
import dev.balsa.node.cli.remote.Screen;
import dev.balsa.node.cli.remote.StatusTable;
import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ClusterVersions;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.proto.internal.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa status}: who leads what. */
@Command(
        name = "status",
        sortOptions = false,
        description = "Shows nodes, groups, leaders and how far everyone is, as every node of the cluster says.",
        footer = {
            "",
            "A follower's number is how many log entries it is behind. Exit status: 0 when every node answers and "
                    + "every",
            "group is led, 1 otherwise.",
            "",
            "Examples:",
            "  balsa status",
            "  balsa status --addr 10.0.0.1:6379 --json",
            "  balsa status --tls --cacert ca.crt --cert client.crt --key client.key --user ops",
            "  balsa status --watch",
            "  balsa status && echo all is well"
        })
final class StatusCommand extends Subcommand implements Callable<Integer> {
    /** The label of each warning, and its field in a node's status. */
    private static final List<Map.Entry<String, String>> WARNINGS = List.of(
            Map.entry("durability", "durability-warning"),
            Map.entry("backup", "backup-trouble"),
            Map.entry("failure", "background-failure"));

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private AnyNode cluster;

    @Option(names = "--json", description = "JSON instead of tables.")
    private boolean json;

    @Option(names = "--watch", arity = "0..1", paramLabel = "SECONDS", fallbackValue = "2", defaultValue = "0",
            description = "Shows it again and again, each 2 seconds if nothing else is said, until Ctrl-C.")
    private int seconds;

    @Override
    public Integer call() throws InterruptedException {
        ConnectOptions access = cluster.access();
        Screen screen = new Screen(spec.commandLine().getOut());
        ClusterReport report = cluster.again(access, List.of());
        if (seconds > 0) {
            screen.watch(seconds, 0, () -> shown(cluster.again(access, List.of()), screen));
        } else {
            screen.print(shown(report, screen));
        }
        return report.healthy() ? 0 : 1;
    }

    private String shown(ClusterReport report, Screen screen) {
        if (json) {
            return report.json() + "\n";
        }
        List<String> notes = new ArrayList<>();
        if (!ClusterVersions.below(report, ClusterVersion.NEWEST).isEmpty()) {
            notes.add("upgrade: " + ClusterVersions.unfinalizedReason(report));
        }
        report.answers().stream().filter(answer -> answer.report() != null)
                .flatMap(answer -> answer.report().text("moving").lines())
                .forEach(line -> notes.add("moving: " + line));
        for (int i = 0; i < report.answers().size(); i++) {
            NodeReport node = report.answers().get(i).report();
            for (Map.Entry<String, String> warning : WARNINGS) {
                if (node != null && !node.text(warning.getValue()).isEmpty()) {
                    notes.add(warning.getKey() + ": node " + (i + 1) + ": " + node.text(warning.getValue()));
                }
            }
        }
        if (report.map().nodes().size() > 1 || report.map().groups().size() > 1) {
            notes.add("balance: " + Balance.next(report));
        }
        return StatusTable.of(report, screen.columns())
                + (notes.isEmpty() ? "" : "\n" + String.join("\n", notes) + "\n");
    }
}
