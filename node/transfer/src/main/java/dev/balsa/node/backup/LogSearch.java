package dev.balsa.node.backup;

import dev.balsa.proto.resp.Args;
import java.io.IOException;
import java.time.Instant;

/** Reads the retained log of a destination in time order, each change once. Single use. */
public final class LogSearch {

    private final Archive archive;
    private final Instant from;
    private final Instant to;
    private final Visitor visitor;
    private Instant recoveryPoint = Instant.MIN;
    private int database;
    /** The changes before this time are only read for their SELECT. */
    private Instant since = Instant.MAX;

    @FunctionalInterface
    public interface Visitor {
        /** @param before the last recovery point before the command */
        void visit(Instant before, int database, Args command);
    }

    /** Visits the changes that follow a recovery point between {@code from} and {@code to}. */
    public LogSearch(Archive archive, Instant from, Instant to, Visitor visitor) {
        this.archive = archive;
        this.from = from;
        this.to = to;
        this.visitor = visitor;
    }

    public void run() throws IOException {
        LegacyLog legacy = LegacyLog.read(archive.store());
        Catalog catalog = archive.nonEmpty(archive.read()).with(legacy);
        Instant covered = Instant.MIN;
        for (Catalog.Entry entry : catalog.entries()) {
            if (entry.end().isAfter(covered)
                    && !entry.end().isBefore(from)
                    && !entry.backup().recoveryPoint().isAfter(to)) {
                SegmentFile.Sink sink = begin(entry.backup());
                since = covered.isAfter(from) ? covered : from;
                if (entry.anchor() == null) {
                    var _ = legacy.copy(archive.store(), entry.backup(), to, sink);
                } else {
                    for (Route.Part part : archive.route(catalog, entry).parts()) {
                        if (recoveryPoint.isAfter(to)) {
                            break;
                        }
                        var _ = SegmentFile.read(archive.store(), part, sink);
                    }
                }
                covered = entry.end();
            }
        }
    }

    private SegmentFile.Sink begin(Backup backup) throws IOException {
        database = 0;
        since = Instant.MAX;
        CommandSplitter commands = new CommandSplitter(this::visit);
        byte[] changes = archive.store().read(backup.id() + Backup.CHANGES);
        commands.add(changes, changes.length);
        return new SegmentFile.Sink() {
            @Override
            public void changes(byte[] bytes) throws IOException {
                commands.add(bytes, bytes.length);
            }

            @Override
            public void point(Instant time) {
                recoveryPoint = time;
            }
        };
    }

    private void visit(Args command) {
        long millis = RecoveryPointMarker.millis(command);
        if (millis != RecoveryPointMarker.NONE) {
            recoveryPoint = Instant.ofEpochMilli(millis);
        } else if (command.is(0, "SELECT")) {
            database = (int) command.number(1);
        } else if (!recoveryPoint.isBefore(since) && !recoveryPoint.isAfter(to)) {
            visitor.visit(recoveryPoint, database, command);
        }
    }
}
