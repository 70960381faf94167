package dev.balsa.node.command.json;

import static dev.balsa.node.command.call.ModuleRows.require;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.type.json.JsonDocument;
import dev.balsa.node.type.json.JsonParser;
import dev.balsa.node.type.json.JsonPrinter;
import dev.balsa.node.type.json.JsonType;
import dev.balsa.node.type.json.JsonValue;
import dev.balsa.node.type.json.Node;
import dev.balsa.node.type.jsonpath.Budget;
import dev.balsa.node.type.jsonpath.JsonPath;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The arguments and the reply conventions that the JSON commands share. With a JSONPath, the reply is an array with an
 * element for each match, which is nil if the match has the wrong type. With a legacy path, it is one value or an
 * error: a read uses the first match, and a write changes all matches and replies for the last. Stateless.
 */
final class JsonCall {
    /** The heap of a parsed path for each byte of its text. A dense path, {@code $.a.a.a}, takes 55. */
    private static final int PARSED_PATH_FACTOR = 64;

    static final ModuleType TYPE = ModuleTypes.of(JsonType.class);
    static final String NO_KEY = "ERR could not perform this operation on a key that doesn't exist";

    /** A part of a reply. That of a write is written after the document has accepted the changes. */
    @FunctionalInterface
    interface Result {
        void write(RespWriter reply);

        static Result of(long integer) {
            return reply -> reply.integer(integer);
        }
    }

    private JsonCall() {}

    static Row write(String name, int arity, Command.Body body, CommandFlag... flags) {
        return ModuleRows.write("json", name, arity, body, flags)
                .key("RW ACCESS UPDATE", 1)
                .event(name);
    }

    static Row read(String name, int arity, Command.Body body) {
        return ModuleRows.read("json", name, arity, body).key("RO ACCESS", 1);
    }

    /** Opens the document of the key in argument {@code i}, which may be missing. */
    static JsonDocument document(Call call, int i) {
        return new JsonDocument(ModuleRows.key(call, i, TYPE));
    }

    /** Parses argument {@code i}, or returns the legacy root if there are fewer arguments. */
    static JsonPath path(Call call, int i) {
        Args args = call.args();
        if (i >= args.count()) {
            return JsonPath.LEGACY_ROOT;
        }
        requireHeapForPaths(call, args.length(i));
        return JsonPath.parse(args.array(), args.offset(i), args.length(i));
    }

    static void requireHeapForPaths(Call call, long textBytes) {
        call.keyspace().account().requireHeap(PARSED_PATH_FACTOR * textBytes);
    }

    /** Parses the optional path that ends a command. */
    static JsonPath lastPath(Call call, int i) {
        ModuleRows.requireArity(call, call.args().count() <= i + 1);
        return path(call, i);
    }

    static JsonValue value(Call call, int i) {
        return JsonParser.parse(
                call.args().array(), call.args().offset(i), call.args().length(i));
    }

    static Budget budget(Call call) {
        return new Budget(call.keyspace().account()::requireHeap);
    }

    /** Returns the matches of a path, each location once. */
    static List<Node> distinct(JsonPath path, JsonDocument document, Budget budget) {
        List<Node> nodes = new ArrayList<>(path.select(document.root(), budget));
        nodes.removeIf(node -> !node.change().select());
        return nodes;
    }

    static ModuleException noMatch(JsonPath path) {
        return new ModuleException("ERR Path '" + path + "' does not exist");
    }

    private static ModuleException wrongType(JsonValue.Type expected, Node found) {
        return new ModuleException("WRONGTYPE wrong type of path value - expected " + expected.shown() + " but found "
                + found.value().type().shown());
    }

    /** An integer counts as a number. */
    private static boolean has(JsonValue.Type type, Node node) {
        return type == JsonValue.Type.NUMBER
                ? node.value().isNumeric()
                : node.value().type() == type;
    }

    /**
     * Replies for the matches of a path that have a type.
     *
     * @param needsMatch whether a legacy path without a match gets an error instead of nil
     */
    static void inspect(
            Call call, JsonPath path, JsonValue.Type type, boolean needsMatch, Function<JsonValue, Result> reader) {
        JsonDocument document = document(call, 1);
        require(document.exists() || path.isLegacy(), NO_KEY);
        List<Node> nodes = document.exists() ? path.select(document.root(), budget(call)) : List.of();
        if (!path.isLegacy()) {
            call.reply().array(nodes.size());
            for (int i = 0; i < nodes.size() && !call.reply().isLost(); i++) {
                reply(call, has(type, nodes.get(i)) ? reader.apply(nodes.get(i).value()) : null);
            }
        } else if (nodes.isEmpty() && document.exists() && needsMatch) {
            throw noMatch(path);
        } else if (!nodes.isEmpty() && !has(type, nodes.getFirst())) {
            throw wrongType(type, nodes.getFirst());
        } else {
            reply(call, nodes.isEmpty() ? null : reader.apply(nodes.getFirst().value()));
        }
    }

    /**
     * Changes the matches of a path that have a type, and returns their results: null for a match of another type, and
     * only the last result for a legacy path.
     */
    static <T> List<@Nullable T> change(Call call, JsonPath path, JsonValue.Type type, Function<Node, T> editor) {
        try (JsonDocument document = document(call, 1)) {
            require(document.exists(), NO_KEY);
            List<Node> nodes = distinct(path, document, budget(call));
            List<@Nullable T> results = new ArrayList<>();
            for (Node node : nodes) {
                if (has(type, node) || !path.isLegacy()) {
                    results.add(has(type, node) ? editor.apply(node) : null);
                }
            }
            if (path.isLegacy() && results.isEmpty()) {
                throw new ModuleException(noMatch(path).line()
                        + switch (type) {
                            case ARRAY -> " or not an array";
                            case BOOLEAN -> " or not a bool";
                            case STRING -> " or not a string";
                            default -> " or does not contains a number"; // The wording is that of Redis.
                        });
            }
            document.apply();
            document.commit();
            return path.isLegacy() ? results.subList(results.size() - 1, results.size()) : results;
        }
    }

    /** Like {@link #change}, and replies with the results. */
    static void changeAndReply(Call call, JsonPath path, JsonValue.Type type, Function<Node, Result> editor) {
        List<@Nullable Result> results = change(call, path, type, editor);
        if (!path.isLegacy()) {
            call.reply().array(results.size());
        }
        results.forEach(result -> reply(call, result));
    }

    private static void reply(Call call, @Nullable Result result) {
        if (result == null) {
            call.reply().nil();
        } else {
            result.write(call.reply());
        }
    }

    /** Prints text for a bulk reply. Text above the limit loses the reply, and never changes the command's effect. */
    static Result text(int mostBytes, Consumer<JsonPrinter> content) {
        JsonPrinter printer = new JsonPrinter(mostBytes);
        try {
            content.accept(printer);
        } catch (JsonPrinter.TooLongException e) {
            return RespWriter::lose;
        }
        return reply -> reply.bulk(printer.array(), 0, printer.length());
    }

    /** Prints the first value for a legacy path, and otherwise an array of all. */
    static void print(List<JsonValue> values, boolean legacy, JsonPrinter printer) {
        if (legacy) {
            printer.print(values.getFirst());
            return;
        }
        printer.open('[');
        for (int i = 0; i < values.size(); i++) {
            printer.entry(i == 0);
            printer.print(values.get(i));
        }
        printer.close(']', values.isEmpty());
    }

    static void replyText(Call call, Consumer<JsonPrinter> content) {
        text(call.reply().most(), content).write(call.reply());
    }
}
