package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.call.Lookahead;
import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.proto.resp.Args;
import dev.balsa.testkit.Seed;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The lookahead runs before every entry, where an exception would terminate the replica. */
class LookaheadTest {
    private static final int KEYS = 30_000;

    @Test
    void any_command_passes_and_nothing_changes() {
        Random random = new Random(Seed.of(LookaheadTest.class));
        try (Keyspace keyspace = new Keyspace(2, 1L << 30, true)) {
            for (int i = 0; i < KEYS; i++) {
                byte[] key = key(random).getBytes(StandardCharsets.US_ASCII);
                keyspace.database(0).setInteger(key, 0, key.length, i, 0);
            }
            DataDigest before = digest(keyspace);
            Lookahead lookahead = new Lookahead();
            for (int i = 0; i < KEYS; i++) {
                Args command = switch (random.nextInt(8)) {
                    case 0 -> Args.of("DBSIZE");
                    case 1 -> Args.of("EVAL", "x".repeat(random.nextInt(300)), "0");
                    default -> Args.of("GET", key(random));
                };
                // One database has keys, one never had any, and one does not exist.
                lookahead.add(keyspace, random.nextInt(3), command);
                if (random.nextInt(100) == 0) {
                    lookahead.finish();
                }
            }
            lookahead.finish();
            assertThat(digest(keyspace)).hasToString(before.toString());
        }
    }

    /** Some slots stay empty, and one has many leaves. */
    private static String key(Random random) {
        return (random.nextBoolean() ? "{tag}" : "") + random.nextInt(KEYS);
    }

    private static DataDigest digest(Keyspace keyspace) {
        try (Snapshot view = keyspace.snapshot()) {
            return DataDigest.of(view);
        }
    }
}
