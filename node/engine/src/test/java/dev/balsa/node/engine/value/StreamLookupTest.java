package dev.balsa.node.engine.value;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Streams;
import dev.balsa.testkit.Seed;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StreamLookupTest {
    private static final EncodingLimits LIMITS = new EncodingLimits(128, 64, 512, 128, 64, 128, 64, -2, 4096, 5, 3000);
    private static final int IDS = 200;

    /** One field, whose name and value are the same number. */
    private record Digits(long number) implements StreamFields {
        @Override
        public int count() {
            return 1;
        }

        @Override
        public byte[] array() {
            return Long.toString(number).getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public int offset(int i) {
            return 0;
        }

        @Override
        public int length(int i) {
            return array().length;
        }
    }

    @Test
    void entries_are_found_in_any_order_among_missing_and_deleted_ones() {
        long seed = Seed.of(StreamLookupTest.class);
        Random random = new Random(seed);
        try (Keyspace keyspace = new Keyspace(1, 1L << 28, true)) {
            Stream stream = Streams.create(keyspace, keyspace.database(0), new byte[1], 0, 1);
            Map<StreamId, Long> values = new HashMap<>();
            for (long n = 3; n < IDS; n += random.nextInt(1, 3)) {
                stream.add(id(n), new Digits(n), LIMITS);
                values.put(id(n), n);
            }
            random.ints(IDS / 2, 0, IDS).filter(n -> stream.delete(id(n))).forEach(n -> values.remove(id(n)));

            StreamLookup lookup = stream.lookup();
            for (int i = 0, n = 0; i < 100 * IDS; i++, n = Math.floorMod(n + random.nextInt(-2, 8), IDS + 3)) {
                StreamCursor entry = lookup.find(id(n));
                Long value = null;
                if (entry != null) {
                    entry.nextField();
                    value = stream.listpack().integer(entry.value());
                }
                assertThat(value).as("seed %d, entry %d", seed, n).isEqualTo(values.get(id(n)));
            }
        }
    }

    private static StreamId id(long number) {
        return new StreamId(number / 3, number % 3);
    }
}
