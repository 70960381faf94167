package dev.balsa.node.cli.data;

import dev.balsa.node.backup.Times;
import dev.balsa.proto.error.UserError;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations and formats sizes in human-readable form. */
final class Length implements ITypeConverter<Duration> {
    private static final String[] SIZES = {"bytes", "KB", "MB", "GB", "TB"};

    @Override
    public Duration convert(String text) {
        try {
            return Times.of(text);
        } catch (UserError e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    static String size(long bytes) {
        double value = bytes;
        int unit = 0;
        while (value >= 1024 && unit < SIZES.length - 1) {
            value /= 1024;
            unit++;
        }
        return unit == 0 ? bytes + " bytes" : String.format(Locale.ROOT, "%.1f %s", value, SIZES[unit]);
    }
}
