package dev.balsa.node.cli;

import dev.balsa.node.cli.parts.CommandText;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.log.EntryFormatException;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import dev.balsa.raft.log.LogDamagedException;
import dev.balsa.raft.log.LogRecord;
import dev.balsa.raft.log.MembershipText;
import dev.balsa.raft.log.SegmentLogReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** {@code balsa log show}. */
@Command(
        name = "show",
        sortOptions = false,
        description = "Print the entries of a group's Raft log: index, term, time (UTC) and commands.",
        footer = {
            "",
            "Commands are quoted as in redis-cli; long arguments and commands are truncated. The checksum of every",
            "record is verified, including those before --from. Corruption is reported with file and offset, and",
            "the exit status is 1.",
            "",
            "Examples:",
            "  balsa log show --dir .balsa/node1",
            "  balsa log show --dir /var/lib/balsa --group 2 --from 1000 --to 1010"
        })
final class LogShowCommand extends Subcommand implements Callable<Integer> {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    @Option(names = "--dir", required = true, description = "Data directory of the node.")
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Option(names = "--group", defaultValue = "0", description = "Id of the group to show (default: ${DEFAULT-VALUE}).")
    private int group;

    @Option(names = "--from", defaultValue = "0", description = "Index of the first log entry to show.")
    private long from;

    @Option(
            names = "--to",
            defaultValue = "9223372036854775807",
            showDefaultValue = Visibility.NEVER,
            description = "Index of the last log entry to show.")
    private long to;

    private final EntryReader entry = new EntryReader();
    private final Args args = new Args();
    private long shown;
    private long commands;
    private long last;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try (SegmentLogReader reader = SegmentLogReader.open(
                LogCommand.groupDirectory(directory, group).resolve("log"))) {
            out.printf("%10s %6s  %-23s%n", "index", "term", "time");
            show(reader, out);
            out.println(shown + (shown == 1 ? " entry, " : " entries, ") + commands
                    + (commands == 1 ? " command" : " commands") + "; the log begins at index "
                    + reader.firstIndex());
            return 0;
        } catch (LogDamagedException | DamagedEntryException e) {
            return damaged(out, e.getMessage());
        } catch (IOException e) {
            throw new UserError(e.getMessage() + " (the node must be stopped)");
        } finally {
            out.flush();
        }
    }

    private void show(SegmentLogReader reader, PrintWriter out) throws IOException {
        for (long read = reader.firstIndex() - 1; read < to; read++) {
            @Nullable LogRecord record = reader.next();
            if (record == null) {
                return;
            }
            if (record.index() >= from) {
                print(out, record);
                shown++;
            }
            last = record.index();
        }
    }

    private int damaged(PrintWriter out, @Nullable String message) {
        out.flush();
        spec.commandLine()
                .getErr()
                .println("balsa: " + message + (last > 0 ? "; entries up to " + last + " are intact" : ""));
        return 1;
    }

    private void print(PrintWriter out, LogRecord record) throws IOException {
        String head = String.format(Locale.ROOT, "%10d %6d  ", record.index(), record.term());
        switch (record.type()) {
            case NO_OP -> out.println(head + "(a new leader)");
            case CONFIGURATION -> out.println(head + members(MembershipText.decode(record.payload())));
            case DATA -> printCommands(out, head, record);
        }
    }

    private static String members(MembershipText text) {
        return "(members " + String.join(" ", text.peers())
                + (text.learners().isEmpty() ? "" : ", learners " + String.join(" ", text.learners()))
                + (text.oldPeers().isEmpty() ? "" : ", previously " + String.join(" ", text.oldPeers())) + ")";
    }

    private void printCommands(PrintWriter out, String head, LogRecord record) throws IOException {
        int number = 0;
        try {
            entry.wrap(record.payload(), 0, record.payload().length);
            String time = TIME.format(Instant.ofEpochMilli(entry.leaderMillis()));
            if (entry.count() == 0) {
                out.println(head + time + "  (time only)");
            }
            while (entry.next(args)) {
                out.println((number++ == 0 ? head + time : " ".repeat(head.length() + time.length()))
                        + (entry.database() == 0 ? "  " : "  [" + entry.database() + "] ")
                        + CommandText.of(args));
            }
        } catch (EntryFormatException e) {
            throw new DamagedEntryException(record, e);
        }
        commands += number;
    }

    /** A record has a valid checksum, but its payload is not a valid entry. */
    private static final class DamagedEntryException extends IOException {
        private static final long serialVersionUID = 1;

        DamagedEntryException(LogRecord record, EntryFormatException cause) {
            super(
                    "Damaged log: " + record.file() + " at offset " + record.offset() + ", entry " + record.index()
                            + ": " + cause.getMessage(),
                    cause);
        }
    }
}
