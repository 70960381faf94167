package dev.balsa.node.backup;

import java.time.Instant;

/**
 * A recovery point in the change log.
 *
 * @param timeline identifies a log without gaps
 * @param number counts the recovery points of the timeline
 * @param writer identifies the writer that has stored the point, and exceeds that of its predecessor
 */
record Point(String timeline, long number, long writer, Instant time) {
    static Point parse(String timeline, String text) {
        String[] words = text.split("_", -1);
        return new Point(
                timeline,
                Long.parseLong(words[0]),
                Long.parseUnsignedLong(words[1], 16),
                Instant.ofEpochMilli(Long.parseLong(words[2])));
    }

    String text() {
        return number + "_" + Long.toHexString(writer) + "_" + time.toEpochMilli();
    }
}
