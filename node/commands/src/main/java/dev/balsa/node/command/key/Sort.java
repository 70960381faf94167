package dev.balsa.node.command.key;

import static dev.balsa.node.command.call.CommandError.SYNTAX;
import static dev.balsa.node.engine.Keyspace.MISSING;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.RemoteKeyRules;
import dev.balsa.node.command.call.Strings;
import dev.balsa.node.engine.ContentSize;
import dev.balsa.node.engine.Lists;
import dev.balsa.node.engine.LongRows;
import dev.balsa.node.engine.MemoryAccount;
import dev.balsa.node.engine.SortedSets;
import dev.balsa.node.engine.WorkingMemory;
import dev.balsa.node.engine.value.Listpack;
import dev.balsa.node.engine.value.Score;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/*
 * SORT lists the addresses of the elements and their weights outside the heap, and sorts that table. Redis leaves
 * the order of equal elements unspecified. Here the sort is stable, so that all replicas store the same result, and
 * strings are compared bytewise regardless of the locale.
 */

/** One execution of SORT: parses the options, then sorts. Used once. */
final class Sort {
    // The columns of the table: a string, and a score or a second string.
    private static final int ELEMENT = 0;
    private static final int WEIGHT = 2;

    private static final long FREE_REFERRED_BYTES = 256 << 20;

    private final Call call;
    private final StringView view;
    private boolean descending;
    private boolean alpha;
    private long referredBytes;
    private boolean unsorted;
    private long offset;
    private long count = -1;
    private @Nullable SortPattern by;
    private final List<SortPattern> gets = new ArrayList<>();
    private int storeAt;

    private Sort(Call call) {
        this.call = call;
        view = new StringView(call.db().segment());
    }

    static void run(Call call, boolean stores) {
        Sort sort = new Sort(call);
        if (sort.parses(stores)) {
            call.withWorkingMemory(sort::run);
        }
    }

    private boolean parses(boolean stores) {
        Args args = call.args();
        for (int i = 2; i < args.count(); i++) {
            int behind = args.count() - i - 1;
            if (args.is(i, "ASC")) {
                descending = false;
            } else if (args.is(i, "DESC")) {
                descending = true;
            } else if (args.is(i, "ALPHA")) {
                alpha = true;
            } else if (args.is(i, "LIMIT") && behind >= 2) {
                if (!call.readsStartAndStop(i + 1)) {
                    return false;
                }
                offset = call.start();
                count = call.number();
                i += 2;
            } else if (args.is(i, "STORE") && behind >= 1 && stores) {
                storeAt = ++i;
            } else if (args.is(i, "BY") && behind >= 1) {
                by = new SortPattern(args.copy(++i));
                // As in Redis, a single BY pattern without an asterisk disables sorting.
                unsorted |= !by.hasStar();
            } else if (args.is(i, "GET") && behind >= 1) {
                gets.add(new SortPattern(args.copy(++i)));
            } else {
                call.reply().error(SYNTAX);
                return false;
            }
        }
        return true;
    }

    private void run(WorkingMemory memory) {
        long ref = call.find(1);
        LongRows rows = ref == MISSING
                ? table(memory, 0)
                : switch (call.db().type(ref)) {
                    case LIST -> ofList(memory, ref);
                    case SET -> ofSet(memory, ref);
                    case ZSET -> ofSortedSet(memory, ref);
                    default -> null;
                };
        if (rows == null) {
            call.reply().error(CommandError.WRONG_TYPE);
            return;
        }
        if (call.state().transactions().remoteKeys().areHere()
                && (leadsAway(rows, by) || gets.stream().anyMatch(get -> leadsAway(rows, get)))) {
            call.reply()
                    .error("TRYAGAIN a pattern of SORT leads to a key of another group that was not known before:"
                            + " give the pattern the hash tag of the sorted key");
            return;
        }
        if (!unsorted && !sort(rows)) {
            call.reply().error(CommandError.SORT_SCORES);
            return;
        }
        int size = rows.size();
        int from = (int) Math.min(Math.max(offset, 0), size);
        int to = count < 0 ? size : (int) Math.min(size, from + Math.min(count, size));
        if (storeAt > 0) {
            if (by != null && alpha && !unsorted) {
                // Redis orders elements of equal weight differently.
                call.rewrite().result(storeAt);
            }
            store(memory, rows, from, to);
        } else {
            reply(rows, from, to);
        }
    }

    /** Returns whether a pattern refers to a key that is not part of the cross-group transaction. */
    private boolean leadsAway(LongRows rows, @Nullable SortPattern pattern) {
        for (int i = 0; pattern != null && pattern.hasStar() && i < rows.size(); i++) {
            byte[] key = pattern.key(rows.getString(i, ELEMENT, view).copy());
            if (!RemoteKeyRules.isHere(call.state(), call.context(), key, 0, key.length)) {
                return true;
            }
        }
        return false;
    }

    // -- elements -------------------------------------------------------------------------------------------------

    private LongRows table(WorkingMemory memory, long size) {
        return new LongRows(memory, WEIGHT + (!alpha ? 1 : by == null ? 0 : 2), size);
    }

    /** Charges strings to which the rows refer. They may have to be read from the disk tier, on any replica. */
    private void refersTo(long bytes) {
        referredBytes += bytes;
        call.keyspace().account().charge(Math.clamp(referredBytes - FREE_REFERRED_BYTES, 0, bytes));
    }

    private LongRows ofList(WorkingMemory memory, long ref) {
        refersTo(ContentSize.of(call.db(), ref));
        call.keyspace().space().coldParts().pin();
        Lists list = call.list(1, ref);
        long size = list.size();
        LongRows rows = table(memory, size);
        boolean backward = unsorted && descending;
        long p = list.seek(backward ? size - 1 : 0);
        for (long i = 0; i < size && p != Listpack.NONE; i++) {
            rows.setString(rows.add(), ELEMENT, view.entry(p));
            p = backward ? list.previous(p) : list.next(p);
        }
        return rows;
    }

    /**
     * A set has no defined order. As in Redis, it is sorted bytewise if no order is requested and the result is stored
     * or returned to a script.
     */
    private LongRows ofSet(WorkingMemory memory, long ref) {
        boolean inScript = call.context().inScript() && call.supports(Feature.REDIS_7_2);
        if (unsorted && (storeAt > 0 || inScript)) {
            unsorted = false;
            alpha = true;
            by = null;
        }
        LongRows rows = table(memory, call.db().sets().size(ref));
        call.db().sets().forEach(ref, member -> rows.setString(rows.add(), ELEMENT, member));
        return rows;
    }

    private LongRows ofSortedSet(WorkingMemory memory, long ref) {
        SortedSets set = call.sortedSets();
        set.open(call.db(), ref);
        int size = set.size();
        LongRows rows = table(memory, size);
        boolean reverse = unsorted && descending;
        set.seek(reverse ? size - 1 : 0);
        for (int i = 0; i < size; i++) {
            rows.setString(rows.add(), ELEMENT, set.member());
            set.step(reverse);
        }
        return rows;
    }

    /** Returns the value of a pattern for a row, or the element itself without a pattern. */
    private @Nullable StringView value(LongRows rows, int row, @Nullable SortPattern pattern) {
        StringView element = rows.getString(row, ELEMENT, view);
        return pattern == null ? element : pattern.value(call.db(), element, false);
    }

    // -- order ----------------------------------------------------------------------------------------------------

    /** Returns false if a numeric sort finds an invalid number. */
    private boolean sort(LongRows rows) {
        if (alpha && by != null) {
            readTexts(rows, by);
        } else if (!alpha && !readScores(rows)) {
            return false;
        }
        int text = alpha && by != null ? WEIGHT : ELEMENT;
        int sign = descending ? -1 : 1;
        rows.sort((a, b) -> {
            int byScore = alpha ? 0 : rows.compareDoubles(a, b, WEIGHT);
            return sign * (byScore != 0 ? byScore : rows.compareStrings(a, b, text));
        });
        return true;
    }

    private void readTexts(LongRows rows, SortPattern pattern) {
        for (int i = 0; i < rows.size(); i++) {
            StringView weight = pattern.value(call.db(), rows.getString(i, ELEMENT, view), true);
            refersTo(weight == null ? 0 : weight.length());
            rows.setString(i, WEIGHT, weight == null ? view.bytes(0, -1) : weight);
        }
    }

    /** Sets the score of each element from the element or its weight; returns false if one is not a number. */
    private boolean readScores(LongRows rows) {
        for (int i = 0; i < rows.size(); i++) {
            StringView weight = value(rows, i, by);
            double score = weight == null ? 0 : score(weight);
            if (Double.isNaN(score)) {
                return false;
            }
            rows.setDouble(i, WEIGHT, score);
        }
        return true;
    }

    private double score(StringView weight) {
        call.keyspace().account().requireHeap(weight.length());
        byte[] text = weight.copy();
        if (text.length == 0 || text[0] == 0) {
            // Redis 8 refuses to sort an empty string as a number.
            if (storeAt > 0) {
                call.rewrite().result(storeAt);
            } else if (call.supports(Feature.EXACT_EFFECTS)) {
                call.rewrite().replaceCommand();
            }
        }
        return number(text, 0, text.length);
    }

    /** Parses the text up to a zero byte as C's strtod does. Returns NaN if characters remain, 0 if it is empty. */
    private static double number(byte[] text, int offset, int length) {
        int end = offset;
        while (end < offset + length && text[end] != 0) {
            end++;
        }
        int from = offset;
        while (from < end && (text[from] == ' ' || (text[from] >= '\t' && text[from] <= '\r'))) {
            from++;
        }
        return end == offset ? 0 : Score.parse(text, from, end - from);
    }

    // -- output ---------------------------------------------------------------------------------------------------

    private long outputs(int from, int to) {
        return (long) (to - from) * Math.max(1, gets.size());
    }

    private void forEachOutput(LongRows rows, int from, int to, Consumer<@Nullable StringView> visitor) {
        for (int i = from; i < to; i++) {
            if (gets.isEmpty()) {
                visitor.accept(value(rows, i, null));
            }
            for (SortPattern get : gets) {
                visitor.accept(value(rows, i, get));
            }
        }
    }

    private void reply(LongRows rows, int from, int to) {
        RespWriter reply = call.reply();
        reply.array(outputs(from, to));
        forEachOutput(rows, from, to, value -> {
            if (value == null) {
                reply.nil();
            } else {
                Strings.reply(reply, value);
            }
        });
    }

    /** Copies the values first, because the destination may hold some of them. */
    private void store(WorkingMemory memory, LongRows rows, int from, int to) {
        LongRows copies = new LongRows(memory, 2, outputs(from, to));
        MemoryAccount account = call.keyspace().account();
        forEachOutput(rows, from, to, value -> {
            int length = value == null ? 0 : value.length();
            account.requireHeap(length);
            account.charge((long) Integer.BYTES + length);
            copies.setString(copies.add(), ELEMENT, view.bytes(value == null ? 0 : memory.copy(value), length));
        });
        call.remove(storeAt);
        Lists list = call.list(storeAt, MISSING);
        for (int i = 0; i < copies.size(); i++) {
            byte[] value = copies.getString(i, ELEMENT, view).copy();
            list.willAdd(value.length, 1);
            list.push(false, value, 0, value.length);
        }
        call.reply().integer(copies.size());
    }
}
