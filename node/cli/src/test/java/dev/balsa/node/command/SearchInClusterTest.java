package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.Tool;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Search in a node with three groups. */
@Integration
class SearchInClusterTest {
    private static final String CREATE = "FT.CREATE i PREFIX 1 d: SCHEMA n NUMERIC g TAG t TEXT"
            + " v VECTOR FLAT 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2";
    private static final List<String> QUERIES = List.of(
            "FT.SEARCH i \"runs | walk\" WITHSCORES LIMIT 3 20",
            "FT.SEARCH i \"@g:{g1} -walk\" SORTBY n DESC RETURN 1 n",
            "FT.SEARCH i \"@n:[20 80]=>[KNN 7 @v $p AS d]\" PARAMS 2 p AB SORTBY n RETURN 2 d n DIALECT 2",
            "FT.AGGREGATE i * GROUPBY 1 @g REDUCE COUNT 0 AS c REDUCE AVG 1 @n REDUCE QUANTILE 2 @n 0.5"
                    + " SORTBY 2 @c DESC",
            "FT.AGGREGATE i * APPLY \"@n % 7\" AS r FILTER \"@r > 2\" SORTBY 4 @r ASC @n DESC LIMIT 2 9",
            "FT.SEARCH i \"*=>[KNN 90 @v $p AS d]\" PARAMS 2 p AB SORTBY d LIMIT 5 7 DIALECT 2",
            "FT.SEARCH i stroll SCORER BM25STD.NORM WITHSCORES LIMIT 60 9",
            "FT.SPELLCHECK i \"wolk runing\"",
            "FT.EXPLAINCLI i \"stroll -@g:{g1}\"",
            "FT.SYNDUMP i",
            "FT.TAGVALS i g");
    private static final String HYBRID = "FT.HYBRID i SEARCH stroll VSIM @v $p FILTER @g:{g2}"
            + " COMBINE LINEAR 4 ALPHA 0.4 BETA 0.6 LOAD 3 @__key @__score @n LIMIT 0 30 PARAMS 2 p AB";

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private static void assertSame(EngineServer one, RespConnection three) throws IOException {
        for (String query : QUERIES) {
            assertThat(three.call(Transcript.split(query)))
                    .as(query)
                    .isEqualTo(one.call(Transcript.split(query)))
                    .isInstanceOf(Reply.Elements.class);
        }
        assertThat(fusedRows(three.call(Transcript.split(HYBRID))))
                .isEqualTo(fusedRows(one.call(Transcript.split(HYBRID))))
                .hasSize(30);
    }

    /** The rest of the reply has the execution time. */
    private static List<Reply> fusedRows(Reply reply) {
        return ((Reply.Elements) ((Reply.Elements) reply).items().get(3)).items();
    }

    private static String call(RespConnection client, String request) throws IOException {
        return client.call(Transcript.split(request)).shown();
    }

    @Test
    void three_groups_reply_like_one_engine_also_after_moving_slots_restarting_migrating_and_importing()
            throws Exception {
        String clusterPort = Integer.toString(Ports.free());
        LocalNode node = LocalNode.start(directory.resolve("a"), "--groups", "3", "--cluster-port", clusterPort);
        try (EngineServer one = new EngineServer(1)) {
            try (RespConnection three = new RespConnection(node.port())) {
                for (int i = 0; i < 200; i++) {
                    List<String> request = i == 100
                            ? Transcript.split(CREATE)
                            : List.of(
                                    "HSET",
                                    "d:" + i,
                                    "n",
                                    "" + i % 90,
                                    "g",
                                    "g" + i % 5,
                                    "t",
                                    "running ".repeat(i % 4) + "walk ".repeat(i % 3),
                                    "v",
                                    "A" + (char) (i % 99));
                    assertThat(three.call(request)).isEqualTo(one.call(request));
                }
                List<String> synonyms = Transcript.split("FT.SYNUPDATE i moves walk stroll");
                assertThat(three.call(synonyms)).isEqualTo(one.call(synonyms));
                assertSame(one, three);
                assertThat(call(three, "FT.PROFILE i SEARCH QUERY stroll LIMIT 0 0"))
                        .contains("(integer) 132", "Shards", "Coordinator");
                assertThat(Tool.at(node.port(), "cluster", "move", "0-3000", "--to", "2", "--wait", "60"))
                        .contains("moving");
                assertSame(one, three);
                assertThat(call(three, "SAVE")).isEqualTo("OK");
            }
            node.stop();
            Files.copy(
                    directory.resolve("a/dump.rdb"),
                    Files.createDirectory(directory.resolve("b")).resolve("dump.rdb"));
            for (String name : List.of("a", "b")) {
                node = LocalNode.start(directory.resolve(name), "--groups", "3", "--cluster-port", clusterPort);
                try (RespConnection three = new RespConnection(node.port())) {
                    assertSame(one, three);
                    if (name.equals("a")) {
                        checkMigration(one, node.port());
                    } else {
                        checkCursorsRightsAndDropping(three);
                        checkLongSearch(three);
                    }
                }
                node.stop();
            }
        }
    }

    private void checkMigration(EngineServer one, int source) throws Exception {
        LocalNode target = LocalNode.start(directory.resolve("c"));
        try (RespConnection client = new RespConnection(target.port())) {
            assertThat(Tool.run(
                            "migrate",
                            "redis://127.0.0.1:" + source,
                            "--by",
                            "scan",
                            "--search-names=",
                            "--to",
                            "127.0.0.1:" + target.port()))
                    .contains("being built");
            assertSame(one, client);
            for (String request : List.of(
                    "MULTI",
                    "FT.CREATE j PREFIX 1 e: SCHEMA t TEXT",
                    "HSET e:1 t tea",
                    "FT.SEARCH j tea NOCONTENT",
                    "FT.DROPINDEX j DD")) {
                assertThat(call(client, request))
                        .as("with one group: " + request)
                        .isIn("OK", "QUEUED");
            }
            assertThat(call(client, "EXEC")).contains("e:1", "DD is not supported");
            assertThat(call(client, "FT.SEARCH j tea")).contains("e:1");
        }
        target.stop();
    }

    @Test
    void a_migration_copies_synonyms_aliases_and_dictionaries_or_changes_nothing() throws Exception {
        LocalNode source = LocalNode.start(directory.resolve("source"));
        LocalNode target = LocalNode.start(directory.resolve("target"));
        try (RespConnection from = new RespConnection(source.port());
                RespConnection to = new RespConnection(target.port())) {
            call(from, "FT.CREATE i SCHEMA t TEXT");
            call(from, "FT.SYNUPDATE i drinks tea chai");
            call(from, "FT.ALIASADD menu i");
            call(from, "FT.DICTADD words matcha");
            call(from, "HSET d t tea");
            String migrate =
                    "migrate redis://127.0.0.1:" + source.port() + " --by scan --to 127.0.0.1:" + target.port();
            assertThat(Tool.run(migrate.split(" "))).contains("--search-names");
            assertThat(Tool.run((migrate + " --search-names menu,typo").split(" ")))
                    .contains("no alias or dictionary 'typo'");
            migrate += " --search-names menu,words";
            call(from, "ACL SETUSER default -ft.syndump");
            assertThat(Tool.run(migrate.split(" "))).contains("FT.SYNDUMP is needed");
            call(from, "ACL SETUSER default +ft.syndump");
            to.call("FUNCTION", "LOAD", "#!lua name=own\nredis.register_function('own', function() return 1 end)");
            assertThat(Tool.run(migrate.split(" "))).contains("already has function libraries");
            assertThat(call(to, "DBSIZE")).isEqualTo("(integer) 0");

            assertThat(Tool.run((migrate + " --replace").split(" "))).contains("being built");
            assertThat(call(to, "FT.SEARCH menu chai NOCONTENT")).contains("\"d\"");
            assertThat(call(to, "FT.DICTDUMP words")).contains("matcha");
        }
        source.stop();
        target.stop();
    }

    /** The group with these keys cannot answer within one slice. */
    private static void checkLongSearch(RespConnection client) throws IOException {
        call(client, "FT.CREATE many SCHEMA n NUMERIC");
        client.call("EVAL", "for i = 1, 20000 do redis.call('HSET', KEYS[1] .. i, 'n', i) end", "1", "{a}");
        assertThat(call(client, "FT.AGGREGATE many * GROUPBY 0 REDUCE SUM 1 @n"))
                .contains("200010000");
        String grouped = "FT.AGGREGATE many * FILTER exists(@n) GROUPBY 1 @n REDUCE COUNT 0 AS c";
        assertThat(call(client, grouped + " GROUPBY 0 REDUCE SUM 1 @n")).contains("200010000");
        assertThat(((Reply.Elements) client.call(Transcript.split(grouped))).items())
                .hasSize(1 + 20_000);
        assertThat(call(client, grouped + " APPLY \"'x' + @c\"")).startsWith("(error)");
    }

    private static void checkCursorsRightsAndDropping(RespConnection client) throws IOException {
        List<Reply> first =
                ((Reply.Elements) client.call(Transcript.split("FT.AGGREGATE i * WITHCURSOR COUNT 150"))).items();
        String read = "FT.CURSOR READ i " + ((Reply.Whole) first.getLast()).value();
        List<Reply> second = ((Reply.Elements) client.call(Transcript.split(read))).items();
        assertThat(((Reply.Elements) second.getFirst()).items()).hasSize(1 + 49);
        assertThat(second.getLast()).isEqualTo(new Reply.Whole(0));
        assertThat(call(client, read)).contains("Cursor not found");
        call(client, "FT.AGGREGATE i * WITHCURSOR COUNT 199");
        assertThat(call(client, "FT.INFO i"))
                .as("a full page keeps its cursor")
                .containsPattern("global_total\\s+4\\) \\(integer\\) 1\\b");
        assertThat(call(client, "INFO search")).contains("search_number_of_indexes:1");

        call(client, "MULTI");
        assertThat(call(client, "FT.CREATE j SCHEMA t TEXT")).contains("not supported inside a transaction");
        call(client, "DISCARD");
        call(client, "ACL SETUSER narrow on nopass ~d:1* +@all");
        call(client, "ACL SETUSER reader on nopass %R~d* +@all");
        call(client, "AUTH narrow any");
        for (String request : List.of(
                "FT.SEARCH i *",
                "FT.INFO i",
                "FT.DROPINDEX i",
                "FT.CREATE j SCHEMA n NUMERIC",
                "EVAL \"return redis.call('FT.SEARCH', 'i', '*')\" 0")) {
            assertThat(call(client, request)).as(request).contains("required permissions");
        }
        call(client, "AUTH reader any");
        assertThat(call(client, "FT.SEARCH i * LIMIT 0 0")).contains("199");
        assertThat(call(client, "FT.DROPINDEX i DD")).contains("NOPERM");

        call(client, "AUTH default any");
        assertThat(call(client, "FT.DROPINDEX i DD")).isEqualTo("OK");
        assertThat(client.call("DBSIZE")).isEqualTo(new Reply.Whole(0));
        assertThat(call(client, "FT.SEARCH i *")).endsWith("i: no such index");
        assertThat(call(client, "INFO search")).contains("search_number_of_indexes:0");
    }
}
