package dev.balsa.node.engine.value;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.testkit.Seed;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OrderedMapTest {
    private final long seed = Seed.of(OrderedMapTest.class);
    private final Random random = new Random(seed);

    private byte[] key() {
        byte[] key = new byte[random.nextInt(300) == 0 ? random.nextInt(5_000) : random.nextInt(9)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (random.nextInt(3) * 127);
        }
        return key;
    }

    @Test
    void long_keys_with_a_common_prefix_share_their_leaves() {
        try (Keyspace keyspace = new Keyspace(1, 1 << 28, true)) {
            OrderedMap map = new OrderedMap(keyspace.space());
            for (int i = 0; i < 5_000; i++) {
                map.put(("k".repeat(1_500) + (10_000 + i)).getBytes(StandardCharsets.US_ASCII), i);
            }

            assertThat(keyspace.space().heapBytes()).isLessThan(5_000 * 20);
        }
    }

    @Test
    void random_changes_and_ranges_are_those_of_a_tree_map() {
        try (Keyspace keyspace = new Keyspace(1, 1 << 28, true)) {
            OrderedMap map = new OrderedMap(keyspace.space());
            TreeMap<byte[], Integer> model = new TreeMap<>(Arrays::compareUnsigned);
            for (int step = 0; step < 40_000; step++) {
                byte[] key = key();
                assertThat(map.get(key)).as("seed %d", seed).isEqualTo(model.getOrDefault(key, OrderedMap.ABSENT));
                OrderedMap.Cursor cursor = map.from(key);
                model.tailMap(key).keySet().stream()
                        .limit(3)
                        .forEach(next -> assertThat(cursor.next() && cursor.compareTo(next) == 0)
                                .as("seed %d", seed)
                                .isTrue());
                if (step < 25_000 && random.nextInt(4) > 0) {
                    model.put(key, random.nextInt(Integer.MAX_VALUE) >> random.nextInt(31));
                    map.put(key, model.getOrDefault(key, 0));
                } else {
                    byte[] removed =
                            Objects.requireNonNullElse(model.ceilingKey(key), model.isEmpty() ? key : model.firstKey());
                    model.remove(removed);
                    map.remove(removed);
                }
            }
            assertThat(map.isEmpty()).as("seed %d", seed).isTrue();
            assertThat(keyspace.usedBytes()).isEqualTo(map.memoryBytes()).isZero();
        }
    }
}
