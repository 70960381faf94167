package dev.balsa.node.engine.value;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.memory.RefStack;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.testkit.Seed;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Compares small structures with JDK collections as models. -Dbalsa.seed=... replays a run. */
class SmallStructuresTest {
    private final long seed = Seed.of(SmallStructuresTest.class);
    private final Random random = new Random(seed);

    @Test
    void an_intset_is_a_sorted_set_of_numbers_of_any_width() {
        MemorySegment memory = MemorySegment.ofArray(new byte[64 << 10]);
        Intset intset = new Intset(memory);
        for (int round = 0; round < 100; round++) {
            intset.init(8);
            TreeSet<Long> model = new TreeSet<>();
            int bits = 1 + random.nextInt(63);
            for (int step = 0; step < 200; step++) {
                long number = random.nextLong() >> 63 - bits + random.nextInt(bits);
                int found = intset.find(8, number);
                assertThat(found >= 0).isEqualTo(model.contains(number));
                if (found >= 0) {
                    intset.remove(8, found);
                    model.remove(number);
                } else {
                    int bytes = intset.bytesWith(8, number);
                    intset.insert(8, ~found, number);
                    model.add(number);
                    assertThat(intset.bytes(8)).isEqualTo(bytes);
                }
            }
            List<Long> numbers = new ArrayList<>();
            for (int i = 0; i < intset.count(8); i++) {
                numbers.add(intset.get(8, i));
            }
            assertThat(numbers).containsExactlyElementsOf(model);
            assertThat(intset.isValid(8, intset.bytes(8))).isTrue();
        }
    }

    @Test
    void a_stack_of_references_keeps_its_order_also_when_the_slabs_are_full() {
        try (Slabs slabs = new Slabs(128 << 10, true)) {
            RefStack stack = new RefStack(slabs);
            ArrayDeque<Long> model = new ArrayDeque<>();
            for (int step = 0; step < 60_000 || !model.isEmpty(); step++) {
                if (model.isEmpty() || random.nextInt(4) < (step < 60_000 ? 3 : 1)) {
                    model.push(random.nextLong());
                    stack.push(model.getFirst());
                } else {
                    assertThat(stack.pop()).isEqualTo(model.pop());
                }
                assertThat(stack.isEmpty()).isEqualTo(model.isEmpty());
                assertThat(model.size() < 2_000 || slabs.usedBytes() > 0).isTrue();
            }
            assertThat(slabs.usedBytes()).isZero();
        }
    }

    @Test
    void a_set_of_references_is_a_set() {
        RefSet set = new RefSet();
        TreeSet<Long> model = new TreeSet<>();
        for (int step = 0; step < 100_000; step++) {
            // Keep the values close together, so that they collide.
            long ref = 1 + random.nextInt(1 + step / 50) * (random.nextBoolean() ? 1 : 1L << 28);
            assertThat(set.contains(ref)).isEqualTo(model.contains(ref));
            if (random.nextInt(5) < 2) {
                assertThat(set.remove(ref)).isEqualTo(model.remove(ref));
            } else if (model.add(ref)) {
                set.add(ref);
            }
        }
        for (long ref : model) {
            assertThat(set.remove(ref)).isTrue();
        }
        for (long ref : model) {
            assertThat(set.contains(ref)).isFalse();
        }
    }
}
