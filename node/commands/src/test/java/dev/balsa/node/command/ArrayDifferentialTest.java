package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Reference;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares arrays with those of Redis 8.8, at sizes and indexes that generic random requests do not reach. */
@Integration
class ArrayDifferentialTest {
    private static final int REQUESTS = Integer.getInteger("balsa.requests", 6_000);
    private static final String LAST = "18446744073709551614";

    /** In these, @ is an index, # a small number, and ? a value. An asterisk repeats the word before it. */
    private static final List<String> TEMPLATES = List.of(
            "ARSET k @ ? *",
            "ARSET k @ ?",
            "ARMSET k @ ? @ ? @ ?",
            "ARINSERT k ? *",
            "ARDEL k @ *",
            "ARDELRANGE k # #",
            "ARSEEK k @",
            "ARGET k @",
            "ARMGET k @ *",
            "ARGETRANGE k # #",
            "ARSCAN k @ @",
            "ARSCAN k @ @ LIMIT #",
            "ARLASTITEMS k #",
            "ARLASTITEMS k # REV",
            "ARLEN k",
            "ARCOUNT k",
            "ARNEXT k",
            "AROP k # # SUM",
            "AROP k # # MIN",
            "AROP k # # MAX",
            "AROP k @ @ XOR",
            "AROP k @ @ MATCH ?",
            "ARGREP k @ + EXACT ? MATCH 1 WITHVALUES LIMIT #",
            "ARGREP k + @ GLOB [A-C]* RE ^.$ NOCASE AND");

    private final long seed = Seed.of(ArrayDifferentialTest.class);
    private final Random random = new Random(seed);
    private final EngineServer ours = new EngineServer(1, true);
    private final RedisConnection redis = new RedisConnection(Reference.REDIS_8_8);

    ArrayDifferentialTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        ours.close();
        redis.close();
    }

    private void same(List<String> request) throws IOException {
        assertThat(ours.call(request)).as("seed %d: %.200s", seed, request).isEqualTo(redis.call(request));
    }

    private String one(String... of) {
        return of[random.nextInt(of.length)];
    }

    private String word(String symbol) {
        return switch (symbol) {
            case "#" -> "" + random.nextInt(600);
            case "@" ->
                switch (random.nextInt(30)) {
                    case 0 -> Long.toUnsignedString(-1 - random.nextInt(200));
                    case 1 -> Long.toUnsignedString(random.nextLong() >>> random.nextInt(64));
                    default -> word("#");
                };
            case "?" ->
                switch (random.nextInt(8)) {
                    case 0 -> "x".repeat(110 + random.nextInt(16));
                    case 1, 2 -> "" + (random.nextLong() >> random.nextInt(64));
                    case 3 -> "" + random.nextInt(-4_000, 4_000) / 8.0;
                    case 4 -> one("", "007", "+1", "1e3", "0x10", "\0\u00ff", "-9223372036854775808");
                    default -> "" + (char) ('a' + random.nextInt(5));
                };
            default -> symbol;
        };
    }

    private List<String> request(String template) {
        List<String> words = new ArrayList<>();
        String last = "";
        for (String symbol : template.split(" ", -1)) {
            for (int i = symbol.equals("*") ? random.nextInt(random.nextBoolean() ? 3 : 150) : 1; i > 0; i--) {
                words.add(word(symbol.equals("*") ? last : symbol));
            }
            last = symbol;
        }
        return words;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void requests_get_the_same_replies_and_dumps_load_in_both_directions(int protocol) throws IOException {
        ours.protocol(protocol);
        redis.protocol(protocol);
        for (int i = 1; i <= REQUESTS; i++) {
            same(request(i % 50 == 0 ? "ARRING k # ? *" : TEMPLATES.get(random.nextInt(TEMPLATES.size()))));
            if (i % 200 == 0) {
                exchangeDumps();
                same(request(random.nextInt(3) == 0 ? "ARDELRANGE k 3 " + LAST : "ARDELRANGE k @ @"));
            }
        }
    }

    private void exchangeDumps() throws IOException {
        Reply content = redis.call("ARSCAN", "k", "0", LAST);
        Reply cursor = redis.call("ARNEXT", "k");
        if (ours.call("DUMP", "k") instanceof Reply.Bulk(String our)
                && redis.call("DUMP", "k") instanceof Reply.Bulk(String their)) {
            assertThat(redis.call("RESTORE", "k", "0", our, "REPLACE").shown()).isEqualTo("OK");
            assertThat(ours.call("RESTORE", "k", "0", their, "REPLACE").shown()).isEqualTo("OK");
        }
        for (Server server : List.of(ours, redis)) {
            assertThat(server.call("ARSCAN", "k", "0", LAST)).as("seed " + seed).isEqualTo(content);
            assertThat(server.call("ARNEXT", "k")).as("seed " + seed).isEqualTo(cursor);
        }
    }

    @Test
    void texts_that_redis_stores_as_doubles_survive_its_dump() throws IOException {
        same(Transcript.split("ARSET k 0 -0.0 0.0 2.0 0.001 0.30000000000000004 123456789012345.5"
                + " 4294967296000000000.0 1125899906842624000000.0"));
        exchangeDumps();
    }

    @Test
    void a_sum_is_rounded_in_the_direction_of_its_range() throws IOException {
        for (String request : List.of("ARSET k 0 1e30 -1e30 1", "AROP k 0 2 SUM", "AROP k 2 0 SUM")) {
            same(Transcript.split(request));
        }
    }

    @Test
    void regular_expressions_select_the_same_elements() throws IOException {
        same(List.of(
                "ARSET", "k", "0", "", "a", "A", "ab", "a b", "ba", "aab", "abab", "a\nb", "1", "a1", "]", "\u00e9",
                "\u00c9", "-", "\\"));
        for (int i = 0; i < REQUESTS / 3; i++) {
            String regex = Stream.generate(() -> one(
                                    "a",
                                    "b",
                                    "A",
                                    ".",
                                    "\\d",
                                    "\\w",
                                    "\\s",
                                    "\\.",
                                    "\\x31",
                                    "\u00e9",
                                    "[ab]",
                                    "[^a]",
                                    "[]a-]",
                                    "[\\]",
                                    "[[:upper:]1]",
                                    "(a|b)",
                                    "(?:ab)",
                                    "(a+|1)")
                            + one("", "", "", "", "*", "+", "?", "{2}", "{1,2}", "{0,}", "+?")
                            + one("", "", "", "", "", "|"))
                    .limit(1 + random.nextInt(3))
                    .collect(Collectors.joining("", one("", "^"), one("", "$")));
            same(List.of("ARGREP", "k", "-", "+", "RE", regex, one("OR", "NOCASE")));
        }
        for (String regex : List.of(
                "(",
                "[a",
                "(a)\\1",
                "a{2,1}",
                "a\\",
                "[z-a]",
                "[[:x:]]",
                "a{300}",
                "a{",
                "a**",
                "(?=a)",
                "a)",
                "*a",
                "\\<b",
                "(?i)A\\>",
                "\\Qa \\E",
                "a{,2}b",
                "\\<.",
                ".\\>",
                "\\>.",
                ".\\<",
                "a\\<",
                "\\>a",
                "\\<[^b]+\\>$",
                "^(\\<\\w\\>\\W?){2}",
                "\\<a\\Bb|\\>\\s\\<",
                "a".repeat(2_049))) {
            same(List.of("ARGREP", "k", "-", "+", "RE", regex));
        }
    }

    @Test
    void an_array_takes_no_more_memory_than_in_redis() throws IOException {
        for (String format : List.of("%d", "1700000%06d", "%07d", "element-%09d", "%0200d")) {
            same(List.of("DEL", "k"));
            for (int from = 0; from < 50_000; from += 1_000) {
                List<String> request = new ArrayList<>(List.of("ARINSERT", "k"));
                IntStream.range(from, from + 1_000).forEach(i -> request.add(String.format(Locale.ROOT, format, i)));
                same(request);
            }
            long our = ((Reply.Whole) ours.call("MEMORY", "USAGE", "k")).value();
            long their = ((Reply.Whole) redis.call("MEMORY", "USAGE", "k", "SAMPLES", "0")).value();
            assertThat(our).as(format).isLessThanOrEqualTo(their);
        }
    }
}
