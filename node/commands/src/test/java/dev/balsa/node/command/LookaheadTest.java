package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.apply.Lookahead;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespArrays;
import dev.balsa.testkit.Seed;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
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
            Lookahead lookahead = new Lookahead(keyspace);
            List<Command> commands = Commands.TABLE.all();
            for (int i = 0; i < KEYS; i++) {
                CommandSpec spec = commands.get(i % commands.size()).spec();
                String[] words = new String[1 + random.nextInt(random.nextInt(20) == 0 ? 400 : 8)];
                Arrays.setAll(
                        words, k -> k == 0 ? spec.name() : random.nextBoolean() ? key(random) : "" + random.nextInt(5));
                decode(Args.of(words), lookahead.args());
                // One database has keys, one never had any, and one does not exist.
                lookahead.add(random.nextInt(3), spec);
                if (random.nextInt(100) == 0) {
                    lookahead.prefetch();
                }
            }
            lookahead.prefetch();

            assertThat(digest(keyspace)).hasToString(before.toString());
        }
    }

    @Test
    void a_key_is_found_whatever_was_announced_in_its_place() {
        try (Keyspace keyspace = new Keyspace(1, 1L << 30, true)) {
            Database database = keyspace.database(0);
            Args first = Args.of("MGET", "key-a", "key-b");
            Args other = Args.of("MGET", "key-b", "key-c");
            byte[] array = first.array();
            int at = first.offset(1);
            for (String name : List.of("key", "key-a", "key-b", "key-c")) {
                database.setInteger(name.getBytes(StandardCharsets.US_ASCII), 0, name.length(), name.hashCode(), 0);
            }
            Lookahead lookahead = new Lookahead(keyspace);
            CommandSpec mget =
                    Objects.requireNonNull(Commands.TABLE.find(first)).spec();
            decode(first, lookahead.args());
            lookahead.add(0, mget);
            lookahead.prefetch();

            assertThat(database.integer(database.find(array, at, 5))).isEqualTo("key-a".hashCode());
            assertThat(database.integer(database.find(array, at, 3))).isEqualTo("key".hashCode());
            assertThat(database.integer(database.find(other.array(), at, 5))).isEqualTo("key-b".hashCode());

            lookahead.clear();
            array[at + 4] = 'c';
            assertThat(database.integer(database.find(array, at, 5))).isEqualTo("key-c".hashCode());
        }
    }

    private static void decode(Args command, Args into) {
        assertThat(RespArrays.decode(command.array(), command.start(), command.end(), into))
                .isPositive();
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
