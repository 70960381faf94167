package dev.balsa.node.cli.data;

import dev.balsa.node.cli.parts.Subcommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/** {@code balsa backup}: full backups of a consistent cut, and the log of later changes. */
@Command(
        name = "backup",
        description = "Take and inspect online backups: consistent full copies, and a change log for point-in-time"
                + " recovery.",
        subcommands = {
            BackupNowCommand.class,
            BackupKeepCommand.class,
            BackupListCommand.class,
            BackupLogCommand.class,
            BackupVerifyCommand.class
        },
        footer = {
            "",
            "Examples:",
            "  balsa backup now /backups/prod                  take one full backup",
            "  balsa backup keep /backups/prod --every 6h --retention 7d",
            "  balsa backup list /backups/prod",
            "  balsa restore /backups/prod --at 14:03:20 --rdb then.rdb"
        })
public final class BackupCommand extends Subcommand implements Runnable {
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing subcommand. For example: balsa backup now /backups");
    }
}
