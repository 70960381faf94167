package dev.balsa.node.type.json;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;

/** Applies a tree of {@link Change}s to a value, and tracks its {@link TextSize}. Owned by the engine thread. */
final class ChangeWriter {
    /** Changes this close together are written with one splice, so that many changes cost one pass. */
    private static final int GAP_MAX = 32;

    private static final int RUN_MAX = 512;

    private final RopeWriter ropes;
    private final MemorySegment memory;
    private long grownTextBytes;

    ChangeWriter(RopeWriter ropes, MemorySegment memory) {
        this.ropes = ropes;
        this.memory = memory;
    }

    long grownTextBytes() {
        return grownTextBytes;
    }

    /** Returns a packed value with its changes. The result is packed too, whatever its size. */
    static JsonValue packed(JsonValue value, Change change) {
        JsonValue replacement = change.replacement();
        if (replacement != null) {
            return replacement;
        }
        Packer packer = new Packer(value.end() - value.at() + 64);
        pack(value, change, packer);
        return packer.value();
    }

    private static void pack(JsonValue value, Change change, Packer to) {
        JsonValue replacement = change.replacement();
        if (replacement != null) {
            to.raw(replacement);
        } else if (value.isContainer()) {
            packContainer(value, change, to);
        } else if (change.added().isEmpty()) {
            to.raw(value);
        } else {
            JsonValue suffix = change.added().getFirst();
            byte[] joined = ByteBuffer.allocate(value.size() + suffix.size())
                    .put(value.utf8())
                    .put(suffix.utf8())
                    .array();
            to.string(joined, 0, joined.length);
        }
    }

    private static void packContainer(JsonValue container, Change change, Packer to) {
        int mark = to.open(Tag.base(container.tag()));
        List<JsonValue> added = change.added();
        NavigableMap<Integer, Change> children = change.children();
        int nextChanged = children.isEmpty() ? -1 : children.firstKey();
        for (Entries entries = container.entries(); entries.next(); ) {
            int position = entries.position();
            Change child = null;
            if (position == nextChanged) {
                child = children.get(position);
                nextChanged = Objects.requireNonNullElse(children.higherKey(position), -1);
            }
            if (position == change.addedAt()) {
                added.forEach(to::raw);
                added = List.of();
            }
            if (position < change.keptFrom() || position >= change.keptTo()) {
                continue;
            }
            if (child == null) {
                entries.copy(to);
            } else if (!child.isRemoved()) {
                entries.copyHead(to);
                pack(entries.value(), child, to);
            }
        }
        added.forEach(to::raw);
        to.close(mark);
    }

    /** Appends a value with its changes to {@code to}, as a rope if it is large. */
    void write(JsonValue value, Change change, Packer to) {
        if (!value.isRope() || change.replacement() != null) {
            JsonValue changed = packed(value, change);
            release(value);
            store(changed, to);
            return;
        }
        Splicer rope = new Splicer(value);
        if (!rope.tryChangeOnlyChild(change.children())) {
            rope.changeChildren(change.children().descendingMap());
        }
        rope.trim(change.keptFrom(), change.keptTo());
        rope.add(change.added(), change.addedAt());
        to.raw(rope.current);
    }

    void store(JsonValue packed, Packer to) {
        grownTextBytes += TextSize.of(packed);
        ropes.store(packed, to);
    }

    private void release(JsonValue value) {
        grownTextBytes -= TextSize.of(value);
        if (value.isRope()) {
            ropes.releaseAll(value.ropeRoot());
        }
    }

    /** Changes one rope from its last position to its first, so that the positions of the changes stay valid. */
    private final class Splicer {
        private final int tag;
        private final int width;
        private JsonValue current;
        private long extra;

        Splicer(JsonValue rope) {
            tag = Tag.base(rope.tag());
            width = rope.entries().width();
            current = rope;
            extra = rope.ropeExtra();
        }

        private void splice(int from, int to, Packer entries) {
            long root = ropes.splice(current.isRope() ? current.ropeRoot() : 0, from, to, entries, width);
            Packer header = new Packer(0);
            header.rope(tag, root, extra);
            current = root != 0
                    ? new JsonValue(header.array(), 0, memory)
                    : tag == Tag.ARRAY ? JsonValue.EMPTY_ARRAY : JsonValue.EMPTY_OBJECT;
        }

        /** Changes a single entry at the place where the path has found it. */
        boolean tryChangeOnlyChild(NavigableMap<Integer, Change> children) {
            Change child = children.size() == 1 ? children.firstEntry().getValue() : null;
            Rope.Place place = child == null ? null : child.place();
            if (child == null || place == null || child.isRemoved()) {
                return false;
            }
            int position = children.firstKey();
            Entries entries = current.entries();
            entries.seek(position, place);
            Packer entry = new Packer(128);
            entries.copyHead(entry);
            write(entries.value(), child, entry);
            if (!ropes.tryOverwrite(place, entry, width)) {
                splice(position, position + 1, entry);
            }
            return true;
        }

        void changeChildren(NavigableMap<Integer, Change> descending) {
            int first = -1;
            int last = -1;
            for (int position : descending.keySet()) {
                if (first >= 0 && (first - position > GAP_MAX || last - position > RUN_MAX)) {
                    changeRun(first, last, descending);
                    first = -1;
                }
                last = first < 0 ? position : last;
                first = position;
            }
            if (first >= 0) {
                changeRun(first, last, descending);
            }
        }

        private void changeRun(int first, int last, Map<Integer, Change> changes) {
            Packer run = new Packer(64);
            Entries entries = current.entries();
            for (boolean more = entries.seek(first); more; more = entries.position() < last && entries.nextStored()) {
                Change child = changes.get(entries.position());
                if (child == null) {
                    entries.copy(run);
                } else if (child.isRemoved()) {
                    grownTextBytes -= tag == Tag.OBJECT ? TextSize.of(entries.name()) : 0;
                    release(entries.value());
                } else {
                    entries.copyHead(run);
                    write(entries.value(), child, run);
                }
            }
            splice(first, last + 1, run);
        }

        void trim(int from, int to) {
            if (to != Integer.MAX_VALUE) {
                removeElements(to, current.size());
                removeElements(0, from);
            }
        }

        private void removeElements(int from, int to) {
            if (from < to) {
                Entries entries = current.entries();
                for (boolean more = entries.seek(from); more && entries.position() < to; more = entries.nextStored()) {
                    release(entries.value());
                }
                splice(from, to, new Packer(0));
            }
        }

        void add(List<JsonValue> added, int index) {
            if (tag == Tag.OBJECT) {
                for (int i = 0; i < added.size(); i += 2) {
                    addMember(added.get(i), added.get(i + 1));
                }
            } else if (tag == Tag.ARRAY && !added.isEmpty()) {
                Packer elements = new Packer(64);
                added.forEach(element -> store(element, elements));
                splice(index, index, elements);
            } else if (!added.isEmpty()) {
                JsonValue suffix = added.getFirst();
                int chunks = Rope.count(memory, current.ropeRoot());
                grownTextBytes +=
                        JsonPrinter.escapedLength(suffix.bytes(), Tag.body(suffix.bytes(), suffix.at()), suffix.end());
                extra += suffix.size();
                splice(chunks, chunks, RopeWriter.chunks(suffix));
            }
        }

        private void addMember(JsonValue name, JsonValue value) {
            Entries place = current.entries();
            boolean _ = place.find(name);
            Packer entry = new Packer(64);
            entry.raw(name);
            entry.integer(extra++);
            grownTextBytes += TextSize.of(name);
            store(value, entry);
            splice(place.position(), place.position(), entry);
        }
    }
}
