package dev.balsa.node.command.call;

import java.math.BigInteger;

/** Parses the timeout of a blocking command: seconds, optionally fractional; 0 means no timeout. */
public final class WaitTimeout {
    /** Returned by {@link #read} after it has replied with an error. */
    public static final long INVALID = -1;

    private static final int MILLIS = 1000;
    private static final BigInteger MAX = BigInteger.valueOf(Long.MAX_VALUE);

    private WaitTimeout() {}

    /** Parses argument {@code i} into milliseconds, rounded up. Returns INVALID after replying with Redis' error. */
    public static long read(Call call, int i) {
        LongDouble seconds = LongDouble.parse(
                call.args().array(), call.args().offset(i), call.args().length(i));
        if (seconds == null) {
            call.reply().error(CommandError.TIMEOUT_NOT_A_FLOAT);
            return INVALID;
        }
        BigInteger millis = seconds.timesRoundedUp(MILLIS);
        if (millis.signum() < 0) {
            call.reply().error(CommandError.TIMEOUT_NEGATIVE);
            return INVALID;
        }
        if (seconds.isInfinite() || millis.compareTo(MAX.subtract(BigInteger.valueOf(call.nowMillis()))) > 0) {
            call.reply().error(CommandError.TIMEOUT_TOO_LARGE);
            return INVALID;
        }
        return millis.longValue();
    }
}
