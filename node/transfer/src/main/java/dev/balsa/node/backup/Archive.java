package dev.balsa.node.backup;

import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The backups in a store, and the change log that follows them. Thread-safe; other writers may share the store. */
public record Archive(Store store) {
    private static final int TAIL_BYTES = 1 << 16;

    /** Returns all complete backups, oldest first. */
    public List<Backup> backups() throws IOException {
        return backups(store.list(""));
    }

    private List<Backup> backups(List<Store.Item> items) throws IOException {
        List<Backup> found = new ArrayList<>();
        for (Store.Item item : items) {
            // A manifest at a deeper level belongs to another destination.
            if (item.name().endsWith(Backup.MANIFEST)
                    && item.name().indexOf('/') == item.name().lastIndexOf('/')) {
                String id = item.name().substring(0, item.name().length() - Backup.MANIFEST.length());
                try (InputStream in = store.open(item.name())) {
                    found.add(Backup.of(id, in.readAllBytes()));
                }
            }
        }
        found.sort(Comparator.comparing(Backup::recoveryPoint));
        return found;
    }

    /**
     * The content of a destination at one time.
     *
     * @param backups not empty, the oldest first
     */
    public record Catalog(List<Backup> backups, LogIndex log, List<UserVersion> users) {
        /** A log that ends later than this after the present was written with a wrong clock. */
        private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

        /**
         * Returns the backup whose log comes closest to a time, or null if all backups are newer. That is not always
         * the newest one: a former writer can finish a backup after its successor, and no log follows that backup.
         * Nor does a backup with a timestamp in the future count as the latest state.
         */
        @Nullable
        Backup baseFor(Instant time) {
            return backups.reversed().stream()
                    .filter(backup -> !backup.recoveryPoint().isAfter(time))
                    .reduce((newer, older) -> reachesFarther(older, newer, time) ? older : newer)
                    .orElse(null);
        }

        private boolean reachesFarther(Backup older, Backup newer, Instant time) {
            Instant reached = log.end(newer);
            return reached.isBefore(time)
                    && (log.end(older).isAfter(reached) || time.equals(Instant.MAX) && isInFuture(newer))
                    && !isInFuture(log.end(older));
        }

        boolean isInFuture(Backup backup) {
            return isInFuture(backup.recoveryPoint()) && isInFuture(log.end(backup));
        }

        private static boolean isInFuture(Instant time) {
            return time.isAfter(Instant.now().plus(CLOCK_SKEW_MAX));
        }
    }

    /** Lists the destination once; throws a {@link UserError} if it has no backup. */
    public Catalog catalog() throws IOException {
        List<Store.Item> items = store.list("");
        List<Backup> found = backups(items);
        if (found.isEmpty()) {
            throw new UserError("there are no backups in " + store + ": 'balsa backup now' writes one");
        }
        return new Catalog(found, new LogIndex(items), userVersions(items));
    }

    private static List<UserVersion> userVersions(List<Store.Item> items) {
        return items.stream()
                .map(Store.Item::name)
                .filter(name -> name.startsWith(UserVersion.FOLDER))
                .map(UserVersion::of)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(UserVersion::since))
                .toList();
    }

    public Backup backup(String id) throws IOException {
        return backups().stream()
                .filter(backup -> backup.id().equals(id))
                .findFirst()
                .orElseThrow(() ->
                        new UserError("there is no backup '" + id + "' in " + store + ": see 'balsa backup list'"));
    }

    /**
     * The end of the log.
     *
     * @param last the index of each group's last entry up to that point; empty if it was not recorded
     */
    record End(String stream, long place, Map<Integer, Long> last) {}

    /** Returns the end of the log that reaches farthest. */
    End end() throws IOException {
        Catalog catalog = catalog();
        Backup backup = Objects.requireNonNull(catalog.baseFor(Instant.MAX));
        List<LogIndex.Part> log = catalog.log().after(backup);
        String name = log.isEmpty()
                ? backup.id() + Backup.CHANGES
                : log.getLast().piece().name();
        byte[] tail = {};
        try (InputStream in = store.open(name)) {
            for (byte[] next = in.readNBytes(TAIL_BYTES); next.length > 0; next = in.readNBytes(TAIL_BYTES)) {
                byte[] both = Arrays.copyOf(tail, tail.length + next.length);
                System.arraycopy(next, 0, both, tail.length, next.length);
                tail = Arrays.copyOfRange(both, Math.max(0, both.length - TAIL_BYTES), both.length);
            }
        }
        return new End(
                log.isEmpty() ? backup.stream() : log.getLast().piece().stream(),
                log.isEmpty() ? backup.to() : log.getLast().to(),
                RecoveryPointMarker.last(new String(tail, StandardCharsets.ISO_8859_1)));
    }

    /**
     * Deletes the files that no recovery point within the retention period {@code keep} needs. The newest backup is
     * always kept. Returns the number of backups deleted.
     */
    public int prune(Duration keep) throws IOException {
        Instant since = Instant.now().minus(keep);
        List<Store.Item> items = store.list("");
        List<Backup> all = backups(items);
        Backup needed = new Catalog(all, new LogIndex(items), List.of()).baseFor(since);
        int gone = needed == null ? 0 : all.indexOf(needed);
        for (Backup old : all.subList(0, gone)) {
            // The manifest goes first, so that an interruption leaves no partial backup.
            store.delete(old.id() + Backup.MANIFEST);
            store.delete(old.id() + Backup.CHANGES);
            store.delete(old.id() + Backup.USERS);
            store.delete(old.id() + Backup.DATA);
        }
        List<Backup> left = all.subList(gone, all.size());
        for (Store.Item item : items) {
            if (!left.isEmpty() && isObsolete(item.name(), left)) {
                store.delete(item.name());
            }
        }
        store.tidy();
        return gone;
    }

    /** Returns whether a file is a part of the log that none of the remaining backups needs. */
    private static boolean isObsolete(String name, List<Backup> left) {
        Instant oldest = left.getFirst().recoveryPoint();
        LogPiece piece = LogPiece.of(name);
        if (piece != null) {
            return piece.recoveryPoint().isBefore(oldest)
                    && left.stream()
                            .noneMatch(backup -> backup.stream().equals(piece.stream()) && piece.to() > backup.from());
        }
        LogJoint joint = LogJoint.of(name);
        UserVersion users = UserVersion.of(name);
        return joint != null && joint.since().isBefore(oldest)
                || users != null && users.since().isBefore(oldest);
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
