package dev.balsa.node.cli.cluster;

import dev.balsa.node.cli.parts.Subcommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/** {@code balsa cluster}: cluster administration. */
@Command(
        name = "cluster",
        description = "Administer a running cluster: nodes, leaders, replicas, groups, slots and upgrades.",
        subcommands = {
            OkToStopCommand.class,
            DrainCommand.class,
            LeadCommand.class,
            RemoveNodeCommand.class,
            ReplaceCommand.class,
            ReplicasCommand.class,
            BalanceCommand.class,
            GroupsCommand.class,
            MoveCommand.class,
            CancelCommand.class,
            FinalizeUpgradeCommand.class,
            RecoverCommand.class
        })
public final class ClusterCommand extends Subcommand implements Runnable {
    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "missing subcommand. For example: balsa cluster ok-to-stop db2");
    }
}
