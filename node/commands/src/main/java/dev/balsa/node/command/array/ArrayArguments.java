package dev.balsa.node.command.array;

import static dev.balsa.node.command.call.ModuleRows.require;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.type.array.ArrayReader;
import dev.balsa.node.type.array.ArrayType;
import dev.balsa.node.type.array.LargeArray;
import dev.balsa.proto.resp.Args;

/** Parses the arguments that the commands of arrays share, and refuses invalid ones by throwing. Stateless. */
final class ArrayArguments {
    private static final ModuleType TYPE = ModuleTypes.of(ArrayType.class);
    private static final String INVALID_INDEX = "ERR invalid array index";

    private ArrayArguments() {}

    static ModuleKey key(Call call) {
        return ModuleRows.key(call, 1, TYPE);
    }

    static ArrayReader reader(ModuleKey key) {
        return new ArrayReader(key.exists() ? key.view() : null);
    }

    static long index(Call call, int i) {
        long index = unsigned(call, i);
        require(index != LargeArray.INDEX_MAX + 1, INVALID_INDEX);
        return index;
    }

    /** Checks every {@code step}-th argument from the third on, so that a command fails before it changes anything. */
    static void checkIndexes(Call call, int step) {
        for (int i = 2; i < call.args().count(); i += step) {
            long _ = index(call, i);
        }
    }

    /** Like C's strtoull, this allows leading white space, a sign and zeros. */
    static long unsigned(Call call, int i) {
        Args args = call.args();
        byte[] text = args.array();
        int at = args.offset(i);
        int end = at + args.length(i);
        while (at < end && (text[at] == ' ' || text[at] >= '\t' && text[at] <= '\r')) {
            at++;
        }
        boolean isNegative = at < end && text[at] == '-';
        at += isNegative || at < end && text[at] == '+' ? 1 : 0;
        require(at < end, INVALID_INDEX);
        long value = 0;
        for (; at < end; at++) {
            int digit = text[at] - '0';
            long next = value * 10 + digit;
            boolean fits = Math.unsignedMultiplyHigh(value, 10) == 0 && Long.compareUnsigned(next, digit) >= 0;
            require(digit >= 0 && digit <= 9 && fits, INVALID_INDEX);
            value = next;
        }
        require(!isNegative || value == 0, INVALID_INDEX);
        return value;
    }

    static long limit(Call call, int i) {
        long limit = ModuleRows.integer(call, i, CommandError.NOT_AN_INTEGER);
        require(limit > 0, "ERR LIMIT must be positive");
        return limit;
    }
}
