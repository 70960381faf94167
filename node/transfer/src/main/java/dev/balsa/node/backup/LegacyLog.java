package dev.balsa.node.backup;

import dev.balsa.node.backup.store.DamagedException;
import dev.balsa.node.backup.store.Store;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The change log of releases before cluster version 4, which is only read and pruned. Several nodes may have written
 * overlapping logs of the same history, so the route that reaches the latest recovery point counts. Used by one thread.
 */
final class LegacyLog {
    private static final int BUFFER_BYTES = 64 << 10;

    private final Map<String, List<LogPiece>> pieces = new HashMap<>();
    private final Map<String, List<LogJoint>> joints = new HashMap<>();
    private final Map<LogJoint, Route> routes = new HashMap<>();

    /** The range of a segment that belongs to a route. */
    record Part(LogPiece piece, long from, long to) {
        boolean isWhole() {
            return to == piece.to();
        }
    }

    /** @param end the last recovery point, or {@link Instant#MIN} if the route is empty */
    private record Route(List<Part> parts, @Nullable Route next, Instant end) {
        static final Route EMPTY = new Route(List.of(), null, Instant.MIN);
    }

    LegacyLog(List<Store.Item> items) {
        for (Store.Item item : items) {
            LogPiece piece = LogPiece.of(item.name());
            LogJoint joint = piece == null ? LogJoint.of(item.name()) : null;
            if (piece != null) {
                pieces.computeIfAbsent(piece.stream(), _ -> new ArrayList<>()).add(piece);
            } else if (joint != null) {
                joints.computeIfAbsent(joint.stream(), _ -> new ArrayList<>()).add(joint);
            }
        }
        pieces.values().forEach(stream -> stream.sort(Comparator.comparingLong(LogPiece::from)));
    }

    static LegacyLog read(Store store) throws IOException {
        List<Store.Item> items = new ArrayList<>();
        visit(store, items::add);
        return new LegacyLog(items);
    }

    /** Like {@link #read}, but with one range for all segments of a stream, so that a node can afford the memory. */
    static LegacyLog outline(Store store) throws IOException {
        List<Store.Item> items = new ArrayList<>();
        Map<String, LogPiece> ranges = new HashMap<>();
        visit(store, item -> {
            LogPiece piece = LogPiece.of(item.name());
            if (piece != null) {
                ranges.merge(
                        piece.stream(),
                        piece,
                        (one, other) -> new LogPiece(
                                one.stream(),
                                Math.min(one.from(), other.from()),
                                Math.max(one.to(), other.to()),
                                (one.to() > other.to() ? one : other).recoveryPoint()));
            } else if (LogJoint.of(item.name()) != null) {
                items.add(item);
            }
        });
        ranges.values().forEach(range -> items.add(new Store.Item(range.name(), 0)));
        return new LegacyLog(items);
    }

    private static void visit(Store store, Store.Visitor visitor) throws IOException {
        for (Store.Item stream : store.list(LogPiece.FOLDER)) {
            if (stream.isDirectory()) {
                store.list(stream.name(), visitor);
            }
        }
    }

    /** Deletes the files from before a time that none of the remaining backups needs. */
    static void prune(Store store, List<Backup> kept, Instant oldest) throws IOException {
        Map<String, Long> needed = kept.stream().collect(Collectors.toMap(Backup::stream, Backup::from, Math::min));
        Store.Visitor pruner = item -> {
            LogPiece piece = LogPiece.of(item.name());
            LogJoint joint = LogJoint.of(item.name());
            UserVersion users = UserVersion.of(item.name());
            if (piece != null
                            && piece.recoveryPoint().isBefore(oldest)
                            && piece.to() <= needed.getOrDefault(piece.stream(), Long.MAX_VALUE)
                    || joint != null && joint.since().isBefore(oldest)
                    || users != null && users.since().isBefore(oldest)) {
                store.delete(item.name());
            }
        };
        visit(store, pruner);
        store.list(UserVersion.FOLDER, pruner);
    }

    /** Returns the users at a moment, or null if they have not changed since the backup. */
    static @Nullable List<String> users(Store store, Backup base, Instant moment) throws IOException {
        Optional<UserVersion> last = store.list(UserVersion.FOLDER).stream()
                .map(item -> UserVersion.of(item.name()))
                .filter(version -> version != null
                        && version.since().isAfter(base.recoveryPoint())
                        && !version.since().isAfter(moment))
                .max(Comparator.comparing(UserVersion::since));
        return last.isEmpty() ? null : UserVersion.lines(store.read(last.get().name()));
    }

    Catalog.Entry entry(Backup backup) {
        LogPiece stranded = behindGap(backup);
        return Catalog.Entry.of(backup, end(backup), stranded == null ? null : stranded.name());
    }

    /** Passes on the log of a backup, at least up to a time, and returns the last segment that it has read. */
    @Nullable
    LogPiece copy(Store store, Backup backup, Instant until, SegmentFile.Sink sink) throws IOException {
        List<Part> log = after(backup);
        LogPiece last = null;
        for (Part part : log.subList(0, segmentsNeeded(log, until))) {
            last = part.piece();
            try (InputStream in = store.open(last.name())) {
                in.skipNBytes(part.from() - last.from());
                for (long left = part.to() - part.from(); left > 0; ) {
                    byte[] bytes = in.readNBytes((int) Math.min(BUFFER_BYTES, left));
                    if (bytes.length == 0) {
                        throw new DamagedException(last.name() + " is shorter than the range in its name");
                    }
                    sink.changes(bytes);
                    left -= bytes.length;
                }
            }
        }
        return last;
    }

    /**
     * Counts the segments that may contain the closest recovery point: up to the one that ends first after
     * {@code until}, and up to the successor of the one that ends last before it. They differ after a clock was wrong.
     */
    private static int segmentsNeeded(List<Part> log, Instant until) {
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

    /** Returns the log that continues a backup without a gap. */
    List<Part> after(Backup backup) {
        List<Part> parts = new ArrayList<>();
        for (Route route = route(backup.stream(), backup.to()); route != null; route = route.next()) {
            parts.addAll(route.parts());
        }
        return parts;
    }

    /** Returns the last recovery point that the log of a backup reaches; without a log, that of the backup. */
    Instant end(Backup backup) {
        Instant end = route(backup.stream(), backup.to()).end();
        return end.equals(Instant.MIN) ? backup.recoveryPoint() : end;
    }

    /** Returns a segment that follows a gap at the end of a backup's log, or null if there is none. */
    @Nullable
    LogPiece behindGap(Backup backup) {
        List<Part> log = after(backup);
        String stream = log.isEmpty() ? backup.stream() : log.getLast().piece().stream();
        long end = log.isEmpty() ? backup.to() : log.getLast().to();
        return pieces.getOrDefault(stream, List.of()).stream()
                .filter(piece -> piece.from() > end)
                .findFirst()
                .orElse(null);
    }

    private Route route(String stream, long start) {
        List<Part> own = chain(pieces.getOrDefault(stream, List.of()), start);
        long end = own.isEmpty() ? start : own.getLast().to();
        Route best = own.isEmpty()
                ? Route.EMPTY
                : new Route(own, null, own.getLast().piece().recoveryPoint());
        for (LogJoint joint : joints.getOrDefault(stream, List.of())) {
            Route next = joint.place() < start || joint.place() > end ? Route.EMPTY : route(joint);
            // The clocks of two nodes may disagree, but a log that extends another one is always later.
            boolean extendsOwn =
                    best.next() == null && joint.place() == end && !next.end().equals(Instant.MIN);
            if (extendsOwn || next.end().isAfter(best.end())) {
                best = new Route(
                        own.stream()
                                .filter(part -> part.from() < joint.place())
                                .map(part -> new Part(part.piece(), part.from(), Math.min(part.to(), joint.place())))
                                .toList(),
                        next,
                        next.end());
            }
        }
        return best;
    }

    private Route route(LogJoint joint) {
        // The placeholder ends a cycle of joints.
        Route known = routes.putIfAbsent(joint, Route.EMPTY);
        if (known == null) {
            known = route(joint.next(), joint.from());
            routes.put(joint, known);
        }
        return known;
    }

    /** Covers the stream from {@code start} on, each time with the segment that reaches farthest. */
    private static List<Part> chain(List<LogPiece> sorted, long start) {
        List<Part> chain = new ArrayList<>();
        long place = start;
        for (int i = 0; ; ) {
            LogPiece farthest = null;
            for (; i < sorted.size() && sorted.get(i).from() <= place; i++) {
                if (sorted.get(i).to() > (farthest == null ? place : farthest.to())) {
                    farthest = sorted.get(i);
                }
            }
            if (farthest == null) {
                return chain;
            }
            chain.add(new Part(farthest, place, farthest.to()));
            place = farthest.to();
        }
    }
}
