package dev.balsa.node.command.json;

import static dev.balsa.node.command.json.JsonCall.read;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.type.json.Entries;
import dev.balsa.node.type.json.JsonDocument;
import dev.balsa.node.type.json.JsonPrinter;
import dev.balsa.node.type.json.JsonValue;
import dev.balsa.node.type.json.Node;
import dev.balsa.node.type.json.TextSize;
import dev.balsa.node.type.jsonpath.Budget;
import dev.balsa.node.type.jsonpath.JsonPath;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** The commands that read JSON values of any type, and objects. The methods are in the order of the table. */
public final class JsonReadCommands {
    private static final String COST = "O(N), N = size of the values";
    private static final String LOOKUP = "O(1) for each match";

    public static final List<Command> TABLE = Row.table(
            Row.container("json.debug", -2)
                    .group("json")
                    .requires(Feature.MODULE_TYPES)
                    .doc("1.0.0", "depends on the subcommand", "Inspects JSON documents.")
                    .subs(
                            Row.help("1.0.0").of("json"),
                            ModuleRows.read("json", "memory", -3, JsonReadCommands::memory)
                                    .key("RO", 2)
                                    .syntax("key [path]")
                                    .doc("1.0.0", COST, "Estimates the bytes of the JSON values at a path.")),
            read("json.get", -2, JsonReadCommands::get)
                    .syntax("key [INDENT indent] [NEWLINE newline] [SPACE space] [path...]")
                    .doc("1.0.0", COST, "Replies with the text of the JSON values at some paths."),
            ModuleRows.read("json", "json.mget", -3, JsonReadCommands::mget)
                    .keys("RO ACCESS", 1, -2, 1)
                    .tips("request_policy:multi_shard")
                    .syntax("key... path")
                    .doc("1.0.0", COST, "Replies with the text of the values at a path in several documents."),
            read("json.objkeys", -2, JsonReadCommands::objKeys)
                    .syntax("key [path]")
                    .doc("1.0.0", "O(N), N = members", "Replies with the names in the objects at a path."),
            read("json.objlen", -2, JsonReadCommands::objLen)
                    .syntax("key [path]")
                    .doc("1.0.0", LOOKUP, "Replies with the number of members of the objects at a path."),
            read("json.resp", -2, JsonReadCommands::resp)
                    .syntax("key [path]")
                    .doc("1.0.0", COST, "Replies with the JSON values at a path as nested arrays."),
            read("json.type", -2, JsonReadCommands::type)
                    .syntax("key [path]")
                    .doc("1.0.0", LOOKUP, "Replies with the types of the JSON values at a path."));

    private static final List<String> LAYOUT_OPTIONS = List.of("INDENT", "NEWLINE", "SPACE");

    private JsonReadCommands() {}

    /** Replies for the first match of a legacy path, or with an array for all matches of a JSONPath. */
    private static void replyEach(Call call, JsonPath path, JsonDocument document, Consumer<JsonValue> reply) {
        List<Node> nodes = select(path, document, path.isLegacy(), JsonCall.budget(call));
        if (!path.isLegacy()) {
            call.reply().array(nodes.size());
        }
        for (int i = 0; i < nodes.size() && !call.reply().isLost(); i++) {
            reply.accept(nodes.get(i).value());
        }
    }

    /** @param single whether exactly one node is needed */
    private static List<Node> select(JsonPath path, JsonDocument document, boolean single, Budget budget) {
        List<Node> nodes = path.select(document.root(), budget);
        if (single && nodes.isEmpty()) {
            throw JsonCall.noMatch(path);
        }
        return single ? nodes.subList(0, 1) : nodes;
    }

    // JSON.DEBUG MEMORY key [path]
    private static void memory(Call call) {
        JsonPath path = JsonCall.lastPath(call, 3);
        JsonDocument document = JsonCall.document(call, 2);
        if (document.exists()) {
            // A script can store this reply, so it must not depend on a replica's layout.
            replyEach(call, path, document, value -> call.reply().integer(TextSize.of(value)));
        } else if (path.isLegacy()) {
            call.reply().integer(0);
        } else {
            call.reply().array(0);
        }
    }

    // JSON.GET key [INDENT indent] [NEWLINE newline] [SPACE space] [path [path ...]]
    private static void get(Call call) {
        Args args = call.args();
        JsonCall.requireHeapForPaths(call, args.offset(args.count() - 1) - args.offset(1));
        byte[][] layout = {{}, {}, {}};
        Map<String, JsonPath> paths = new LinkedHashMap<>();
        int given = 0;
        for (int i = 2; i < args.count(); i++) {
            int option = LAYOUT_OPTIONS.indexOf(args.text(i).toUpperCase(Locale.ROOT));
            if (option >= 0) {
                ModuleRows.requireArity(call, ++i < args.count());
                layout[option] = args.copy(i);
            } else if (!args.is(i, "NOESCAPE")) {
                paths.put(args.text(i), JsonCall.path(call, i));
                given++;
            }
        }
        JsonDocument document = JsonCall.document(call, 1);
        if (!document.exists()) {
            call.reply().nil();
            return;
        }
        boolean several = given > 1;
        JsonCall.replyText(call, printer -> {
            printer.layout(layout[0], layout[1], layout[2]);
            if (several) {
                printEach(paths, document, JsonCall.budget(call), printer);
            } else {
                JsonPath path = paths.isEmpty()
                        ? JsonPath.LEGACY_ROOT
                        : paths.values().iterator().next();
                print(select(path, document, path.isLegacy(), JsonCall.budget(call)), path.isLegacy(), printer);
            }
        });
    }

    /** Prints an object with a member for each path. One JSONPath among them makes all values arrays. */
    private static void printEach(
            Map<String, JsonPath> paths, JsonDocument document, Budget budget, JsonPrinter printer) {
        boolean legacy = paths.values().stream().allMatch(JsonPath::isLegacy);
        // All paths are evaluated first, so that their errors do not depend on the limit of the reply.
        List<List<Node>> matches = paths.values().stream()
                .map(path -> select(path, document, legacy, budget))
                .toList();
        printer.open('{');
        int i = 0;
        for (String text : paths.keySet()) {
            byte[] name = text.getBytes(StandardCharsets.ISO_8859_1);
            printer.entry(i == 0);
            printer.name(JsonValue.of(name, 0, name.length));
            print(matches.get(i++), legacy, printer);
        }
        printer.close('}', false);
    }

    private static void print(List<Node> nodes, boolean legacy, JsonPrinter printer) {
        List<JsonValue> values = new ArrayList<>(nodes.size());
        nodes.forEach(node -> values.add(node.value()));
        JsonCall.print(values, legacy, printer);
    }

    // JSON.MGET key [key ...] path
    private static void mget(Call call) {
        int last = call.args().count() - 1;
        JsonPath path = JsonCall.path(call, last);
        call.reply().array(last - 1);
        Budget budget = JsonCall.budget(call);
        for (int i = 1; i < last; i++) {
            ModuleKey key = ModuleRows.keyIfPresent(call, i, JsonCall.TYPE);
            List<Node> nodes = key == null ? List.of() : path.select(new JsonDocument(key).root(), budget);
            if (key == null || path.isLegacy() && nodes.isEmpty()) {
                call.reply().nil();
            } else if (!call.reply().isLost()) {
                JsonCall.replyText(call, printer -> print(nodes, path.isLegacy(), printer));
            }
        }
    }

    // JSON.OBJKEYS key [path]
    private static void objKeys(Call call) {
        JsonCall.inspect(call, JsonCall.lastPath(call, 2), JsonValue.Type.OBJECT, false, object -> reply -> {
            reply.array(object.size());
            for (Entries members = object.entries(); members.next(); ) {
                reply.bulk(members.name().utf8());
            }
        });
    }

    // JSON.OBJLEN key [path]
    private static void objLen(Call call) {
        JsonCall.inspect(
                call,
                JsonCall.lastPath(call, 2),
                JsonValue.Type.OBJECT,
                false,
                object -> JsonCall.Result.of(object.size()));
    }

    // JSON.RESP key [path]
    private static void resp(Call call) {
        JsonPath path = JsonCall.lastPath(call, 2);
        JsonDocument document = JsonCall.document(call, 1);
        if (document.exists()) {
            replyEach(call, path, document, value -> resp(value, call.reply()));
        } else {
            call.reply().nil();
        }
    }

    static void resp(JsonValue value, RespWriter reply) {
        switch (value.type()) {
            case NULL -> reply.nil();
            case BOOLEAN -> reply.simple(value.toString());
            case STRING -> reply.bulk(value.utf8());
            case INTEGER, NUMBER -> {
                if (value.isLong()) {
                    reply.integer(value.longValue());
                } else {
                    reply.real(value.doubleValue());
                }
            }
            case ARRAY, OBJECT -> {
                boolean object = value.type() == JsonValue.Type.OBJECT;
                reply.array(1 + value.size() * (object ? 2L : 1L));
                reply.simple(object ? "{" : "[");
                for (Entries entries = value.entries(); entries.next(); ) {
                    if (object) {
                        reply.bulk(entries.name().utf8());
                    }
                    resp(entries.value(), reply);
                }
            }
        }
    }

    // JSON.TYPE key [path]
    private static void type(Call call) {
        JsonPath path = JsonCall.lastPath(call, 2);
        JsonDocument document = JsonCall.document(call, 1);
        List<Node> nodes = document.exists() ? path.select(document.root(), JsonCall.budget(call)) : List.of();
        if (call.reply().protocol() == 3) {
            call.reply().array(1);
        }
        if (!document.exists() || path.isLegacy() && nodes.isEmpty()) {
            call.reply().nil();
        } else if (path.isLegacy()) {
            call.reply().bulk(nodes.getFirst().value().type().shown());
        } else {
            call.reply().array(nodes.size());
            nodes.forEach(node -> call.reply().bulk(node.value().type().shown()));
        }
    }
}
