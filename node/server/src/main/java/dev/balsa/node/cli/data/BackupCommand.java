package dev.balsa.node.cli.data;

import dev.balsa.node.cli.parts.Subcommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/** {@code balsa backup}: copies of everything at one moment, and each change behind them. */
@Command(
        name = "backup",
        description = "Keeps copies of everything at one moment, while writes go on, and every change behind them.",
        subcommands = {BackupNowCommand.class, BackupKeepCommand.class, BackupListCommand.class,
                BackupLogCommand.class, BackupVerifyCommand.class},
        footer = {
            "",
            "Examples:",
            "  balsa backup now /backups/prod                  one copy",
            "  balsa backup keep /backups/prod --every 6h --for 7d",
            "  balsa backup list /backups/prod",
            "  balsa restore /backups/prod --at 14:03:20 --rdb then.rdb"
        })
public final class BackupCommand extends Subcommand implements Runnable {
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "what about backups? For example: balsa backup now /backups");
    }
}
