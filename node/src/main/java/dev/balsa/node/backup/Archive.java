package dev.balsa.node.backup;

import dev.balsa.node.cli.error.UserError;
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

/** The backups in a store, and the log behind them. Thread-safe; others may write into the store, too. */
public final class Archive {
    private static final int TAIL_BYTES = 1 << 16;

    private final Store store;

    public Archive(Store store) {
        this.store = store;
    }

    Store store() {
        return store;
    }

    /** All that are whole, the oldest first. */
    public List<Backup> backups() throws IOException {
        List<Backup> found = new ArrayList<>();
        for (Store.Item item : store.list("")) {
            if (item.name().endsWith(Backup.MANIFEST)) {
                String id = item.name().substring(0, item.name().length() - Backup.MANIFEST.length());
                try (InputStream in = store.open(item.name())) {
                    found.add(Backup.of(id, in.readAllBytes()));
                }
            }
        }
        found.sort(Comparator.comparing(Backup::moment));
        return found;
    }

    /** As {@link #backups}. @throws UserError if there are none */
    public List<Backup> someBackups() throws IOException {
        List<Backup> found = backups();
        if (found.isEmpty()) {
            throw new UserError("there are no backups in " + store + ": 'balsa backup now' writes one");
        }
        return found;
    }

    public Backup backup(String id) throws IOException {
        return backups().stream().filter(backup -> backup.id().equals(id)).findFirst().orElseThrow(
                () -> new UserError("there is no backup '" + id + "' in " + store + ": see 'balsa backup list'"));
    }

    /** What counts of a piece of the log: from one place to another. */
    record Part(LogPiece piece, long from, long to) {
        boolean isWhole() {
            return to == piece.to();
        }
    }

    /**
     * Where the log ends.
     *
     * @param last entries of the groups up to there; empty: nobody has said
     */
    record End(String stream, long place, Map<Integer, Long> last) {}

    /** The log that leads on from a backup without a gap, also where another node took over. */
    List<Part> log(Backup backup) throws IOException {
        List<Part> chain = new ArrayList<>();
        String stream = backup.stream();
        long place = backup.to();
        while (true) {
            List<String> names = store.list(LogPiece.folder(stream)).stream().map(Store.Item::name).toList();
            List<Part> own = chain(names.stream().map(LogPiece::of).filter(Objects::nonNull).toList(), place);
            long start = place;
            long end = own.isEmpty() ? place : own.getLast().to();
            LogJoint joint = names.stream().map(LogJoint::of).filter(Objects::nonNull)
                    .filter(one -> one.place() >= start && one.place() <= end)
                    .max(Comparator.comparing(LogJoint::since)).orElse(null);
            if (joint == null) {
                chain.addAll(own);
                return chain;
            }
            own.stream().filter(part -> part.from() < joint.place()).forEach(part -> chain.add(
                    new Part(part.piece(), part.from(), Math.min(part.to(), joint.place()))));
            stream = joint.next();
            place = joint.from();
        }
    }

    private static List<Part> chain(List<LogPiece> all, long from) {
        List<Part> chain = new ArrayList<>();
        long place = from;
        while (true) {
            long at = place;
            LogPiece next = all.stream().filter(piece -> piece.from() <= at && piece.to() > at)
                    .max(Comparator.comparingLong(LogPiece::to)).orElse(null);
            if (next == null) {
                return chain;
            }
            chain.add(new Part(next, place, next.to()));
            place = next.to();
        }
    }

    /** Where the log behind a backup ends. */
    End end(Backup backup) throws IOException {
        List<Part> log = log(backup);
        String name = log.isEmpty() ? backup.id() + Backup.CHANGES : log.getLast().piece().name();
        byte[] tail = {};
        try (InputStream in = store.open(name)) {
            for (byte[] next = in.readNBytes(TAIL_BYTES); next.length > 0; next = in.readNBytes(TAIL_BYTES)) {
                byte[] both = Arrays.copyOf(tail, tail.length + next.length);
                System.arraycopy(next, 0, both, tail.length, next.length);
                tail = Arrays.copyOfRange(both, Math.max(0, both.length - TAIL_BYTES), both.length);
            }
        }
        return new End(log.isEmpty() ? backup.stream() : log.getLast().piece().stream(),
                log.isEmpty() ? backup.to() : log.getLast().to(),
                Mark.last(new String(tail, StandardCharsets.ISO_8859_1)));
    }

    private List<LogPiece> pieces(String beginning) throws IOException {
        return store.list(beginning).stream().map(item -> LogPiece.of(item.name())).filter(Objects::nonNull).toList();
    }

    /** Up to when the log goes on from a backup; its own moment if there is none. */
    public Instant logEnd(Backup backup) throws IOException {
        List<Part> log = log(backup);
        return log.isEmpty() ? backup.moment() : log.getLast().piece().moment();
    }

    /**
     * Deletes what is not needed for any moment since {@code keep} ago; the newest backup always stays. Returns how
     * many went.
     */
    public int prune(Duration keep) throws IOException {
        Instant since = Instant.now().minus(keep);
        List<Backup> all = backups();
        int gone = 0;
        while (gone + 1 < all.size() && !all.get(gone + 1).moment().isAfter(since)) {
            Backup old = all.get(gone++);
            // Without its manifest it is no backup any more, whenever this ends.
            store.delete(old.id() + Backup.MANIFEST);
            store.delete(old.id() + Backup.CHANGES);
            store.delete(old.id() + Backup.DATA);
        }
        List<Backup> left = all.subList(gone, all.size());
        for (LogPiece piece : pieces(LogPiece.FOLDER)) {
            boolean needed = left.stream().anyMatch(
                    backup -> backup.stream().equals(piece.stream()) && piece.to() > backup.from());
            boolean old = !left.isEmpty() && piece.moment().isBefore(left.getFirst().moment());
            if (!needed && old) {
                store.delete(piece.name());
            }
        }
        for (Store.Item item : store.list(LogPiece.FOLDER)) {
            LogJoint joint = LogJoint.of(item.name());
            if (joint != null && !left.isEmpty() && joint.since().isBefore(left.getFirst().moment())) {
                store.delete(item.name());
            }
        }
        store.tidy();
        return gone;
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
