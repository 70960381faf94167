package dev.balsa.node.status;

import java.util.List;
import java.util.Locale;

/** Formats sizes and durations for operators. Stateless. */
public final class Units {

    private static final List<String> SIZES = List.of("B", "KB", "MB", "GB", "TB");

    private Units() {}

    /** Returns a dash for an unknown size, which is negative. */
    public static String size(long bytes) {
        if (bytes < 0) {
            return "-";
        }
        double value = (double) bytes;
        int unit = 0;
        while (value >= 1024 && unit < SIZES.size() - 1) {
            value /= 1024;
            unit++;
        }
        return unit == 0 ? bytes + "B" : String.format(Locale.ROOT, "%.1f%s", value, SIZES.get(unit));
    }

    public static String duration(long millis) {
        long seconds = millis / 1000;
        if (seconds < 60) {
            return seconds + "s";
        }
        if (seconds < 3600) {
            return seconds / 60 + "m" + seconds % 60 + "s";
        }
        return seconds < 86_400
                ? seconds / 3600 + "h" + seconds / 60 % 60 + "m"
                : seconds / 86_400 + "d" + seconds / 3600 % 24 + "h";
    }
}
