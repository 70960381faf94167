package dev.balsa.node.type.jsonpath;

import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.type.json.JsonValue;
import dev.balsa.node.type.json.Node;
import dev.balsa.node.type.json.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A parsed path. One that does not begin with {@code $} is a legacy path, which gets other replies. Immutable. */
public final class JsonPath {
    /** The path of a command that names none. */
    public static final JsonPath LEGACY_ROOT = new JsonPath(new Query(true, List.of()), true, "$");

    private static final JsonPath ROOT = new JsonPath(new Query(true, List.of()), false, "$");
    private static final int LENGTH_MAX = 1 << 20;
    private static final int SHOWN_MAX = 256;

    private final Query query;
    private final boolean legacy;
    private final String text;

    private JsonPath(Query query, boolean legacy, String text) {
        this.query = query;
        this.legacy = legacy;
        this.text = text;
    }

    /** @throws ModuleException if the path is malformed; the message gives the position */
    public static JsonPath parse(byte[] bytes, int offset, int length) {
        if (length == 1 && (bytes[offset] == '$' || bytes[offset] == '.')) {
            return bytes[offset] == '$' ? ROOT : LEGACY_ROOT;
        }
        if (length > LENGTH_MAX) {
            throw ModuleException.limit("ERR a JSON path can have " + LENGTH_MAX + " bytes");
        }
        if (!Utf8.isValid(bytes, offset, offset + length)) {
            throw new ModuleException("ERR the JSON path is not valid UTF-8");
        }
        String given = new String(bytes, offset, length, StandardCharsets.UTF_8);
        boolean legacy = !given.startsWith("$") || length > 1 && ".[ \t\r\n".indexOf(given.charAt(1)) < 0;
        String prefix = !legacy ? "" : given.startsWith(".") || given.startsWith("[") ? "$" : "$.";
        return new JsonPath(PathParser.parse(prefix + given, prefix.length()), legacy, prefix + given);
    }

    public boolean isLegacy() {
        return legacy;
    }

    public boolean isRoot() {
        return query.segments().isEmpty();
    }

    /** Returns whether the path consists of single names and indexes, so that it selects at most one node. */
    public boolean isSingular() {
        return query.isSingular();
    }

    /** Returns the selected nodes in the order of the RFC, possibly with duplicates. */
    public List<Node> select(Node root, Budget budget) {
        return query.select(root, new Query.Scope(root, budget));
    }

    /** Returns the name in the last segment of a singular path, or null if that is an index. */
    public @Nullable JsonValue lastName() {
        return query.segments().getLast().selectors().getFirst() instanceof Selector.Name(JsonValue name) ? name : null;
    }

    /** Returns the path without its last segment. */
    public JsonPath parent() {
        return new JsonPath(
                new Query(true, query.segments().subList(0, query.segments().size() - 1)), legacy, text);
    }

    /** Returns the beginning of the path for an error reply, one char per byte. */
    @Override
    public String toString() {
        return new String(
                text.substring(0, Math.min(text.length(), SHOWN_MAX)).getBytes(StandardCharsets.UTF_8),
                StandardCharsets.ISO_8859_1);
    }
}
