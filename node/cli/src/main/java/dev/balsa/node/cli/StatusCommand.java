package dev.balsa.node.cli;

import dev.balsa.node.change.Balancing;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.Screen;
import dev.balsa.node.cli.remote.StatusJson;
import dev.balsa.node.cli.remote.StatusLines;
import dev.balsa.node.cli.remote.StatusTable;
import dev.balsa.node.cli.remote.VerdictText;
import dev.balsa.node.client.ConnectionFailure;
import dev.balsa.node.health.Health;
import dev.balsa.node.health.Verdict;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.error.UserError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa status}: nodes, groups and leaders. */
@Command(
        name = "status",
        sortOptions = false,
        description = "Show the health of the cluster, and its nodes, groups and leaders.",
        footer = {
            "",
            "The verdict covers leaders, failure tolerance, disks, memory, backups, an unfinished migration,",
            "stuck operations, and differences between the nodes. Each problem comes with its next step.",
            "The exit status is 0 if there is no problem, and 1 otherwise. Notes do not affect it.",
            "",
            "--porcelain prints 'healthy yes|no' (all nodes respond and all groups have leaders), 'groups N',",
            "'initial-groups N' and 'node up|down HOST ID'; without a connection, 'error absent|denied|other'.",
            "",
            "Examples:",
            "  balsa status",
            "  balsa status --addr 10.0.0.1:6379 --json",
            "  balsa status --tls --cacert ca.crt --cert client.crt --key client.key --user ops",
            "  balsa status --watch",
            "  balsa status && echo healthy"
        })
final class StatusCommand extends Subcommand implements Callable<Integer> {
    private static final int WIDE_COLUMNS = 10_000;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Option(names = "--json", description = "Print JSON instead of tables.")
    private boolean json;

    @Option(names = "--porcelain", description = "Print a summary in a stable format for shell scripts.")
    private boolean porcelain;

    @Option(names = "--wide", description = "Print all columns, however wide the tables become.")
    private boolean wide;

    @Option(
            names = "--watch",
            arity = "0..1",
            paramLabel = "SECONDS",
            fallbackValue = "2",
            defaultValue = "0",
            description = "Refresh the output at this interval in seconds (2 if no value is given) until Ctrl-C.")
    private int seconds;

    @Override
    public Integer call() throws InterruptedException {
        if (json && porcelain) {
            throw new UserError("specify either --json or --porcelain");
        }
        Screen screen = new Screen(spec.commandLine().getOut());
        ClusterReport report = report(screen);
        Verdict verdict = Health.of(report);
        if (seconds > 0) {
            screen.watch(seconds, 0, () -> {
                ClusterReport now = report(screen);
                return shown(now, Health.of(now), screen);
            });
        } else {
            screen.print(shown(report, verdict, screen));
        }
        return verdict.problems().isEmpty() ? 0 : 1;
    }

    private ClusterReport report(Screen screen) {
        try {
            return cluster.report();
        } catch (ConnectionFailure failure) {
            if (porcelain) {
                screen.print(StatusLines.of(failure));
            }
            throw failure;
        }
    }

    private String shown(ClusterReport report, Verdict verdict, Screen screen) {
        if (porcelain) {
            return StatusLines.of(report);
        }
        if (json) {
            return StatusJson.of(report, verdict) + "\n";
        }
        int columns = wide ? WIDE_COLUMNS : screen.columnsOrDefault();
        List<String> notes = new ArrayList<>(verdict.notes());
        if (report.map().nodes().size() > 1 || report.map().groups().size() > 1) {
            notes.add("balance: " + Balancing.next(report));
        }
        return VerdictText.of(verdict, columns) + "\n" + StatusTable.of(report, columns)
                + (notes.isEmpty() ? "" : "\n" + String.join("\n", notes) + "\n");
    }
}
