package dev.balsa.node.command.call;

import static dev.balsa.node.command.call.CommandError.INVALID_CURSOR;
import static dev.balsa.node.command.call.CommandError.SYNTAX;
import static dev.balsa.node.engine.Keyspace.MISSING;

import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.proto.command.Glob;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;

/**
 * The common part of HSCAN, SSCAN and ZSCAN: cursor, key, options and reply. The command writes the elements accepted
 * by {@link #matches}, counts them with {@link #wrote}, and finally calls {@link #end}. One instance serves one call.
 */
public final class ElementScan {
    private static final int DEFAULT_COUNT = 10;
    private static final int ANY = -1;

    private final Call call;
    private final long ref;
    private final long cursor;
    private int patternAt = ANY;
    private int count = DEFAULT_COUNT;
    private boolean values = true;
    private byte[] text = new byte[64];
    private int start;
    private int written;

    private ElementScan(Call call, long ref, long cursor) {
        this.call = call;
        this.ref = ref;
        this.cursor = cursor;
    }

    /**
     * Parses the cursor in argument 2, looks up the key, parses the options and starts the reply. Returns null, with
     * the reply complete, on an error or if the key does not exist.
     */
    public static @Nullable ElementScan of(Call call, ValueType type) {
        if (!Scan.isCursor(call.args(), 2)) {
            call.reply().error(INVALID_CURSOR);
            return null;
        }
        ElementScan scan = new ElementScan(call, call.find(1), Scan.cursor(call.args(), 2));
        scan.start = call.reply().length();
        if (scan.ref == MISSING) {
            scan.end(0);
            return null;
        }
        return !call.replyIfWrongType(scan.ref, type) && scan.readsOptions(type) ? scan : null;
    }

    /** Parses the options from argument 3 on, or replies with Redis' error and returns false. */
    private boolean readsOptions(ValueType type) {
        Args args = call.args();
        for (int i = 3; i < args.count(); i++) {
            boolean more = i + 1 < args.count();
            if (more && args.is(i, "COUNT")) {
                count = Scan.count(call, ++i);
                if (count == 0) {
                    return false;
                }
            } else if (more && args.is(i, "MATCH")) {
                i++;
                patternAt = Glob.matchesEverything(args.array(), args.offset(i), args.length(i)) ? ANY : i;
            } else if (type == ValueType.HASH && args.is(i, "NOVALUES")
                    || type == ValueType.ZSET && args.is(i, "NOSCORES") && call.supports(Feature.REDIS_8)) {
                values = false;
            } else {
                call.reply().error(SYNTAX);
                return false;
            }
        }
        return true;
    }

    public long ref() {
        return ref;
    }

    public long cursor() {
        return cursor;
    }

    /** The minimum number of elements to visit. */
    public int count() {
        return count;
    }

    /** Returns whether the reply includes the values of a hash or the scores of a sorted set. */
    public boolean values() {
        return values;
    }

    public boolean matches(StringView name) {
        if (patternAt == ANY) {
            return true;
        }
        if (text.length < name.length()) {
            text = new byte[name.length() * 2];
        }
        int length = name.copy(text);
        Args args = call.args();
        int from = args.offset(patternAt);
        return Glob.matches(args.array(), from, from + args.length(patternAt), text, 0, length);
    }

    /** Records that {@code strings} strings were written. */
    public void wrote(int strings) {
        written += strings;
    }

    /** Completes the reply. */
    public void end(long next) {
        Scan.end(call.reply(), start, next, written);
    }
}
