package dev.balsa.node.backup;

import dev.balsa.node.cli.error.UserError;
import dev.balsa.node.takeover.AofReader;
import dev.balsa.node.takeover.SlotsEmptied;
import dev.balsa.proto.resp.Args;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** Puts the state of a moment into a directory, as files that a Redis loads. Single use. */
public final class Restoration {
    private static final long ALL = Long.MAX_VALUE;
    private static final int BUFFER_BYTES = 64 << 10;

    private final Archive archive;
    private final Path directory;

    private Restoration(Archive archive, Path directory) {
        this.archive = archive;
        this.directory = directory;
    }

    /**
     * Which moment.
     *
     * @param id of a backup, whose moment it is; empty: another one
     * @param until the last moment not later; {@link Instant#MAX}: the newest
     * @param before the moment before the last command up to then that begins with these words; empty: any
     */
    public record Wish(String id, Instant until, String before) {}

    /** @return the moment that was found */
    public static Instant fetch(Archive archive, Wish wish, Path directory) throws IOException {
        Restoration restoration = new Restoration(archive, directory);
        if (!wish.id().isEmpty()) {
            Backup backup = archive.backup(wish.id());
            restoration.fetch(backup);
            return backup.moment();
        }
        return wish.before().isEmpty() ? restoration.until(wish.until()) : restoration.before(wish);
    }

    private Instant until(Instant until) throws IOException {
        List<Backup> all = archive.someBackups();
        Backup base = all.stream().filter(backup -> !backup.moment().isAfter(until)).reduce((_, last) -> last)
                .orElseThrow(() -> new UserError("nothing is kept of " + until + ": the oldest moment in " + archive
                        + " is " + all.getFirst().moment()));
        Instant end = archive.logEnd(base);
        if (until.isAfter(end) && !until.equals(Instant.MAX)) {
            int index = all.indexOf(base);
            throw new UserError("nothing is kept of " + until + ": say --at " + end
                    + (index + 1 < all.size() ? " or " + all.get(index + 1).moment() : ""));
        }
        fetch(base);
        return end.equals(base.moment()) ? end : goOn(base, until, "");
    }

    private Instant before(Wish wish) throws IOException {
        List<Backup> all = archive.someBackups();
        for (Backup base : all.reversed()) {
            if (base.moment().isBefore(wish.until()) && archive.logEnd(base).isAfter(base.moment())) {
                fetch(base, Backup.CHANGES, base.changes());
                Instant found = goOn(base, wish.until(), wish.before());
                if (!found.equals(Instant.MIN)) {
                    fetchData(base);
                    return found;
                }
            }
        }
        throw new UserError("there is no '" + wish.before() + "' in the log that " + archive + " keeps");
    }

    /** Adds the log to a backup's changes, up to a place; returns its moment, {@link Instant#MIN}: there is none. */
    private Instant goOn(Backup base, Instant until, String before) throws IOException {
        Path changes = directory.resolve(Backup.CHANGES.substring(1));
        try (OutputStream into = Files.newOutputStream(changes, StandardOpenOption.APPEND)) {
            for (Archive.Part part : archive.log(base)) {
                try (InputStream from = archive.store().open(part.piece().name())) {
                    from.skipNBytes(part.from() - part.piece().from());
                    copy(from, into, part.to() - part.from());
                }
                if (part.isWhole() && part.piece().moment().isAfter(until)) {
                    break;
                }
            }
        }
        try (FileChannel channel = FileChannel.open(changes, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            Scan scan = new Scan(new AofReader(changes, channel, 0), until.equals(Instant.MAX) ? ALL
                    : until.toEpochMilli(), before.isEmpty() ? new String[0] : before.split(" ", -1));
            scan.run(base.to() - base.from());
            channel.truncate(scan.end);
            return scan.moment < 0 ? Instant.MIN : Instant.ofEpochMilli(scan.moment);
        }
    }

    private static void copy(InputStream from, OutputStream into, long bytes) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (long left = bytes; left > 0; ) {
            int count = from.read(buffer, 0, (int) Math.min(buffer.length, left));
            if (count < 0) {
                throw new EOFException("a piece of the log is shorter than its name says");
            }
            into.write(buffer, 0, count);
            left -= count;
        }
    }

    /** Looks for the place where changes are to be cut off. */
    private static final class Scan {
        private final AofReader in;
        private final long untilMillis;
        private final String[] before;
        private final List<SlotsEmptied> emptied = new ArrayList<>();
        private long end;
        private long moment = Mark.NONE;

        Scan(AofReader in, long untilMillis, String[] before) {
            this.in = in;
            this.untilMillis = untilMillis;
            this.before = before;
        }

        /** @param first what is before it is no moment */
        void run(long first) throws IOException {
            Args command = new Args();
            long whole = -1;
            long last = Mark.NONE;
            while (in.next(command)) {
                long at = in.offset();
                whole = command.is(0, "MULTI") ? at : whole;
                long millis = Mark.millis(command);
                if (millis > untilMillis) {
                    return;
                }
                last = millis == Mark.NONE ? last : millis;
                long behind = at + command.end() - command.start();
                boolean found = before.length == 0 ? millis != Mark.NONE : begins(command);
                if (found && behind >= first) {
                    end = before.length == 0 ? behind : whole < 0 ? at : whole;
                    moment = last;
                }
                whole = command.is(0, "EXEC") ? -1 : whole;
            }
        }

        /** Whether a flush begins with this group; the others follow, each once. */
        private boolean isFirst(SlotsEmptied group) {
            boolean first = emptied.isEmpty() || emptied.getFirst().database() != group.database()
                    || emptied.contains(group);
            if (first) {
                emptied.clear();
            }
            emptied.add(group);
            return first;
        }

        private boolean begins(Args command) {
            SlotsEmptied group = SlotsEmptied.of(command);
            if (group != null && before.length == 1) {
                return before[0].equalsIgnoreCase(group.database() == SlotsEmptied.ALL ? "FLUSHALL" : "FLUSHDB")
                        && isFirst(group);
            }
            if (command.count() < before.length || !command.is(0, before[0].toUpperCase(Locale.ROOT))) {
                return false;
            }
            for (int i = 1; i < before.length; i++) {
                if (!command.text(i).equals(before[i])) {
                    return false;
                }
            }
            return true;
        }
    }

    private void fetch(Backup backup) throws IOException {
        fetchData(backup);
        fetch(backup, Backup.CHANGES, backup.changes());
    }

    private void fetchData(Backup backup) throws IOException {
        Files.write(directory.resolve(Backup.MANIFEST.substring(1)), backup.manifest());
        fetch(backup, Backup.DATA, backup.data());
    }

    private void fetch(Backup backup, String name, Backup.Part part) throws IOException {
        try (DigestInputStream from =
                new DigestInputStream(archive.store().open(backup.id() + name), BackupRun.sha256())) {
            long bytes = Files.copy(from, directory.resolve(name.substring(1)), StandardCopyOption.REPLACE_EXISTING);
            String sum = HexFormat.of().formatHex(from.getMessageDigest().digest());
            if (bytes != part.bytes() || !sum.equals(part.sum())) {
                throw new IOException("the backup " + backup.id() + " is damaged: " + name.substring(1)
                        + " is not what was written. Take another one");
            }
        }
    }
}
