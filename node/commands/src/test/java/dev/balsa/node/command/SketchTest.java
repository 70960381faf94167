package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The accuracy of the filters and sketches, their chunks, and the payloads of other servers. */
class SketchTest {
    private final long seed = Seed.of(SketchTest.class);
    private final Random random = new Random(seed);
    private final EngineServer server = new EngineServer(1, true);

    @AfterEach
    void close() {
        server.close();
    }

    private List<Reply> call(String start, List<?> rest) throws IOException {
        List<String> request = new ArrayList<>(Transcript.split(start));
        rest.forEach(word -> request.add(word.toString()));
        Reply reply = server.call(request);
        return reply instanceof Reply.Elements(var _, List<Reply> items) ? items : List.of(reply);
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    /** Each row has commands, and the payload of RedisBloom 8.8 or valkey-json 1.0 after them. */
    @ParameterizedTest
    @CsvFileSource(resources = "/module-payloads.csv", delimiter = '|', maxCharsPerColumn = 1 << 16)
    void the_payloads_of_peers_load_and_equal_those_of_the_same_commands(String commands, String hex)
            throws IOException {
        for (String command : commands.split(" ; ", -1)) {
            call(command, List.of());
        }
        String theirs = new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1);
        assertThat(server.call("RESTORE", "theirs", "0", theirs).shown()).isEqualTo("OK");
        assertThat(server.call("DUMP", "theirs")).isEqualTo(server.call("DUMP", "k"));
        if (!commands.matches("TOPK.*|TDIGEST.*")) {
            // The footer has another RDB version.
            assertThat(((Reply.Bulk) server.call("DUMP", "k")).bytes())
                    .startsWith(theirs.substring(0, theirs.length() - 10));
        }
    }

    @ParameterizedTest
    @CsvSource({"BF, 0.01 5000, MADD k", "CF, 8000 EXPANSION 2, INSERT k ITEMS"})
    void a_grown_filter_has_every_item_and_few_others_and_is_copied_in_chunks(String type, String shape, String add)
            throws IOException {
        call(type + ".RESERVE k " + shape, List.of());
        call(type + "." + add, range(0, 50_000));
        assertThat(call(type + ".MEXISTS k", range(0, 50_000))).containsOnly(new Reply.Whole(1));
        assertThat(Collections.frequency(call(type + ".MEXISTS k", range(50_000, 100_000)), new Reply.Whole(1)))
                .isLessThan(type.equals("BF") ? 600 : 2_500);
        for (long iterator = 0; ; ) {
            List<Reply> chunk = call(type + ".SCANDUMP k", List.of(iterator));
            iterator = ((Reply.Whole) chunk.getFirst()).value();
            if (iterator == 0) {
                break;
            }
            call(type + ".LOADCHUNK copy", List.of(iterator, ((Reply.Bulk) chunk.getLast()).bytes()));
        }
        assertThat(server.call("DUMP", "copy")).isEqualTo(server.call("DUMP", "k"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"BF", "CF"})
    void a_damaged_header_chunk_is_refused_or_gives_a_filter_that_works(String type) throws IOException {
        call(type + ".INSERT k CAPACITY 4 ITEMS", range(0, 20));
        char[] header = ((Reply.Bulk) call(type + ".SCANDUMP k 0", List.of()).getLast())
                .bytes()
                .toCharArray();
        for (int i = 0; i < 5_000; i++) {
            char[] damaged = header.clone();
            damaged[random.nextInt(damaged.length)] ^= (char) (1 << random.nextInt(8));
            boolean loaded = server.call(type + ".LOADCHUNK", "copy", "1", new String(damaged)) instanceof Reply.Status;
            assertThat(server.call("EXISTS", "copy")).isEqualTo(new Reply.Whole(loaded ? 1 : 0));
            if (call(type + ".INSERT copy ITEMS", range(0, 5)).getFirst().equals(new Reply.Whole(1))) {
                assertThat(server.call(type + ".EXISTS", "copy", "0"))
                        .as("seed " + seed)
                        .isEqualTo(new Reply.Whole(1));
            }
            server.call("DEL", "copy");
        }
    }

    @Test
    void a_huge_filter_takes_memory_only_where_it_is_written() throws IOException {
        call("BF.INSERT k CAPACITY 300000000 ITEMS a", List.of());
        assertThat(server.keyspace().usedBytes()).isLessThan(1 << 20);
        assertThat(server.call("BF.RESERVE", "more", "0.01", "1000000000").shown())
                .contains("500 MB");
    }

    @Test
    void top_k_finds_the_heavy_hitters_and_a_copy_continues_like_its_original() throws IOException {
        call("TOPK.RESERVE k 5 60 4 0.9", List.of());
        Supplier<List<String>> items = () -> IntStream.range(0, 20_000)
                .mapToObj(i -> i % 4 == 0 ? "heavy" + random.nextInt(5) : "light" + random.nextInt(5_000))
                .toList();
        call("TOPK.ADD k", items.get());
        server.call("RESTORE", "copy", "0", ((Reply.Bulk) server.call("DUMP", "k")).bytes());
        List<String> more = items.get();
        assertThat(call("TOPK.ADD copy", more)).isEqualTo(call("TOPK.ADD k", more));
        assertThat(server.call("DUMP", "copy")).isEqualTo(server.call("DUMP", "k"));
        assertThat(call("TOPK.LIST k", List.of()))
                .hasSize(5)
                .allMatch(item -> item.shown().contains("heavy"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_quantiles_of_merged_digests_are_close_and_closest_in_the_tails(boolean ascending) throws IOException {
        double[] values =
                random.doubles(100_000).map(x -> StrictMath.exp(8 * x)).toArray();
        double[] sorted = Arrays.stream(values).sorted().toArray();
        for (int half = 0; half < 2; half++) {
            call("TDIGEST.CREATE h" + half, List.of());
            call(
                    "TDIGEST.ADD h" + half,
                    Arrays.stream(ascending ? sorted : values, half * 50_000, (half + 1) * 50_000)
                            .boxed()
                            .toList());
        }
        call("TDIGEST.MERGE k 2 h0 h1", List.of());
        for (double quantile : List.of(0.001, 0.01, 0.25, 0.5, 0.9, 0.99, 0.999)) {
            double estimate = Double.parseDouble(
                    ((Reply.Bulk) call("TDIGEST.QUANTILE k", List.of(quantile)).getFirst()).bytes());
            assertThat(Math.abs(Arrays.binarySearch(sorted, estimate)) / 1e5)
                    .as("seed " + seed)
                    .isCloseTo(quantile, within(0.0001 + 0.04 * quantile * (1 - quantile)));
        }
    }
}
