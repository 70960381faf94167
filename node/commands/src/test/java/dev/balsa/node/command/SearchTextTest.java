package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.search.Letters;
import dev.balsa.testkit.Corpus;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Words, sounds, highlights and summaries. */
class SearchTextTest {
    private final EngineServer server = new EngineServer(1_000);

    @AfterEach
    void close() {
        server.close();
    }

    /** Returns the texts of a reply, or its error. */
    private List<String> call(String... words) throws IOException {
        return texts(server.call(Stream.of(words).map(Letters::encode).toList()))
                .toList();
    }

    private static Stream<String> texts(Reply reply) {
        return switch (reply) {
            case Reply.Elements all -> all.items().stream().flatMap(SearchTextTest::texts);
            case Reply.Bulk text -> Stream.of(Letters.decode(text.bytes()));
            case Reply.Failure(String line) -> Stream.of(line);
            default -> Stream.empty();
        };
    }

    private void create(String definition) throws IOException {
        server.state().raiseVersion(ClusterVersion.NEWEST);
        assertThat(call(("FT.CREATE i " + definition).split(" ", -1))).isEmpty();
    }

    private List<String> search(String query, String options) throws IOException {
        return call(Stream.concat(Stream.of("FT.SEARCH", "i", query, "DIALECT", "2"), Stream.of(options.split(" ", -1)))
                .toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            “Green tea” isn’t coffee—really…; green tea coffee really isn’t isn't “green “tea” coffee—really; greentea tea—coffee
            ΟΔΟΣ Straße İzmir ᲗᲑᲘᲚᲘᲡᲘ; οδος οδοσ STRASSE izmir თბილისი stra*; οδο
            cafe\u0301 ﬁsh Ｗｉｄｅ co\u00adop Balsa™; café fish wide coop balsa; cafe
            東京都の図書館、カメラ; 東京 京都 図書館 東京都の図書館 館 ｶﾒﾗ 東京都* "図書館"; 京東 東都 館カ 図館
            도서관에서 책을; 도서관 책; 관도
            ห้องสมุดใหญ่; สมุด; มุดส
            tea🍵time; 🍵 tea time; teatime
            """)
    void words_follow_the_rules_of_unicode(String text, String found, String missed) throws IOException {
        create("SCHEMA t TEXT");
        call("HSET", "d", "t", text);

        for (String query : found.split(" ", -1)) {
            assertThat(search(query, "NOCONTENT")).as(query).containsExactly("d");
        }
        for (String query : missed.split(" ", -1)) {
            assertThat(search(query, "NOCONTENT")).as(query).isEmpty();
        }
    }

    @Test
    void text_without_spaces_is_found_and_highlighted_by_any_part() throws IOException {
        long seed = Seed.of(SearchTextTest.class);
        Random random = new Random(seed);
        create("LANGUAGE chinese SCHEMA t TEXT");
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            texts.add(letters(random, "东京市の。", 12));
            call("HSET", "d" + i, "t", texts.getLast());
        }
        for (int i = 0; i < 300; i++) {
            String query = letters(random, "东京市の", 1 + random.nextInt(4));
            List<String> reply = search(query, "HIGHLIGHT TAGS [ ]");

            assertThat(reply.stream().filter(word -> word.startsWith("d")))
                    .as("seed %d: %s", seed, query)
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, texts.size())
                            .filter(at -> texts.get(at).contains(query))
                            .mapToObj(at -> "d" + at)
                            .toList());
            for (int at = 0; at < reply.size(); at += 3) {
                assertThat(reply.get(at + 2)).containsPattern("\\[[^]]*" + query);
                assertThat(texts).contains(reply.get(at + 2).replaceAll("[]\\[]", ""));
            }
        }
    }

    private static String letters(Random random, String alphabet, int count) {
        return random.ints(count, 0, alphabet.length())
                .mapToObj(at -> alphabet.substring(at, at + 1))
                .collect(Collectors.joining());
    }

    @Test
    void the_rules_change_with_the_cluster_version() throws IOException {
        server.version(ClusterVersion.V3);
        call("FT.CREATE", "i", "SCHEMA", "t", "TEXT");
        call("HSET", "d", "t", "“tea”");
        assertThat(search("tea", "NOCONTENT")).isEmpty();
        assertThat(search("“tea”", "NOCONTENT")).containsExactly("d");
        for (List<String> reply : List.of(
                search("tea", "HIGHLIGHT"),
                search("tea", "LANGUAGE chinese"),
                search("tea=>{$phonetic: false}", "NOCONTENT"),
                call("FT.ALTER", "i", "SCHEMA", "ADD", "u", "TEXT", "PHONETIC", "dm:en"))) {
            assertThat(reply).singleElement().asString().endsWith("is not supported");
        }

        server.state().raiseVersion(ClusterVersion.V4);
        assertThat(search("tea", "NOCONTENT")).containsExactly("d");
    }

    @Test
    void a_phonetic_field_also_matches_by_sound() throws IOException {
        create("SCHEMA name TEXT PHONETIC dm:en note TEXT");
        call("HSET", "jon", "name", "Jon");
        call("HSET", "john", "name", "John");
        call("HSET", "other", "name", "Mary", "note", "John");

        assertThat(search("@name:john", "NOCONTENT")).containsExactlyInAnyOrder("john", "jon");
        assertThat(search("jon", "NOCONTENT")).containsExactly("jon", "john");
        assertThat(search("(jon)=>{$phonetic: false}", "NOCONTENT")).containsExactly("jon");
        assertThat(search("*JN", "NOCONTENT")).isEmpty();
        assertThat(search("@note:(jon)=>{$phonetic: true}", "NOCONTENT"))
                .containsExactly("field does not support phonetics");
    }

    @Test
    void highlight_marks_the_words_that_have_matched() throws IOException {
        create("SCHEMA t TEXT u AS v TEXT g TAG");
        call("HSET", "d", "t", "The Runner runs, running late.", "u", "run far", "g", "run");

        assertThat(search("run lat* -walk", "HIGHLIGHT"))
                .contains("The Runner <b>runs</b>, <b>running</b> <b>late</b>.", "<b>run</b> far", "run");
        assertThat(search("@v:run", "HIGHLIGHT TAGS [ ] RETURN 4 t v AS w"))
                .containsExactly("d", "t", "The Runner runs, running late.", "w", "[run] far");
        assertThat(search("run", "HIGHLIGHT FIELDS 1 t")).contains("run far");
        assertThat(search("run", "HIGHLIGHT FIELDS 1 x")).containsExactly("Property `x` is not in schema");
    }

    @Test
    void summarize_returns_the_fragments_with_the_most_matches() throws IOException {
        create("SCHEMA t TEXT u TEXT");
        call("HSET", "d", "t", "1 2 tea 4 5 6 7 8 9 tea, tea 12 13 14 15 16 17 tea 19 tea", "u", "1 2 3 4 5 6 7 8 9");

        assertThat(search("tea", "SUMMARIZE FRAGS 2 LEN 4 SEPARATOR | HIGHLIGHT TAGS [ ]"))
                .contains("9 [tea], [tea] 12|[tea] 19 [tea]|", "1 2 3 4 5 6 7 8");
        assertThat(search("tea", "SUMMARIZE FIELDS 1 t FRAGS 1 LEN 30"))
                .contains("1 2 tea 4 5 6 7 8 9 tea, tea 12 13 14 15 16 17 tea 19 tea... ", "1 2 3 4 5 6 7 8 9");
    }

    @Test
    void long_lists_give_the_scores_of_their_words_and_the_best_page() throws IOException {
        Random random = new Random(Seed.of(SearchTextTest.class));
        Corpus corpus = new Corpus(random);
        create("SCHEMA t TEXT");
        for (int i = 0; i < 5_000; i++) {
            Stream<String> words = Stream.generate(() -> corpus.word(10, random.nextInt(4) == 0 ? 3_000 : 20));
            call("HSET", "d:" + i, "t", words.limit(1 + random.nextInt(12)).collect(Collectors.joining(" ")));
        }
        for (int i = 0; i < 30; i++) {
            String rare = corpus.word(20, 1_000);
            String frequent = corpus.word(10, 20);
            Map<String, Double> ofFrequent = ranked(frequent, 5_000);
            Map<String, Double> sums = ranked(rare, 5_000);
            sums.keySet().retainAll(ofFrequent.keySet());
            sums.replaceAll((key, score) -> score + ofFrequent.getOrDefault(key, 0.0));

            Map<String, Double> ofBoth = ranked(rare + " " + frequent, 5_000);

            assertThat(ofBoth).containsOnlyKeys(sums.keySet());
            ofBoth.forEach((key, score) -> assertThat(score).isCloseTo(sums.get(key), within(1e-9)));
            for (String query : List.of(frequent, rare + " " + frequent, rare + "|" + frequent)) {
                assertThat(ranked(query, 7).entrySet())
                        .containsExactlyElementsOf(ranked(query, 5_000).entrySet().stream()
                                .limit(7)
                                .toList());
            }
        }
    }

    private Map<String, Double> ranked(String query, int count) throws IOException {
        List<String> rows = search(query, "NOCONTENT WITHSCORES LIMIT 0 " + count);
        Map<String, Double> scores = new LinkedHashMap<>();
        for (int i = 0; i < rows.size(); i += 2) {
            scores.put(rows.get(i), Double.valueOf(rows.get(i + 1)));
        }
        return scores;
    }

    @Test
    void any_bytes_can_be_indexed_searched_and_summarized() throws IOException {
        long seed = Seed.of(SearchTextTest.class);
        Random random = new Random(seed);
        create("SCHEMA t TEXT PHONETIC dm:fr");
        List<String> pieces = Stream.concat(
                        Stream.of("\u00ff", "\u00e6"),
                        Stream.of(
                                        "ab", "é", "東", "京", "\\", " ", "-", "—", "\u0301", "\u200d", "🍵", "ﷺ",
                                        "\u3164", "*")
                                .map(Letters::encode))
                .toList();
        for (int i = 0; i < 3_000; i++) {
            List<String> text = random.ints(1 + random.nextInt(12), 0, pieces.size())
                    .mapToObj(pieces::get)
                    .toList();
            server.call("HSET", "d", "t", String.join("", text));
            String query = String.join("", text.subList(random.nextInt(text.size()), text.size()));
            Reply reply = server.call("FT.SEARCH", "i", query, "HIGHLIGHT", "SUMMARIZE", "LEN", "" + (1 + i % 4));

            assertThat(reply instanceof Reply.Failure(String line) ? line : "Syntax")
                    .as("seed %d", seed)
                    .startsWith("Syntax");
        }
    }
}
