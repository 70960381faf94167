package dev.balsa.node.command.json;

import static dev.balsa.node.command.call.ModuleRows.require;
import static dev.balsa.node.command.call.ModuleRows.requireArity;
import static dev.balsa.node.command.json.JsonCall.write;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.type.json.FloatPrecision;
import dev.balsa.node.type.json.JsonDocument;
import dev.balsa.node.type.json.JsonValue;
import dev.balsa.node.type.json.MergePatch;
import dev.balsa.node.type.json.Node;
import dev.balsa.node.type.jsonpath.Budget;
import dev.balsa.node.type.jsonpath.JsonPath;
import dev.balsa.proto.resp.Args;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The commands that set, merge and remove JSON values of any type. The methods are in the order of the table. */
public final class JsonWriteCommands {
    private static final String COST = "O(N), N = size of the old and the new values";

    public static final List<Command> TABLE = Row.table(
            write("json.clear", -2, JsonWriteCommands::clear)
                    .syntax("key [path]")
                    .doc("2.0.0", COST, "Empties the arrays and objects at a path, and sets the numbers to 0."),
            write("json.del", -2, JsonWriteCommands::del)
                    .syntax("key [path]")
                    .doc("1.0.0", COST, "Deletes the values at a path. The root deletes the key."),
            write("json.forget", -2, JsonWriteCommands::del)
                    .event("json.del")
                    .syntax("key [path]")
                    .doc("1.0.0", COST, "Deletes the values at a path, like JSON.DEL."),
            write("json.merge", 4, JsonWriteCommands::merge, DENYOOM)
                    .syntax("key path json")
                    .doc("2.6.0", COST, "Applies a merge patch (RFC 7396) to the values at a path."),
            ModuleRows.write("json", "json.mset", -4, JsonWriteCommands::mset, DENYOOM)
                    .keys("RW ACCESS UPDATE", 1, -1, 3)
                    .event("json.mset")
                    .syntax("triplet=(key path json)...")
                    .doc("2.6.0", COST, "Sets values in several JSON documents atomically."),
            write("json.set", -4, JsonWriteCommands::set, DENYOOM)
                    .syntax("key path json [condition=(NX | XX)] [FPHA precision=(BF16 | FP16 | FP32 | FP64)]")
                    .doc("1.0.0", COST, "Sets the JSON values at a path."));

    private JsonWriteCommands() {}

    // JSON.CLEAR key [path]
    private static void clear(Call call) {
        JsonPath path = JsonCall.lastPath(call, 2);
        try (JsonDocument document = JsonCall.document(call, 1)) {
            require(document.exists(), JsonCall.NO_KEY);
            List<Node> nodes = JsonCall.distinct(path, document, JsonCall.budget(call));
            nodes.removeIf(node -> node.value().isContainer()
                    ? node.value().size() == 0
                    : !node.value().isNumeric() || node.value().doubleValue() == 0);
            for (Node node : nodes) {
                node.change()
                        .replace(
                                switch (node.value().type()) {
                                    case ARRAY -> JsonValue.EMPTY_ARRAY;
                                    case OBJECT -> JsonValue.EMPTY_OBJECT;
                                    default -> JsonValue.of(0);
                                });
            }
            commitAndCount(call, document, nodes);
        }
    }

    // JSON.DEL key [path]
    private static void del(Call call) {
        JsonPath path = JsonCall.lastPath(call, 2);
        try (JsonDocument document = JsonCall.document(call, 1)) {
            if (!document.exists() || path.isRoot()) {
                call.reply().integer(call.remove(1) ? 1 : 0);
                return;
            }
            List<Node> nodes = JsonCall.distinct(path, document, JsonCall.budget(call));
            nodes.forEach(node -> node.change().remove());
            commitAndCount(call, document, nodes);
        }
    }

    /** Replies with the number of changed values that do not lie within another one. */
    private static void commitAndCount(Call call, JsonDocument document, List<Node> changed) {
        document.apply();
        document.commit();
        call.reply()
                .integer(changed.stream()
                        .filter(node -> !node.change().isOverridden())
                        .count());
    }

    // JSON.MERGE key path json
    private static void merge(Call call) {
        JsonPath path = JsonCall.path(call, 2);
        JsonValue patch = JsonCall.value(call, 3);
        boolean removes = patch.type() == JsonValue.Type.NULL && !path.isRoot();
        try (JsonDocument document = JsonCall.document(call, 1)) {
            Budget budget = JsonCall.budget(call);
            List<Node> nodes = document.exists() ? JsonCall.distinct(path, document, budget) : List.of();
            for (Node node : nodes) {
                if (removes) {
                    node.change().remove();
                } else {
                    MergePatch.apply(node, patch, budget::spend);
                }
            }
            boolean done = !nodes.isEmpty()
                    || removes && document.exists()
                    || add(document, path, MergePatch.withoutNulls(patch), budget);
            commitAndReply(call, document, done);
        }
    }

    // JSON.MSET key path json [key path json ...]
    private static void mset(Call call) {
        Args args = call.args();
        requireArity(call, args.count() % 3 == 1);
        Map<String, JsonDocument> documents = new LinkedHashMap<>();
        try {
            Budget budget = JsonCall.budget(call);
            for (int i = 1; i < args.count(); i += 3) {
                int keyAt = i;
                JsonDocument document = documents.computeIfAbsent(args.text(i), _ -> JsonCall.document(call, keyAt));
                JsonPath path = JsonCall.path(call, i + 1);
                if (!set(document, path, JsonCall.value(call, i + 2), true, true, budget)) {
                    throw JsonCall.noMatch(path);
                }
                document.apply();
            }
            documents.values().forEach(JsonDocument::commit);
        } finally {
            documents.values().forEach(JsonDocument::close);
        }
        call.reply().ok();
    }

    // JSON.SET key path json [NX | XX] [FPHA BF16 | FP16 | FP32 | FP64]
    private static void set(Call call) {
        Args args = call.args();
        boolean replaces = true;
        boolean adds = true;
        FloatPrecision precision = null;
        for (int i = 4; i < args.count(); i++) {
            if (args.is(i, "FPHA") && i + 1 < args.count()) {
                precision = precision(args, ++i);
            } else {
                require(replaces && adds && (args.is(i, "NX") || args.is(i, "XX")), CommandError.SYNTAX);
                replaces = args.is(i, "XX");
                adds = !replaces;
            }
        }
        JsonPath path = JsonCall.path(call, 2);
        JsonValue value = JsonCall.value(call, 3);
        try (JsonDocument document = JsonCall.document(call, 1)) {
            commitAndReply(
                    call,
                    document,
                    set(
                            document,
                            path,
                            precision == null ? value : precision.round(value),
                            replaces,
                            adds,
                            JsonCall.budget(call)));
        }
    }

    private static FloatPrecision precision(Args args, int i) {
        for (FloatPrecision precision : FloatPrecision.values()) {
            if (args.is(i, precision.name())) {
                return precision;
            }
        }
        throw new ModuleException("ERR invalid FPHA type: use BF16, FP16, FP32 or FP64");
    }

    /** Replaces the matches of a path, or adds the value if there is none. Returns false if nothing changes. */
    private static boolean set(
            JsonDocument document, JsonPath path, JsonValue value, boolean replaces, boolean adds, Budget budget) {
        if (document.exists() && path.isRoot()) {
            if (replaces) {
                document.replace(value);
            }
            return replaces;
        }
        List<Node> nodes = document.exists() ? JsonCall.distinct(path, document, budget) : List.of();
        if (nodes.isEmpty()) {
            return adds && add(document, path, value, budget);
        }
        if (replaces) {
            nodes.forEach(node -> node.change().replace(value));
        }
        return replaces;
    }

    /** Creates the document, or the member that a path ends in. Returns false if the object for it is missing. */
    private static boolean add(JsonDocument document, JsonPath path, JsonValue value, Budget budget) {
        if (!document.exists()) {
            require(path.isRoot(), "ERR new objects must be created at the root");
            document.replace(value);
            return true;
        }
        require(path.isSingular(), "ERR wrong static path");
        List<Node> parents = path.parent().select(document.root(), budget);
        JsonValue.Type type = parents.isEmpty()
                ? JsonValue.Type.NULL
                : parents.getFirst().value().type();
        JsonValue name = path.lastName();
        require(name != null || type != JsonValue.Type.ARRAY, "ERR array index out of range");
        if (name == null || type != JsonValue.Type.OBJECT) {
            return false;
        }
        parents.getFirst().change().addMember(name, value);
        return true;
    }

    private static void commitAndReply(Call call, JsonDocument document, boolean done) {
        if (done) {
            document.apply();
            document.commit();
            call.reply().ok();
        } else {
            call.reply().nil();
        }
    }
}
