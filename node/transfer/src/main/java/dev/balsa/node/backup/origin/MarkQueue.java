package dev.balsa.node.backup.origin;

import dev.balsa.node.backup.Origin;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;

/**
 * The marks that are not archived yet. Beyond a limit the oldest are dropped, which loses recovery points but no
 * changes. Thread-safe (synchronized).
 */
public final class MarkQueue {
    private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 64;
    private static final int MARK_BYTES = 160;
    private static final long IDLE_MILLIS_MAX = Duration.ofMinutes(10).toMillis();

    private final ArrayDeque<Origin.Mark> marks = new ArrayDeque<>();

    /** Adds a cut, with the users that this node has now. */
    public void add(Cut cut, List<String> users) {
        add(cut.mark(users));
    }

    synchronized void add(Origin.Mark mark) {
        Origin.Mark last = marks.peekLast();
        if (last == null || !last.id().equals(mark.id())) {
            marks.add(
                    last != null && Objects.equals(last.users(), mark.users())
                            ? new Origin.Mark(mark.id(), mark.time(), mark.state(), last.users())
                            : mark);
        }
        while (marks.size() * (MARK_BYTES + 2L * mark.id().length()) > BYTES_MAX) {
            marks.removeFirst();
        }
    }

    /** Drops the marks up to an archived cut, which this node may have missed. */
    public synchronized void release(Cut archived) {
        release(archived.text());
        while (!marks.isEmpty() && precedes(Cut.parse(marks.getFirst().id()), archived)) {
            marks.removeFirst();
        }
    }

    /** Without changes, only the times order two cuts. A large difference means that a clock was set back. */
    private static boolean precedes(Cut cut, Cut archived) {
        long earlier = archived.millis() - cut.millis();
        return !cut.includes(archived) || archived.includes(cut) && earlier > 0 && earlier < IDLE_MILLIS_MAX;
    }

    synchronized void release(String id) {
        if (marks.stream().anyMatch(mark -> mark.id().equals(id))) {
            Origin.Mark removed;
            do {
                removed = marks.removeFirst();
            } while (!removed.id().equals(id));
        }
    }

    synchronized List<Origin.Mark> first(int count) {
        return marks.stream().limit(count).toList();
    }
}
