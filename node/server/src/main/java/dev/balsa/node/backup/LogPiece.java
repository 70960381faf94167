package dev.balsa.node.backup;

import java.time.Instant;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A part of a stream of changes; its name says all of it, so who writes it twice harms nothing. It ends at a moment.
 * Immutable.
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

    /** Null if it is none. */
    static @Nullable LogPiece of(String name) {
        Matcher parts = NAME.matcher(name);
        return !parts.matches() ? null : new LogPiece(parts.group(1), Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3)), Instant.ofEpochMilli(Long.parseLong(parts.group(4))));
    }
}
