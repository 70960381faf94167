package dev.balsa.node.type.json;

import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the elements of an array, the members of an object, or the chunks of a long string. An entry's position
 * is its place in storage. In a large object, that is its rank by name, whereas {@link #next} follows the order of
 * insertion. Owned by one thread.
 */
public final class Entries {
    private final JsonValue container;
    private final boolean named;
    /** The number of packed values in an entry. */
    private final int width;

    private byte[] bytes;
    private int at;
    private int end;
    private int position = -1;

    /** The members of a large object in the order of their insertion, once {@link #next} has been called. */
    private Member @Nullable [] inserted;

    private int visited;
    private Rope.@Nullable Leaf leaf;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Member(long number, int position, byte[] bytes, int at) {}

    Entries(JsonValue container) {
        this.container = container;
        named = container.type() == JsonValue.Type.OBJECT;
        width = !named ? 1 : container.isRope() ? Rope.MEMBER_WIDTH : 2;
        bytes = container.bytes();
    }

    /** Moves to the next entry in document order. Returns false if there is none. */
    public boolean next() {
        if (width != Rope.MEMBER_WIDTH) {
            return nextStored();
        }
        if (inserted == null) {
            inserted = new Member[container.size()];
            while (nextStored()) {
                inserted[position] = new Member(Tag.integer(bytes, Tag.end(bytes, at)), position, bytes, at);
            }
            Arrays.sort(inserted, Comparator.comparingLong(Member::number));
        }
        if (visited == inserted.length) {
            return false;
        }
        Member member = inserted[visited++];
        position = member.position();
        bytes = member.bytes();
        at = member.at();
        return true;
    }

    /** Moves to the next position. */
    boolean nextStored() {
        if (position < 0) {
            return seek(0);
        }
        at = Tag.skip(bytes, at, width);
        position++;
        return at < end || container.isRope() && seek(position);
    }

    /** Moves to a position. Returns false if there is none. */
    public boolean seek(long index) {
        if (index < 0 || container.isRope() && index >= Rope.count(container.memory(), container.ropeRoot())) {
            return false;
        }
        rewind(container.isRope() ? Rope.leafAt(container.memory(), container.ropeRoot(), (int) index) : null);
        for (; position < index && at < end; position++) {
            at = Tag.skip(bytes, at, width);
        }
        return at < end;
    }

    /** Moves to the member with a name. If there is none, returns false, and the position is where it belongs. */
    public boolean find(JsonValue name) {
        boolean sorted = container.isRope();
        rewind(sorted ? Rope.leafOf(container.memory(), container.ropeRoot(), name) : null);
        for (; at < end; at = Tag.skip(bytes, at, width), position++) {
            if (sorted || bytes[at] == name.bytes()[name.at()]) {
                int order = Tag.compare(bytes, at, name.bytes(), name.at());
                if (order == 0 || sorted && order > 0) {
                    return order == 0;
                }
            }
        }
        return false;
    }

    /** Returns where the current entry of a rope is stored; null for a packed container, or if that is unknown. */
    Rope.@Nullable Place place() {
        return leaf == null || inserted != null ? null : new Rope.Place(leaf, at);
    }

    /** Moves to a position whose place is known. */
    void seek(int index, Rope.Place place) {
        rewind(place.leaf());
        at = place.at();
        position = index;
    }

    private void rewind(Rope.@Nullable Leaf start) {
        leaf = start;
        bytes = leaf == null ? container.bytes() : leaf.bytes();
        at = leaf == null ? Tag.body(bytes, container.at()) : 0;
        end = leaf == null ? container.end() : bytes.length;
        position = leaf == null ? 0 : leaf.first();
    }

    public int position() {
        return position;
    }

    public JsonValue name() {
        return new JsonValue(bytes, at);
    }

    public JsonValue value() {
        return new JsonValue(bytes, Tag.skip(bytes, at, width - 1), container.memory());
    }

    int width() {
        return width;
    }

    /** Copies what precedes the value: nothing for an element, the name of a member, and its number in a rope. */
    void copyHead(Packer to) {
        to.raw(bytes, at, Tag.skip(bytes, at, width - 1));
    }

    void copy(Packer to) {
        to.raw(bytes, at, Tag.skip(bytes, at, width));
    }
}
