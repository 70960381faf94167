package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.balsa.node.search.Indexes;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares queries with a plain scan of the keys, after random commands. -Dbalsa.seed=... replays a run. */
@Integration
class SearchModelTest {
    private static final List<String> WORDS = List.of("red", "read", "blue", "blues", "green", "grey");
    private static final String CREATE = "FT.CREATE i PREFIX 1 d: SCHEMA n NUMERIC INDEXMISSING g TAG t TEXT NOSTEM"
            + " v VECTOR HNSW 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2";

    private final long seed = Seed.of(SearchModelTest.class);
    private final Random random = new Random(seed);
    private final EngineServer server = new EngineServer(1_000, true);

    /** A query, and what it means for the fields of a hash. */
    private record Query(String text, Predicate<Map<String, String>> accepts) {}

    @AfterEach
    void close() {
        server.close();
    }

    private Reply call(String line) throws IOException {
        return server.call(line.split(" ", -1));
    }

    private String word() {
        return WORDS.get(random.nextInt(WORDS.size()));
    }

    private String key() {
        return (random.nextInt(8) == 0 ? "other:" : "d:") + random.nextInt(40);
    }

    private String field() {
        return List.of("n", "g", "t", "v").get(random.nextInt(4));
    }

    private void change() throws IOException {
        String key = key();
        Object _ = switch (random.nextInt(24)) {
            case 0 -> call("DEL " + key);
            case 1 -> call("RENAME " + key + " " + key());
            case 2 -> call("COPY " + key + " " + key() + " REPLACE");
            case 3 -> call("PEXPIRE " + key + " " + random.nextInt(40));
            case 4 -> call("HPEXPIRE " + key + " " + random.nextInt(40) + " FIELDS 1 " + field());
            case 5 -> call("PERSIST " + key);
            case 6 -> call("HDEL " + key + " " + field());
            case 7 -> call("HINCRBY " + key + " n 3");
            case 8 -> call("SET " + key + " text");
            case 9 -> call("MOVE " + key + " 1");
            case 10 -> server.keyspace().evict(0, Letters.bytes(key), 0, key.length());
            case 11 -> server.call("EVAL", "return redis.call('HSET', KEYS[1], 'n', 'invalid')", "1", key);
            case 12 -> random.nextInt(8) > 0 ? "" : call(random.nextBoolean() ? "SWAPDB 0 1" : "FLUSHALL");
            case 13 -> server.keyspace().removeDue(5);
            case 14 ->
                server.call("DUMP", key) instanceof Reply.Bulk(String payload)
                        ? server.call("RESTORE", key(), "0", payload, "REPLACE")
                        : "";
            default ->
                server.call(
                        "HSET",
                        key,
                        "n",
                        "" + random.nextInt(20),
                        "g",
                        word() + "," + word(),
                        "t",
                        word() + " " + word() + " " + word(),
                        "v",
                        "" + (char) random.nextInt(100) + (char) random.nextInt(100));
        };
        server.pass(random.nextInt(3));
        for (int i = random.nextInt(4); i > 0; i--) {
            server.state().indexes().step();
        }
    }

    private Query query(int depth) {
        String word = word();
        String other = word();
        int least = random.nextInt(20);
        Query a = depth == 0 ? new Query("*", _ -> true) : query(depth - 1);
        Query b = depth == 0 ? a : query(depth - 1);
        return switch (random.nextInt(depth == 0 ? 6 : 14)) {
            case 0 ->
                new Query(
                        "@g:{" + word + "}",
                        hash -> List.of(hash.getOrDefault("g", "").split(",", -1))
                                .contains(word));
            case 1 -> new Query(word, hash -> text(hash).contains(" " + word + " "));
            case 2 ->
                new Query("@t:" + word.substring(0, 2) + "*", hash -> text(hash).contains(" " + word.substring(0, 2)));
            case 3 ->
                new Query('"' + word + " " + other + '"', hash -> text(hash).contains(" " + word + " " + other + " "));
            case 4 -> new Query("ismissing(@n)", hash -> !hash.containsKey("n"));
            case 5 ->
                new Query("@n:[(" + least + " " + (least + 6) + "]", hash -> {
                    int n = Integer.parseInt(hash.getOrDefault("n", "-1"));
                    return n > least && n <= least + 6;
                });
            case 6, 7 -> new Query("-(" + a.text + ")", a.accepts.negate());
            case 8, 9, 10 -> new Query("(" + a.text + " " + b.text + ")", a.accepts.and(b.accepts));
            default -> new Query("(" + a.text + "|" + b.text + ")", a.accepts.or(b.accepts));
        };
    }

    private static String text(Map<String, String> hash) {
        return " " + hash.getOrDefault("t", "") + " ";
    }

    private static List<String> strings(Reply reply) {
        return ((Reply.Elements) reply)
                .items().stream()
                        .filter(Reply.Bulk.class::isInstance)
                        .map(item -> ((Reply.Bulk) item).bytes())
                        .toList();
    }

    private SortedMap<String, Map<String, String>> scan(Query query) throws IOException {
        SortedMap<String, Map<String, String>> matches = new TreeMap<>();
        for (String key : strings(call("KEYS d:*"))) {
            Reply reply = call("HGETALL " + key);
            List<String> fields = reply instanceof Reply.Elements ? strings(reply) : List.of("n", "invalid");
            Map<String, String> hash = new HashMap<>();
            for (int i = 0; i < fields.size(); i += 2) {
                hash.put(fields.get(i), fields.get(i + 1));
            }
            if (!"invalid".equals(hash.get("n")) && query.accepts.test(hash)) {
                matches.put(key, hash);
            }
        }
        return matches;
    }

    @Test
    void each_query_equals_a_scan_of_the_keys() throws IOException {
        int matches = 0;
        for (int round = 0; round < 600; round++) {
            call(CREATE);
            for (int i = random.nextInt(12); i > 0; i--) {
                change();
            }
            call(CREATE);
            Query query = query(random.nextInt(3));
            SortedMap<String, Map<String, String>> expected = scan(query);
            matches += expected.size();
            assertThat(strings(
                            server.call("FT.SEARCH", "i", query.text, "NOCONTENT", "LIMIT", "0", "99", "DIALECT", "2")))
                    .as("seed %d: %s", seed, query.text)
                    .containsExactlyInAnyOrderElementsOf(expected.keySet());
            List<String> nearest = expected.entrySet().stream()
                    .filter(match -> match.getValue().containsKey("v"))
                    .sorted(Comparator.comparingInt(match -> match.getValue()
                            .getOrDefault("v", "")
                            .chars()
                            .map(x -> x * x)
                            .sum()))
                    .limit(3)
                    .map(Map.Entry::getKey)
                    .toList();
            assertThat(strings(server.call(
                            "FT.SEARCH",
                            "i",
                            "(" + query.text + ")=>[KNN 3 @v $p]",
                            "PARAMS",
                            "2",
                            "p",
                            "\0\0",
                            "NOCONTENT",
                            "DIALECT",
                            "2")))
                    .as("seed %d: %s", seed, query.text)
                    .isEqualTo(nearest);
        }
        assertThat(matches).isGreaterThan(600);
        call("FLUSHALL");
        while (server.keyspace().reclaim(100) || server.state().indexes().hasWork()) {
            server.state().indexes().step();
        }
        assertThat(server.state().usedBytes() - server.state().scripts().bytes())
                .as("seed %d", seed)
                .isZero();
    }

    private Partial.Outcome part(String id, List<String> command) throws IOException {
        Reply reply = server.call(Stream.concat(Stream.of("BALSA", "SEARCH", id, ""), command.stream())
                .toList());
        return Partial.of(Letters.bytes(((Reply.Bulk) reply).bytes()), 0).outcome();
    }

    /**
     * Pauses a search after every few steps, and runs changes in the pauses. Returns false if the search had no pause
     * or must start again.
     */
    private boolean assertPausesChangeNothing(List<String> command, Executable change) throws Throwable {
        Indexes indexes = server.state().indexes();
        indexes.sliceBy(() -> 0, () -> {});
        server.call(command);
        Partial.Outcome expected = part("whole", command);
        long[] nanos = {0};
        indexes.sliceBy(() -> nanos[0] += 5_000_000, () -> {});
        Partial.Outcome outcome = part("paused", command);
        boolean paused = outcome instanceof Partial.Running;
        for (; outcome instanceof Partial.Running; outcome = part("paused", command)) {
            change.execute();
            indexes.step();
        }
        if (!(outcome instanceof Partial.Building)) {
            assertThat(withSortedNeighbors(outcome))
                    .as("seed %d: %s", seed, command)
                    .isEqualTo(withSortedNeighbors(expected));
        }
        return paused && !(outcome instanceof Partial.Building);
    }

    /** A group sends its nearest neighbors in any order, because the frontend sorts them. */
    private static Partial.Outcome withSortedNeighbors(Partial.Outcome outcome) {
        return outcome instanceof Partial.Rows part && part.nearest() != Partial.Rows.ALL
                ? new Partial.Rows(
                        part.total(),
                        part.nearest(),
                        part.rows().stream()
                                .sorted(Comparator.comparing(ResultRow::key))
                                .toList())
                : outcome;
    }

    @Test
    void a_search_that_pauses_answers_for_the_moment_at_which_it_began() throws Throwable {
        int compared = 0;
        for (int round = 0; round < 600; round++) {
            call(CREATE);
            for (int i = 0; i < 10; i++) {
                change();
            }
            call(CREATE);
            String query = query(random.nextInt(3)).text;
            List<String> command = new ArrayList<>(List.of(
                            List.of("FT.SEARCH", "i", query, "WITHSCORES"),
                            List.of("FT.SEARCH", "i", "*", "SORTBY", "n", "LIMIT", "0", "30"),
                            List.of("FT.SEARCH", "i", "(" + query + ")=>[KNN 9 @v $p]", "PARAMS", "2", "p", "ab"),
                            List.of("FT.AGGREGATE", "i", query, "GROUPBY", "1", "@g", "REDUCE", "SUM", "1", "@n"))
                    .get(round % 4));
            command.addAll(List.of("DIALECT", "2"));
            compared += assertPausesChangeNothing(command, () -> {
                        for (int i = 0; i < 5; i++) {
                            change();
                        }
                        if (random.nextInt(4) == 0) {
                            assertAnswersMeanwhile();
                        }
                        if (random.nextInt(50) == 0) {
                            assertThat(call("FT.SEARCH i * LIMIT 0 0").shown()).doesNotContain("internal");
                        }
                    })
                    ? 1
                    : 0;
        }
        assertThat(compared).as("seed %d", seed).isGreaterThan(200);
    }

    /** Another search neither waits for the paused one, nor sees the documents that are kept for it. */
    private void assertAnswersMeanwhile() throws IOException {
        Query query = query(1);
        int expected = scan(query).size();
        if (call(CREATE) instanceof Reply.Failure
                && server.state().indexes().building().isEmpty()
                && !server.state().indexes().areRebuilding(Long.MAX_VALUE)) {
            List<String> command = List.of("FT.SEARCH", "i", query.text, "LIMIT", "0", "0", "DIALECT", "2");
            Partial.Outcome outcome = part("other", command);
            for (int i = 0; i < 100 && !(outcome instanceof Partial.Rows); i++) {
                if (outcome instanceof Partial.Running) {
                    server.state().indexes().step();
                }
                outcome = part("other", command);
            }
            assertThat(outcome)
                    .as("seed %d: %s", seed, query.text)
                    .isEqualTo(new Partial.Rows(expected, Partial.Rows.ALL, List.of()));
        }
    }

    @Test
    void a_search_that_pauses_returns_the_fields_that_expire_meanwhile() throws Throwable {
        call(CREATE);
        for (int i = 0; i < 40; i++) {
            call("HSET d:" + i + " n " + i + " g red t " + "long".repeat(i));
            call("HPEXPIRE d:" + i + " 100 FIELDS 1 g");
        }
        assertThat(assertPausesChangeNothing(List.of("FT.SEARCH", "i", "*", "LIMIT", "0", "40"), () -> {
                    server.pass(50);
                    call("SET other 1");
                    server.keyspace().removeDue(100);
                }))
                .isTrue();
    }

    @Test
    void a_group_loads_only_the_neighbors_that_can_be_on_the_page() throws IOException {
        call(CREATE);
        for (int i = 0; i < 20; i++) {
            call("HSET d:" + i + " n " + i + " v a" + (char) ('a' + i));
        }
        String query = "FT.SEARCH i *=>[KNN_9_@v_$p_AS_d] PARAMS 2 p aa LIMIT 1 2 DIALECT 2";
        Map.of("", 3, " SORTBY d", 3, " SORTBY d DESC", 9, " SORTBY n", 9).forEach((order, loaded) -> {
            List<String> command = Stream.of((query + order).split(" ", -1))
                    .map(word -> word.replace('_', ' '))
                    .toList();
            assertThat(((Partial.Rows) assertDoesNotThrow(() -> part("", command))).rows())
                    .as(order)
                    .hasSize(9)
                    .filteredOn(row -> !row.fields().isEmpty())
                    .hasSize(loaded);
        });
    }

    /** A large document is changed in place before its command commits. */
    @ParameterizedTest
    @ValueSource(ints = {10, 20_000})
    void a_search_that_pauses_returns_json_as_it_was(int padding) throws Throwable {
        call("FT.CREATE j ON JSON SCHEMA $.n AS n NUMERIC");
        for (int i = 0; i < 40; i++) {
            call("JSON.SET d:" + i + " $ {\"n\":" + i + ",\"padding\":\"" + "x".repeat(padding) + "\"}");
        }
        assertThat(assertPausesChangeNothing(List.of("FT.SEARCH", "j", "*", "SORTBY", "n", "LIMIT", "0", "40"), () -> {
                    for (int i = 0; i < 10; i++) {
                        call("JSON.NUMINCRBY d:" + random.nextInt(40) + " $.n 1");
                    }
                }))
                .isTrue();
    }

    /** An HNSW field with few vectors compares them all, without approximations. */
    @ParameterizedTest
    @ValueSource(strings = {"L2", "IP", "COSINE"})
    void approximations_never_change_an_exact_result(String metric) throws IOException {
        for (String kind : List.of("FLAT", "HNSW")) {
            call("FT.CREATE " + kind + " SCHEMA v VECTOR " + kind + " 6 TYPE FLOAT32 DIM 1030 DISTANCE_METRIC "
                    + metric);
        }
        float[] center = new float[1030];
        for (int i = 0; i < 400; i++) {
            // The vectors of a cluster differ by less than their approximations do.
            double spread = i % 100 == 0 ? 1 : Math.pow(10, -random.nextInt(5));
            float scale = random.nextInt(20) > 0 ? 1 : (float) Math.pow(10, random.nextInt(-30, 16));
            ByteBuffer vector = ByteBuffer.allocate(center.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            for (int j = 0; j < center.length; j++) {
                float element = center[j] + (float) (spread * random.nextGaussian());
                center[j] = i % 100 == 0 ? element : center[j];
                vector.putFloat(element * scale);
            }
            String bytes = Letters.of(vector.array());
            List<Reply> replies = new ArrayList<>();
            for (String index : List.of("FLAT", "HNSW")) {
                replies.add(server.call(
                        "FT.SEARCH",
                        index,
                        "*=>[KNN 3 @v $q AS d]",
                        "PARAMS",
                        "2",
                        "q",
                        bytes,
                        "RETURN",
                        "1",
                        "d",
                        "DIALECT",
                        "2"));
            }
            assertThat(replies.getFirst())
                    .as("seed %d", seed)
                    .isInstanceOf(Reply.Elements.class)
                    .isEqualTo(replies.getLast());
            server.call("HSET", "k" + random.nextInt(200), "v", bytes);
            server.call("DEL", "k" + random.nextInt(i < 300 ? 2_000 : 200));
        }
    }

    /** The vectors that were obsolete when the search began are removed meanwhile, which moves the others. */
    @ParameterizedTest
    @ValueSource(strings = {"FLAT 6", "HNSW 8 EF_CONSTRUCTION 10"})
    void a_search_that_pauses_finds_the_vectors_that_move(String kind) throws Throwable {
        call("FT.CREATE i SCHEMA v VECTOR " + kind + " TYPE INT8 DIM 128 DISTANCE_METRIC L2");
        Indexes indexes = server.state().indexes();
        for (int i = 0; i < 1_500; i++) {
            server.call("HSET", "d" + i, "v", ("" + (char) (i % 100) + (char) (i / 100)).repeat(64));
            while (indexes.hasWork()) {
                indexes.step();
            }
        }
        String last = ("" + (char) 99 + (char) 14).repeat(64);
        int deleted = 0;
        for (String query : List.of("*=>[KNN 300 @v $p]", "@v:[VECTOR_RANGE 900000 $p]")) {
            for (int i = 0; i < 200; i++) {
                call("DEL d" + deleted++);
            }
            assertThat(assertPausesChangeNothing(
                            List.of(
                                    "FT.SEARCH",
                                    "i",
                                    query,
                                    "PARAMS",
                                    "2",
                                    "p",
                                    last,
                                    "LIMIT",
                                    "0",
                                    "300",
                                    "DIALECT",
                                    "2"),
                            () -> {
                                for (int i = 0; i < 5; i++) {
                                    indexes.step();
                                }
                            }))
                    .isTrue();
        }
    }

    @Test
    void a_graph_that_is_partly_built_finds_the_current_vectors() throws IOException {
        call(CREATE.replace("DIM 2", "DIM 3").replace("HNSW 6", "HNSW 10 M 6 EF_CONSTRUCTION 12"));
        for (int i = 0; i < 5_000; i++) {
            String vector = "" + (char) (i % 100) + (char) (i / 100) + (char) random.nextInt(100);
            server.call("HSET", "d:" + i % 2_500, "v", vector);
            for (int step = random.nextInt(7); step > 0; step--) {
                server.state().indexes().step();
            }
            if (i > 2_500 && i % 25 == 0) {
                while (!server.state()
                        .indexes()
                        .complete(server.state().indexes().index("i"), false)) {
                    // Leaves the graph as it is.
                }
                Partial.Rows rows = (Partial.Rows)
                        part("", List.of("FT.SEARCH", "i", "*=>[KNN 1 @v $p]", "PARAMS", "2", "p", vector));
                assertThat(rows.rows()).as("seed %d", seed).map(ResultRow::key).containsExactly("d:" + i % 2_500);
            }
        }
    }

    @Test
    void a_malformed_query_or_expression_gets_an_error_that_is_not_internal() throws IOException {
        call(CREATE + " p GEO");
        call("HSET d:1 n 1 g red t red v ab p 1,2");
        List<String> tokens =
                List.of(("@n @g @t @v @p @ : [ ] { } ( ) | - ~ * % $p $ \" ' \\ => KNN 1 inf red w' , ; < =="
                                + " VECTOR_RANGE km $weight ismissing( AS \u00c3 substr( format( %s timefmt( geodistance( ^ !")
                        .split(" ", -1));
        int answered = 0;
        for (int i = 0; i < 20_000; i++) {
            StringBuilder text = new StringBuilder(random.nextBoolean() ? "" : query(1).text);
            for (int n = 1 + random.nextInt(6); n > 0; n--) {
                text.insert(
                        random.nextBoolean() ? text.length() : random.nextInt(text.length() + 1),
                        tokens.get(random.nextInt(tokens.size())) + " ".repeat(random.nextInt(2)));
            }
            Reply reply = i % 4 == 0
                    ? server.call("FT.AGGREGATE", "i", "*", "APPLY", text.toString(), "AS", "x")
                    : server.call(
                            "FT.SEARCH", "i", text.toString(), "PARAMS", "2", "p", "ab", "DIALECT", "" + (1 + i % 2));
            assertThat(reply.shown()).as("seed %d: %s", seed, text).doesNotContain("internal");
            answered += reply instanceof Reply.Failure ? 0 : 1;
        }
        assertThat(answered).isBetween(1_000, 19_000);
        assertThat(server.call("FT.SEARCH", "i", "(".repeat(100_000)).shown()).contains("nested 128 levels");
    }
}
