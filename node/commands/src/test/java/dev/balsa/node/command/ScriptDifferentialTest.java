package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs random scripts in Balsa's engine and in a redis-server, in RESP2 and RESP3. All replies must match, including
 * errors and their positions. The seed is printed; -Dbalsa.seed=... replays a failure.
 */
@Integration
class ScriptDifferentialTest {
    private static final int SCRIPTS = Integer.getInteger("balsa.requests", 20_000);

    @Test
    void random_scripts_reply_what_they_reply_in_redis() throws IOException {
        RedisServer.require();
        long seed = Seed.of(ScriptDifferentialTest.class);
        RandomScripts scripts = new RandomScripts(seed);
        int failures = 0;
        try (RedisConnection redis = new RedisConnection();
                EngineServer ours = new EngineServer(System.currentTimeMillis())) {
            ours.as72(redis.isAs72());
            for (int i = 0; i < SCRIPTS; i++) {
                if (i % 500 == 0) {
                    redis.call("FLUSHALL");
                    ours.call("FLUSHALL");
                    redis.protocol(2 + i / 500 % 2);
                    ours.protocol(2 + i / 500 % 2);
                }
                List<String> request = scripts.next();
                String theirs = shown(redis.call(request));
                assertThat(shown(ours.call(request)))
                        .as("script %d: %s", i, request)
                        .isEqualTo(theirs);
                failures += theirs.startsWith("(error)") ? 1 : 0;
            }
        }
        System.out.println(failures + " of " + SCRIPTS + " end with an error");
        assertThat(failures).isBetween(SCRIPTS / 20, SCRIPTS * 9 / 10);
    }

    /** Masks stream IDs, which depend on the clock. */
    private static String shown(Reply reply) {
        return reply.shown().replaceAll("\\d{13}-\\d+", "id");
    }
}
