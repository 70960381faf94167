package dev.balsa.node.cli.data;

import dev.balsa.node.backup.Backup;
import dev.balsa.node.backup.Catalog;
import dev.balsa.node.backup.Period;
import dev.balsa.node.cli.parts.Subcommand;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code balsa backup list}. */
@Command(
        name = "list",
        description = "List the backups, the moments that each one can restore, and the gaps between them.")
final class BackupListCommand extends Subcommand implements Callable<Integer> {
    @Mixin
    private final BackupDestination place = new BackupDestination();

    @Override
    public Integer call() throws IOException {
        Catalog catalog = place.archive().catalog();
        List<Period> periods = catalog.periods();
        Map<Instant, Instant> resumes = new HashMap<>();
        for (int i = 1; i < periods.size(); i++) {
            resumes.put(periods.get(i - 1).to(), periods.get(i).from());
        }
        for (Catalog.Entry entry : catalog.entries()) {
            Backup backup = entry.backup();
            Instant end = entry.periods().getFirst().to();
            println(String.format(
                    Locale.ROOT,
                    "%s  %s  %10s%s",
                    backup.id(),
                    backup.recoveryPoint(),
                    Length.size(backup.bytes()),
                    end.equals(backup.recoveryPoint()) ? "" : "  and any second up to " + end));
            printGaps(entry, resumes);
        }
        catalog.unreadable().values().forEach(this::println);
        return catalog.unreadable().isEmpty() ? 0 : 1;
    }

    /** @param resumes by the last moment before each gap, the first moment after it */
    private void printGaps(Catalog.Entry entry, Map<Instant, Instant> resumes) {
        for (Period period : entry.periods().subList(1, entry.periods().size())) {
            println("  gap: no recovery point until " + period.from() + ", then any second up to " + period.to());
        }
        if (!entry.missing().isEmpty()) {
            println("  " + entry.missing());
        }
        if (!entry.joined()
                && !entry.end().equals(entry.backup().recoveryPoint())
                && resumes.containsKey(entry.end())) {
            println("  gap: no recovery point until " + resumes.get(entry.end()));
        }
    }
}
