package dev.balsa.node.dump;

import java.util.ArrayList;
import java.util.List;

/** The save points of the {@code save} directive, which trigger automatic dumps. Immutable. */
public final class SavePoints {
    private final List<Point> points = new ArrayList<>();

    private record Point(long seconds, long changes) {}

    /** @param text alternating seconds and changes, as CONFIG GET shows them; empty to disable */
    public SavePoints(String text) {
        String[] words = text.isEmpty() ? new String[0] : text.split(" ", -1);
        for (int i = 0; i + 1 < words.length; i += 2) {
            points.add(new Point(Long.parseLong(words[i]), Long.parseLong(words[i + 1])));
        }
    }

    public boolean isEmpty() {
        return points.isEmpty();
    }

    /** Returns whether a dump is due after this many changes and seconds since the last one. */
    public boolean areReached(long changes, long seconds) {
        return points.stream().anyMatch(point -> changes >= point.changes() && seconds > point.seconds());
    }
}
