package dev.balsa.proto.search;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts between Unix time in seconds and text in UTC, with the common conversions of C's strftime. Stateless. */
final class TimeFormat {
    private static final double SECONDS_MAX = 253_402_300_799.0;
    private static final Map<Character, String> PATTERNS = Map.ofEntries(
            Map.entry('Y', "uuuu"),
            Map.entry('y', "uu"),
            Map.entry('m', "MM"),
            Map.entry('d', "dd"),
            Map.entry('e', "ppd"),
            Map.entry('j', "DDD"),
            Map.entry('H', "HH"),
            Map.entry('I', "hh"),
            Map.entry('M', "mm"),
            Map.entry('S', "ss"),
            Map.entry('p', "a"),
            Map.entry('a', "EEE"),
            Map.entry('A', "EEEE"),
            Map.entry('b', "MMM"),
            Map.entry('B', "MMMM"),
            Map.entry('F', "uuuu-MM-dd"),
            Map.entry('T', "HH:mm:ss"),
            Map.entry('R', "HH:mm"),
            Map.entry('D', "MM/dd/uu"),
            Map.entry('z', "'+0000'"),
            Map.entry('Z', "'GMT'"),
            Map.entry('%', "'%'"));

    private TimeFormat() {}

    /** Returns null unless the value is a time up to the year 9999. */
    static @Nullable LocalDateTime timeOf(Value seconds) {
        return Math.abs(seconds.number()) <= SECONDS_MAX
                ? LocalDateTime.ofEpochSecond((long) seconds.number(), 0, ZoneOffset.UTC)
                : null;
    }

    static Value format(Value seconds, String format) {
        LocalDateTime time = timeOf(seconds);
        return time == null || format.isEmpty()
                ? Value.NIL
                : Value.of(formatter(format).format(time));
    }

    static Value parse(String text, String format) {
        try {
            TemporalAccessor parsed = formatter(format).parse(text);
            LocalTime time = parsed.query(TemporalQueries.localTime());
            return Value.of((double)
                    LocalDate.from(parsed).toEpochSecond(time == null ? LocalTime.MIDNIGHT : time, ZoneOffset.UTC));
        } catch (DateTimeException _) {
            return Value.NIL;
        }
    }

    private static DateTimeFormatter formatter(String format) {
        var builder = new DateTimeFormatterBuilder();
        for (int i = 0; i < format.length(); i++) {
            if (format.charAt(i) != '%') {
                builder.appendLiteral(format.charAt(i));
                continue;
            }
            String pattern = ++i < format.length() ? PATTERNS.get(format.charAt(i)) : null;
            if (pattern == null) {
                throw SearchException.unsupported("the conversion at offset " + (i - 1) + " of the time format");
            }
            builder.appendPattern(pattern);
        }
        return builder.toFormatter(Locale.US);
    }
}
