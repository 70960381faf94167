package dev.balsa.node.backup;

import java.time.Instant;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Says where the log of one node goes on in that of another, which took over. It lies beside the pieces of the first
 * one and is empty. Immutable.
 *
 * @param place in the first stream, from where on the next one counts
 * @param since when it was written
 * @param from place in the next stream
 */
record LogJoint(String stream, long place, Instant since, String next, long from) {
    private static final Pattern NAME =
            Pattern.compile(LogPiece.FOLDER + "([0-9a-f]+)/([0-9]+)-([0-9]+)-([0-9a-f]+)-([0-9]+)\\.next");

    String name() {
        return LogPiece.folder(stream)
                + String.format(Locale.ROOT, "%018d-%d-%s-%018d.next", place, since.toEpochMilli(), next, from);
    }

    /** Null if it is none. */
    static @Nullable LogJoint of(String name) {
        Matcher parts = NAME.matcher(name);
        return !parts.matches() ? null : new LogJoint(parts.group(1), Long.parseLong(parts.group(2)),
                Instant.ofEpochMilli(Long.parseLong(parts.group(3))), parts.group(4), Long.parseLong(parts.group(5)));
    }
}
