package dev.balsa.node.backup;

import java.time.Instant;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Links the log of one node to that of the node that took over from it. It is stored as an empty file next to the
 * segments of the first stream. Immutable.
 *
 * @param place the offset in the first stream at which the next stream takes over
 * @param since the time at which the joint was written
 * @param from the corresponding offset in the next stream
 */
record LogJoint(String stream, long place, Instant since, String next, long from) {
    private static final Pattern NAME =
            Pattern.compile(LogPiece.FOLDER + "([0-9a-f]+)/([0-9]+)-([0-9]+)-([0-9a-f]+)-([0-9]+)\\.next");

    String name() {
        return LogPiece.folder(stream)
                + String.format(Locale.ROOT, "%018d-%d-%s-%018d.next", place, since.toEpochMilli(), next, from);
    }

    /** Parses a file name. Returns null if it does not name a joint. */
    static @Nullable LogJoint of(String name) {
        Matcher parts = NAME.matcher(name);
        return !parts.matches()
                ? null
                : new LogJoint(
                        parts.group(1),
                        Long.parseLong(parts.group(2)),
                        Instant.ofEpochMilli(Long.parseLong(parts.group(3))),
                        parts.group(4),
                        Long.parseLong(parts.group(5)));
    }
}
