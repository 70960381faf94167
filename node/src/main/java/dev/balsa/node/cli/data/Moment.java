package dev.balsa.node.cli.data;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A moment as people write it, in UTC: {@code 14:03:20} is today's, or yesterday's if that is still to come. */
final class Moment implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String text) {
        try {
            if (text.length() <= "14:03:20.123".length() && text.contains(":") && !text.contains("-")) {
                LocalTime time = LocalTime.parse(text);
                Instant today = LocalDate.now(ZoneOffset.UTC).atTime(time).toInstant(ZoneOffset.UTC);
                return today.isAfter(Instant.now()) ? today.minusSeconds(24 * 60 * 60) : today;
            }
            String whole = text.strip().replace(' ', 'T');
            return whole.endsWith("Z") ? Instant.parse(whole) : LocalDateTime.parse(whole).toInstant(ZoneOffset.UTC);
        } catch (DateTimeException e) {
            throw new TypeConversionException(
                    "'" + text + "' is no time: use 14:03:20 or 2026-12-20T14:03:20Z, in UTC");
        }
    }
}
