package dev.balsa.node.command.call;

import static dev.balsa.node.command.call.CommandError.INVALID_CURSOR;
import static dev.balsa.node.command.call.CommandError.SYNTAX;

import dev.balsa.node.engine.Database;
import dev.balsa.proto.command.Glob;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.lang.foreign.MemorySegment;
import java.util.Locale;

/** Implements KEYS, SCAN and CLUSTERSCAN, which reply with matching keys. One instance serves one call. */
public final class Scan implements Database.KeyVisitor {
    private static final int DEFAULT_COUNT = 10;
    private static final int KEYS_STEP = 1024;
    private static final int ANY = -1;

    private final Call call;
    private final Database db;
    private int patternAt = ANY;
    private int typeAt = ANY;
    private int count = DEFAULT_COUNT;
    private byte[] key = new byte[64];
    private int replied;
    private int visited;
    private int slot = ANY;

    private Scan(Call call) {
        this.call = call;
        this.db = call.db();
    }

    // KEYS pattern
    public static void keys(Call call) {
        Scan scan = new Scan(call);
        scan.match(1);
        int mark = call.reply().arrayLater();
        long cursor = 0;
        do {
            cursor = scan.db.scan(cursor, KEYS_STEP, scan);
        } while (cursor != 0);
        call.reply().arrayLength(mark, scan.replied);
    }

    // SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]
    public static void scan(Call call) {
        Args args = call.args();
        if (!isCursor(args, 1)) {
            call.reply().error(INVALID_CURSOR);
            return;
        }
        Scan scan = new Scan(call);
        if (!scan.readsOptions(false)) {
            return;
        }
        int start = call.reply().length();
        long next = scan.db.scan(cursor(args, 1), scan.count, scan);
        end(call.reply(), start, next, scan.replied);
    }

    // CLUSTERSCAN cursor [MATCH pattern] [COUNT count] [TYPE type] [SLOT slot]
    public static void clusterScan(Call call) {
        Scan scan = new Scan(call);
        if (!scan.readsOptions(true)) {
            return;
        }
        SlotCursor from = SlotCursor.of(call.args(), 1);
        int start = call.reply().length();
        if (call.args().is(1, "0")) {
            // This cursor can reach any group.
            end(call.reply(), start, new SlotCursor(Math.max(0, scan.slot), 0).text(), 0);
        } else if (from == null) {
            call.reply().error("ERR Invalid cursor");
        } else if (scan.slot != ANY && scan.slot != from.slot()) {
            call.reply().error("ERR Cursor slot mismatch with SLOT argument");
        } else {
            String next = scan.slotsFrom(from);
            end(call.reply(), start, next, scan.replied);
        }
    }

    /** Visits slots until it has seen enough keys, or reaches another group. Returns the next cursor. */
    private String slotsFrom(SlotCursor from) {
        int last = slot == ANY ? Slots.COUNT - 1 : slot;
        int at = from.slot();
        long position = from.position();
        do {
            position = db.readSlot(at, position, count - visited, this);
            if (position < 0) {
                at++;
                position = 0;
            }
        } while (at <= last
                && visited < count
                && position == 0
                && call.context().owns(at));
        return at > last ? "0" : new SlotCursor(at, position).text();
    }

    /**
     * Completes a reply whose {@code count} strings were written from {@code start} on. The strings are moved, because
     * the new cursor precedes them.
     */
    static void end(RespWriter reply, int start, long next, int count) {
        end(reply, start, Long.toUnsignedString(next), count);
    }

    private static void end(RespWriter reply, int start, String next, int count) {
        RespWriter head = new RespWriter(64);
        head.array(2);
        head.bulk(next);
        head.array(count);
        reply.insert(start, head.copy());
    }

    @Override
    public void visit(long ref) {
        visited++;
        if (typeAt != ANY && !call.args().is(typeAt, db.typeName(ref).toUpperCase(Locale.ROOT))) {
            return;
        }
        MemorySegment segment = db.segment();
        int length = db.keyLength(ref);
        if (patternAt != ANY) {
            if (key.length < length) {
                key = new byte[length * 2];
            }
            db.copyKey(ref, key);
            Args args = call.args();
            int from = args.offset(patternAt);
            if (!Glob.matches(args.array(), from, from + args.length(patternAt), key, 0, length)) {
                return;
            }
        }
        call.reply().bulk(segment, db.keyOffset(ref), length);
        replied++;
    }

    private void match(int i) {
        Args args = call.args();
        patternAt = Glob.matchesEverything(args.array(), args.offset(i), args.length(i)) ? ANY : i;
    }

    private boolean readsOptions(boolean withSlot) {
        Args args = call.args();
        for (int i = 2; i < args.count(); i += 2) {
            boolean more = i + 1 < args.count();
            if (more && args.is(i, "COUNT")) {
                count = count(call, i + 1);
                if (count == 0) {
                    return false;
                }
            } else if (more && args.is(i, "MATCH")) {
                match(i + 1);
            } else if (more && args.is(i, "TYPE")) {
                typeAt = i + 1;
            } else if (more && withSlot && args.is(i, "SLOT")) {
                if (!call.readsRange(i + 1, 0, Slots.COUNT - 1, "ERR Invalid or out of range slot")) {
                    return false;
                }
                slot = (int) call.number();
            } else {
                call.reply().error(SYNTAX);
                return false;
            }
        }
        return true;
    }

    /** Parses argument {@code i} as the minimum number of elements to visit. Returns 0 after Redis' error. */
    static int count(Call call, int i) {
        return call.readsWithin(i, 1, Long.MAX_VALUE, SYNTAX) ? (int) Math.min(call.number(), Integer.MAX_VALUE) : 0;
    }

    /**
     * Returns whether the argument is an unsigned 64-bit number as C's strtoul parses it: a sign is allowed, and so is
     * the empty string.
     */
    static boolean isCursor(Args args, int i) {
        int from = digitsAt(args, i);
        int end = digitsEnd(args, i);
        if (from == end) {
            return end == args.offset(i);
        }
        long value = 0;
        for (int at = from; at < end; at++) {
            int digit = args.array()[at] - '0';
            if (digit < 0 || digit > 9 || Long.compareUnsigned(value, Long.divideUnsigned(-1L - digit, 10)) > 0) {
                return false;
            }
            value = value * 10 + digit;
        }
        return true;
    }

    /** Returns the value of an argument accepted by {@link #isCursor}. */
    static long cursor(Args args, int i) {
        long value = 0;
        for (int at = digitsAt(args, i); at < digitsEnd(args, i); at++) {
            value = value * 10 + (args.array()[at] - '0');
        }
        return args.length(i) > 0 && args.array()[args.offset(i)] == '-' ? -value : value;
    }

    private static int digitsAt(Args args, int i) {
        int offset = args.offset(i);
        boolean signed = args.length(i) > 0 && (args.array()[offset] == '-' || args.array()[offset] == '+');
        return signed ? offset + 1 : offset;
    }

    /** Redis parses a cursor as a C string, so a zero byte ends it. */
    private static int digitsEnd(Args args, int i) {
        int end = args.offset(i) + args.length(i);
        for (int at = args.offset(i); at < end; at++) {
            if (args.array()[at] == 0) {
                return at;
            }
        }
        return end;
    }
}
