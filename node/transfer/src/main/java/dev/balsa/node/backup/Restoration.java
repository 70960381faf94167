package dev.balsa.node.backup;

import dev.balsa.node.aof.AofReader;
import dev.balsa.node.aof.EntryTimes;
import dev.balsa.node.backup.store.DamagedException;
import dev.balsa.node.backup.store.Sha256;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes the state at a recovery point into a directory, as files that Redis can load. Single use. */
public final class Restoration {
    private static final int ATTEMPTS = 3;

    private final Archive archive;
    private final Path directory;
    private final List<String> problems = new ArrayList<>();
    private Catalog catalog;
    private @Nullable LegacyLog legacy;

    private Restoration(Archive archive, Path directory) throws IOException {
        this.archive = archive;
        this.catalog = archive.nonEmpty(archive.read());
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
        for (int attempt = 1; ; attempt++) {
            try {
                return new Restoration(archive, directory).restore(target);
            } catch (NoSuchFileException e) {
                // The writer may have merged the segment meanwhile.
                if (attempt == ATTEMPTS) {
                    throw new DamagedException(e.getFile() + " is missing");
                }
            }
        }
    }

    private Result restore(RestoreTarget target) throws IOException {
        if (!target.id().isEmpty()) {
            return withoutLog(target.id());
        }
        if (!target.before().isEmpty()) {
            return before(target);
        }
        return target.until().equals(Instant.MAX) ? newest() : at(target.until());
    }

    /** Listing this log is expensive, so it is read only if the other entries do not suffice. */
    private LegacyLog legacy() throws IOException {
        if (legacy == null) {
            legacy = LegacyLog.read(archive.store());
            catalog = catalog.with(legacy);
        }
        return legacy;
    }

    private Result withoutLog(String id) throws IOException {
        String unreadable = catalog.unreadable().get(id);
        if (unreadable != null) {
            throw new DamagedException(unreadable);
        }
        Backup backup = catalog.backups().stream()
                .filter(one -> one.id().equals(id))
                .findFirst()
                .orElseThrow(() ->
                        new UserError("there is no backup '" + id + "' in " + archive + ": see 'balsa backup list'"));
        return upTo(Catalog.Entry.of(backup, backup.recoveryPoint(), null), backup.recoveryPoint());
    }

    private Result newest() throws IOException {
        if (catalog.entries().getLast().anchor() == null) {
            legacy();
        }
        Catalog.Entry newest = catalog.newest().orElseThrow();
        Catalog.Entry last = catalog.entries().getLast();
        if (!last.equals(newest) && last.isInFuture()) {
            problems.add(
                    "the backup " + last.backup().id()
                            + " was skipped, because its time is in the future: check the clocks of the nodes and of this machine");
        }
        catalog.unreadable()
                .tailMap(BackupRun.stamp(newest.end()))
                .values()
                .forEach(why -> problems.add("a newer backup was skipped: " + why));
        if (!newest.missing().isEmpty()) {
            problems.add(newest.missing());
        }
        return upTo(newest, Instant.MAX);
    }

    private Result at(Instant time) throws IOException {
        if (catalog.covering(time).isEmpty()) {
            legacy();
        }
        return upTo(catalog.covering(time).orElseThrow(() -> notRestorable(time)), time);
    }

    private UserError notRestorable(Instant time) {
        List<Period> periods = catalog.periods();
        Optional<Instant> earlier = periods.reversed().stream()
                .map(Period::to)
                .filter(time::isAfter)
                .findFirst();
        return earlier.isEmpty()
                ? new UserError("there is no recovery point for " + time + ": the oldest one in " + archive + " is "
                        + periods.getFirst().from())
                : between(
                        time,
                        earlier.get(),
                        periods.stream()
                                .map(Period::from)
                                .filter(time::isBefore)
                                .findFirst());
    }

    private UserError between(Instant time, Instant earlier, Optional<Instant> later) {
        return new UserError("there is no recovery point for " + time + ": use --at " + earlier
                + later.map(next -> " or " + next).orElse("")
                + catalog.unreadable().values().stream()
                        .findFirst()
                        .map(why -> ". Some backups cannot be read: " + why)
                        .orElse(""));
    }

    private Result upTo(Catalog.Entry entry, Instant until) throws IOException {
        Result result = cut(entry, until, "");
        if (result == null) {
            throw new DamagedException("the backup " + entry.backup().id() + " is damaged: it has no recovery point");
        }
        return result;
    }

    private Result before(RestoreTarget target) throws IOException {
        for (Catalog.Entry entry : catalog.entries().reversed()) {
            Result found = entry.backup().recoveryPoint().isBefore(target.until())
                    ? cut(entry, target.until(), target.before())
                    : null;
            if (found != null) {
                return found;
            }
        }
        throw new UserError("there is no '" + target.before() + "' in the log in " + archive
                + ": search it with 'balsa backup log'");
    }

    /** Fetches a backup and its log up to the target. Returns null if the log does not contain the target. */
    private @Nullable Result cut(Catalog.Entry entry, Instant until, String before) throws IOException {
        Backup base = entry.backup();
        Path changes = fetch(base, Backup.CHANGES, base.changes());
        boolean timed = !until.equals(Instant.MAX);
        CutSearch search = new CutSearch(timed ? until.toEpochMilli() : CutSearch.END_OF_LOG, before);
        try (FileChannel channel = FileChannel.open(changes, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            LogFile log = new LogFile(channel.position(channel.size()), new TreeMap<>());
            LogPiece lastLegacy = null;
            if (!until.equals(base.recoveryPoint())) {
                if (entry.anchor() == null) {
                    lastLegacy = legacy().copy(archive.store(), base, until, log);
                } else {
                    copyLog(entry, until, log);
                }
            }
            CutSearch.Cut cut = search.run(new AofReader(changes, channel.position(0), 0), base.to() - base.from());
            if (cut == null) {
                return null;
            }
            channel.truncate(cut.offset());
            Instant moment = Instant.ofEpochMilli(cut.millis());
            Map.Entry<Long, List<String>> logged = log.versions.lowerEntry(cut.offset());
            List<String> users = lastLegacy != null
                    ? LegacyLog.users(archive.store(), base, moment)
                    : logged == null ? null : logged.getValue();
            if (before.isEmpty()
                    && lastLegacy != null
                    && lastLegacy.recoveryPoint().isAfter(moment)
                    && !lastLegacy.recoveryPoint().isAfter(until)) {
                problems.add(lastLegacy.name() + " or an earlier segment is damaged: the log ends at " + moment);
            } else if (before.isEmpty()
                    && timed
                    && moment.plus(Period.RESOLUTION).isBefore(until)) {
                // The names in the log of an earlier release do not show that recovery points are missing.
                if (search.isChangedAfterCut()) {
                    throw between(
                            until,
                            moment,
                            Optional.ofNullable(search.points().ceilingEntry(cut.offset()))
                                    .map(next -> Instant.ofEpochMilli(next.getValue())));
                }
                moment = until;
            }
            return new Result(
                    moment,
                    fetchBase(base, users),
                    base.revision() == 1 ? new EntryTimes(search.points()) : null,
                    problems);
        }
    }

    private void copyLog(Catalog.Entry entry, Instant until, SegmentFile.Sink sink) throws IOException {
        Route route = archive.route(catalog, entry);
        List<Route.Part> parts = route.parts();
        OptionalInt last = IntStream.range(0, parts.size())
                .filter(i -> parts.get(i).period().contains(until))
                .findFirst();
        if (last.isEmpty()
                && (entry.periods().stream().anyMatch(period -> period.contains(until))
                        || route.periods().stream().noneMatch(period -> period.contains(entry.end())))) {
            throw new NoSuchFileException(
                    "the segment of the log after " + route.end().time());
        }
        for (Route.Part part : parts.subList(0, last.orElse(parts.size() - 1) + 1)) {
            try {
                var _ = SegmentFile.read(archive.store(), part, sink);
            } catch (DamagedException e) {
                throw new DamagedException(e.getMessage() + ". The last recovery point before it is "
                        + part.from().time());
            }
        }
    }

    /** @param versions the users after each change, by the offset of the next recovery point */
    private record LogFile(FileChannel file, NavigableMap<Long, List<String>> versions) implements SegmentFile.Sink {
        @Override
        public void changes(byte[] commands) throws IOException {
            for (ByteBuffer left = ByteBuffer.wrap(commands); left.hasRemaining(); ) {
                file.write(left);
            }
        }

        @Override
        public void users(List<String> lines) throws IOException {
            versions.put(file.position(), lines);
        }

        @Override
        public void point(Instant time) throws IOException {
            changes(RecoveryPointMarker.encode(time));
        }
    }

    /** Fetches the data of a backup, and returns its users unless the log has changed them. */
    private @Nullable List<String> fetchBase(Backup base, @Nullable List<String> loggedUsers) throws IOException {
        Files.write(directory.resolve(Backup.MANIFEST.substring(1)), base.manifest());
        fetch(base, Backup.DATA, base.data());
        Backup.Part users = base.users();
        return loggedUsers != null || users == null
                ? loggedUsers
                : UserVersion.lines(Files.readAllBytes(fetch(base, Backup.USERS, users)));
    }

    private Path fetch(Backup backup, String name, Backup.Part part) throws IOException {
        try (DigestInputStream from =
                new DigestInputStream(archive.store().open(backup.id() + name), Sha256.create())) {
            long bytes = Files.copy(from, directory.resolve(name.substring(1)), StandardCopyOption.REPLACE_EXISTING);
            String sum = HexFormat.of().formatHex(from.getMessageDigest().digest());
            if (bytes != part.bytes() || !sum.equals(part.sum())) {
                throw new DamagedException("the backup " + backup.id() + " is damaged: " + name.substring(1)
                        + " does not match its length or checksum. Use another backup");
            }
        }
        return directory.resolve(name.substring(1));
    }
}
