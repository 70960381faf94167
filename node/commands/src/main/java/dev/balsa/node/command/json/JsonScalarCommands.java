package dev.balsa.node.command.json;

import static dev.balsa.node.command.call.ModuleRows.require;
import static dev.balsa.node.command.json.JsonCall.read;
import static dev.balsa.node.command.json.JsonCall.write;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.type.json.JsonValue;
import dev.balsa.node.type.jsonpath.JsonPath;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;

/** The commands for the numbers, strings and booleans in JSON documents. The methods are in the order of the table. */
public final class JsonScalarCommands {
    private static final String COST = "O(1) for each match";

    public static final List<Command> TABLE = Row.table(
            write("json.numincrby", 4, call -> calculate(call, Math::addExact, Double::sum))
                    .syntax("key path value:double")
                    .doc("1.0.0", COST, "Adds to the numbers at a path."),
            write("json.nummultby", 4, call -> calculate(call, Math::multiplyExact, (a, b) -> a * b))
                    .syntax("key path value:double")
                    .doc("1.0.0", COST, "Multiplies the numbers at a path."),
            write("json.numpowby", 4, call -> calculate(call, JsonScalarCommands::power, StrictMath::pow))
                    .syntax("key path value:double")
                    .doc("2.0.0", COST, "Raises the numbers at a path to a power."),
            write("json.strappend", -3, JsonScalarCommands::strAppend, DENYOOM)
                    .syntax("key [path] json")
                    .doc("1.0.0", COST, "Appends to the strings at a path."),
            read("json.strlen", -2, JsonScalarCommands::strLen)
                    .syntax("key [path]")
                    .doc("1.0.0", COST, "Replies with the number of bytes of the strings at a path."),
            write("json.toggle", 3, JsonScalarCommands::toggle)
                    .syntax("key path")
                    .doc("2.0.0", COST, "Negates the booleans at a path."));

    private static final String NOT_A_NUMBER = "ERR result is not a number";

    private JsonScalarCommands() {}

    // JSON.NUMINCRBY key path number; JSON.NUMMULTBY and JSON.NUMPOWBY likewise
    private static void calculate(Call call, LongBinaryOperator exact, DoubleBinaryOperator inexact) {
        JsonPath path = JsonCall.path(call, 2);
        JsonValue operand = JsonCall.value(call, 3);
        require(operand.isNumeric(), "ERR bad input number");
        List<JsonValue> results = new ArrayList<>();
        for (JsonValue result : JsonCall.<JsonValue>change(call, path, JsonValue.Type.NUMBER, node -> {
            JsonValue number = calculate(node.value(), operand, exact, inexact);
            node.change().replace(number);
            return number;
        })) {
            results.add(result == null ? JsonValue.NULL : result);
        }
        if (call.reply().protocol() == 3) {
            call.reply().array(results.size());
            results.forEach(result -> JsonReadCommands.resp(result, call.reply()));
        } else {
            JsonCall.replyText(call, printer -> JsonCall.print(results, path.isLegacy(), printer));
        }
    }

    /** The result is an integer if both operands are. */
    private static JsonValue calculate(
            JsonValue a, JsonValue b, LongBinaryOperator exact, DoubleBinaryOperator inexact) {
        if (a.isLong() && b.isLong()) {
            try {
                return JsonValue.of(exact.applyAsLong(a.longValue(), b.longValue()));
            } catch (ArithmeticException e) {
                throw new ModuleException("ERR numeric overflow");
            }
        }
        double result = inexact.applyAsDouble(a.doubleValue(), b.doubleValue());
        require(Double.isFinite(result), NOT_A_NUMBER);
        return JsonValue.of(result);
    }

    private static long power(long base, long exponent) {
        require(exponent >= 0, "ERR an integer cannot have a negative exponent: write the exponent as a double");
        return Math.powExact(base, Math.toIntExact(exponent));
    }

    // JSON.STRAPPEND key [path] json
    private static void strAppend(Call call) {
        int count = call.args().count();
        ModuleRows.requireArity(call, count <= 4);
        JsonPath path = count == 4 ? JsonCall.path(call, 2) : JsonPath.LEGACY_ROOT;
        JsonValue suffix = JsonCall.value(call, count - 1);
        require(suffix.type() == JsonValue.Type.STRING, "ERR the value is not a JSON string: put it in double quotes");
        JsonCall.changeAndReply(call, path, JsonValue.Type.STRING, node -> {
            node.change().appendString(suffix);
            return JsonCall.Result.of((long) node.value().size() + suffix.size());
        });
    }

    // JSON.STRLEN key [path]
    private static void strLen(Call call) {
        JsonCall.inspect(
                call,
                JsonCall.lastPath(call, 2),
                JsonValue.Type.STRING,
                true,
                string -> JsonCall.Result.of(string.size()));
    }

    // JSON.TOGGLE key path
    private static void toggle(Call call) {
        JsonPath path = JsonCall.path(call, 2);
        JsonCall.changeAndReply(call, path, JsonValue.Type.BOOLEAN, node -> {
            boolean now = !node.value().isTrue();
            node.change().replace(now ? JsonValue.TRUE : JsonValue.FALSE);
            return path.isLegacy() ? reply -> reply.bulk(String.valueOf(now)) : JsonCall.Result.of(now ? 1 : 0);
        });
    }
}
