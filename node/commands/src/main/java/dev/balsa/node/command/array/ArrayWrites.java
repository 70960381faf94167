package dev.balsa.node.command.array;

import static dev.balsa.node.command.call.ModuleRows.require;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.type.array.ArrayReader;
import dev.balsa.node.type.array.LargeArray;
import dev.balsa.proto.resp.Args;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;

/** The commands that change an array. Stateless. */
final class ArrayWrites {
    private ArrayWrites() {}

    /** Applies a change that cannot be refused, and returns its result. An array without elements is deleted. */
    private static long change(ModuleKey key, ToLongFunction<LargeArray> change) {
        boolean inPlace = key.exists() && key.view().large() != null;
        LargeArray array = inPlace
                ? (LargeArray) key.forWrite()
                : key.exists() ? LargeArray.unpack(key.view(), key.space()) : new LargeArray(key.type(), key.space());
        long result = change.applyAsLong(array);
        if (array.size() == 0) {
            if (!inPlace) {
                array.discard();
            }
            key.remove();
        } else if (!inPlace) {
            key.put(array);
        }
        return result;
    }

    /** Returns 1 if the position was empty, and otherwise 0. */
    private static int put(LargeArray array, long index, Args args, int i) {
        return array.set(index, args.array(), args.offset(i), args.length(i)) ? 1 : 0;
    }

    private static boolean fit(long first, int count) {
        return Long.compareUnsigned(first, LargeArray.INDEX_MAX - (count - 1)) <= 0;
    }

    private static long putAll(LargeArray array, long first, Args args, int from) {
        long filled = 0;
        for (int i = from; i < args.count(); i++) {
            filled += put(array, first + (i - from), args, i);
        }
        return filled;
    }

    // ARSET key index value [value ...]
    static void set(Call call) {
        long first = ArrayArguments.index(call, 2);
        require(fit(first, call.args().count() - 3), "ERR array index overflow");
        call.reply().integer(change(ArrayArguments.key(call), array -> putAll(array, first, call.args(), 3)));
    }

    // ARMSET key index value [index value ...]
    static void setMany(Call call) {
        ModuleRows.requireArity(call, call.args().count() % 2 == 0);
        ArrayArguments.checkIndexes(call, 2);
        call.reply().integer(change(ArrayArguments.key(call), array -> {
            long filled = 0;
            for (int i = 2; i < call.args().count(); i += 2) {
                filled += put(array, ArrayArguments.index(call, i), call.args(), i + 1);
            }
            return filled;
        }));
    }

    // ARDEL key index [index ...]
    static void delete(Call call) {
        delete(call, 1, i -> new IndexRange(ArrayArguments.index(call, i), ArrayArguments.index(call, i)));
    }

    // ARDELRANGE key start end [start end ...]
    static void deleteRanges(Call call) {
        ModuleRows.requireArity(call, call.args().count() % 2 == 0);
        delete(call, 2, i -> IndexRange.of(call, i).ascending());
    }

    private static void delete(Call call, int step, IntFunction<IndexRange> ranges) {
        ArrayArguments.checkIndexes(call, 1);
        ModuleKey key = ArrayArguments.key(call);
        ArrayReader before = ArrayArguments.reader(key);
        for (int first = 2; first < call.args().count(); first += step) {
            if (ranges.apply(first).first(before)) {
                call.reply().integer(change(key, array -> {
                    long removed = 0;
                    for (int i = 2; i < call.args().count(); i += step) {
                        IndexRange range = ranges.apply(i);
                        removed += array.remove(range.start(), range.end());
                    }
                    return removed;
                }));
                return;
            }
        }
        call.reply().integer(0);
    }

    // ARSEEK key index
    static void seek(Call call) {
        long cursor = ArrayArguments.unsigned(call, 2);
        ModuleKey key = ArrayArguments.key(call);
        call.reply()
                .integer(
                        !key.exists()
                                ? 0
                                : change(key, array -> {
                                    array.cursor(cursor);
                                    return 1;
                                }));
    }

    // ARINSERT key value [value ...]
    static void insert(Call call) {
        ModuleKey key = ArrayArguments.key(call);
        long first = ArrayArguments.reader(key).cursor();
        int count = call.args().count() - 2;
        require(fit(first, count), "ERR insert index overflow");
        ArrayReads.writeIndex(call.reply(), change(key, array -> {
            long _ = putAll(array, first, call.args(), 2);
            array.cursor(first + count);
            return first + count - 1;
        }));
    }

    // ARRING key size value [value ...]
    static void ring(Call call) {
        long size = ModuleRows.integer(call, 2, "ERR invalid size");
        require(size > 0, "ERR size must be positive");
        ModuleKey key = ArrayArguments.key(call);
        ArrayReader old = ArrayArguments.reader(key);
        long length = old.length();
        boolean hasWrapped = old.cursor() != 0 && Long.compareUnsigned(old.cursor(), length) < 0;
        LargeArray resized =
                Long.compareUnsigned(length, size) > 0 || hasWrapped && size != length ? newest(key, size) : null;
        ToLongFunction<LargeArray> insert = array -> {
            for (int i = 3; i < call.args().count(); i++) {
                long index = Long.remainderUnsigned(array.cursor(), size);
                int _ = put(array, index, call.args(), i);
                array.cursor(index + 1);
            }
            return array.cursor() - 1;
        };
        call.reply().integer(resized == null ? change(key, insert) : insert.applyAsLong(resized));
        if (resized != null) {
            key.put(resized);
        }
    }

    /** Returns a new array with the run of elements that ends at the cursor, from the oldest to the newest. */
    private static LargeArray newest(ModuleKey key, long most) {
        ArrayReader old = ArrayArguments.reader(key);
        long length = old.length();
        long last = Long.remainderUnsigned((old.cursor() == 0 ? length : old.cursor()) - 1, length);
        long first = last;
        long count = 0;
        long bytes = 0;
        for (long at = last; count < Math.min(most, old.size()) && old.find(at); at = (at == 0 ? length : at) - 1) {
            first = at;
            count++;
            bytes += Integer.BYTES + old.value().length();
        }
        key.account().charge(bytes);
        LargeArray resized = new LargeArray(key.type(), key.space());
        for (long i = 0; i < count && (i == 0 ? old.find(first) : old.next() || old.ceiling(0)); i++) {
            resized.set(i, old.value());
        }
        resized.cursor(count);
        return resized;
    }
}
