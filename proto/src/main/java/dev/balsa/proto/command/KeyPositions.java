package dev.balsa.proto.command;

import dev.balsa.proto.command.KeySpec.Count;
import dev.balsa.proto.command.KeySpec.Range;
import dev.balsa.proto.command.KeySpec.Unknown;
import dev.balsa.proto.resp.Args;
import java.util.List;

/** Finds a request's keys from its command's spec, as Redis does. Stateless and thread-safe. */
public final class KeyPositions {
    /**
     * The arguments do not fit the spec (a key count that is not a number or is too large, or too few arguments). The
     * command itself reports the error.
     */
    public static final int MALFORMED = -1;

    private static final int NOT_FOUND = 0;
    private static final int DIGITS_MAX = 9;

    private KeyPositions() {}

    /**
     * Passes the position of each key to {@code sink}, in the order of the spec.
     *
     * @param spec the spec of the command, or of the subcommand if {@code args} names one
     * @return the number of keys, or {@link #MALFORMED}, in which case any positions passed to {@code sink} are invalid
     */
    public static int find(CommandSpec spec, Args args, KeySink sink) {
        List<KeySpec> keySpecs = spec.keySpecs();
        if (keySpecs.size() > 1 && spec.accepts(args.count())) {
            // Redis also special-cases these commands, because their key specs are not exact.
            switch (spec.name()) {
                case "sort", "sort_ro" -> {
                    return sort(args, spec.name().equals("sort"), sink);
                }
                case "pfmerge" -> {
                    // The source keys are optional.
                    return each(1, args.count() - 1, 1, sink);
                }
                case "migrate" -> {
                    return migrate(args, sink);
                }
                default -> {}
            }
        }
        boolean simple = keySpecs.isEmpty() || (keySpecs.size() == 1 && !spec.has(CommandFlag.MOVABLEKEYS));
        return simple && spec.firstKey() > 0 ? firstLastStep(spec, args, sink) : byKeySpecs(keySpecs, args, sink);
    }

    /** The last of several STORE options wins; an argument of BY, GET or LIMIT is not an option. */
    private static int sort(Args args, boolean stores, KeySink sink) {
        int storeAt = 0;
        for (int i = 2; i < args.count(); i++) {
            if (args.is(i, "LIMIT")) {
                i += 2;
            } else if (args.is(i, "BY") || args.is(i, "GET")) {
                i++;
            } else if (stores && args.is(i, "STORE") && i + 1 < args.count()) {
                storeAt = ++i;
            }
        }
        sink.key(1);
        if (storeAt > 0) {
            sink.key(storeAt);
        }
        return storeAt > 0 ? 2 : 1;
    }

    /** Finds the single key or, if that argument is empty, all keys after KEYS. */
    private static int migrate(Args args, KeySink sink) {
        for (int i = 6; i < args.count(); i++) {
            if (args.is(i, "KEYS")) {
                return args.length(3) == 0 ? each(i + 1, args.count() - 1, 1, sink) : MALFORMED;
            }
        }
        sink.key(3);
        return 1;
    }

    private static int firstLastStep(CommandSpec spec, Args args, KeySink sink) {
        int count = args.count();
        int last = spec.lastKey() < 0 ? count + spec.lastKey() : spec.lastKey();
        if (last >= count || last < spec.firstKey()) {
            return MALFORMED;
        }
        return each(spec.firstKey(), last, spec.keyStep(), sink);
    }

    private static int byKeySpecs(List<KeySpec> keySpecs, Args args, KeySink sink) {
        int keys = 0;
        for (int i = 0; i < keySpecs.size(); i++) {
            int found = find(keySpecs.get(i), args, sink);
            if (found < 0) {
                return MALFORMED;
            }
            keys += found;
        }
        return keys;
    }

    /** Like {@link #find(CommandSpec, Args, KeySink)}, for the keys of one specification. */
    public static int find(KeySpec spec, Args args, KeySink sink) {
        if (spec.find() instanceof Unknown) {
            return 0;
        }
        int first = begin(spec, args);
        if (first == NOT_FOUND) {
            return 0;
        }
        return switch (spec.find()) {
            case Range range -> range(range, first, args, sink);
            case Count count -> count(count, first, args, sink);
            case Unknown unknown -> 0;
        };
    }

    private static int begin(KeySpec spec, Args args) {
        String keyword = spec.keyword();
        if (keyword == null) {
            return spec.begin();
        }
        int count = args.count();
        if (keyword.startsWith("STORE")) {
            return lastStore(spec.begin(), args, keyword);
        }
        if (spec.begin() > 0) {
            for (int i = spec.begin(); i < count - 1; i++) {
                if (args.is(i, keyword)) {
                    return i + 1;
                }
            }
        } else {
            for (int i = count + spec.begin(); i > 1; i--) {
                if (args.is(i, keyword)) {
                    return i + 1;
                }
            }
        }
        return NOT_FOUND;
    }

    /** GEORADIUS writes to the last of several STORE or STOREDIST keys, and a key may be spelled like an option. */
    private static int lastStore(int from, Args args, String keyword) {
        int found = NOT_FOUND;
        for (int i = from; i < args.count() - 1; i++) {
            if (args.is(i, "STORE") || args.is(i, "STOREDIST")) {
                found = args.is(i, keyword) ? i + 1 : found;
                i++;
            }
        }
        return found;
    }

    private static int range(Range range, int first, Args args, KeySink sink) {
        int count = args.count();
        int last;
        if (range.last() >= 0) {
            last = first + range.last();
        } else if (range.limit() <= 1) {
            last = count + range.last();
        } else {
            last = first + (count - first) / range.limit() + range.last();
        }
        if (first >= count || last >= count || last < first) {
            return MALFORMED;
        }
        return each(first, last, range.step(), sink);
    }

    private static int count(Count spec, int first, Args args, KeySink sink) {
        int at = first + spec.countAt();
        int number = at < args.count() ? number(args, at) : MALFORMED;
        if (number <= 0) {
            return number;
        }
        int from = first + spec.firstAt();
        long last = from + (number - 1L) * spec.step();
        if (last >= args.count()) {
            return MALFORMED;
        }
        return each(from, (int) last, spec.step(), sink);
    }

    private static int each(int first, int last, int step, KeySink sink) {
        int keys = 0;
        for (int i = first; i <= last; i += Math.max(step, 1)) {
            sink.key(i);
            keys++;
        }
        return keys;
    }

    /** Parses argument {@code i} as a non-negative number, or returns MALFORMED. */
    private static int number(Args args, int i) {
        int length = args.length(i);
        if (length < 1 || length > DIGITS_MAX) {
            return MALFORMED;
        }
        int number = 0;
        for (int k = 0; k < length; k++) {
            int digit = args.array()[args.offset(i) + k] - '0';
            if (digit < 0 || digit > 9) {
                return MALFORMED;
            }
            number = number * 10 + digit;
        }
        return number;
    }
}
