package dev.balsa.node.cli;

import dev.balsa.node.cli.cluster.ClusterCommand;
import dev.balsa.node.cli.data.BackupCommand;
import dev.balsa.node.cli.data.FeedCommand;
import dev.balsa.node.cli.data.ImportCommand;
import dev.balsa.node.cli.data.MigrateCommand;
import dev.balsa.node.cli.data.RestoreCommand;
import dev.balsa.node.cli.error.Failure;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.proxy.transport.HostNames;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code balsa} command. */
@Command(
        name = "balsa",
        versionProvider = Version.class,
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Redis-compatible, strongly consistent, sharded in-memory store.",
        footer = {
            "",
            "Examples:",
            "  balsa up                       run three local nodes; connect with redis-cli -p 6379",
            "  balsa server --port 7000       run a standalone server, like redis-server",
            "  balsa status                   show nodes, leaders and replication lag",
            "  balsa top                      show current load and memory usage",
            "  balsa help up                  show the help of one command",
            "",
            "Source checkout only:",
            "  balsa chaos                    run the fault-injection tests",
            "  balsa simulate                 run the deterministic simulation of whole clusters",
            "  balsa install                  install under ~/.local or --prefix (see deploy/package/install)"
        },
        subcommands = {
            UpCommand.class,
            ServerCommand.class,
            NodeCommand.class,
            ProxyCommand.class,
            StatusCommand.class,
            TopCommand.class,
            ClusterCommand.class,
            ImportCommand.class,
            MigrateCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            FeedCommand.class,
            LogCommand.class,
            ResetPasswordCommand.class,
            TrainCommand.class,
            HelpCommand.class
        })
public final class Balsa implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    public static void main(String[] visible) {
        String[] arguments = HiddenArguments.restore(visible, System.getenv());
        // Make libraries format numbers identically on every machine.
        Locale.setDefault(Locale.ROOT);
        HostNames.forgetSoon();
        BackgroundFailures.watchThreads();
        // Runs in the background because it takes about 100 ms.
        HelperThreads.start("compiler-priority", CompilerPriority::lower);
        HelperThreads.start("idle-heap", IdleHeap::watch);
        String unreadable = Failure.unreadable(arguments);
        if (unreadable != null) {
            System.err.println("balsa: " + unreadable);
            System.exit(2);
        }
        Integer served = QuickStart.run(arguments);
        int status = served == null ? commandLine().execute(arguments) : served;
        // Netty's and JRaft's threads must not keep a finished process alive.
        System.exit(status);
    }

    public static CommandLine commandLine() {
        CommandLine line = new CommandLine(new Balsa());
        line.setUsageHelpWidth(110);
        line.setUsageHelpAutoWidth(true);
        line.getSubcommands().forEach((name, command) -> {
            if (List.of("server", "node", "proxy", "reset-password").contains(name)) {
                command.setUnmatchedOptionsArePositionalParams(true);
            }
        });
        line.setExecutionExceptionHandler(Failure::of);
        line.setParameterExceptionHandler(Failure::of);
        return line;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command. For example: balsa up");
    }
}
