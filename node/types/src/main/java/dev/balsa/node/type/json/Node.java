package dev.balsa.node.type.json;

import org.jspecify.annotations.Nullable;

/** A value and its location in a document: a node in the sense of RFC 9535. Valid until the document changes. */
public final class Node {
    private final @Nullable Node parent;
    private final int position;
    private final int depth;
    private final JsonValue value;
    private final Rope.@Nullable Place place;
    private @Nullable Change change;

    private Node(@Nullable Node parent, int position, JsonValue value, Rope.@Nullable Place place) {
        this.place = place;
        this.parent = parent;
        this.position = position;
        this.depth = parent == null ? 0 : parent.depth + 1;
        this.value = value;
    }

    public static Node root(JsonValue value) {
        return new Node(null, 0, value, null);
    }

    /** Returns the child on which a cursor over this node's entries stands. */
    public Node child(Entries entry) {
        return new Node(this, entry.position(), entry.value(), entry.place());
    }

    public JsonValue value() {
        return value;
    }

    /** Returns the pending change at this location. Nodes for the same location share it. */
    public Change change() {
        if (change == null) {
            change = parent == null
                    ? new Change(null, depth, null)
                    : parent.change().child(position, place);
        }
        return change;
    }
}
