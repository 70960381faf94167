package dev.balsa.node.search;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Hashes;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.type.json.JsonDocument;
import dev.balsa.node.type.json.JsonParser;
import dev.balsa.node.type.json.JsonPrinter;
import dev.balsa.node.type.json.JsonType;
import dev.balsa.node.type.json.JsonValue;
import dev.balsa.node.type.json.Node;
import dev.balsa.node.type.json.TextSize;
import dev.balsa.node.type.jsonpath.Budget;
import dev.balsa.node.type.jsonpath.JsonPath;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.Numbers;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.Value;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A hash or a JSON document as an index reads it. Valid until the keyspace changes, or another one is opened. */
sealed interface Source {
    ModuleType JSON = ModuleTypes.of(JsonType.class);

    /** Returns null if the key is missing or has another type. */
    static @Nullable Source open(Database database, byte[] key, boolean ofJson, Paths paths) {
        long ref = database.findBriefly(key);
        if (ref == Keyspace.MISSING) {
            return null;
        }
        if (!ofJson) {
            return database.type(ref) == ValueType.HASH ? new Hash(database.hashes(), ref, paths.heapCheck) : null;
        }
        return database.type(ref) == ValueType.MODULE
                        && database.entry(ref).module().type().equals(JSON)
                ? new Json(JsonDocument.rootOf(database.entry(ref).module()), paths)
                : null;
    }

    /**
     * Returns the value of a field or a path for a reply.
     *
     * @param all whether all matches of a path are returned as a JSON array, instead of the first one
     */
    Value load(String identifier, boolean all);

    /** Adds the whole content to the fields of a reply. */
    void loadAll(Map<String, Value> into, boolean all);

    /** Returns a copy that stays valid, and reports its size on the heap. */
    Source copy(LongConsumer heapBytes);

    /** The JSON paths that one reader has parsed, and the limit of what it copies to the heap. */
    final class Paths {
        private final Map<String, JsonPath> parsed = new LinkedHashMap<>();
        private final LongConsumer heapCheck;

        /** @param heapCheck throws {@link SearchException} if a copy of that size is too large */
        Paths(LongConsumer heapCheck) {
            this.heapCheck = heapCheck;
        }

        JsonPath get(String text) {
            return parsed.computeIfAbsent(text, _ -> JsonPath.parse(Letters.bytes(text), 0, text.length()));
        }
    }

    record Hash(Hashes hashes, long ref, LongConsumer heapCheck) implements Source {
        private static final int FIELD_BYTES = 150;

        @Override
        public Value load(String identifier, boolean all) {
            if (!hashes.find(ref, Letters.bytes(identifier), 0, identifier.length())) {
                return Value.NIL;
            }
            heapCheck.accept(hashes.value().length());
            return Value.of(Letters.of(hashes.value().copy()));
        }

        @Override
        public void loadAll(Map<String, Value> into, boolean all) {
            long[] bytes = {0};
            hashes.forEach(ref, (field, value) -> {
                bytes[0] += FIELD_BYTES + field.length() + value.length();
                heapCheck.accept(bytes[0]);
                into.putIfAbsent(Letters.of(field.copy()), Value.of(Letters.of(value.copy())));
            });
        }

        @Override
        public Source copy(LongConsumer heapBytes) {
            Map<String, Value> fields = new LinkedHashMap<>();
            loadAll(fields, false);
            heapBytes.accept(ResultRow.of(fields).heapBytes());
            return new Fields(fields);
        }
    }

    /** The copy of a hash. */
    record Fields(Map<String, Value> fields) implements Source {
        @Override
        public Value load(String identifier, boolean all) {
            return fields.getOrDefault(identifier, Value.NIL);
        }

        @Override
        public void loadAll(Map<String, Value> into, boolean all) {
            fields.forEach(into::putIfAbsent);
        }

        @Override
        public Source copy(LongConsumer heapBytes) {
            return this;
        }
    }

    record Json(JsonValue root, Paths paths) implements Source {
        List<JsonValue> select(String path) {
            return paths.get(path).select(Node.root(root), new Budget(paths.heapCheck)).stream()
                    .map(Node::value)
                    .toList();
        }

        @Override
        public Value load(String identifier, boolean all) {
            return load(matches(identifier), all);
        }

        /** Like {@link #load}, but steps compute with the first match, and a reply has all digits of a number. */
        Value loadShown(String identifier, boolean all) {
            List<JsonValue> matches = matches(identifier);
            Value first = load(matches, false);
            if (all && !matches.isEmpty()) {
                return new Value.Shown(first, load(matches, true).text());
            }
            return !matches.isEmpty() && losesDigits(matches.getFirst(), first.text())
                    ? new Value.Shown(first, text(matches.getFirst()))
                    : first;
        }

        private boolean losesDigits(JsonValue value, String shown) {
            return switch (value.type()) {
                case INTEGER -> !text(value).equals(shown);
                case NUMBER -> Numbers.parse(shown) != value.doubleValue();
                case NULL, BOOLEAN, STRING, ARRAY, OBJECT -> false;
            };
        }

        private List<JsonValue> matches(String identifier) {
            return identifier.startsWith("$") ? select(identifier) : List.of();
        }

        private Value load(List<JsonValue> matches, boolean all) {
            if (matches.isEmpty()) {
                return Value.NIL;
            }
            if (all) {
                paths.heapCheck.accept(matches.stream().mapToLong(TextSize::of).sum());
                return Value.of(
                        "[" + String.join(",", matches.stream().map(this::text).toList()) + "]");
            }
            JsonValue first = matches.getFirst();
            return switch (first.type()) {
                case NULL -> Value.NIL;
                case BOOLEAN -> Value.of(first.isTrue());
                case INTEGER, NUMBER -> Value.of(first.doubleValue());
                case STRING -> Value.of(Letters.of(first.utf8()));
                case ARRAY, OBJECT -> Value.of(text(first));
            };
        }

        @Override
        public void loadAll(Map<String, Value> into, boolean all) {
            into.put("$", Value.of(all ? "[" + text(root) + "]" : text(root)));
        }

        @Override
        public Source copy(LongConsumer heapBytes) {
            byte[] text = Letters.bytes(text(root));
            heapBytes.accept(200L + text.length);
            return new Json(JsonParser.parse(text, 0, text.length), paths);
        }

        private String text(JsonValue value) {
            paths.heapCheck.accept(TextSize.of(value));
            JsonPrinter printer = new JsonPrinter(Integer.MAX_VALUE);
            printer.print(value);
            return new String(printer.array(), 0, printer.length(), StandardCharsets.ISO_8859_1);
        }
    }
}
