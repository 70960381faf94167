package dev.balsa.node.backup;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespDecoder;
import dev.balsa.proto.resp.RespLimits;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;

/** Reads the retained log of a destination in time order, each change once. Single use. */
public final class LogSearch {
    private static final RespLimits ANY_SIZE = RespLimits.DEFAULT.withBulkMaxBytes(Integer.MAX_VALUE - 64);

    private final Archive archive;
    private final Instant from;
    private final Instant to;
    private final Visitor visitor;
    private Instant recoveryPoint = Instant.MIN;
    private int database;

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
        Archive.Catalog catalog = archive.catalog();
        LogIndex index = catalog.log();
        Instant covered = Instant.MIN;
        for (Backup backup : catalog.backups()) {
            Instant end = index.end(backup);
            if (end.isAfter(covered) && !end.isBefore(from)) {
                read(backup, index, covered.isAfter(from) ? covered : from);
                covered = end;
            }
        }
    }

    /** Segments before {@code since} are read too, because one of them may hold the last SELECT. */
    private void read(Backup backup, LogIndex index, Instant since) throws IOException {
        recoveryPoint = backup.recoveryPoint();
        database = 0;
        try (InputStream in = archive.store().open(backup.id() + Backup.CHANGES)) {
            read(in.readAllBytes(), backup.id(), Instant.MAX);
        }
        for (LogIndex.Part part : index.after(backup)) {
            if (recoveryPoint.isAfter(to)) {
                return;
            }
            try (InputStream in = archive.store().open(part.piece().name())) {
                in.skipNBytes(part.from() - part.piece().from());
                read(
                        in.readNBytes(Math.toIntExact(part.to() - part.from())),
                        part.piece().name(),
                        since);
            }
        }
    }

    private void read(byte[] bytes, String name, Instant since) throws IOException {
        RespDecoder decoder = new RespDecoder(ANY_SIZE);
        Args command = new Args();
        for (int at = 0; at < bytes.length; ) {
            int length = decoder.decode(bytes, at, bytes.length, command);
            if (length <= 0) {
                throw new IOException(name + " is damaged at byte " + at);
            }
            at += length;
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
}
