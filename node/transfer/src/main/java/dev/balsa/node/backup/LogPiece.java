package dev.balsa.node.backup;

import java.time.Instant;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A segment of a change stream, ending at a recovery point. Its name identifies its content, so writing it twice is
 * idempotent. Immutable.
 */
record LogPiece(String stream, long from, long to, Instant recoveryPoint) {
    static final String FOLDER = "log/";
    private static final Pattern NAME = Pattern.compile(FOLDER + "([0-9a-f]+)/([0-9]+)-([0-9]+)-([0-9]+)\\.aof");

    static String folder(String stream) {
        return FOLDER + stream + "/";
    }

    String name() {
        return folder(stream)
                + String.format(Locale.ROOT, "%018d-%018d-%d.aof", from, to, recoveryPoint.toEpochMilli());
    }

    /** Parses a file name. Returns null if it does not name a segment. */
    static @Nullable LogPiece of(String name) {
        Matcher parts = NAME.matcher(name);
        return !parts.matches()
                ? null
                : new LogPiece(
                        parts.group(1),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        Instant.ofEpochMilli(Long.parseLong(parts.group(4))));
    }
}
