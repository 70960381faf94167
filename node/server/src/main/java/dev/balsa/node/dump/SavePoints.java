package dev.balsa.node.dump;

import java.util.ArrayList;
import java.util.List;

/** When {@code save} has a node write its dump by itself. Immutable. */
public final class SavePoints {
    private final List<Point> points = new ArrayList<>();

    private record Point(long seconds, long changes) {}

    /** @param text seconds and changes in turn, as CONFIG GET shows them; empty: never */
    public SavePoints(String text) {
        String[] words = text.isEmpty() ? new String[0] : text.split(" ", -1);
        for (int i = 0; i + 1 < words.length; i += 2) {
            points.add(new Point(Long.parseLong(words[i]), Long.parseLong(words[i + 1])));
        }
    }

    public boolean isEmpty() {
        return points.isEmpty();
    }

    /** Whether so many changes, so long after the last dump, want another one. */
    public boolean areReached(long changes, long seconds) {
        return points.stream().anyMatch(point -> changes >= point.changes() && seconds > point.seconds());
    }
}
