package dev.balsa.node.backup;

import dev.balsa.node.backup.store.DamagedException;
import dev.balsa.node.backup.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Appends the changes of an origin to one timeline. One thread calls {@link #append}; any may call the others. */
final class LogWriter {
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    /** While nothing changes, the interval doubles up to this many recovery points. */
    private static final int IDLE_POINTS_MAX = 300;

    private static final int IDLE_POINTS_MIN = 5;
    /** Limits the upload that a failure repeats while the log catches up. */
    private static final int CHANGED_POINTS_MAX = 30;

    private static final long WRITERS_PER_MILLISECOND = 1_000_000;

    private final Origin origin;
    private final Store store;
    private final long writer;
    private final List<Period> periods = new ArrayList<>();
    private volatile Point head;
    private volatile Instant archivedUntil;
    /** While a full backup waits for its point: the stored points, by the ID of their mark. */
    private volatile @Nullable Map<String, Point> watched;

    private Origin.Position position;
    /** A failed upload may have arrived, so its retry must give the same numbers to the same marks. */
    private List<Origin.Mark> pending = List.of();

    private @Nullable List<String> users;
    private int idlePoints = IDLE_POINTS_MIN;

    private LogWriter(Origin origin, Store store, Point head, Origin.Position position, long writer) {
        this.origin = origin;
        this.store = store;
        this.head = head;
        this.position = position;
        this.writer = writer;
        archivedUntil = head.time();
    }

    /** Starts a new timeline, which needs a full backup. */
    static LogWriter start(Origin origin, Store store, Instant now, RandomGenerator random) throws IOException {
        Point first = new Point(HexFormat.of().toHexDigits(random.nextLong()), 0, 0, now);
        return new LogWriter(origin, store, first, origin.start(), successor(first, now, random));
    }

    /** Continues a timeline after its last point. */
    static LogWriter resume(Origin origin, Store store, Point head, Instant now, RandomGenerator random)
            throws IOException {
        Segment last = Route.segments(store, Segment.directory(head.timeline(), head.number() - 1)).keySet().stream()
                .filter(segment -> segment.to().equals(head))
                .findFirst()
                .orElseThrow(() -> new DamagedException("the last segment of the log is missing"));
        Origin.Position position = SegmentFile.read(store, Route.Part.whole(last), new SegmentFile.Sink() {});
        return new LogWriter(origin, store, head, position, successor(head, now, random));
    }

    private static long successor(Point head, Instant now, RandomGenerator random) {
        return Math.max(head.writer() + 1, now.toEpochMilli() * WRITERS_PER_MILLISECOND)
                + random.nextLong(WRITERS_PER_MILLISECOND);
    }

    Point head() {
        return head;
    }

    /** Returns the time up to which the store has all changes. */
    Instant archivedUntil() {
        return archivedUntil;
    }

    /** Returns the periods that this writer has stored after a time, and forgets the earlier ones. */
    synchronized List<Period> periodsAfter(Instant time) {
        periods.removeIf(period -> period.to().isBefore(time));
        return periods.stream()
                .map(period -> period.contains(time) ? new Period(time, period.to()) : period)
                .toList();
    }

    /** Sets whether {@link #pointOf} finds the marks that are stored from now on. */
    void watch(boolean on) {
        watched = on ? new ConcurrentHashMap<>() : null;
    }

    @Nullable
    Point pointOf(String mark) {
        Map<String, Point> points = watched;
        return points == null ? null : points.get(mark);
    }

    /**
     * Stores the next segment, and returns false if none is due.
     *
     * @param urgent whether a full backup waits for its point
     */
    boolean append(Instant now, boolean urgent) throws IOException {
        if (pending.isEmpty()) {
            pending = due(now, urgent);
        }
        if (pending.isEmpty()) {
            return false;
        }
        Segment segment = new Segment(
                head, point(pending.size() - 1), isDense(head.time(), position.state(), pending.getFirst()));
        List<Origin.Position> reached = new ArrayList<>(List.of(position));
        try {
            store.put(segment.name(), into -> write(new SegmentFile.Writer(segment, into), reached));
        } catch (GapException e) {
            if (reached.size() == 1) {
                throw e;
            }
            // The points before the gap can still be stored.
            pending = pending.subList(0, reached.size() - 1);
            return true;
        }
        stored(segment, reached.getLast());
        return true;
    }

    private List<Origin.Mark> due(Instant now, boolean urgent) throws IOException {
        int room = (int)
                Math.min(IDLE_POINTS_MAX, Segment.POINTS_PER_DIRECTORY - head.number() % Segment.POINTS_PER_DIRECTORY);
        List<Origin.Mark> marks = origin.marks(position, room);
        Instant time = head.time();
        String state = position.state();
        int changes = 0;
        for (int i = 0; i < marks.size(); i++) {
            Origin.Mark mark = marks.get(i);
            if (!isDense(time, state, mark) || changes == CHANGED_POINTS_MAX) {
                return marks.subList(0, Math.max(1, i));
            }
            changes += mark.state().equals(state) && Objects.equals(mark.users(), users) ? 0 : 1;
            time = mark.time();
            state = mark.state();
        }
        if (changes == 0) {
            archivedUntil = time;
        }
        boolean due = changes == 0
                ? marks.size() >= idlePoints
                : !time.isBefore(head.time().plus(INTERVAL));
        // The last marks before an outage of the cluster must not wait for further ones.
        boolean stalled = now.isAfter(time.plus(INTERVAL));
        return due || stalled || urgent || marks.size() == room ? marks : List.of();
    }

    private static boolean isDense(Instant time, String state, Origin.Mark next) {
        return !next.time().isBefore(time)
                && (next.state().equals(state) || !next.time().isAfter(time.plus(Period.RESOLUTION)));
    }

    private Point point(int index) {
        return new Point(
                head.timeline(),
                head.number() + 1 + index,
                writer,
                pending.get(index).time());
    }

    private void write(SegmentFile.Writer out, List<Origin.Position> reached) throws IOException {
        List<String> written = users;
        for (Origin.Mark mark : pending) {
            reached.add(origin.write(reached.getLast(), mark, out));
            List<String> current = mark.users();
            if (current != null && !current.equals(written)) {
                out.users(current);
            }
            written = current;
            out.point(mark.time());
        }
        out.end(reached.getLast());
    }

    private void stored(Segment segment, Origin.Position end) {
        Map<String, Point> points = watched;
        for (int i = 0; points != null && i < pending.size(); i++) {
            points.put(pending.get(i).id(), point(i));
        }
        synchronized (this) {
            Route.Part.whole(segment).period().appendTo(periods);
        }
        idlePoints = end.state().equals(position.state()) ? Math.min(2 * idlePoints, IDLE_POINTS_MAX) : IDLE_POINTS_MIN;
        users = pending.getLast().users();
        pending = List.of();
        position = end;
        head = segment.to();
        archivedUntil = segment.to().time();
        origin.release(end);
    }
}
