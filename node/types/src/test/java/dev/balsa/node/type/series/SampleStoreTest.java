package dev.balsa.node.type.series;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.node.type.CheckedMemory;
import dev.balsa.testkit.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the samples with a sorted map, also while a slow reader holds an earlier state. */
class SampleStoreTest {
    private final Random random = new Random(Seed.of(SampleStoreTest.class));

    @AutoClose
    private final CheckedMemory memory = new CheckedMemory();

    private final NavigableMap<Long, Double> model = new TreeMap<>();

    private void change(SampleStore store) {
        long last = model.isEmpty() ? 0 : model.lastKey();
        int kind = random.nextInt(200);
        if (kind == 0) {
            long from = random.nextLong(last + 1);
            long to = from + random.nextInt(4_000);
            store.remove(from, to);
            model.subMap(from, true, to, true).clear();
            return;
        }
        long time = kind < 30 ? random.nextLong(last + 1) : last + random.nextInt(12);
        double value = random.nextBoolean() ? random.nextInt(500) / 10.0 : random.nextGaussian();
        store.put(time, value);
        model.put(time, value);
    }

    private void assertHolds(SampleStore store, NavigableMap<Long, Double> expected) {
        Map<Long, Double> found = new TreeMap<>();
        SampleCursor cursor = new SampleCursor(store, 0, null);
        for (boolean more = cursor.ceiling(0); more; more = cursor.next()) {
            found.put(cursor.time(), cursor.value());
        }
        assertThat(found).isEqualTo(expected);
        assertThat(store.size()).isEqualTo(expected.size());
        assertThat(store.lastTime()).isEqualTo(expected.isEmpty() ? 0 : expected.lastKey());
        long from = random.nextLong(store.lastTime() + 1);
        long to = from + random.nextInt(9_000);
        assertThat(store.count(from, to))
                .isEqualTo(expected.subMap(from, true, to, true).size());
        assertThat(cursor.floor(from) ? Long.valueOf(cursor.time()) : null).isEqualTo(expected.floorKey(from));

        List<SampleStore.Summary> chunks = new ArrayList<>();
        store.forEachChunk(chunks::add);
        assertThat(chunks).allSatisfy(chunk -> assertThat(chunk.count()).isBetween(1, 256));
        assertThat(chunks.stream().mapToLong(SampleStore.Summary::bytes).sum()).isEqualTo(store.encodedBytes());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_samples_equal_a_sorted_map_and_return_their_memory(boolean isCompressed) {
        SampleStore store = new SampleStore(memory.space(), isCompressed);
        ValueSpace space = memory.space();
        for (int round = 0; round < 30; round++) {
            SampleStore earlier = store;
            NavigableMap<Long, Double> before = new TreeMap<>(model);
            boolean isHeld = random.nextBoolean();
            space = isHeld ? space.readBegins() : space;
            store = isHeld ? earlier.fork(space) : earlier;
            for (int i = 0; i < 400; i++) {
                change(store);
            }
            if (isHeld) {
                assertHolds(earlier, before);
                space.readDone();
            }
            assertHolds(store, model);
        }
        SampleStore copy = store.copy();
        while (store.free(1) > 0) {
            assertThat(store.memoryBytes()).isNotNegative();
        }
        assertHolds(copy, model);
        assertThat(copy.free(Integer.MAX_VALUE)).isPositive();
        memory.assertNothingHasLeaked();
    }
}
