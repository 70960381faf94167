package dev.balsa.node.command.call;

/** Parses the expiry time arguments of SET, GETEX and SETEX. Pure functions. */
public final class ExpireTime {
    /** Returned by {@link #read} after it has replied with an error. Valid expiry times are positive. */
    public static final long INVALID = -1;

    /** The unit and the origin of a time argument. */
    public enum Unit {
        SECONDS(true, true),
        MILLIS(false, true),
        SECONDS_AT(true, false),
        MILLIS_AT(false, false);

        private final boolean inSeconds;
        private final boolean fromNow;

        Unit(boolean inSeconds, boolean fromNow) {
            this.inSeconds = inSeconds;
            this.fromNow = fromNow;
        }

        public boolean isInSeconds() {
            return inSeconds;
        }

        /** Returns whether the time is a Unix timestamp rather than a TTL. */
        public boolean isAbsolute() {
            return !fromNow;
        }
    }

    private ExpireTime() {}

    /**
     * Parses argument {@code i} into milliseconds since 1970, or replies with Redis' error and returns
     * {@link #INVALID}.
     */
    public static long read(Call call, int i, Unit unit, String commandName) {
        if (!call.readsInteger(i)) {
            return INVALID;
        }
        long time = call.number();
        if (time <= 0 || (unit.inSeconds && time > Long.MAX_VALUE / 1000)) {
            call.reply().error(CommandError.expireTime(commandName));
            return INVALID;
        }
        long millis = unit.inSeconds ? time * 1000 : time;
        if (unit.fromNow) {
            if (millis > Long.MAX_VALUE - call.nowMillis()) {
                call.reply().error(CommandError.expireTime(commandName));
                return INVALID;
            }
            millis += call.nowMillis();
        }
        return millis;
    }
}
