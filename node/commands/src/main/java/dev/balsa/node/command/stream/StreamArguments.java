package dev.balsa.node.command.stream;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamFields;
import dev.balsa.node.engine.value.StreamId;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;

/** Parses the arguments of stream commands: IDs, range bounds and trimming options. Pure functions. */
final class StreamArguments {
    private static final int ID_LENGTH_MAX = 127;

    private StreamArguments() {}

    // -- IDs ----------------------------------------------------------------------------------------------------

    /** Parses argument {@code i} as {@code ms} or {@code ms-seq}. Returns null after replying with an error. */
    static @Nullable StreamId id(Call call, int i) {
        StreamId id = strictId(call.args(), i);
        if (id == null) {
            call.reply().error(StreamError.INVALID_ID);
        }
        return id;
    }

    /** Like {@link #id}, but returns null without replying. */
    static @Nullable StreamId strictId(Args args, int i) {
        return parse(args.array(), args.offset(i), args.length(i), 0);
    }

    /** Like {@link #id}; {@code -} and {@code +} denote the lowest and the highest ID. */
    static @Nullable StreamId idOrEnd(Call call, int i) {
        StreamId end = end(call.args(), i);
        return end == null ? id(call, i) : end;
    }

    private static @Nullable StreamId end(Args args, int i) {
        if (args.length(i) != 1) {
            return null;
        }
        byte sign = args.array()[args.offset(i)];
        return sign == '-' ? StreamId.ZERO : sign == '+' ? StreamId.MAX : null;
    }

    /** Parses the lower bound of a range, which may be {@code -} or {@code (exclusive}; null after an error. */
    static @Nullable StreamId from(Call call, int i) {
        return edge(call, i, 0, StreamError.INTERVAL_START);
    }

    /** Parses the upper bound of a range, which may be {@code +} or {@code (exclusive}; null after an error. */
    static @Nullable StreamId to(Call call, int i) {
        return edge(call, i, -1, StreamError.INTERVAL_END);
    }

    private static @Nullable StreamId edge(Call call, int i, long missingSeq, String atTheEnd) {
        Args args = call.args();
        StreamId id = end(args, i);
        if (id != null) {
            return id;
        }
        int offset = args.offset(i);
        int length = args.length(i);
        boolean exclusive = length > 1 && args.array()[offset] == '(';
        id = exclusive
                ? parse(args.array(), offset + 1, length - 1, missingSeq)
                : parse(args.array(), offset, length, missingSeq);
        if (id == null) {
            call.reply().error(StreamError.INVALID_ID);
            return null;
        }
        if (!exclusive) {
            return id;
        }
        if (missingSeq == 0 ? id.isMax() : id.isZero()) {
            call.reply().error(atTheEnd);
            return null;
        }
        return missingSeq == 0 ? id.next() : id.previous();
    }

    /** {@code ms} or {@code ms-seq}, or null. */
    private static @Nullable StreamId parse(byte[] array, int offset, int length, long missingSeq) {
        if (length > ID_LENGTH_MAX) {
            return null;
        }
        int end = end(array, offset, offset + length, (byte) 0);
        int dash = end(array, offset, end, (byte) '-');
        long seq = missingSeq;
        if (!isUnsigned(array, offset, dash) || (dash < end && !isUnsigned(array, dash + 1, end))) {
            return null;
        }
        if (dash < end) {
            seq = unsigned(array, dash + 1, end);
        }
        return new StreamId(unsigned(array, offset, dash), seq);
    }

    private static int end(byte[] array, int from, int to, byte mark) {
        int at = from;
        while (at < to && array[at] != mark) {
            at++;
        }
        return at;
    }

    /**
     * Returns whether the text is an unsigned number as C's strtoull parses it: whitespace and a sign may precede it,
     * and a minus negates it. A canonical negative number is rejected.
     */
    private static boolean isUnsigned(byte[] text, int from, int to) {
        if (Decimal.isCanonical(text, from, to - from)) {
            return text[from] != '-';
        }
        int at = digits(text, from, to);
        if (at == to) {
            return false;
        }
        long value = 0;
        for (; at < to; at++) {
            int digit = text[at] - '0';
            if (digit < 0 || digit > 9 || Long.compareUnsigned(value, Long.divideUnsigned(-1 - digit, 10)) > 0) {
                return false;
            }
            value = value * 10 + digit;
        }
        return true;
    }

    private static long unsigned(byte[] text, int from, int to) {
        int start = digits(text, from, to);
        long value = 0;
        for (int at = start; at < to; at++) {
            value = value * 10 + (text[at] - '0');
        }
        return start > from && text[start - 1] == '-' ? -value : value;
    }

    private static int digits(byte[] text, int from, int to) {
        int at = from;
        while (at < to && (text[at] == ' ' || (text[at] >= '\t' && text[at] <= '\r'))) {
            at++;
        }
        return at < to && (text[at] == '+' || text[at] == '-') ? at + 1 : at;
    }

    // -- XADD and XTRIM -----------------------------------------------------------------------------------------

    /**
     * The options of XADD and XTRIM that precede the fields.
     *
     * @param trim null if the stream is not to be trimmed
     * @param idAt for XADD, the index of the ID
     * @param id null if it is to be generated from the time
     * @param seqGiven false if only the first part of the ID is given
     * @param references null if none of KEEPREF, DELREF and ACKED is given
     * @param idempotentAt the index of IDMP or IDMPAUTO; 0 if there is none
     */
    record Addition(
            Stream.@Nullable Trim trim,
            boolean makesStream,
            int idAt,
            @Nullable StreamId id,
            boolean seqGiven,
            StreamCommands.@Nullable References references,
            int idempotentAt) {}

    /** Parses the options, or replies with an error and returns null. */
    static @Nullable Addition addition(Call call, boolean xadd) {
        return new AdditionParser(call, xadd).parse();
    }

    private static final class AdditionParser {
        private final Call call;
        private final Args args;
        private final boolean xadd;
        private boolean trims;
        private boolean approximate;
        private long maxLength = -1;
        private StreamId minId = StreamId.ZERO;
        private long limit;
        private boolean limitGiven;
        private boolean makesStream = true;
        private StreamCommands.@Nullable References references;
        private int idempotentAt;

        AdditionParser(Call call, boolean xadd) {
            this.call = call;
            this.xadd = xadd;
            args = call.args();
        }

        @Nullable
        Addition parse() {
            int count = args.count();
            int i = 2;
            for (; i < count; i++) {
                boolean more = i + 1 < count;
                if (xadd && isByte(i, '*')) {
                    return done(i, null, true);
                }
                if (more && (args.is(i, "MAXLEN") || args.is(i, "MINID"))) {
                    i = strategy(i);
                    if (i < 0) {
                        return null;
                    }
                } else if (more && args.is(i, "LIMIT")) {
                    if (!call.readsWithin(++i, 0, Long.MAX_VALUE, StreamError.LIMIT_NEGATIVE)) {
                        return null;
                    }
                    limit = call.number();
                    limitGiven = true;
                } else if (xadd && args.is(i, "NOMKSTREAM")) {
                    makesStream = false;
                } else if (references == null
                        && call.supports(Feature.REDIS_8)
                        && StreamCommands.references(args, i) != null) {
                    references = StreamCommands.references(args, i);
                } else if (xadd
                        && call.supports(Feature.REDIS_8)
                        && (more && args.is(i, "IDMPAUTO") || i + 2 < count && args.is(i, "IDMP"))) {
                    if (!readsIdempotency(i)) {
                        return null;
                    }
                    i += args.is(i, "IDMP") ? 2 : 1;
                } else if (xadd) {
                    return withId(i);
                } else {
                    call.reply().error(CommandError.SYNTAX);
                    return null;
                }
            }
            return done(i, null, true);
        }

        private boolean readsIdempotency(int i) {
            boolean explicit = args.is(i, "IDMP");
            String error = idempotentAt > 0
                    ? "IDMP/IDMPAUTO specified multiple times"
                    : args.length(i + 1) == 0
                            ? (explicit ? "IDMP" : "IDMPAUTO") + " requires a non-empty producer ID"
                            : explicit && args.length(i + 2) == 0 ? "IDMP requires a non-empty idempotent ID" : null;
            if (error != null) {
                call.reply().error("ERR syntax error, " + error);
            }
            idempotentAt = i;
            return error == null;
        }

        private @Nullable Addition withId(int i) {
            int offset = args.offset(i);
            int length = args.length(i);
            byte[] array = args.array();
            boolean partial = length > 2 && array[offset + length - 1] == '*' && array[offset + length - 2] == '-';
            StreamId id = StreamArguments.parse(array, offset, partial ? length - 2 : length, 0);
            if (id == null || (partial && end(array, offset, offset + length - 2, (byte) '-') < offset + length - 2)) {
                call.reply().error(StreamError.INVALID_ID);
                return null;
            }
            if (idempotentAt > 0 && !call.isReplay()) {
                call.reply().error("ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");
                return null;
            }
            return done(i, id, !partial);
        }

        /** Parses MAXLEN or MINID at {@code i}; returns the index of its threshold, or -1 after an error. */
        private int strategy(int i) {
            if (trims) {
                call.reply().error(StreamError.TWO_STRATEGIES);
                return -1;
            }
            int at = i + 1;
            approximate = false;
            if (at + 1 < args.count() && (isByte(at, '~') || isByte(at, '='))) {
                approximate = isByte(at, '~');
                at++;
            }
            trims = true;
            if (args.is(i, "MAXLEN")) {
                if (!call.readsWithin(at, 0, Long.MAX_VALUE, StreamError.MAXLEN_NEGATIVE)) {
                    return -1;
                }
                maxLength = call.number();
                return at;
            }
            StreamId id = StreamArguments.id(call, at);
            if (id == null) {
                return -1;
            }
            minId = id;
            return at;
        }

        private @Nullable Addition done(int idAt, @Nullable StreamId id, boolean seqGiven) {
            boolean written = trims && call.isReplay();
            if (written) {
                // Redis logs the threshold that it actually trimmed to, so the LIMIT that remains in the command is
                // ignored.
                limitGiven = false;
                limit = 0;
            }
            String error = limit != 0 && !trims
                    ? StreamError.LIMIT_WITHOUT_STRATEGY
                    : !xadd && !trims
                            ? StreamError.TRIM_WITHOUT_STRATEGY
                            : limitGiven && !approximate ? StreamError.LIMIT_NOT_APPROXIMATE : null;
            if (error != null) {
                call.reply().error(error);
                return null;
            }
            if (!limitGiven && approximate && !written) {
                // The default of 100 nodes bounds the duration of one command; a later command continues the trimming.
                long entries = 100L * call.keyspace().limits().streamNodeMaxEntries();
                limit = entries <= 0 ? 10_000 : Math.min(entries, 1_000_000);
            }
            Stream.Trim trim = trims ? new Stream.Trim(maxLength, minId, approximate, limit) : null;
            return new Addition(trim, makesStream, idAt, id, seqGiven, references, idempotentAt);
        }

        private boolean isByte(int i, char c) {
            return args.length(i) == 1 && args.array()[args.offset(i)] == c;
        }
    }

    /** The fields of XADD from argument {@code from} on. */
    record Fields(Args args, int from) implements StreamFields {
        @Override
        public int count() {
            return (args.count() - from) / 2;
        }

        @Override
        public byte[] array() {
            return args.array();
        }

        @Override
        public int offset(int i) {
            return args.offset(from + i);
        }

        @Override
        public int length(int i) {
            return args.length(from + i);
        }
    }
}
