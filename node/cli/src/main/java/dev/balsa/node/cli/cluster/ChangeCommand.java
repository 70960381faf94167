package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Change;
import dev.balsa.node.change.Outcome;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.AnyNode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that submits a {@link Change} to the cluster, and prints its plan. */
abstract class ChangeCommand extends Subcommand implements Callable<Integer> {
    @Option(
            names = "--dry-run",
            order = 2,
            description = "Check the change and show its effect, without changing anything.")
    boolean dryRun;

    @Mixin
    final AnyNode cluster = new AnyNode();

    Outcome.Plan submit(Change change) throws InterruptedException {
        Outcome.Plan plan = cluster.admin().submit(change, dryRun);
        plan.lines().forEach(this::println);
        plan.warnings().forEach(this::printError);
        return plan;
    }
}
