package dev.balsa.node.backup;

import dev.balsa.node.backup.store.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/*
 * Writers need no lock. An upload of a deposed writer may arrive after its successor has resumed, which forks the log:
 *
 *     writer 1    0 --- 5 --- 10 --- 15
 *     writer 2                  \--- 12 --- 17
 *
 * Both branches are true histories, with different recovery points. A route follows the highest writer.
 */
/**
 * The segments that lead from a full backup to the next one, or to the end of the log.
 *
 * @param joined whether the route ends at a later backup
 * @param stranded a segment beyond the end, which shows that one is missing
 */
record Route(
        Point start,
        List<Part> parts,
        boolean joined,
        @Nullable Segment stranded) {
    /** The search continues for this many empty directories, because one lost file can empty a directory. */
    private static final int EMPTY_DIRECTORIES_MAX = 3;

    /** The points of a segment that belong to the route. */
    record Part(Segment segment, Point from, Point to) {
        static Part whole(Segment segment) {
            return new Part(segment, segment.from(), segment.to());
        }

        Period period() {
            return new Period(segment.dense() ? from.time() : to.time(), to.time());
        }

        private boolean contains(Point point) {
            return point.writer() == to.writer() && point.number() > from.number() && point.number() <= to.number();
        }
    }

    Point end() {
        return parts.isEmpty() ? start : parts.getLast().to();
    }

    List<Period> periods() {
        List<Period> periods = new ArrayList<>(List.of(new Period(start.time(), start.time())));
        for (Part part : parts) {
            if (part.segment.dense()) {
                part.period().appendTo(periods);
            } else {
                periods.add(part.period());
            }
        }
        return periods;
    }

    /** @param successors the points of the timeline's later backups, in order */
    static Route find(Store store, Point start, List<Point> successors) throws IOException {
        Route route = new Search(start).run(store, successors);
        // A listing that overlaps a merge can miss both the old files and the new one.
        return route.stranded == null ? route : new Search(start).run(store, successors);
    }

    /** Lists the segments of a directory with their sizes: by their start, and the longest first. */
    static SequencedMap<Segment, Long> segments(Store store, String directory) throws IOException {
        SequencedMap<Segment, Long> segments = new TreeMap<>(
                Comparator.<Segment>comparingLong(segment -> segment.from().number())
                        .thenComparingLong(segment -> -segment.to().number())
                        .thenComparing(Segment::name));
        store.list(directory, item -> {
            Segment segment = Segment.parse(item.name());
            if (segment != null) {
                segments.put(segment, item.bytes());
            }
        });
        return segments;
    }

    private static final class Search {
        private final Point start;
        /** By writer, the last point that can be reached. */
        private final TreeMap<Long, Point> heads = new TreeMap<>();

        private final List<Part> reachable = new ArrayList<>();
        private final List<Segment> unreachable = new ArrayList<>();

        Search(Point start) {
            this.start = start;
            heads.put(start.writer(), start);
        }

        Route run(Store store, List<Point> successors) throws IOException {
            int empty = 0;
            for (long number = start.number(); empty < EMPTY_DIRECTORIES_MAX; number += Segment.POINTS_PER_DIRECTORY) {
                int before = reachable.size();
                segments(store, Segment.directory(start.timeline(), number))
                        .keySet()
                        .forEach(this::add);
                empty = reachable.size() > before ? 0 : empty + 1;
                if (!successors.isEmpty()
                        && successors.getFirst().number()
                                <= heads.lastEntry().getValue().number()) {
                    Route route = route(successors);
                    if (route.joined) {
                        return route;
                    }
                }
            }
            return route(successors);
        }

        private void add(Segment segment) {
            Point own = heads.get(segment.to().writer());
            Point parent = own == null ? heads.get(segment.from().writer()) : own;
            Point from = own == null ? segment.from() : own;
            if (parent == null || segment.from().number() > parent.number()) {
                unreachable.add(segment);
            } else if (from.number() >= start.number()
                    && from.number() < segment.to().number()) {
                reachable.add(new Part(segment, from, segment.to()));
                heads.put(segment.to().writer(), segment.to());
            }
        }

        private Route route(List<Point> successors) {
            Point head = heads.lastEntry().getValue();
            List<Part> parts = partsUpTo(head);
            for (Point successor : successors) {
                if (successor.equals(start) || parts.stream().anyMatch(part -> part.contains(successor))) {
                    return new Route(start, partsUpTo(successor), true, null);
                }
            }
            return new Route(
                    start,
                    parts,
                    false,
                    unreachable.stream()
                            .filter(segment -> segment.to().writer() > head.writer()
                                            && !heads.containsKey(segment.from().writer())
                                    || segment.to().writer() >= head.writer()
                                            && segment.from().number() > head.number())
                            .filter(segment -> segment.from().number() > start.number())
                            .findFirst()
                            .orElse(null));
        }

        private List<Part> partsUpTo(Point end) {
            List<Part> parts = new ArrayList<>();
            Point wanted = end;
            for (Part part : reachable.reversed()) {
                if (part.contains(wanted)) {
                    parts.add(new Part(part.segment, part.from, wanted));
                    wanted = part.from;
                }
            }
            return parts.reversed();
        }
    }
}
