package dev.balsa.node.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.testkit.Seed;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Compares the lists with sorted maps while they grow and shrink. -Dbalsa.seed=... replays a run. */
class PostingsTest {
    private static final int DOCUMENTS = 6_000;

    private final long seed = Seed.of(PostingsTest.class);
    private final Random random = new Random(seed);
    private final Slabs slabs = new Slabs(64 << 20, true);
    private final ValueSpace space = new ValueSpace(slabs, slabs::free);
    private final Postings postings = new Postings(space);
    private final List<NavigableMap<Integer, Integer>> model = List.of(new TreeMap<>(), new TreeMap<>());

    @AfterEach
    void close() {
        slabs.close();
    }

    @Test
    void the_lists_equal_sorted_maps_and_return_their_memory() {
        for (int round = 0; round < 120; round++) {
            int term = random.nextInt(model.size());
            // The second term has the highest numbers, whose postings are negative.
            int first = term * (Postings.DOCUMENTS_MAX - DOCUMENTS);
            int from = random.nextInt(DOCUMENTS);
            int to = random.nextInt(4) == 0 ? DOCUMENTS : random.nextInt(from, DOCUMENTS);
            boolean adds = random.nextBoolean();
            int step = 1 + random.nextInt(2) * random.nextInt(5);
            for (int i = random.nextInt(4) == 0 ? 0 : from; i < to; i += step) {
                change(term, first + i, adds);
            }
            assertLikeModel(term, first + random.nextInt(2) * from);
        }
        while (postings.free(1) > 0) {
            assertThat(slabs.usedBytes()).isNotNegative();
        }
        assertThat(slabs.usedBytes() + space.heapBytes()).as("seed %d", seed).isZero();
    }

    private void change(int term, int document, boolean adds) {
        Map<Integer, Integer> expected = model.get(term);
        if (adds) {
            int occurrences = 1 + random.nextInt(20);
            assertThat(postings.put(term, document, occurrences)).isEqualTo(expected.isEmpty());
            expected.put(document, occurrences);
        } else if (expected.remove(document) != null) {
            assertThat(postings.remove(term, document)).isEqualTo(expected.isEmpty());
        }
    }

    private void assertLikeModel(int term, int from) {
        Map<Integer, Integer> found = new TreeMap<>();
        int[] batch = new int[Postings.BLOCK_MAX];
        for (int next = from, count; (count = postings.read(term, next, batch)) > 0; ) {
            for (int i = 0; i < count; i++) {
                assertThat(Postings.document(batch[i])).isGreaterThanOrEqualTo(next);
                assertThat(postings.find(term, Postings.document(batch[i]))).isEqualTo(batch[i]);
                found.put(Postings.document(batch[i]), postings.occurrences(term, batch[i]));
                next = Postings.document(batch[i]) + 1;
            }
        }
        assertThat(found).as("seed %d", seed).isEqualTo(model.get(term).tailMap(from));
        assertThat(postings.count(term))
                .as("seed %d", seed)
                .isEqualTo(model.get(term).size());
        assertThat(postings.find(term, from) != 0).isEqualTo(model.get(term).containsKey(from));
    }
}
