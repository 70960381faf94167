package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.search.Letters;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** -Dbalsa.seed=... replays a run. */
class VectorSetTest {
    private final long seed = Seed.of(VectorSetTest.class);
    private final Random random = new Random(seed);
    private final EngineServer server = new EngineServer(1, true);

    @AfterEach
    void close() {
        server.close();
    }

    private String vector(int dimensions) {
        ByteBuffer bytes = ByteBuffer.allocate(dimensions * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        while (bytes.hasRemaining()) {
            bytes.putFloat((float) random.nextGaussian());
        }
        return Letters.of(bytes.array());
    }

    private String dump(String key) throws IOException {
        return server.call("DUMP", key) instanceof Reply.Bulk(String bytes) ? bytes : "";
    }

    private void assertAllMemoryIsFreed() throws IOException {
        server.call("FLUSHALL");
        while (server.keyspace().reclaim(100)) {
            // Frees the rest.
        }
        assertThat(server.keyspace().usedBytes()).as("seed %d", seed).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Q8", "NOQUANT", "BIN"})
    void a_restored_set_goes_on_like_its_original_and_a_snapshot_stays_unchanged(String quantization)
            throws IOException {
        for (int round = 0; round < 30; round++) {
            DataDigest before;
            try (StateSnapshot snapshot = server.state().snapshot()) {
                before = snapshot.digest();
            }
            try (StateSnapshot snapshot = server.state().snapshot()) {
                for (int i = 0; i < 25; i++) {
                    String element = "e" + random.nextInt(150);
                    List<String> words = switch (random.nextInt(6)) {
                        case 0 -> List.of("VREM", element);
                        case 1 -> List.of("VSETATTR", element, "{}".repeat(random.nextInt(3)));
                        default -> List.of("VADD", "FP32", vector(20), element, quantization, "M", "4", "EF", "12");
                    };
                    for (String key : List.of("original", "restored")) {
                        List<String> request = new ArrayList<>(words);
                        request.add(1, key);
                        assertThat(server.call(request)).isInstanceOf(Reply.Whole.class);
                    }
                }
                assertThat(snapshot.digest()).as("seed %d", seed).isEqualTo(before);
            }
            assertThat(dump("restored")).as("seed %d", seed).isEqualTo(dump("original"));
            assertThat(
                            round % 2 == 0
                                    ? server.call("RESTORE", "restored", "0", dump("original"), "REPLACE")
                                    : server.call("COPY", "original", "restored", "REPLACE"))
                    .isNotInstanceOf(Reply.Failure.class);
        }
        assertAllMemoryIsFreed();
    }

    @Test
    void the_graph_finds_the_nearest_vectors_after_each_was_replaced_several_times() throws IOException {
        for (int i = 0; i < 4_000; i++) {
            server.call("VADD", "v", "FP32", vector(8), "e" + i % 1_000, "M", "8", "EF", "30");
        }
        int found = 0;
        for (int i = 0; i < 50; i++) {
            String query = vector(8);
            List<Reply> exact = ((Reply.Elements) server.call("VSIM", "v", "FP32", query, "TRUTH")).items();
            found += (int) ((Reply.Elements) server.call("VSIM", "v", "FP32", query, "EF", "40"))
                    .items().stream().filter(exact::contains).count();
        }
        assertThat(found).as("of 500, seed %d", seed).isGreaterThanOrEqualTo(475);
    }

    @Test
    void a_damaged_payload_is_refused_or_gives_a_set_that_works() throws IOException {
        for (int i = 0; i < 12; i++) {
            server.call("VADD", "v", "REDUCE", "2", "FP32", vector(3), "e" + i, "M", "4", "SETATTR", "{}");
        }
        byte[] payload = Letters.bytes(dump("v"));
        int refused = 0;
        for (int i = 0; i < 1_500; i++) {
            byte[] damaged = payload.clone();
            damaged[random.nextInt(damaged.length - 10)] = (byte) random.nextInt(random.nextBoolean() ? 16 : 256);
            String checked = Payload.withChecksum(Letters.of(damaged).substring(0, damaged.length - Long.BYTES));
            refused += server.call("RESTORE", "d", "0", checked, "REPLACE") instanceof Reply.Failure ? 1 : 0;
            for (String request : List.of("VSIM d ELE e1 EF 1 COUNT 1", "VREM d e2", "VADD d VALUES 2 1 1 e3 M 4")) {
                assertThat(server.call(request.split(" ", -1)).shown())
                        .as("seed %d", seed)
                        .doesNotContain("internal");
            }
        }
        assertThat(refused).isBetween(1, 1_499);
        assertAllMemoryIsFreed();
    }

    /** The payload is a DUMP of Redis 8.8, with two binary vectors. */
    @Test
    void a_payload_of_redis_loads() throws IOException {
        server.call(
                "RESTORE",
                "b",
                "0",
                Letters.of(HexFormat.of()
                        .parseHex("0781bde72da2bb1eb40002030202025002020005016205080300000000000000020702"
                                + "0202800100000002010220020102813faaaaab000000000280400f1bbd05016105080500000000000000020702010280"
                                + "0100000002010220020202813faaaaab000000000280406f7751000e008f4691d26703da79")));
        assertThat(server.call("VSIM", "b", "ELE", "a", "WITHSCORES").shown()).contains("0.3333333134651184");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            value = {
                ".n > 4 and .s == 'ab';1",
                ".n ** 2 % 3 == 1;1",
                "'x' in .l;1",
                "'a' in .s;1",
                "not (.n in [1, 5]);0",
                ".missing or .n;0",
                ".t && .n - 1 * 2 == 3;1",
                ".n == '5';1",
                ".n < -1;0"
            })
    void a_filter_reads_the_attributes(String filter, int matches) throws IOException {
        server.call(
                "VADD", "v", "VALUES", "1", "1", "e", "SETATTR", "{\"n\":5,\"s\":\"ab\",\"l\":[1,\"x\"],\"t\":true}");
        assertThat(((Reply.Elements) server.call("VSIM", "v", "ELE", "e", "FILTER", filter)).items())
                .hasSize(matches);
    }
}
