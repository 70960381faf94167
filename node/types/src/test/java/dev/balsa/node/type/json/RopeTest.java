package dev.balsa.node.type.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.type.CheckedMemory;
import dev.balsa.testkit.Seed;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Compares the rope of an array with a list, through changes that are committed or aborted. */
class RopeTest {
    private final Random random = new Random(Seed.of(RopeTest.class));

    @AutoClose
    private final CheckedMemory memory = new CheckedMemory();

    private final MemorySegment bytes = memory.space().memory();
    private final RopeWriter writer = new RopeWriter(memory.space());

    private static Packer packed(List<Long> numbers) {
        Packer entries = new Packer(0);
        numbers.forEach(entries::integer);
        return entries;
    }

    private long number() {
        return random.nextLong() >> random.nextInt(64);
    }

    /** Applies one change to both, and returns the new root. */
    private long change(long root, List<Long> model) {
        int from = random.nextInt(4) == 0 ? model.size() : random.nextInt(model.size() + 1);
        if (from < model.size() && random.nextBoolean()) {
            long number = number();
            Rope.Leaf leaf = Rope.leafAt(bytes, root, from);
            var place = new Rope.Place(leaf, Tag.skip(leaf.bytes(), 0, from - leaf.first()));
            if (writer.tryOverwrite(place, packed(List.of(number)), 1)) {
                model.set(from, number);
            }
            return root;
        }
        int to = Math.min(model.size(), from + random.nextInt(1 << random.nextInt(15)));
        List<Long> added = random.longs(random.nextInt(1 << random.nextInt(16)))
                .mapToObj(_ -> number())
                .toList();
        model.subList(from, to).clear();
        model.addAll(from, added);
        return writer.splice(root, from, to, packed(added), 1);
    }

    /** Collects the entries below a node, checks its counts, and returns its height. */
    private int visit(long node, List<Long> found) {
        int before = found.size();
        int height = 0;
        if (Rope.isLeaf(bytes, node)) {
            byte[] entries = Rope.entries(bytes, node);
            for (int at = 0; at < entries.length; at = Tag.end(entries, at)) {
                found.add(Tag.integer(entries, at));
            }
        } else {
            long[] children = Rope.children(bytes, node);
            assertThat(children.length).isBetween(1, 64);
            for (long child : children) {
                assertThat(Rope.countOf(bytes, child)).isEqualTo(Rope.count(bytes, Rope.nodeOf(child)));
                int below = visit(Rope.nodeOf(child), found);
                assertThat(height).as("all leaves have the same depth").isIn(0, below + 1);
                height = below + 1;
            }
        }
        assertThat(Rope.count(bytes, node)).isPositive().isEqualTo(found.size() - before);
        return height;
    }

    @Test
    void a_rope_equals_a_list_and_accounts_for_all_its_memory() {
        List<Long> model = new ArrayList<>();
        long root = 0;
        long accounted = 0;
        int highest = 0;
        for (int round = 0; round < 60; round++) {
            List<Long> changed = new ArrayList<>(model);
            long changedRoot = root;
            for (int i = random.nextInt(4); i >= 0; i--) {
                changedRoot = change(changedRoot, changed);
            }
            // Growth comes first, so that every seed reaches three levels.
            if (highest < 2) {
                List<Long> tail = random.longs(5_000).boxed().toList();
                changedRoot = writer.splice(changedRoot, changed.size(), changed.size(), packed(tail), 1);
                changed.addAll(tail);
            }
            if (random.nextInt(3) == 0) {
                writer.abort();
            } else {
                accounted += writer.commit();
                root = changedRoot;
                model = changed;
            }
            List<Long> found = new ArrayList<>();
            highest = Math.max(highest, root == 0 ? 0 : visit(root, found));
            assertThat(found).isEqualTo(model);
            assertThat(memory.usedBytes()).isEqualTo(accounted);
        }
        assertThat(highest).isGreaterThanOrEqualTo(2);
        assertThat(root == 0 ? 0 : writer.splice(root, 0, model.size(), packed(List.of()), 1))
                .isZero();
        assertThat(writer.commit()).isEqualTo(-accounted);
        memory.assertNothingHasLeaked();
    }
}
