package dev.balsa.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Seed;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyspaceRewindTest {
    private final Random random = new Random(Seed.of(KeyspaceRewindTest.class));

    /** Returns a duration of any order of magnitude up to a year. */
    private long duration() {
        return 1 + random.nextLong(1L << random.nextInt(1, 36));
    }

    @Test
    void keys_expire_exactly_once_and_on_time_while_the_time_moves_in_both_directions() {
        Map<String, Long> model = new HashMap<>();
        long now = 1_800_000_000_000L;
        try (Keyspace keyspace = new Keyspace(1, 1 << 30, true)) {
            Database database = keyspace.database(0);
            keyspace.time(now, now);
            for (int step = 0; step < 3_000; step++) {
                for (int i = 0; i < 3; i++) {
                    byte[] key = (step + ":" + i).getBytes(StandardCharsets.US_ASCII);
                    long expiry = now + duration();
                    database.setString(key, 0, key.length, key, 0, 1, expiry);
                    model.put(step + ":" + i, expiry);
                }
                long later = now + duration();
                keyspace.time(later, later);
                model.values().removeIf(expiry -> expiry <= later);
                now = later;
                if (random.nextBoolean()) {
                    keyspace.removeDue(random.nextInt(1, 4));
                    now -= duration();
                    keyspace.rewind(now);
                }
                while (keyspace.nextExpiryMillis() <= now) {
                    keyspace.removeDue(100);
                }
                assertThat(database.size()).isEqualTo(model.size());
            }
        }
    }
}
