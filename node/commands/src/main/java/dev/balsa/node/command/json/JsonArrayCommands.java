package dev.balsa.node.command.json;

import static dev.balsa.node.command.call.CommandError.NOT_AN_INTEGER;
import static dev.balsa.node.command.call.ModuleRows.integer;
import static dev.balsa.node.command.call.ModuleRows.require;
import static dev.balsa.node.command.call.ModuleRows.requireArity;
import static dev.balsa.node.command.json.JsonCall.read;
import static dev.balsa.node.command.json.JsonCall.write;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.type.json.Entries;
import dev.balsa.node.type.json.JsonValue;
import dev.balsa.node.type.json.Node;
import dev.balsa.node.type.jsonpath.JsonPath;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.List;

/** The commands for the arrays in JSON documents. The methods are in the order of the table. */
public final class JsonArrayCommands {
    private static final String COST = "O(log N) for each match, N = elements";

    public static final List<Command> TABLE = Row.table(
            write("json.arrappend", -4, JsonArrayCommands::append, DENYOOM)
                    .syntax("key path json...")
                    .doc("1.0.0", COST, "Appends values to the arrays at a path."),
            read("json.arrindex", -4, JsonArrayCommands::index)
                    .syntax("key path json [range=(start:integer [stop:integer])]")
                    .doc("1.0.0", "O(N), N = elements", "Finds a value in the arrays at a path."),
            write("json.arrinsert", -5, JsonArrayCommands::insert, DENYOOM)
                    .syntax("key path index:integer json...")
                    .doc("1.0.0", COST, "Inserts values into the arrays at a path."),
            read("json.arrlen", -2, JsonArrayCommands::length)
                    .syntax("key [path]")
                    .doc("1.0.0", "O(1) for each match", "Replies with the lengths of the arrays at a path."),
            write("json.arrpop", -2, JsonArrayCommands::pop)
                    .syntax("key [location=(path [index:integer])]")
                    .doc("1.0.0", COST, "Removes an element from the arrays at a path, and replies with it."),
            write("json.arrtrim", 5, JsonArrayCommands::trim)
                    .syntax("key path start:integer stop:integer")
                    .doc("1.0.0", "O(N), N = removed elements", "Trims the arrays at a path to a range."));

    private JsonArrayCommands() {}

    private static List<JsonValue> values(Call call, int from) {
        List<JsonValue> values = new ArrayList<>();
        for (int i = from; i < call.args().count(); i++) {
            values.add(JsonCall.value(call, i));
        }
        return values;
    }

    /** A negative index counts from the end. */
    private static long absolute(long index, int size) {
        return index < 0 ? size + index : index;
    }

    // JSON.ARRAPPEND key path json [json ...]
    private static void append(Call call) {
        JsonPath path = JsonCall.path(call, 2);
        List<JsonValue> values = values(call, 3);
        JsonCall.changeAndReply(
                call,
                path,
                JsonValue.Type.ARRAY,
                node -> insert(node, node.value().size(), values));
    }

    // JSON.ARRINDEX key path json [start [stop]]
    private static void index(Call call) {
        int count = call.args().count();
        requireArity(call, count <= 6);
        JsonPath path = JsonCall.path(call, 2);
        JsonValue wanted = JsonCall.value(call, 3);
        long start = count > 4 ? integer(call, 4, NOT_AN_INTEGER) : 0;
        long stop = count > 5 ? integer(call, 5, NOT_AN_INTEGER) : 0;
        require(call.peek(1) != Keyspace.MISSING, JsonCall.NO_KEY);
        JsonCall.inspect(call, path, JsonValue.Type.ARRAY, true, array -> {
            int size = array.size();
            long end = stop == 0 ? size : absolute(stop, size);
            Entries elements = array.entries();
            boolean more = elements.seek(Math.max(0, absolute(start, size)));
            for (; more && elements.position() < end; more = elements.next()) {
                if (elements.value().isEqual(wanted, false, _ -> {})) {
                    return JsonCall.Result.of(elements.position());
                }
            }
            return JsonCall.Result.of(-1);
        });
    }

    // JSON.ARRINSERT key path index json [json ...]
    private static void insert(Call call) {
        JsonPath path = JsonCall.path(call, 2);
        long index = integer(call, 3, NOT_AN_INTEGER);
        List<JsonValue> values = values(call, 4);
        JsonCall.changeAndReply(call, path, JsonValue.Type.ARRAY, node -> insert(node, index, values));
    }

    private static JsonCall.Result insert(Node array, long index, List<JsonValue> values) {
        int size = array.value().size();
        long at = absolute(index, size);
        require(at >= 0 && at <= size, "ERR index out of bounds");
        array.change().insert((int) at, values);
        return JsonCall.Result.of((long) size + values.size());
    }

    // JSON.ARRLEN key [path]
    private static void length(Call call) {
        JsonCall.inspect(
                call,
                JsonCall.lastPath(call, 2),
                JsonValue.Type.ARRAY,
                true,
                array -> JsonCall.Result.of(array.size()));
    }

    // JSON.ARRPOP key [path [index]]
    private static void pop(Call call) {
        requireArity(call, call.args().count() <= 4);
        JsonPath path = JsonCall.path(call, 2);
        long index = call.args().count() == 4 ? integer(call, 3, NOT_AN_INTEGER) : -1;
        int[] printable = {call.reply().most()};
        JsonCall.changeAndReply(call, path, JsonValue.Type.ARRAY, node -> {
            int size = node.value().size();
            Entries elements = node.value().entries();
            if (size == 0 || !elements.seek(Math.clamp(absolute(index, size), 0, size - 1))) {
                return RespWriter::nil;
            }
            node.child(elements).change().remove();
            return JsonCall.text(printable[0], printer -> {
                printer.print(elements.value());
                printable[0] -= printer.length();
            });
        });
    }

    // JSON.ARRTRIM key path start stop
    private static void trim(Call call) {
        JsonPath path = JsonCall.path(call, 2);
        long start = integer(call, 3, NOT_AN_INTEGER);
        long stop = integer(call, 4, NOT_AN_INTEGER);
        JsonCall.changeAndReply(call, path, JsonValue.Type.ARRAY, node -> {
            int size = node.value().size();
            int from = Math.clamp(absolute(start, size), 0, size);
            int to = Math.max(from, Math.min(size, Math.clamp(absolute(stop, size), 0, size) + 1));
            node.change().keep(from, to);
            return JsonCall.Result.of(to - from);
        });
    }
}
