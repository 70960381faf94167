package dev.balsa.node.command.array;

import static dev.balsa.node.command.call.ModuleRows.require;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.LongDouble;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.node.type.array.ArrayReader;
import dev.balsa.proto.resp.Args;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.function.LongBinaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** AROP. Elements that are not numbers are skipped. One instance serves one call. */
final class ArrayAggregate {
    private enum Operation {
        SUM,
        MIN,
        MAX,
        AND,
        OR,
        XOR,
        MATCH,
        USED
    }

    private final Call call;
    private final IndexRange range;
    private final ArrayReader array;

    private ArrayAggregate(Call call, IndexRange range) {
        this.call = call;
        this.range = range;
        array = ArrayArguments.reader(ArrayArguments.key(call));
    }

    // AROP key start end SUM | MIN | MAX | AND | OR | XOR | MATCH value | USED
    static void run(Call call) {
        Args args = call.args();
        IndexRange range = IndexRange.of(call, 2);
        Operation operation = Arrays.stream(Operation.values())
                .filter(known -> args.is(4, known.name()))
                .findFirst()
                .orElseThrow(() -> new ModuleException("ERR unknown operation"));
        require(operation != Operation.MATCH || args.count() == 6, "ERR MATCH requires a value argument");
        ModuleRows.requireArity(call, operation == Operation.MATCH || args.count() == 5);
        ArrayAggregate aggregate = new ArrayAggregate(call, range);
        switch (operation) {
            case SUM -> aggregate.arithmetic(operation, Long::sum);
            case MIN -> aggregate.arithmetic(operation, Math::min);
            case MAX -> aggregate.arithmetic(operation, Math::max);
            case AND -> aggregate.bitwise((a, b) -> a & b);
            case OR -> aggregate.bitwise((a, b) -> a | b);
            case XOR -> aggregate.bitwise((a, b) -> a ^ b);
            case MATCH -> aggregate.count(equalTo(args.copy(5)));
            case USED -> aggregate.count(_ -> true);
        }
    }

    private static Predicate<StringView> equalTo(byte[] wanted) {
        return value -> value.length() == wanted.length && Arrays.equals(value.copy(), wanted);
    }

    private void count(Predicate<StringView> matches) {
        long count = 0;
        for (boolean more = range.first(array); more; more = range.next(array)) {
            count += matches.test(array.value()) ? 1 : 0;
        }
        call.reply().integer(count);
    }

    private static @Nullable LongDouble number(StringView value) {
        if (value.isNumber()) {
            return LongDouble.of(value.number());
        }
        return value.length() > LongDouble.TEXT_MAX ? null : LongDouble.parse(value.copy(), 0, value.length());
    }

    /** Fractions are cut off, and numbers beyond 64 bits are skipped. */
    private void bitwise(LongBinaryOperator operator) {
        boolean found = false;
        long result = 0;
        for (boolean more = range.first(array); more; more = range.next(array)) {
            StringView value = array.value();
            BigInteger whole = value.isNumber() ? BigInteger.valueOf(value.number()) : truncated(number(value));
            if (whole != null && whole.bitLength() < Long.SIZE) {
                result = found ? operator.applyAsLong(result, whole.longValue()) : whole.longValue();
                found = true;
            }
        }
        if (found) {
            call.reply().integer(result);
        } else {
            call.reply().nil();
        }
    }

    private static @Nullable BigInteger truncated(@Nullable LongDouble number) {
        return number == null || number.isInfinite() ? null : number.exact().toBigInteger();
    }

    private void arithmetic(Operation operation, LongBinaryOperator ofIntegers) {
        // Extended precision is slow, and is not needed while two integers cannot overflow.
        boolean more = range.first(array);
        boolean found = false;
        long whole = 0;
        for (;
                more && array.value().isNumber() && isSmall(array.value().number()) && isSmall(whole);
                more = range.next(array)) {
            long number = array.value().number();
            whole = found ? ofIntegers.applyAsLong(whole, number) : number;
            found = true;
        }
        LongDouble result = found ? LongDouble.of(whole) : null;
        for (; more; more = range.next(array)) {
            LongDouble number = number(array.value());
            if (number == null || result == null) {
                result = result == null ? number : result;
            } else if (operation != Operation.SUM) {
                result = (number.compare(result) < 0) == (operation == Operation.MIN) ? number : result;
            } else if (number.isInfinite() && result.isInfinite() && number.signum() != result.signum()) {
                call.reply().bulk("nan");
                return;
            } else {
                result = result.plus(number);
            }
        }
        if (result == null) {
            call.reply().nil();
        } else {
            call.reply().bulk(result.significantText());
        }
    }

    private static boolean isSmall(long number) {
        return number >> (Long.SIZE - 2) == number >> (Long.SIZE - 1);
    }
}
