package dev.balsa.node.backup;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file of the change log, with the recovery points after {@code from} up to {@code to}. Its name has all that the
 * catalog needs.
 *
 * @param dense false if the moments between the two ends cannot be restored; the segment then has a single point
 */
record Segment(Point from, Point to, boolean dense) {
    static final String ROOT = "changes/";
    /** The segments are grouped by number, so that no listing grows with the log. No segment spans two directories. */
    static final int POINTS_PER_DIRECTORY = 4096;

    private static final String POINT = "([0-9]{1,18}_[0-9a-f]{1,16}_[0-9]{1,18})";
    private static final Pattern NAME =
            Pattern.compile(ROOT + "([0-9a-f]+)/[0-9]+/" + POINT + "-" + POINT + "\\.(log|jump)");

    /** Returns the directory of the segments that follow the point with this number. */
    static String directory(String timeline, long number) {
        return ROOT + timeline + "/" + number / POINTS_PER_DIRECTORY + "/";
    }

    /** Returns null if the name is not that of a segment. */
    static @Nullable Segment parse(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? new Segment(
                        Point.parse(parts.group(1), parts.group(2)),
                        Point.parse(parts.group(1), parts.group(3)),
                        parts.group(4).equals("log"))
                : null;
    }

    String name() {
        return directory(from.timeline(), from.number()) + from.text() + "-" + to.text() + (dense ? ".log" : ".jump");
    }
}
