package dev.balsa.node.type.json;

import dev.balsa.node.engine.module.ModuleException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a command does at one location of a document. The changes form a tree, which {@link JsonDocument#apply} writes
 * in one pass. All positions refer to the document as it was before, and a replacement or removal overrides the changes
 * within it. Owned by the engine thread.
 */
public final class Change {
    private final @Nullable Change parent;
    private final Change root;
    private final int depth;
    private final Rope.@Nullable Place place;
    private @Nullable NavigableMap<Integer, Change> children;
    private @Nullable JsonValue replacement;
    private boolean removed;
    private boolean selected;
    /** New elements, the names and values of new members, or the suffix of a string. */
    private List<JsonValue> added = List.of();

    private int addedAt = Integer.MAX_VALUE;
    private int keptFrom;
    private int keptTo = Integer.MAX_VALUE;

    // The totals of the tree, kept in its root.
    private long addedBytes;
    private boolean pending;

    Change(@Nullable Change parent, int depth, Rope.@Nullable Place place) {
        this.place = place;
        this.parent = parent;
        this.root = parent == null ? this : parent.root;
        this.depth = depth;
    }

    Change child(int position, Rope.@Nullable Place stored) {
        if (children == null) {
            children = new TreeMap<>();
        }
        return children.computeIfAbsent(position, _ -> new Change(this, depth + 1, stored));
    }

    /** Returns true the first time, so that a location that a path selects twice is changed once. */
    public boolean select() {
        boolean first = !selected;
        selected = true;
        return first;
    }

    /** Returns whether a container above this location is replaced or removed. */
    public boolean isOverridden() {
        return parent != null && (parent.removed || parent.replacement != null || parent.isOverridden());
    }

    public void replace(JsonValue value) {
        admit(value, depth);
        replacement = value;
    }

    public void remove() {
        root.pending = true;
        removed = true;
    }

    /** Inserts elements into an array, before the one at {@code index}. */
    public void insert(int index, List<JsonValue> elements) {
        elements.forEach(element -> admit(element, depth + 1));
        added = elements;
        addedAt = index;
    }

    /** Removes the elements of an array that are outside {@code [from, to)}. */
    public void keep(int from, int to) {
        root.pending = true;
        keptFrom = from;
        keptTo = to;
    }

    /** Adds a member whose name the object does not have. */
    public void addMember(JsonValue name, JsonValue value) {
        admit(name, 0);
        admit(value, depth + 1);
        added = added.isEmpty() ? new ArrayList<>() : added;
        added.add(name);
        added.add(value);
    }

    public void appendString(JsonValue suffix) {
        admit(suffix, 0);
        added = List.of(suffix);
    }

    /** Checks the limits before the value is copied to what may be very many locations. */
    private void admit(JsonValue value, int containersAbove) {
        int bytes = value.end() - value.at();
        root.pending = true;
        root.addedBytes += bytes;
        TextSize.check(root.addedBytes);
        // A parser has checked the value itself, and each level takes two bytes.
        if (containersAbove > 0
                && containersAbove + bytes / 2 > JsonValue.DEPTH_MAX
                && containersAbove + value.depth() > JsonValue.DEPTH_MAX) {
            throw new ModuleException("ERR " + JsonParser.TOO_DEEP);
        }
    }

    /** Returns where the location is stored, if its parent is a rope. */
    Rope.@Nullable Place place() {
        return place;
    }

    /** Returns the packed size of all values that the changes of the document add. */
    long addedBytes() {
        return root.addedBytes;
    }

    boolean isPending() {
        return pending;
    }

    NavigableMap<Integer, Change> children() {
        return children == null ? Collections.emptyNavigableMap() : children;
    }

    @Nullable
    JsonValue replacement() {
        return replacement;
    }

    boolean isRemoved() {
        return removed;
    }

    List<JsonValue> added() {
        return added;
    }

    int addedAt() {
        return addedAt;
    }

    int keptFrom() {
        return keptFrom;
    }

    int keptTo() {
        return keptTo;
    }
}
