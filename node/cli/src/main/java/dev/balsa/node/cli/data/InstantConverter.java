package dev.balsa.node.cli.data;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a time, in UTC by default. A time of day such as {@code 14:03:20} means today, or yesterday if it would be in
 * the future.
 */
final class InstantConverter implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String text) {
        try {
            String whole = text.strip().replace(' ', 'T');
            boolean hasOffset = whole.matches(".*:[0-9.]+(Z|[+-][0-9]{2}:[0-9]{2})");
            String exact = hasOffset ? whole : whole + "Z";
            if (exact.contains("T")) {
                return OffsetDateTime.parse(exact).toInstant();
            }
            OffsetTime time = OffsetTime.parse(exact);
            Instant today = LocalDate.now(time.getOffset()).atTime(time).toInstant();
            return today.isAfter(Instant.now()) ? today.minusSeconds(24 * 60 * 60) : today;
        } catch (DateTimeException e) {
            throw new TypeConversionException("'" + text + "' is not a valid time: use 14:03:20 or "
                    + "2026-12-20T14:03:20, in UTC or with an offset such as +08:00");
        }
    }
}
