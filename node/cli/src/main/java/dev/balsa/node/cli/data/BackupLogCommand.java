package dev.balsa.node.cli.data;

import dev.balsa.node.aof.SlotsEmptied;
import dev.balsa.node.backup.LogSearch;
import dev.balsa.node.cli.parts.CommandText;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.command.Commands;
import dev.balsa.proto.command.SpecTable;
import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa backup log}. */
@Command(
        name = "log",
        sortOptions = false,
        description =
                "Search the change log. The output has three columns: the preceding recovery point, the database and"
                        + " the command. Pass that time to 'balsa restore --at' to get the state before the change.",
        footer = {
            "",
            "Exit status: 0 if a change was found, 1 if none was.",
            "",
            "Examples:",
            "  balsa backup log /backups/prod --match 'users:*' --command DEL,UNLINK",
            "  balsa backup log /backups/prod --from 14:00:00 --to 14:05:00"
        })
final class BackupLogCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    private final BackupDestination place = new BackupDestination();

    @Mixin
    private final KeyPatterns keys = new KeyPatterns();

    @Option(
            names = "--command",
            split = ",",
            paramLabel = "NAME",
            description = "Show only changes made by these commands (comma-separated).")
    private List<String> commands = List.of();

    @Option(
            names = "--from",
            paramLabel = "TIME",
            converter = InstantConverter.class,
            description = "Show only changes after this time (UTC unless it has an offset).")
    private @Nullable Instant from;

    @Option(
            names = "--to",
            paramLabel = "TIME",
            converter = InstantConverter.class,
            description = "Show only changes before this time (UTC unless it has an offset).")
    private @Nullable Instant to;

    private boolean found;

    @Override
    public Integer call() throws IOException {
        quiet();
        new LogSearch(place.archive(), from == null ? Instant.MIN : from, to == null ? Instant.MAX : to, this::show)
                .run();
        if (!found) {
            println("no change in the retained log matches");
        }
        return found ? 0 : 1;
    }

    private void show(Instant before, int database, Args logged) {
        SlotsEmptied flush = SlotsEmptied.of(logged);
        Args command = flush == null ? logged : Args.of(flush.database() == SlotsEmptied.ALL ? "FLUSHALL" : "FLUSHDB");
        if (isChange(command)
                && (commands.isEmpty() || commands.stream().anyMatch(command.text(0)::equalsIgnoreCase))
                && concernsKeys(command)) {
            found = true;
            int affected = flush == null || flush.database() == SlotsEmptied.ALL ? database : flush.database();
            println(before + "  db " + affected + "  " + CommandText.of(command));
        }
    }

    private static boolean isChange(Args command) {
        return !command.is(0, "PING") && !command.is(0, "MULTI") && !command.is(0, "EXEC");
    }

    /** A flush affects every key. */
    private boolean concernsKeys(Args command) {
        var known = Commands.TABLE.find(command);
        if (keys.isEmpty() || known == null || known.spec().name().matches("flushall|flushdb|swapdb")) {
            return true;
        }
        boolean[] matches = {false};
        int _ = SpecTable.keys(known.spec(), command, key -> matches[0] |= keys.test(command.copy(key)));
        return matches[0];
    }
}
