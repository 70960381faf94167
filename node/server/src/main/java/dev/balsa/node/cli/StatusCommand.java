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
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa status}: nodes, groups and leaders. */
@Command(
        name = "status",
        sortOptions = false,
        description = "Show nodes, groups, leaders and replication lag, as reported by every node of the cluster.",
        footer = {
            "",
            "The number shown for a follower is its lag in log entries. The exit status is 0 if every node",
            "responds and every group has a leader, and 1 otherwise.",
            "",
            "Examples:",
            "  balsa status",
            "  balsa status --addr 10.0.0.1:6379 --json",
            "  balsa status --tls --cacert ca.crt --cert client.crt --key client.key --user ops",
            "  balsa status --watch",
            "  balsa status && echo healthy"
        })
final class StatusCommand extends Subcommand implements Callable<Integer> {
    /** The label of each warning, and its field in a node's status. */
    private static final List<Map.Entry<String, String>> WARNINGS = List.of(
            Map.entry("durability", "durability-warning"),
            Map.entry("backup", "backup-trouble"),
            Map.entry("failure", "background-failure"));

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Option(names = "--json", description = "Print JSON instead of tables.")
    private boolean json;

    @Option(names = "--watch", arity = "0..1", paramLabel = "SECONDS", fallbackValue = "2", defaultValue = "0",
            description = "Refresh the output at this interval in seconds (2 if no value is given) until Ctrl-C.")
    private int seconds;

    @Override
    public Integer call() throws InterruptedException {
        ConnectOptions access = cluster.access();
        Screen screen = new Screen(spec.commandLine().getOut());
        ClusterReport report = cluster.again(access);
        if (seconds > 0) {
            screen.watch(seconds, 0, () -> shown(cluster.again(access), screen));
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
        notes.addAll(differingSettings(report));
        if (report.map().nodes().size() > 1 || report.map().groups().size() > 1) {
            notes.add("balance: " + Balance.next(report));
        }
        return StatusTable.of(report, screen.columns())
                + (notes.isEmpty() ? "" : "\n" + String.join("\n", notes) + "\n");
    }

    /** Names each setting of the cluster on which the nodes disagree. A node lists the values that are no default. */
    private static List<String> differingSettings(ClusterReport report) {
        Map<Integer, Map<String, String>> nodes = new TreeMap<>();
        for (int i = 0; i < report.answers().size(); i++) {
            NodeReport node = report.answers().get(i).report();
            if (node != null && node.has("settings")) {
                nodes.put(i + 1, node.text("settings").lines().map(line -> line.split(" ", 2))
                        .filter(words -> words.length == 2)
                        .collect(Collectors.toMap(words -> words[0], words -> "'" + words[1] + "'", (a, _) -> a)));
            }
        }
        return nodes.values().stream().flatMap(values -> values.keySet().stream()).distinct().sorted()
                .filter(name -> nodes.values().stream().map(values -> values.get(name)).distinct().count() > 1)
                .map(name -> "settings: " + name + " differs: " + nodes.entrySet().stream()
                        .map(node -> node.getValue().getOrDefault(name, "the default") + " on node " + node.getKey())
                        .collect(Collectors.joining(", ")))
                .toList();
    }
}
