package dev.balsa.node.cli.cluster;

import dev.balsa.node.bootstrap.Recovery;
import dev.balsa.node.bootstrap.RecoveryCheck;
import dev.balsa.node.bootstrap.RecoveryFile;
import dev.balsa.node.bootstrap.RecoveryPlan;
import dev.balsa.node.cli.parts.DirectoryLock;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.IoErrors;
import dev.balsa.node.client.Polling;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.client.ToolAccess;
import dev.balsa.node.health.Health;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa cluster recover}: turns the survivors of a lost quorum into a working cluster. */
@Command(
        name = "recover",
        sortOptions = false,
        description = "Turn the survivors of a permanently lost quorum into a working cluster, in place. This can lose"
                + " acknowledged writes, so the command first shows its plan and asks for confirmation.",
        footer = {
            "",
            "Every node that responds is a survivor, and restarts within its process. All other nodes are removed",
            "and fenced: they stop when they return, and can join again only with an empty directory.",
            "If the missing nodes can return with their data, start them instead: that loses nothing.",
            "The recovery is refused if a node returns or a leader is elected before the plan is confirmed.",
            "",
            "Examples:",
            "  balsa cluster recover --addr db1:6379 --dry-run",
            "  balsa cluster recover --addr db1:6379 --yes",
            "  balsa cluster recover --dir /var/lib/balsa          a stopped node, as the only survivor"
        })
final class RecoverCommand extends Subcommand implements Callable<Integer> {

    private static final Duration ELECTION = Duration.ofSeconds(3);
    private static final Duration MIGRATION = Duration.ofSeconds(15);
    private static final int TIMEOUT_MILLIS = 5_000;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean confirmed;

    @Option(names = "--dry-run", description = "Show the plan and the possible losses, without changing anything.")
    private boolean dryRun;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "600",
            description = "Wait up to this many seconds until the cluster serves (default: ${DEFAULT-VALUE}).")
    private int timeout;

    @Option(names = "--dir", description = "Data directory of a stopped node, which recovers alone at its next start.")
    private @Nullable Path directory;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    @Override
    public Integer call() throws IOException, InterruptedException {
        quiet();
        return directory == null ? recoverRunning(cluster.access()) : recoverStopped(directory);
    }

    private int recoverStopped(Path stopped) throws IOException {
        RecoveryPlan plan = RecoveryPlan.of(stopped);
        try (DirectoryLock _ = DirectoryLock.take(stopped)) {
            if (confirm(plan)) {
                new RecoveryFile(plan.recovery(), RecoveryFile.Stage.REQUESTED).write(stopped);
                println("start the node with its usual configuration to complete the recovery. The node cancels the"
                        + " recovery if it finds a quorum then");
            }
        }
        return 0;
    }

    private int recoverRunning(ConnectOptions access) throws IOException, InterruptedException {
        // The first question fails if no node responds. The others wait for an election that may be in progress.
        ClusterReport report = cluster.report();
        if (!report.hasLeaders()) {
            report = Objects.requireNonNullElseGet(await(ELECTION, ClusterReport::hasLeaders), cluster::report);
        }
        if (report.hasLeaders()) {
            println("nothing to do: every group has a leader. 'balsa cluster remove' removes a node that is gone");
            return 0;
        }
        RecoveryPlan plan = RecoveryPlan.of(report, Instant.now());
        if (!confirm(plan)) {
            return 0;
        }
        Recovery recovery = plan.recovery();
        // The first survivor repeats this check, unless it runs an older release.
        ClusterReport current = cluster.report();
        RecoveryCheck.requireCurrent(recovery, current.map(), current.statuses());
        long requestedNanos = System.nanoTime();
        request(Objects.requireNonNull(report.map().node(recovery.survivors().getFirst())), recovery, access);
        println("the survivors are restarting and applying their logs");
        ClusterReport recovered = await(
                Duration.ofSeconds(timeout), now -> isDone(now, recovery) || isCanceled(now, recovery, requestedNanos));
        if (recovered == null) {
            throw new UserError("timeout after " + timeout + " s; the recovery continues in the background: see 'balsa"
                    + " status' and the logs of the survivors");
        }
        if (!isDone(recovered, recovery)) {
            throw new UserError("the recovery was canceled, because lost nodes have returned: see 'balsa status'");
        }
        requireAllSlots(access);
        println("recovered: " + Health.of(recovered).summary());
        println("next: start the replacement nodes with empty directories, and resynchronize feed consumers");
        return 0;
    }

    @SuppressWarnings("SystemConsoleNull") // A minimal runtime has a console only for terminals.
    private boolean confirm(RecoveryPlan plan) {
        plan.lines().forEach(this::println);
        if (dryRun || confirmed) {
            return !dryRun;
        }
        Console console = System.console();
        if (console == null || !console.isTerminal() || !"yes".equals(console.readLine("Type 'yes' to recover: "))) {
            throw new UserError("nothing was changed: confirm the recovery with --yes");
        }
        return true;
    }

    /** The other survivors learn of the recovery from this one. */
    private void request(ClusterMap.Node node, Recovery recovery, ConnectOptions access) throws IOException {
        try (RespClient client = RespClient.open(ClusterReport.addressOf(node), access, TIMEOUT_MILLIS)) {
            try {
                client.ask(InternalCommand.RECOVER.array(recovery.text()));
            } catch (IOException e) {
                // The node may close the connection before its reply. The wait shows whether it has restarted.
                println("no reply from the node: " + IoErrors.reason(e));
            }
        }
    }

    private static boolean isDone(ClusterReport report, Recovery recovery) {
        return report.map().epoch() > recovery.epoch()
                && report.hasLeaders()
                && report.answers().stream()
                        .filter(answer ->
                                recovery.survivors().contains(answer.node().id()))
                        .allMatch(answer -> answer.report() != null
                                && Recovery.of(answer.report()).equals(recovery)
                                && report.isUpToDate(answer.node()));
    }

    /** Returns whether the first survivor has restarted without the recovery. */
    private static boolean isCanceled(ClusterReport report, Recovery recovery, long requestedNanos) {
        NodeStatus first = report.statusOf(recovery.survivors().getFirst());
        return first != null
                && !Recovery.of(first).equals(recovery)
                && first.uptimeMillis() < TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - requestedNanos);
    }

    /** Returns the first report that meets the condition, or null after the timeout. */
    private @Nullable ClusterReport await(Duration limit, Predicate<ClusterReport> condition) {
        long deadline = System.nanoTime() + limit.toNanos();
        do {
            try {
                ClusterReport report = cluster.report();
                if (condition.test(report)) {
                    return report;
                }
            } catch (UserError _) {
                // All survivors are restarting.
            }
            Polling.pause();
        } while (System.nanoTime() - deadline < 0);
        return null;
    }

    /** The logs of two groups may end on different sides of a slot migration, so that both or neither own a slot. */
    private void requireAllSlots(ConnectOptions access) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + MIGRATION.toNanos();
        long owned;
        while ((owned = ownedSlots(access)) != Slots.COUNT) {
            if (System.nanoTime() - deadline > 0) {
                throw new UserError("the groups own " + owned + " slots instead of " + Slots.COUNT + ", because the end"
                        + " of a slot migration was lost. Restore a backup into a new cluster, or export each group"
                        + " with 'balsa log export --group N' and import the files there");
            }
            Polling.pause();
        }
    }

    private long ownedSlots(ConnectOptions access) throws IOException, InterruptedException {
        long owned = 0;
        for (ClusterMap.Group group : cluster.report().map().groups()) {
            RespReply reply =
                    new ToolAccess(cluster::report, access).call(group.id(), InternalCommand.OWNED_SLOTS.words());
            if (reply instanceof RespReply.Error(String line)) {
                throw new UserError(line);
            }
            owned += reply instanceof RespReply.Array(List<RespReply> items)
                            && !items.isEmpty()
                            && items.getFirst() instanceof RespReply.Int(long count)
                    ? count
                    : group.slotSet().cardinality();
        }
        return owned;
    }
}
