package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import dev.balsa.node.cli.remote.ChangeProgress;
import dev.balsa.node.cli.remote.Copying;
import dev.balsa.node.cli.remote.MembershipChanges;
import dev.balsa.node.client.ClusterReport;
import dev.balsa.node.client.ConnectOptions;
import dev.balsa.node.client.MetadataClient;
import dev.balsa.node.cluster.MapChange;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and steps that {@code remove} and {@code replace} share. */
abstract class NodeRemoval extends Subcommand implements Callable<Integer> {
    private static final int LOOK_MILLIS = 500;
    /** The attempts after a conflict of the compare-and-set, in addition to those that --wait allows. */
    private static final int ATTEMPTS = 10;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            order = 1,
            description = "Wait up to this many seconds until the node can leave safely and has left all groups.")
    private int timeout;

    @Option(
            names = "--dry-run",
            order = 2,
            description = "Check the change and show its effect, without changing anything.")
    private boolean dryRun;

    @Mixin
    private final AnyNode cluster = new AnyNode();

    /** A refusal whose cause may end by itself, so that --wait waits for that. */
    static final class NotYet extends UserError {
        NotYet(String message) {
            super(message);
        }
    }

    /** Returns the argument that names the leaving node. */
    abstract String leaving();

    /**
     * Validates and returns the change.
     *
     * @throws UserError if it is impossible
     */
    abstract MapChange change(ClusterReport report, ClusterMap.Node node);

    /** Describes a validated change. */
    abstract String describe(ClusterReport report, ClusterMap.Node node, boolean planned);

    @Override
    public final Integer call() throws IOException, InterruptedException {
        ConnectOptions access = cluster.access();
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout);
        ClusterReport report = cluster.again(access);
        ClusterMap.Node removed = report.removed(leaving());
        ClusterMap.Node node = removed != null ? removed : report.node(leaving());
        String name = report.map().name(node);
        if (!remove(node, access, until)) {
            say("nothing to do: " + name + " has already been removed");
        }
        if (timeout > 0 && !dryRun) {
            if (!MembershipChanges.awaitGone(() -> cluster.again(access), node, until, new ChangeProgress(this::say))) {
                throw new UserError("timeout after " + timeout + " s: the members of some group are still changing."
                        + " The removal of " + name + " continues in the background; see 'balsa status'");
            }
            say("done; " + name + " has left all groups");
        }
        return 0;
    }

    /** Validates the change against the very map that it replaces. Returns false if the node is not in the map. */
    private boolean remove(ClusterMap.Node node, ConnectOptions access, long until)
            throws IOException, InterruptedException {
        String printed = "";
        for (int conflicts = 0; conflicts < ATTEMPTS; Thread.sleep(LOOK_MILLIS)) {
            ClusterReport report = cluster.again(access);
            if (report.map().node(node.id()) == null) {
                return false;
            }
            try {
                if (tryRemove(report, node, access)) {
                    return true;
                }
                conflicts++;
            } catch (NotYet refusal) {
                if (System.nanoTime() - until >= 0) {
                    throw refusal;
                }
                if (!printed.equals(refusal.getMessage())) {
                    printed = String.valueOf(refusal.getMessage());
                    say("waiting: " + printed);
                }
            }
        }
        throw new UserError("the cluster map is being changed concurrently: retry");
    }

    private boolean tryRemove(ClusterReport report, ClusterMap.Node node, ConnectOptions access)
            throws IOException, InterruptedException {
        MetadataClient.requireMapChanges(report);
        String other = MembershipChanges.leaving(report);
        // A node that is down may be what the other removal waits for.
        if (other != null && report.statusOf(node.id()) != null) {
            throw new NotYet(report.map().name(node) + " cannot be removed now: " + other + " is still leaving");
        }
        MapChange change = change(report, node);
        ClusterMap after = change.applyTo(report.map());
        if (!dryRun && !new MetadataClient(() -> cluster.again(access), access).tryApply(report.map(), change)) {
            return false;
        }
        say(describe(report, node, dryRun));
        if (dryRun) {
            say(Copying.estimate(Copying.ofReplicas(report, after.groups())));
        }
        String warning = MembershipChanges.toleranceWarning(report, after);
        if (warning != null) {
            spec.commandLine().getErr().println(warning);
            spec.commandLine().getErr().flush();
        }
        return true;
    }
}
