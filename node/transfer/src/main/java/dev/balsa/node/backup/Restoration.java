package dev.balsa.node.backup;

import dev.balsa.node.aof.AofReader;
import dev.balsa.node.aof.EntryTimes;
import dev.balsa.proto.error.UserError;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes the state at a recovery point into a directory, as files that Redis can load. Single use. */
public final class Restoration {
    private static final int BUFFER_BYTES = 64 << 10;

    private final Archive archive;
    private final Archive.Catalog catalog;
    private final Path directory;
    private final List<String> problems = new ArrayList<>();

    private Restoration(Archive archive, Path directory) throws IOException {
        this.archive = archive;
        this.catalog = archive.catalog();
        this.directory = directory;
    }

    /**
     * Selects the recovery point.
     *
     * @param id the backup to restore; empty to select by the other parameters
     * @param until selects the last recovery point at or before this time; {@link Instant#MAX} for the newest
     * @param before if not empty, stops before the last command up to that time that starts with these words
     */
    public record RestoreTarget(String id, Instant until, String before) {}

    /**
     * @param moment the recovery point that was found
     * @param users the lines of an ACL file; null if the backup has no users
     * @param times null unless the log needs them to be replayed
     * @param problems descriptions of data that is missing from the destination
     */
    public record Result(
            Instant moment,
            @Nullable List<String> users,
            @Nullable EntryTimes times,
            List<String> problems) {}

    public static Result fetch(Archive archive, RestoreTarget target, Path directory) throws IOException {
        Restoration restoration = new Restoration(archive, directory);
        if (!target.id().isEmpty()) {
            Backup backup = archive.backup(target.id());
            return restoration.at(backup, backup.recoveryPoint(), List.of());
        }
        return target.before().isEmpty() ? restoration.until(target.until()) : restoration.before(target);
    }

    private Result until(Instant until) throws IOException {
        List<Backup> all = catalog.backups();
        Backup base = catalog.baseFor(until);
        if (base == null) {
            throw new UserError("there is no recovery point for " + until + ": the oldest one in " + archive + " is "
                    + all.getFirst().recoveryPoint());
        }
        Instant end = catalog.log().end(base);
        if (until.isAfter(end) && !until.equals(Instant.MAX)) {
            throw new UserError("there is no recovery point for " + until + ": use --at " + end
                    + all.stream()
                            .map(Backup::recoveryPoint)
                            .filter(until::isBefore)
                            .findFirst()
                            .map(next -> " or " + next)
                            .orElse(""));
        }
        Backup newest = all.getLast();
        if (until.equals(Instant.MAX) && !newest.equals(base) && catalog.isInFuture(newest)) {
            problems.add("the backup " + newest.id() + " was skipped, because its time is in the future: check the"
                    + " clocks of the nodes and of this machine");
        }
        LogPiece stranded = until.equals(Instant.MAX) ? catalog.log().behindGap(base) : null;
        if (stranded != null) {
            problems.add("a segment of the log is missing between " + end + " and " + stranded.name());
        }
        return at(base, until, catalog.log().after(base));
    }

    private Result at(Backup base, Instant until, List<LogIndex.Part> log) throws IOException {
        Result result = cut(base, log, until, "");
        if (result == null) {
            throw new IOException("the backup " + base.id() + " is damaged: it has no recovery point");
        }
        return result;
    }

    private Result before(RestoreTarget target) throws IOException {
        for (Backup base : catalog.backups().reversed()) {
            Result found = base.recoveryPoint().isBefore(target.until())
                    ? cut(base, catalog.log().after(base), target.until(), target.before())
                    : null;
            if (found != null) {
                return found;
            }
        }
        throw new UserError("there is no '" + target.before() + "' in the log in " + archive
                + ": search it with 'balsa backup log'");
    }

    /** Fetches a backup and its log up to the target. Returns null if the log does not contain the target. */
    private @Nullable Result cut(Backup base, List<LogIndex.Part> log, Instant until, String before)
            throws IOException {
        Path changes = fetch(base, Backup.CHANGES, base.changes());
        List<LogIndex.Part> fetched = log.subList(0, segmentsNeeded(log, until));
        append(changes, fetched);
        CutSearch search =
                new CutSearch(until.equals(Instant.MAX) ? CutSearch.END_OF_LOG : until.toEpochMilli(), before);
        CutSearch.Cut cut;
        try (FileChannel channel = FileChannel.open(changes, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            cut = search.run(new AofReader(changes, channel, 0), base.to() - base.from());
            if (cut == null) {
                return null;
            }
            channel.truncate(cut.offset());
        }
        Instant moment = Instant.ofEpochMilli(cut.millis());
        LogPiece last = fetched.isEmpty() ? null : fetched.getLast().piece();
        if (before.isEmpty()
                && last != null
                && last.recoveryPoint().isAfter(moment)
                && !last.recoveryPoint().isAfter(until)) {
            problems.add(last.name() + " or an earlier segment is damaged: the log ends at " + moment);
        }
        Files.write(directory.resolve(Backup.MANIFEST.substring(1)), base.manifest());
        fetch(base, Backup.DATA, base.data());
        return new Result(
                moment,
                users(base, moment),
                base.revision() < Backup.REVISION ? new EntryTimes(search.points()) : null,
                problems);
    }

    /**
     * Counts the segments that may contain the closest recovery point: up to the one that ends first after
     * {@code until}, and up to the successor of the one that ends last before it. They differ after a clock was wrong.
     */
    private static int segmentsNeeded(List<LogIndex.Part> log, Instant until) {
        Comparator<Integer> byEnd = Comparator.comparing(i -> log.get(i).piece().recoveryPoint());
        Map<Boolean, List<Integer>> endsLater = IntStream.range(0, log.size())
                .filter(i -> log.get(i).isWhole())
                .boxed()
                .collect(Collectors.partitioningBy(
                        i -> log.get(i).piece().recoveryPoint().isAfter(until)));
        int firstAfter =
                endsLater.getOrDefault(true, List.of()).stream().min(byEnd).orElse(log.size());
        int lastBefore =
                endsLater.getOrDefault(false, List.of()).stream().max(byEnd).orElse(-1);
        return Math.min(log.size(), Math.max(firstAfter, lastBefore + 1) + 1);
    }

    private void append(Path changes, List<LogIndex.Part> log) throws IOException {
        try (OutputStream into = Files.newOutputStream(changes, StandardOpenOption.APPEND)) {
            for (LogIndex.Part part : log) {
                try (InputStream from = archive.store().open(part.piece().name())) {
                    from.skipNBytes(part.from() - part.piece().from());
                    copy(from, into, part.to() - part.from());
                }
            }
        }
    }

    private @Nullable List<String> users(Backup base, Instant moment) throws IOException {
        for (UserVersion version : catalog.users().reversed()) {
            if (version.since().isAfter(base.recoveryPoint())
                    && !version.since().isAfter(moment)) {
                try (InputStream in = archive.store().open(version.name())) {
                    return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)
                            .lines()
                            .toList();
                }
            }
        }
        Backup.Part users = base.users();
        return users == null ? null : Files.readAllLines(fetch(base, Backup.USERS, users), StandardCharsets.ISO_8859_1);
    }

    private static void copy(InputStream from, OutputStream into, long bytes) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (long left = bytes; left > 0; ) {
            int count = from.read(buffer, 0, (int) Math.min(buffer.length, left));
            if (count < 0) {
                throw new EOFException("a log segment is shorter than the range in its name");
            }
            into.write(buffer, 0, count);
            left -= count;
        }
    }

    private Path fetch(Backup backup, String name, Backup.Part part) throws IOException {
        try (DigestInputStream from =
                new DigestInputStream(archive.store().open(backup.id() + name), BackupRun.sha256())) {
            long bytes = Files.copy(from, directory.resolve(name.substring(1)), StandardCopyOption.REPLACE_EXISTING);
            String sum = HexFormat.of().formatHex(from.getMessageDigest().digest());
            if (bytes != part.bytes() || !sum.equals(part.sum())) {
                throw new IOException("the backup " + backup.id() + " is damaged: " + name.substring(1)
                        + " does not match its length or checksum. Use another backup");
            }
        }
        return directory.resolve(name.substring(1));
    }
}
