package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.pieces.KeyPieces;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Held;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The memory, the copies and the payloads of arrays. Freed memory is overwritten immediately. */
class ArrayTest {
    private static final byte[] KEY = {'k'};

    private final long seed = Seed.of(ArrayTest.class);
    private final Random random = new Random(seed);
    private final EngineServer server = new EngineServer(1, true);
    private final Database database = server.keyspace().database(0);

    @AfterEach
    void close() {
        server.close();
    }

    private void change(int times) throws IOException {
        for (int i = 0; i < times; i++) {
            int index = random.nextInt(5_000);
            server.call("ARSET", "k", "" + index, "" + i, "v".repeat(random.nextInt(200)));
            index = random.nextInt(5_000);
            server.call("ARDELRANGE", "k", "" + index, "" + (index + (i % 100 == 0 ? 200 : 0)));
        }
    }

    private long ref() {
        return database.find(KEY, 0, KEY.length);
    }

    @Test
    void a_slow_reader_keeps_its_state_and_all_memory_returns() throws IOException {
        change(3_000);
        ModuleView before = database.entry(ref()).module();
        long digest = before.digest();
        try (Held _ = database.hold(ref())) {
            change(1_000);
            assertThat(before.digest()).as("seed " + seed).isEqualTo(digest);
        }
        Reply payload = server.call("DUMP", "k");
        server.call("COPY", "k", "copy");
        server.call("DEL", "k");
        server.keyspace().reclaim(Integer.MAX_VALUE);
        server.keyspace().compaction().start();
        while (server.keyspace().compaction().hasWork()) {
            server.keyspace().compaction().step(10);
        }
        assertThat(server.call("DUMP", "copy")).as("seed " + seed).isEqualTo(payload);
        assertFreed();
    }

    private void assertFreed() throws IOException {
        server.call("FLUSHALL");
        server.keyspace().reclaim(Integer.MAX_VALUE);
        assertThat(server.keyspace().usedBytes()).as("seed " + seed).isZero();
    }

    @Test
    void pieces_recreate_the_elements_and_the_cursor() throws IOException {
        change(500);
        server.call("ARSET", "k", "18446744073709551614", "last");
        server.call("ARSEEK", "k", "18446744073709551615");
        List<List<String>> requests = new ArrayList<>();
        List<Long> sizes = new ArrayList<>();
        KeyPieces.make(KeyPieces.Value.of(database.entry(ref())), new byte[] {'d'}, 4_000, (commands, size) -> {
            sizes.add(size);
            requests.add(Stream.of(commands.getFirst()).map(ArrayTest::text).toList());
        });
        String sizeCommand = text(KeyPieces.sizeCommand(database.entry(ref())));

        assertThat(requests).hasSizeGreaterThan(3);
        for (int i = 0; i < requests.size(); i++) {
            server.call(requests.get(i));
            assertThat(server.call(sizeCommand, "d")).isEqualTo(new Reply.Whole(sizes.get(i)));
        }
        assertThat(server.call("DUMP", "d")).isEqualTo(server.call("DUMP", "k"));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Test
    void a_damaged_payload_is_refused_or_gives_an_array_that_works() throws IOException {
        change(6);
        String dump = ((Reply.Bulk) server.call("DUMP", "k")).bytes();
        int refused = 0;
        for (int i = 0; i < 3_000; i++) {
            char[] body = dump.substring(0, dump.length() - 10).toCharArray();
            body[1 + random.nextInt(random.nextBoolean() ? 12 : body.length - 1)] =
                    (char) random.nextInt(random.nextBoolean() ? 4 : 256);
            // From RDB version 15 on, a payload needs no checksum.
            Reply reply = server.call("RESTORE", "k", "0", new String(body) + "\17" + "\0".repeat(9), "REPLACE");
            refused += reply instanceof Reply.Failure ? 1 : 0;
            assertThat(reply.shown()).as("seed " + seed).matches("OK|.*ERR Bad data format");
            assertThat(server.call("AROP", "k", "0", "18446744073709551614", "USED"))
                    .isEqualTo(server.call("ARCOUNT", "k"));
        }
        assertThat(refused).isBetween(1, 2_999);
        assertFreed();
    }

    @Test
    void a_payload_is_refused_as_in_the_previous_release_until_the_upgrade_is_finalized() throws IOException {
        server.call("ARSET", "k", "0", "a");
        String dump = ((Reply.Bulk) server.call("DUMP", "k")).bytes();
        server.version(ClusterVersion.V3);

        assertThat(server.call("RESTORE", "d", "0", dump).shown()).contains("ERR Bad data format");
    }

    @Test
    void a_regular_expression_cannot_exhaust_the_stack_or_the_heap() throws IOException {
        server.call("ARSET", "k", "0", "a".repeat(2_000));
        for (String regex : List.of(
                "(".repeat(1_000) + "a" + ")".repeat(1_000),
                "a?".repeat(1_000),
                "(".repeat(600) + "a" + ")*".repeat(600),
                "a" + "{1}".repeat(680),
                "(a?){255}")) {
            assertThat(server.call("ARGREP", "k", "-", "+", "RE", regex).shown())
                    .isEqualTo("1) (integer) 0");
        }
        for (String regex : List.of("((a{255}){255}){255}", "{255}".repeat(9), "(){255}{255}{255}")) {
            assertThat(server.call("ARGREP", "k", "-", "+", "RE", regex).shown())
                    .contains("repetitions written out");
        }
    }
}
