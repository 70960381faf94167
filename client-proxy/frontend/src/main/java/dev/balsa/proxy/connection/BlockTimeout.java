package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The timeout that a blocking command has among its arguments.
 *
 * @param at the position of that argument
 */
record BlockTimeout(int at, boolean inSeconds, long millis) {
    private static final int DIGITS_MAX = 32;
    /** About 30 years. The group refuses a timeout that is far longer. */
    private static final double MILLIS_MAX = 1e12;

    /** Returns null if the command waits forever, or if its timeout is invalid, which the group reports. */
    static @Nullable BlockTimeout of(CommandSpec spec, Args args) {
        boolean inSeconds = !spec.name().startsWith("xread");
        int at = !inSeconds ? blockOption(args) : spec.name().endsWith("mpop") ? 1 : args.count() - 1;
        if (at == 0 || inSeconds && !spec.isWrite() || args.length(at) > DIGITS_MAX) {
            return null;
        }
        double millis = inSeconds ? seconds(args.text(at)) * 1000 : (double) args.number(at);
        return millis > 0 && millis < MILLIS_MAX ? new BlockTimeout(at, inSeconds, (long) Math.ceil(millis)) : null;
    }

    /** Returns the position of the value of the last BLOCK option, or 0. */
    private static int blockOption(Args args) {
        int at = 0;
        for (int i = 1; i + 1 < args.count() && !args.is(i, "STREAMS"); i += args.is(i, "GROUP") ? 3 : 1) {
            at = args.is(i, "BLOCK") ? i + 1 : at;
        }
        return at;
    }

    private static double seconds(String text) {
        try {
            return new BigDecimal(text).doubleValue();
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    /** Returns the command with the rest of this timeout. That is at least a millisecond, because 0 means forever. */
    Args shorten(Args command, long elapsedMillis) {
        String rest = BigDecimal.valueOf(Math.max(1, millis - elapsedMillis), inSeconds ? 3 : 0)
                .toPlainString();
        List<byte[]> words = new ArrayList<>(RequestBytes.words(command));
        words.set(at, rest.getBytes(StandardCharsets.US_ASCII));
        return RequestBytes.request(words);
    }
}
