package dev.balsa.node.backup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The log segments of a destination, from one listing. Several nodes may have written overlapping logs of the same
 * history; the index finds the route through them that reaches the latest recovery point. Used by one thread.
 */
public final class LogIndex {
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

    LogIndex(List<Store.Item> items) {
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

    /** Returns the log that continues a backup without a gap. */
    List<Part> after(Backup backup) {
        List<Part> parts = new ArrayList<>();
        for (Route route = route(backup.stream(), backup.to()); route != null; route = route.next()) {
            parts.addAll(route.parts());
        }
        return parts;
    }

    /** Returns the last recovery point that the log of a backup reaches; without a log, that of the backup. */
    public Instant end(Backup backup) {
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
