package dev.balsa.node.type.array;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.type.CheckedMemory;
import dev.balsa.testkit.Seed;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Compares an array with a sorted map, also while a slow reader holds an earlier state. */
class LargeArrayTest {
    private final Random random = new Random(Seed.of(LargeArrayTest.class));

    @AutoClose
    private final CheckedMemory memory = new CheckedMemory();

    private final NavigableMap<Long, String> model = new TreeMap<>(Long::compareUnsigned);
    private LargeArray array = new LargeArray(new ArrayType(), memory.space());

    /** Dense at both ends of the unsigned range and around its sign bit, and sparse elsewhere. */
    private long index() {
        return switch (random.nextInt(8)) {
            case 0 -> LargeArray.INDEX_MAX - random.nextInt(200);
            case 1 -> Long.MAX_VALUE - 100 + random.nextInt(200);
            case 2 -> random.nextLong() >>> 1 + random.nextInt(63);
            default -> random.nextInt(2_000);
        };
    }

    private String element() {
        return switch (random.nextInt(4)) {
            case 0 -> Long.toString(random.nextLong() >> random.nextInt(64));
            case 1 -> "x".repeat(LeafReader.INLINE_MAX_BYTES - 1 + random.nextInt(3));
            default -> "0" + "y".repeat(random.nextInt(9));
        };
    }

    private void change() {
        long index = index();
        if (random.nextInt(40) > 0) {
            String element = element();
            byte[] bytes = element.getBytes(StandardCharsets.US_ASCII);
            assertThat(array.set(index, bytes, 0, bytes.length)).isEqualTo(model.put(index, element) == null);
            return;
        }
        long end = index + random.nextInt(150);
        long to = Long.compareUnsigned(end, index) < 0 || end == -1 ? LargeArray.INDEX_MAX : end;
        Map<Long, String> removed = model.subMap(index, true, to, true);
        assertThat(array.remove(index, to)).isEqualTo(removed.size());
        removed.clear();
    }

    private void assertHolds(LargeArray actual, NavigableMap<Long, String> expected) {
        ArrayReader reader = new ArrayReader(actual.view());
        Map<Long, String> found = new TreeMap<>(Long::compareUnsigned);
        for (boolean more = reader.ceiling(0); more; more = reader.next()) {
            found.put(reader.index(), new String(reader.value().copy(), StandardCharsets.US_ASCII));
        }
        assertThat(found).isEqualTo(expected);
        assertThat(actual.size()).isEqualTo(expected.size());
        for (int i = 0; i < 50; i++) {
            long index = index();
            assertThat(reader.ceiling(index) ? Long.valueOf(reader.index()) : null)
                    .isEqualTo(expected.ceilingKey(index));
            assertThat(reader.floor(index) ? Long.valueOf(reader.index()) : null)
                    .isEqualTo(expected.floorKey(index));
        }
    }

    @Test
    void an_array_equals_a_sorted_map_and_returns_its_memory() {
        for (int round = 0; round < 40; round++) {
            LargeArray earlier = array;
            NavigableMap<Long, String> before = new TreeMap<>(model);
            boolean isHeld = random.nextBoolean();
            array = isHeld ? (LargeArray) earlier.held() : earlier;
            for (int i = 0; i < 300; i++) {
                change();
            }
            if (isHeld) {
                assertHolds(earlier, before);
                array.released();
            }
            assertHolds(array, model);
        }
        LargeValue copy = array.copy();
        array.discard();
        assertHolds((LargeArray) copy, model);
        while (!copy.isFreed()) {
            copy.free(1);
        }
        memory.assertNothingHasLeaked();
    }
}
