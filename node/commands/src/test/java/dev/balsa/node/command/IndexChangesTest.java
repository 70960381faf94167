package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.balsa.node.command.search.InlineSearches;
import dev.balsa.node.search.Indexes;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.search.IndexInfo;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.Partial;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An index while its documents and its definition change. */
class IndexChangesTest {
    private static final List<String> WORDS = List.of("red", "running", "runs", "the", "blue", "walked", "grey");

    private final long seed = Seed.of(IndexChangesTest.class);
    private final Random random = new Random(seed);
    private final EngineServer server = new EngineServer(1_000, true);
    private final Indexes indexes = server.state().indexes();

    @BeforeEach
    void useNewestVersion() {
        server.state().raiseVersion(ClusterVersion.NEWEST);
    }

    @AfterEach
    void close() {
        server.close();
    }

    private Reply call(String request) throws IOException {
        return server.call(Transcript.split(request));
    }

    private Partial.Outcome part(String request) throws IOException {
        Reply reply =
                server.call(Stream.concat(Stream.of("BALSA", "SEARCH", "id", ""), Transcript.split(request).stream())
                        .toList());
        return Partial.of(Letters.bytes(((Reply.Bulk) reply).bytes()), 0).outcome();
    }

    private void finishWork() {
        while (indexes.hasWork()) {
            indexes.step();
        }
    }

    private String word() {
        return WORDS.get(random.nextInt(WORDS.size()));
    }

    private String text(int words) {
        return Stream.generate(this::word).limit(words).collect(Collectors.joining(" "));
    }

    @Test
    void an_index_that_was_updated_and_altered_replies_like_a_new_one() throws IOException {
        List<String> fields =
                List.of("a TEXT", "n NUMERIC", "b TEXT WEIGHT 0.3 INDEXMISSING", "g TAG", "c TEXT NOSTEM");
        int found = 0;
        for (int round = 0; round < 40; round++) {
            call("FLUSHALL");
            call("FT.CREATE i SCHEMA " + fields.getFirst());
            for (int count = 1; count <= fields.size(); count++) {
                for (int i = 0; i < 30; i++) {
                    changeOneField();
                }
                if (random.nextBoolean() || count == fields.size()) {
                    found += assertLikeNew(String.join(" ", fields.subList(0, count)));
                }
                if (count < fields.size()) {
                    assertThat(call("FT.ALTER i SCHEMA ADD " + fields.get(count))
                                    .shown())
                            .isEqualTo("OK");
                }
            }
        }
        assertThat(found).as("seed %d", seed).isGreaterThan(300);
    }

    private void changeOneField() throws IOException {
        String key = "d" + random.nextInt(6);
        String field = List.of("a", "b", "c").get(random.nextInt(3));
        Reply _ = switch (random.nextInt(10)) {
            case 0 -> call("HDEL " + key + " " + field);
            case 1 -> call("HSET " + key + " n " + (random.nextInt(5) == 0 ? "invalid" : random.nextInt(9)));
            case 2 -> call("HSET " + key + " g " + word());
            case 3 -> call("HSET " + key + " __language " + (random.nextBoolean() ? "german" : "english"));
            case 4 -> call("PEXPIRE " + key + " " + random.nextInt(200));
            default -> server.call("HSET", key, field, text(random.nextInt(30)));
        };
        server.pass(1);
        for (int i = random.nextInt(40); i > 0; i--) {
            indexes.step();
        }
    }

    /** A phrase may span two fields, and so checks the positions of the fields that were not analyzed again. */
    private int assertLikeNew(String schema) throws IOException {
        call("FT.CREATE new SCHEMA " + schema);
        int found = 0;
        for (String query : List.of(word(), '"' + text(3) + '"', text(2), "@n:[2 6]", "ismissing(@b)", "@g:{red}")) {
            List<String> options =
                    List.of(query, "WITHSCORES", "SCORER", random.nextBoolean() ? "TFIDF" : "BM25STD", "DIALECT", "2");
            Reply expected = server.call(Stream.concat(Stream.of("FT.SEARCH", "new"), options.stream())
                    .toList());
            assertThat(server.call(Stream.concat(Stream.of("FT.SEARCH", "i"), options.stream())
                            .toList()))
                    .as("seed %d: %s", seed, query)
                    .isEqualTo(expected);
            found += expected instanceof Reply.Elements rows && rows.items().size() > 1 ? 1 : 0;
        }
        call("FT.DROPINDEX new");
        return found;
    }

    @Test
    void an_unchanged_text_is_not_analyzed_again() throws IOException {
        call("FT.CREATE i SCHEMA body TEXT views NUMERIC");
        String text = text(100_000);
        server.call("HSET", "d", "body", text);
        finishWork();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        call("HINCRBY d views 1");
        finishWork();

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(16L * text.length());
        assertThat(call("FT.SEARCH i \"@views:[1 1] red\" NOCONTENT").shown()).contains("\"d\"");
    }

    @Test
    void the_earlier_fields_answer_while_a_new_one_is_indexed() throws IOException {
        call("FT.CREATE i SCHEMA a TEXT");
        for (int i = 0; i < 3_000; i++) {
            call("HSET d" + i + " a tea b coffee");
        }
        finishWork();
        call("FT.ALTER i SCHEMA ADD b TEXT");
        call("HSET last a tea b cocoa");

        assertThat(((Partial.Rows) part("FT.SEARCH i @a:tea")).total()).isEqualTo(3_001);
        assertThat(part("FT.SEARCH i coffee")).isEqualTo(new Partial.Building());
        assertThat(part("FT.SEARCH i @b:coffee")).isEqualTo(new Partial.Building());
        assertThat(part("FT.SEARCH i \"tea -@b:coffee\"")).isEqualTo(new Partial.Building());
        finishWork();
        assertThat(((Partial.Rows) part("FT.SEARCH i @b:coffee")).total()).isEqualTo(3_000);
    }

    @Test
    void a_search_fails_while_a_document_exceeds_a_limit() throws IOException {
        call("FT.CREATE i SCHEMA t TEXT n NUMERIC s GEOSHAPE FLAT");
        call("HSET small t tea");
        call("HSET invalid t tea n none");
        List<String> text = List.of("HSET", "large", "t", "tea" + " ".repeat(9 << 20));
        List<String> shape = List.of("HSET", "large", "t", "tea", "s", "POLYGON((" + "0 0,".repeat(100_000) + "0 0))");
        for (List<String> write : List.of(text, shape)) {
            for (String remedy : List.of("DEL large", "HDEL large t s", "PEXPIRE large 5")) {
                server.call(write);
                finishWork();
                assertThat(part("FT.SEARCH i tea").toString()).contains("cannot hold the key 'large'");
                assertThat(call("FT.AGGREGATE i *").shown()).contains("cannot hold the key 'large'");
                assertThat(part("FT.INFO i")).isInstanceOf(Partial.Counts.class);

                call(remedy);
                finishWork();
                server.pass(10);
                assertThat(call("FT.SEARCH i tea NOCONTENT").shown()).contains("(integer) 1", "small");
            }
        }
    }

    @Test
    void an_index_that_is_altered_during_its_first_scan_does_not_answer() throws IOException {
        for (int i = 0; i < 3_000; i++) {
            call("HSET d" + i + " a tea");
        }
        call("FT.CREATE i SCHEMA a TEXT");
        indexes.step();
        call("FT.ALTER i SCHEMA ADD b TEXT");

        assertThat(part("FT.SEARCH i tea")).isEqualTo(new Partial.Building());
    }

    @Test
    void a_search_waits_neither_for_slots_that_have_arrived_nor_for_those_that_have_left() throws IOException {
        call("FT.CREATE i SCHEMA a TEXT");
        for (int i = 0; i < 3_000; i++) {
            call("HSET {a}" + i + " a tea");
        }
        String payload = ((Reply.Bulk) call("DUMP {a}0")).bytes();
        finishWork();
        // The keys of {a} are in slot 15495, and those of {b} in slot 3300.
        for (int attempt = 1; attempt <= 2; attempt++) {
            call("BALSA SLOTIN TAKE 8192-16383 1 " + attempt + " 1 3300");
            for (int i = 0; i < 6_000 / attempt; i++) {
                server.call("BALSA", "SLOTIN", "PUT", "1", "" + attempt, "" + (i + 1), "0", "{b}" + i, "0", payload);
            }
            finishWork();
            assertThat(((Partial.Rows) part("FT.SEARCH i tea")).total()).isEqualTo(3_000);
        }

        assertThat(call("BALSA SLOTS OWN 1 2 3001 0 0").shown()).isEqualTo("OWNED");
        assertThat(((Partial.Rows) part("FT.SEARCH i tea")).total()).isEqualTo(6_000);

        call("BALSA SLOTS FENCE 1 1 15495");
        call("BALSA SLOTS GIVEN 1");
        assertThat(((Partial.Rows) part("FT.SEARCH i tea")).total()).isEqualTo(3_000);
        finishWork();
        assertThat(((Partial.Counts) part("FT.INFO i")).get(IndexInfo.POSTINGS)).isEqualTo(3_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"FT.CREATE new SCHEMA b TEXT", "FT.ALTER old SCHEMA ADD b TEXT"})
    void a_scan_finds_the_keys_of_slots_that_are_still_arriving(String definition) throws IOException {
        call("FT.CREATE old SCHEMA a TEXT");
        call("HSET {a}0 a coffee b tea");
        String payload = ((Reply.Bulk) call("DUMP {a}0")).bytes();
        call("BALSA SLOTIN TAKE 8192-16383 1 1 1 3300");
        server.call("BALSA", "SLOTIN", "PUT", "1", "1", "1", "0", "{b}0", "0", payload);
        finishWork();
        call(definition);
        finishWork();
        String search = "FT.SEARCH " + Transcript.split(definition).get(1) + " tea";
        assertThat(((Partial.Rows) part(search)).total()).isEqualTo(1);

        assertThat(call("BALSA SLOTS OWN 1 1 2 0 0").shown()).isEqualTo("OWNED");

        assertThat(((Partial.Rows) part(search)).total()).isEqualTo(2);
    }

    @Test
    void slots_that_return_do_not_wait_for_the_removal_of_their_earlier_documents() throws IOException {
        call("FT.CREATE i SCHEMA a TEXT");
        for (int i = 0; i < 6_000; i++) {
            call("HSET {a}" + i + " a tea");
        }
        String payload = ((Reply.Bulk) call("DUMP {a}0")).bytes();
        finishWork();
        call("BALSA SLOTS ORDER 8192-16383 1 15495");
        call("BALSA SLOTS FENCE 1 1 15495");
        call("BALSA SLOTS GIVEN 1");

        call("BALSA SLOTIN TAKE 8192-16383 1 1 2 15495");
        for (int i = 0; i < 5; i++) {
            server.call("BALSA", "SLOTIN", "PUT", "1", "1", "" + (i + 1), "0", "{a}" + i, "0", payload);
        }
        assertThat(call("BALSA SLOTS OWN 1 1 6 0 0").shown()).isEqualTo("OWNED");
        assertThat(part("FT.SEARCH i tea"))
                .isInstanceOfSatisfying(
                        Partial.Rows.class, rows -> assertThat(rows.total()).isEqualTo(5));
        finishWork();
        assertThat(((Partial.Counts) part("FT.INFO i")).get(IndexInfo.POSTINGS)).isEqualTo(5);
    }

    @Test
    void only_an_index_from_before_a_start_counts_as_being_rebuilt() throws IOException {
        for (int i = 0; i < 1_000; i++) {
            call("HSET d" + i + " a tea");
        }
        call("FT.CREATE i SCHEMA a TEXT");
        indexes.step();

        assertThat(indexes.areRebuilding(1_000)).isFalse();
        assertThat(indexes.areRebuilding(1_001)).isTrue();
        finishWork();
        call("FT.ALTER i SCHEMA ADD b TEXT");
        assertThat(indexes.areRebuilding(1_001)).isFalse();
    }

    @Test
    void only_requests_that_search_wait_for_an_index_that_is_being_built() throws IOException {
        for (int i = 0; i < 1_000; i++) {
            call("HSET d" + i + " a tea");
        }
        call("FT.CREATE built SCHEMA a TEXT");
        finishWork();
        call("FT.CREATE i SCHEMA a TEXT");
        call("FT.ALIASADD alias i");
        String script = "return redis.call('ft.search', 'i', '*')";
        String sha = ((Reply.Bulk) server.call("SCRIPT", "LOAD", script)).bytes();
        server.call("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('find', function() " + script + " end)");
        List<String> searching = List.of(
                "BALSA EXEC 0 0 2 GET a 0 3 FT.SEARCH i *",
                "BALSA EXEC 0 0 7 BALSA ASINDEXREAD user rights FT.AGGREGATE alias *",
                "BALSA EXEC 0 0 3 EVALSHA " + sha + " 0",
                "EVAL \"" + script + "\" 0",
                "BALSA AS user rights EVALSHA " + sha + " 0",
                "FCALL find 0");

        assertThat(searching).allMatch(this::mustWait);
        assertThat(List.of("BALSA EXEC 0 0 3 FT.SEARCH built *", "BALSA EXEC 0 0 3 SET ft.search i", "EVAL return 0"))
                .noneMatch(this::mustWait);
        finishWork();
        assertThat(searching).noneMatch(this::mustWait);
    }

    private boolean mustWait(String request) {
        return InlineSearches.mustWait(
                server.state(), Args.of(Transcript.split(request).toArray(String[]::new)));
    }
}
