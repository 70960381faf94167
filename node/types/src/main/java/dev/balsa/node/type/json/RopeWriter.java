package dev.balsa.node.type.json;

import dev.balsa.node.engine.value.ValueSpace;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Builds and changes the {@link Rope}s of one document, as a transaction: the old nodes stay intact until
 * {@link #commit} or are saved in an undo log, and {@link #abort} restores them and frees the new ones.
 * Owned by the engine thread.
 */
final class RopeWriter {
    private static final int LEAF_BYTES = (2 << 10) - Rope.HEADER_BYTES;
    private static final int CHILDREN_MAX = 64;

    private final ValueSpace space;
    private final MemorySegment memory;
    private final Set<Long> written = new LinkedHashSet<>();
    private final List<Long> replaced = new ArrayList<>();
    private final List<Overwritten> undo = new ArrayList<>();
    private long grownBytes;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Overwritten(long leaf, byte[] entries) {}

    RopeWriter(ValueSpace space) {
        this.space = space;
        this.memory = space.memory();
    }

    /** Frees the nodes that were replaced, and returns the change of the memory use. */
    long commit() {
        replaced.forEach(space::free);
        return end();
    }

    void abort() {
        undo.reversed().forEach(old -> fill(old.leaf, old.entries, 0, old.entries.length));
        written.forEach(space::free);
        long _ = end();
    }

    private long end() {
        long grown = grownBytes;
        written.clear();
        replaced.clear();
        undo.clear();
        grownBytes = 0;
        return grown;
    }

    // -- values -----------------------------------------------------------------------------------------------------

    /** Appends a packed value to {@code to}, or a rope with its content if it is too large. */
    void store(JsonValue value, Packer to) {
        if (value.end() - value.at() <= Rope.PACKED_MAX_BYTES) {
            to.raw(value);
            return;
        }
        Packer entries = new Packer(Rope.PACKED_MAX_BYTES);
        switch (value.type()) {
            case ARRAY -> {
                for (Entries elements = value.entries(); elements.next(); ) {
                    store(elements.value(), entries);
                }
                to.rope(Tag.ARRAY, splice(0, 0, 0, entries, 1), 0);
            }
            case OBJECT -> {
                int count = storeMembers(value, entries);
                to.rope(Tag.OBJECT, splice(0, 0, 0, entries, Rope.MEMBER_WIDTH), count);
            }
            default -> to.rope(Tag.STRING, splice(0, 0, 0, chunks(value), 1), value.size());
        }
    }

    private int storeMembers(JsonValue object, Packer entries) {
        byte[] bytes = object.bytes();
        record Member(int at, int number) {}
        List<Member> members = new ArrayList<>();
        for (int at = Tag.body(bytes, object.at()), end = object.end(); at < end; at = Tag.skip(bytes, at, 2)) {
            members.add(new Member(at, members.size()));
        }
        members.sort((a, b) -> Tag.compare(bytes, a.at(), bytes, b.at()));
        for (Member member : members) {
            int valueAt = Tag.end(bytes, member.at());
            entries.raw(bytes, member.at(), valueAt);
            entries.integer(member.number());
            store(new JsonValue(bytes, valueAt), entries);
        }
        return members.size();
    }

    /** Cuts a packed string into entries that fill a leaf each. */
    static Packer chunks(JsonValue string) {
        int step = LEAF_BYTES - Tag.WIDE_HEADER_BYTES;
        Packer chunks = new Packer(string.size());
        for (int at = Tag.body(string.bytes(), string.at()), end = string.end(); at < end; at += step) {
            chunks.string(string.bytes(), at, Math.min(end, at + step));
        }
        return chunks;
    }

    /** Releases a node and everything below it. */
    void releaseAll(long node) {
        Rope.forEachBelow(memory, node, this::releaseAll);
        release(node);
    }

    /** Returns a deep copy of a node. */
    long copy(long node) {
        if (!Rope.isLeaf(memory, node)) {
            long[] children = Rope.children(memory, node);
            Arrays.setAll(children, i -> Rope.child(copy(Rope.nodeOf(children[i])), Rope.countOf(memory, children[i])));
            return Rope.nodeOf(inner(children));
        }
        byte[] bytes = Rope.entries(memory, node);
        for (int at = 0; at < bytes.length; at = Tag.end(bytes, at)) {
            if (Tag.isRope(bytes[at] & 0xff)) {
                Tag.LONG.set(bytes, at + 1, copy((long) Tag.LONG.get(bytes, at + 1)));
            }
        }
        return Rope.nodeOf(leaf(bytes, 0, bytes.length, Rope.count(memory, node)));
    }

    // -- nodes ------------------------------------------------------------------------------------------------------

    /**
     * Replaces the entries at the positions {@code [from, to)}, and returns the new root. An empty rope has the root 0.
     * The caller releases the ropes within the removed entries.
     *
     * @param width the number of packed values in an entry
     */
    long splice(long root, int from, int to, Packer entries, int width) {
        List<Long> level = new ArrayList<>();
        if (root == 0) {
            leaves(entries, width, true, level);
        } else {
            splice(root, from, to, entries, width, level);
        }
        while (level.size() > 1) {
            List<Long> above = new ArrayList<>();
            inners(level.stream().mapToLong(Long::longValue).toArray(), above);
            level = above;
        }
        long top = level.isEmpty() ? 0 : Rope.nodeOf(level.getFirst());
        while (top != 0 && !Rope.isLeaf(memory, top) && Rope.children(memory, top).length == 1) {
            long only = Rope.nodeOf(Rope.children(memory, top)[0]);
            release(top);
            top = only;
        }
        return top;
    }

    /** Replaces one entry by another within its leaf, if that has room and no snapshot needs it. */
    boolean tryOverwrite(Rope.Place place, Packer entry, int width) {
        Rope.Leaf leaf = place.leaf();
        byte[] old = leaf.bytes();
        int start = place.at();
        int end = Tag.skip(old, start, width);
        if (Arrays.equals(old, start, end, entry.array(), 0, entry.length())) {
            return true;
        }
        int length = old.length - (end - start) + entry.length();
        long room = space.capacity(leaf.node()) - Rope.HEADER_BYTES;
        if (length > room || length < room - room / 8 || !space.changeable(leaf.node())) {
            return false;
        }
        if (!written.contains(leaf.node())) {
            undo.add(new Overwritten(leaf.node(), old));
        }
        long at = ValueSpace.offset(leaf.node()) + Rope.HEADER_BYTES + start;
        memory.set(ValueLayout.JAVA_INT, ValueSpace.offset(leaf.node()), length);
        MemorySegment.copy(entry.array(), 0, memory, ValueLayout.JAVA_BYTE, at, entry.length());
        if (length != old.length) {
            MemorySegment.copy(old, end, memory, ValueLayout.JAVA_BYTE, at + entry.length(), old.length - end);
        }
        return true;
    }

    private void splice(long node, int from, int to, Packer entries, int width, List<Long> result) {
        if (Rope.isLeaf(memory, node)) {
            byte[] bytes = Rope.entries(memory, node);
            int start = Tag.skip(bytes, 0, from * width);
            int end = Tag.skip(bytes, start, (to - from) * width);
            Packer joined = new Packer(bytes.length + entries.length());
            joined.raw(bytes, 0, start);
            joined.raw(entries.array(), 0, entries.length());
            joined.raw(bytes, end, bytes.length);
            leaves(joined, width, start == bytes.length, result);
        } else {
            long[] children = Rope.children(memory, node);
            int low = 0;
            int first = 0;
            while (low < children.length - 1 && from >= first + Rope.countOf(memory, children[low])) {
                first += Rope.countOf(memory, children[low++]);
            }
            List<Long> changed = new ArrayList<>();
            int high = low;
            do {
                int count = Rope.countOf(memory, children[high]);
                splice(
                        Rope.nodeOf(children[high]),
                        Math.max(from - first, 0),
                        Math.min(to - first, count),
                        high == low ? entries : new Packer(0),
                        width,
                        changed);
                first += count;
            } while (++high < children.length && first < to);
            inners(replace(children, low, high, changed), result);
        }
        release(node);
    }

    /** Returns a copy of the children in which the range {@code [low, high)} is replaced. */
    private static long[] replace(long[] children, int low, int high, List<Long> replacement) {
        long[] all = Arrays.copyOf(children, low + replacement.size() + children.length - high);
        for (int i = 0; i < replacement.size(); i++) {
            all[low + i] = replacement.get(i);
        }
        System.arraycopy(children, high, all, low + replacement.size(), children.length - high);
        return all;
    }

    /** @param appends whether the leaves are filled; otherwise they are split evenly, which leaves room in each */
    private void leaves(Packer entries, int width, boolean appends, List<Long> result) {
        byte[] bytes = entries.array();
        int total = entries.length();
        int enough = appends || total == 0 ? LEAF_BYTES : Math.ceilDiv(total, Math.ceilDiv(total, LEAF_BYTES));
        for (int start = 0, end = 0; start < total; start = end) {
            int count = 0;
            for (; end < total && end - start < enough; count++) {
                int next = Tag.skip(bytes, end, width);
                if (count > 0 && next - start > LEAF_BYTES) {
                    break;
                }
                end = next;
            }
            result.add(leaf(bytes, start, end, count));
        }
    }

    private void inners(long[] children, List<Long> result) {
        long total = children.length;
        long nodes = Math.ceilDiv(total, CHILDREN_MAX);
        for (int i = 0; i < nodes; i++) {
            result.add(inner(Arrays.copyOfRange(children, (int) (total * i / nodes), (int) (total * (i + 1) / nodes))));
        }
    }

    private long leaf(byte[] bytes, int start, int end, int count) {
        long node = allocate(end - start, end - start, count);
        fill(node, bytes, start, end);
        return Rope.child(node, count);
    }

    private void fill(long leaf, byte[] bytes, int start, int end) {
        memory.set(ValueLayout.JAVA_INT, ValueSpace.offset(leaf), end - start);
        MemorySegment.copy(
                bytes, start, memory, ValueLayout.JAVA_BYTE, ValueSpace.offset(leaf) + Rope.HEADER_BYTES, end - start);
    }

    private long inner(long[] children) {
        int count = 0;
        for (long child : children) {
            count += Rope.countOf(memory, child);
        }
        long node = allocate(children.length * Long.BYTES, -children.length, count);
        MemorySegment.copy(
                children,
                0,
                memory,
                ValueLayout.JAVA_LONG,
                ValueSpace.offset(node) + Rope.HEADER_BYTES,
                children.length);
        return Rope.child(node, count);
    }

    private long allocate(int bytes, int length, int count) {
        long node = space.allocate(Rope.HEADER_BYTES + (long) bytes);
        written.add(node);
        grownBytes += space.capacity(node);
        memory.set(ValueLayout.JAVA_INT, ValueSpace.offset(node), length);
        memory.set(ValueLayout.JAVA_INT, ValueSpace.offset(node) + Integer.BYTES, count);
        return node;
    }

    private void release(long node) {
        grownBytes -= space.capacity(node);
        if (written.remove(node)) {
            space.free(node);
        } else {
            replaced.add(node);
        }
    }
}
