package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.type.json.JsonValue;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Unusual, hostile and random input for the parsers of JSON, paths and CBOR. -Dbalsa.seed=... replays a run. */
@Integration
class JsonInputTest {
    private static final int MUTATIONS = Integer.getInteger("balsa.requests", 20_000);
    private static final String DOCUMENT =
            "{\"a\":[1,-2.50e+3,true,null,{\"b\":\"x\\u00e9\\n\u00c3\u00a9\"}],\"c\":{}}";
    private static final List<String> PATHS = List.of(
            "$..a[?(@.b =~ 'x{1,3}' || length(@) >= 1) && !@[0]].*",
            "$['a',\"c\"][-1:0:-2,1]",
            "$[?count(@..*) == value($.a[0]) || match(@.b, '[^a].')]",
            "a[0].b");
    /** The bytes of a payload that precede a string of CBOR. */
    private static final String CBOR_HEAD = "078145e25238df912c0405";

    private final long seed = Seed.of(JsonInputTest.class);
    private final Random random = new Random(seed);
    private final EngineServer server = new EngineServer(1, true);

    @AfterEach
    void close() {
        server.close();
    }

    private String mutated(String text, String alphabet) {
        StringBuilder mutated = new StringBuilder(text);
        for (int i = random.nextInt(3); i >= 0 && !mutated.isEmpty(); i--) {
            int at = random.nextInt(mutated.length());
            char c = random.nextInt(8) == 0
                    ? (char) random.nextInt(256)
                    : alphabet.charAt(random.nextInt(alphabet.length()));
            mutated.replace(at, at + random.nextInt(3), random.nextInt(3) == 0 ? "" : String.valueOf(c));
        }
        return mutated.toString();
    }

    private String get() throws IOException {
        return ((Reply.Bulk) server.call("JSON.GET", "d")).bytes();
    }

    /** Whatever was accepted prints as text that is accepted, and prints the same again. */
    private void checkAcceptedOrUnchanged(String... request) throws IOException {
        String before = get();
        boolean refused = server.call(request) instanceof Reply.Failure;
        String after = get();
        assertThat(server.call("JSON.SET", "d", "$", after).shown())
                .as("seed %d: %s", seed, after)
                .isEqualTo("OK");
        assertThat(get()).as("seed " + seed).isEqualTo(refused ? before : after);
    }

    @Test
    void damaged_text_paths_and_cbor_are_accepted_or_refused() throws IOException {
        String cbor = bytes("a3616183016162f93e006162d855480000c03f0000204061639ff6fb3ff199999999999a20ff");
        for (int i = 0; i < MUTATIONS; i++) {
            server.call("JSON.SET", "d", "$", DOCUMENT);
            String path = mutated(PATHS.get(i % PATHS.size()), "$@.[]()?*,:'\"\\!=<&| 019-e{}");
            checkAcceptedOrUnchanged("JSON.SET", "d", path, "[0]");
            checkAcceptedOrUnchanged("JSON.SET", "d", "$", mutated(DOCUMENT, "{}[],:\"\\ud8 0159.eE+-"));
            checkAcceptedOrUnchanged("RESTORE", "d", "0", payload(mutated(cbor, cbor)), "REPLACE");
        }
    }

    @Test
    void every_double_reads_back_exactly() throws IOException {
        for (int i = 0; i < MUTATIONS; i++) {
            double value = switch (i % 3) {
                case 0 -> Double.longBitsToDouble(random.nextLong() & ~(1L << 52));
                case 1 -> random.nextFloat();
                default -> (random.nextLong() >> random.nextInt(64)) / Double.parseDouble("1e" + random.nextInt(20));
            };
            server.call(
                    "JSON.SET",
                    "d",
                    "$",
                    random.nextBoolean()
                            ? Double.toString(value)
                            : new BigDecimal(value).add(new BigDecimal("0.0")).toPlainString());
            assertThat(get()).matches(".*[.e].*");
            assertThat(Double.parseDouble(get())).as("seed " + seed).isEqualTo(value);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a2616101616282f5f6                                 | {"a":1,"b":[true,null]}
            9f1bffffffffffffffff3863fa3fc00000ff               | [18446744073709551615,-100,1.5]
            84d8404201ffd84d44ffff0200d85548cdcc8c3f00002040d85442003e | [[1,255],[-1,2],[1.1,2.5],[1.5]]
            da0001000044c03f2040                               | [1.5,2.5]
            """)
    void version_4_of_the_dump_format_is_cbor(String hex, String json) throws IOException {
        assertThat(server.call("RESTORE", "d", "0", payload(bytes(hex))).shown())
                .isEqualTo("OK");
        assertThat(get()).isEqualTo(json);
    }

    private static String bytes(String hex) {
        return new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1);
    }

    private static String payload(String cbor) {
        return Payload.withChecksum(bytes(CBOR_HEAD) + (char) cbor.length() + cbor + bytes("000e00"));
    }

    @Test
    void text_as_editors_save_it_is_read_or_refused_with_the_cause() throws IOException {
        server.call("JSON.SET", "d", "$", bytes("efbbbf") + "{\r\n\t\"a\" : \"\\/\\u0041\"\r\n}\r\n");
        assertThat(get()).isEqualTo("{\"a\":\"/A\"}");
        assertThat(server.call("JSON.SET", "d", "$", bytes("fffe7b007d00")).shown())
                .contains("UTF-16");
        assertThat(server.call("JSON.SET", "d", "$", "\"caf\u00e9\"").shown()).contains("invalid UTF-8");
        assertThat(server.call("JSON.SET", "d", "$", "{\n  // note\n}").shown()).endsWith("line 2 column 3");
    }

    @Test
    void an_invalid_pattern_is_refused_after_the_operator_and_matches_nothing_in_a_function() throws IOException {
        server.call("JSON.SET", "d", "$", "[\"aa\"]");

        assertThat(server.call("JSON.DEL", "d", "$[?!(@ =~ 'a(?=a)')]"))
                .isInstanceOfSatisfying(
                        Reply.Failure.class,
                        failure -> assertThat(failure.toString()).contains("ERR invalid regular expression"));
        assertThat(server.call("JSON.DEL", "d", "$[?search(@, 'a(?=a)')]")).isEqualTo(new Reply.Whole(0));
        assertThat(get()).contains("aa");
    }

    @Test
    void the_last_of_equal_names_wins_in_an_object_of_any_width() throws IOException {
        String members =
                IntStream.range(0, 100_000).mapToObj(i -> "\"" + i + "\":0").collect(Collectors.joining(","));
        server.call("JSON.SET", "d", "$", "{" + members + ",\"0\":1,\"0\":2}");
        assertThat(get()).isEqualTo("{" + members.replaceFirst(":0", ":2") + "}");
    }

    @Test
    void depth_size_and_path_work_are_limited_and_change_nothing() throws IOException {
        String deepest = "[".repeat(JsonValue.DEPTH_MAX) + "]".repeat(JsonValue.DEPTH_MAX);
        server.call("JSON.SET", "d", "$", deepest);
        assertThat(server.call("JSON.SET", "d", "$", "[" + deepest + "]").shown())
                .contains("128 levels");
        assertThat(server.call("JSON.ARRAPPEND", "d", "$..*", "[]").shown()).contains("128 levels");
        assertThat(server.call("JSON.ARRAPPEND", "d", "$..*", '"' + "x".repeat(600_000) + '"')
                        .shown())
                .contains("64 MB");
        assertThat(server.call("JSON.DEL", "d", "$" + "..*".repeat(8)).shown()).contains("steps");
        assertThat(server.call("JSON.DEL", "d", "$" + "..[?@".repeat(9) + "]".repeat(9))
                        .shown())
                .contains("steps");
        assertThat(server.call("JSON.DEL", "d", "$[?" + "(".repeat(9_000)).shown())
                .contains("nested expressions");
        assertThat(get()).isEqualTo(deepest);
    }
}
