package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Reference;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** XADD IDMPAUTO recognizes the retry of an entry that another server or an earlier cluster version has added. */
class ContentIdTest {
    @Test
    @Integration
    void a_retry_is_recognized_after_a_migration_from_redis() throws IOException {
        Random random = new Random(Seed.of(ContentIdTest.class));
        try (RedisConnection redis = new RedisConnection(Reference.REDIS_8_8);
                EngineServer ours = new EngineServer(System.currentTimeMillis())) {
            // The hash has a case for each range of lengths, up to blocks of 1,024 bytes.
            for (int length = 0; length < 2_200; length += length < 260 ? 1 : 61) {
                List<String> add = new ArrayList<>(List.of("XADD", "s" + length, "IDMPAUTO", "producer", "*"));
                for (int pairs = 1 + length % 3; pairs > 0; pairs--) {
                    int field = random.nextInt(length + 1);
                    add.addAll(List.of(bytes(random, field), bytes(random, length - field)));
                }
                Reply id = redis.call(add);
                String payload = ((Reply.Bulk) redis.call("DUMP", "s" + length)).bytes();
                ours.call("RESTORE", "s" + length, "0", payload);
                assertThat(ours.call(add)).as("pairs of %d bytes", length).isEqualTo(id);
            }
        }
    }

    @Test
    void a_retry_is_recognized_after_the_upgrade() throws IOException {
        try (EngineServer ours = new EngineServer(1_700_000_000_000L)) {
            List<String> add = List.of("XADD", "s", "IDMPAUTO", "producer", "*", "field", "value");
            ours.version(ClusterVersion.V4);
            Reply id = ours.call(add);
            ours.version(ClusterVersion.V5);
            assertThat(ours.call(add)).isInstanceOf(Reply.Bulk.class).isEqualTo(id);
        }
    }

    private static String bytes(Random random, int count) {
        return random.ints(count, 0, 256).mapToObj(Character::toString).collect(Collectors.joining());
    }
}
