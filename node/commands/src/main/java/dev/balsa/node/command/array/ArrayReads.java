package dev.balsa.node.command.array;

import static dev.balsa.node.command.call.ModuleRows.require;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.SlicedReply;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.node.type.array.ArrayReader;
import dev.balsa.node.type.array.LargeArray;
import dev.balsa.proto.resp.RespWriter;
import java.util.function.LongUnaryOperator;

/** The commands that return elements of an array by their indexes. Stateless. */
final class ArrayReads {
    private static final int POSITIONS_MAX = 1_000_000;

    /** Writes the {@code i}-th item of a reply. */
    private interface Items {
        void write(RespWriter reply, long i);
    }

    private ArrayReads() {}

    /** As in Redis, a number that does not fit a signed integer is a big number, which RESP2 sends as a string. */
    static void writeIndex(RespWriter reply, long index) {
        if (index < 0) {
            reply.bigNumber(Long.toUnsignedString(index));
        } else {
            reply.integer(index);
        }
    }

    /** Writes the reader's element with its index. */
    static void writePair(RespWriter reply, ArrayReader array) {
        reply.array(2);
        writeIndex(reply, array.index());
        writeValue(reply, array, true);
    }

    private static void writeValue(RespWriter reply, ArrayReader array, boolean exists) {
        StringView value = exists ? array.value() : null;
        if (value == null) {
            reply.nil();
        } else if (value.isNumber()) {
            reply.bulk(value.number());
        } else {
            reply.bulk(value.memory(), value.offset(), value.length());
        }
    }

    /** Replies with an array, which is sent in slices if the value is large. */
    private static void reply(Call call, ModuleKey key, long count, Items items) {
        long[] written = {0};
        SlicedReply.Slices slices = (reply, bytes) -> {
            for (int from = reply.length(); written[0] < count && reply.length() - from < bytes; ) {
                items.write(reply, written[0]++);
            }
            return written[0] < count;
        };
        call.reply().array(count);
        if (key.exists() && key.view().large() != null) {
            call.reply(key.ref(), slices);
        } else {
            boolean _ = slices.next(call.reply(), Integer.MAX_VALUE);
        }
    }

    private static void replyWithPositions(Call call, ModuleKey key, long count, LongUnaryOperator indexes) {
        ArrayReader array = ArrayArguments.reader(key);
        reply(call, key, count, (reply, i) -> writeValue(reply, array, array.find(indexes.applyAsLong(i))));
    }

    // ARCOUNT key
    static void count(Call call) {
        call.reply().integer(ArrayArguments.reader(ArrayArguments.key(call)).size());
    }

    // ARLEN key
    static void length(Call call) {
        writeIndex(call.reply(), ArrayArguments.reader(ArrayArguments.key(call)).length());
    }

    // ARNEXT key
    static void next(Call call) {
        long cursor = ArrayArguments.reader(ArrayArguments.key(call)).cursor();
        if (cursor == LargeArray.INDEX_MAX + 1) {
            call.reply().nil();
        } else {
            writeIndex(call.reply(), cursor);
        }
    }

    // ARGET key index
    static void get(Call call) {
        ArrayReader array = ArrayArguments.reader(ArrayArguments.key(call));
        writeValue(call.reply(), array, array.find(ArrayArguments.index(call, 2)));
    }

    // ARMGET key index [index ...]
    static void getMany(Call call) {
        ArrayReader array = ArrayArguments.reader(ArrayArguments.key(call));
        ArrayArguments.checkIndexes(call, 1);
        call.reply().array(call.args().count() - 2L);
        for (int i = 2; i < call.args().count(); i++) {
            writeValue(call.reply(), array, array.find(ArrayArguments.index(call, i)));
        }
    }

    // ARGETRANGE key start end
    static void getRange(Call call) {
        IndexRange range = IndexRange.of(call, 2);
        ModuleKey key = ArrayArguments.key(call);
        long step = range.descends() ? -1 : 1;
        long distance = step * (range.end() - range.start());
        require(distance >= 0 && distance < POSITIONS_MAX, "ERR range exceeds maximum of " + POSITIONS_MAX + " items");
        replyWithPositions(call, key, distance + 1, i -> range.start() + step * i);
    }

    // ARLASTITEMS key count [REV]
    static void lastItems(Call call) {
        long most = ModuleRows.integer(call, 2, "ERR invalid COUNT");
        if (most <= 0) {
            call.reply().array(0);
            return;
        }
        ModuleRows.requireArity(call, call.args().count() <= 4);
        boolean newestFirst = call.args().count() == 4;
        require(!newestFirst || call.args().is(3, "REV"), CommandError.SYNTAX);
        ModuleKey key = ArrayArguments.key(call);
        ArrayReader array = ArrayArguments.reader(key);
        long length = array.length();
        long newest = (array.cursor() == 0 ? length : array.cursor()) - 1;
        long count = Math.min(most, array.size());
        replyWithPositions(call, key, count, i -> {
            long age = newestFirst ? i : count - 1 - i;
            return newest - age + (Long.compareUnsigned(age, newest) > 0 ? length : 0);
        });
    }

    // ARSCAN key start end [LIMIT limit]
    static void scan(Call call) {
        IndexRange range = IndexRange.of(call, 2);
        boolean isLimited = call.args().count() == 6;
        ModuleRows.requireArity(call, isLimited || call.args().count() == 4);
        require(!isLimited || call.args().is(4, "LIMIT"), CommandError.SYNTAX);
        long limit = isLimited ? ArrayArguments.limit(call, 5) : Long.MAX_VALUE;
        ModuleKey key = ArrayArguments.key(call);
        ArrayReader array = ArrayArguments.reader(key);
        IndexRange counted = range.ascending();
        long count = 0;
        for (boolean more = counted.first(array); more && count < limit; more = counted.next(array)) {
            count++;
        }
        reply(call, key, count, (reply, i) -> {
            boolean _ = i == 0 ? range.first(array) : range.next(array);
            writePair(reply, array);
        });
    }
}
