package dev.balsa.node.backup;

import dev.balsa.proto.error.UserError;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations such as {@code 30m}, {@code 12h} and {@code 7d}. Stateless. */
public final class Times {
    private static final Pattern TIME = Pattern.compile("([0-9]{1,6})([smhd])");

    private Times() {}

    /** @throws UserError if the text is not a valid duration */
    public static Duration of(String text) {
        Matcher parts = TIME.matcher(text);
        if (!parts.matches() || Long.parseLong(parts.group(1)) == 0) {
            throw new UserError("'" + text + "' is not a valid duration: use a value such as 30m, 12h or 7d");
        }
        long number = Long.parseLong(parts.group(1));
        return switch (parts.group(2)) {
            case "s" -> Duration.ofSeconds(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            default -> Duration.ofDays(number);
        };
    }
}
