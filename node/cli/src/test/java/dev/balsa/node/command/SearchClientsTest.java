package dev.balsa.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** What client libraries expect of searches, with one group and with several. */
@Integration
@ParameterizedClass
@ValueSource(ints = {1, 3})
class SearchClientsTest {
    @Parameter
    int groups;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private LocalNode node;
    private RespConnection client;

    @BeforeEach
    void start() throws IOException {
        node = LocalNode.start(directory, "--groups", "" + groups, "--route-timeout-millis", "60000");
        client = new RespConnection(node.port());
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        node.stop();
    }

    private Reply call(String request) throws IOException {
        return client.call(Transcript.split(request));
    }

    private static List<Reply> items(Reply reply) {
        assertThat(reply).isInstanceOf(Reply.Elements.class);
        return ((Reply.Elements) reply).items();
    }

    private Reply transaction(String... requests) throws IOException {
        call("MULTI");
        for (String request : requests) {
            assertThat(call(request).shown()).as(request).isEqualTo("QUEUED");
        }
        return call("EXEC");
    }

    @Test
    void documents_are_read_and_deleted_by_key_only_if_the_index_has_them() throws IOException {
        call("FT.CREATE i PREFIX 1 d: SCHEMA t TEXT");
        for (String key : List.of("d:1", "d:2", "other")) {
            call("HSET " + key + " t " + key + " more 1");
        }
        Reply missing = call("GET missing");
        assertThat(call("FT.GET i d:1")).isEqualTo(call("HGETALL d:1"));
        assertThat(items(call("FT.MGET i d:2 other d:1 d:2")))
                .containsExactly(call("HGETALL d:2"), missing, call("HGETALL d:1"), call("HGETALL d:2"));

        assertThat(List.of(call("FT.DEL i d:1"), call("FT.DEL i d:1 DD"), call("FT.DEL i other")))
                .containsExactly(new Reply.Whole(1), new Reply.Whole(0), new Reply.Whole(0));
        call("ACL SETUSER reader on nopass %R~* +@all");
        call("AUTH reader any");
        assertThat(call("FT.DEL i d:2").shown()).contains("NOPERM");
        assertThat(call("EXISTS d:1 d:2 other")).isEqualTo(new Reply.Whole(2));
    }

    @Test
    void a_pause_of_writes_delays_ft_del() throws Exception {
        call("FT.CREATE i SCHEMA t TEXT");
        call("HSET d t tea");
        call("CLIENT PAUSE 60000 WRITE");
        try (RespConnection other = new RespConnection(node.port())) {
            FutureTask<Reply> deletion = new FutureTask<>(() -> other.call("FT.DEL", "i", "d"));
            Thread.ofVirtual().start(deletion);
            await().until(() ->
                    deletion.isDone() || call("INFO clients").shown().contains("blocked_clients:1"));
            assertThat(call("EXISTS d")).isEqualTo(new Reply.Whole(1));
            call("CLIENT UNPAUSE");
            assertThat(deletion.get()).isEqualTo(new Reply.Whole(1));
        }
    }

    @Test
    void ft_info_has_the_positions_of_redis_and_names_the_last_error() throws IOException {
        call("FT.CREATE i STOPWORDS 1 so SCHEMA t TEXT n NUMERIC");
        for (String key : List.of("{a}1", "{a}2", "{a}3")) {
            call("HSET " + key + " n many");
        }
        call("FT.SEARCH i *");
        List<Reply> info = items(call("FT.INFO i"));
        List<String> names = info.stream().map(Reply::shown).toList();

        assertThat(IntStream.of(8, 16, 24, 38, 42, 44, 46, 48).mapToObj(names::get))
                .containsExactly(
                        "num_docs",
                        "inverted_sz_mb",
                        "doc_table_size_mb",
                        "hash_indexing_failures",
                        "percent_indexed",
                        "gc_stats",
                        "cursor_stats",
                        "stopwords_list");
        assertThat(info.get(39)).isEqualTo(new Reply.Whole(3));
        assertThat(names.get(names.indexOf("Index Errors") + 1)).contains("NUMERIC field n", "{a}3");
        assertThat(items(info.get(names.indexOf("field statistics") + 1)))
                .map(field -> field.shown().contains("{a}3"))
                .containsExactly(false, true);
    }

    @Test
    void a_transaction_that_only_searches_runs_also_for_a_restricted_user() throws IOException {
        call("FT.CREATE i PREFIX 1 pub: SCHEMA g TAG");
        call("FT.CREATE secrets PREFIX 1 secret: SCHEMA g TAG");
        for (int i = 0; i < 9; i++) {
            call("HSET pub:" + i + " g tea");
        }
        call("ACL SETUSER app on nopass ~pub:* +@all");
        call("AUTH app any");
        String[] requests = {
            "FT.SEARCH i * NOCONTENT", "PING", "FT.AGGREGATE i * LOAD 1 @g", "FT.TAGVALS i g", "FT.SEARCH secrets *"
        };
        List<Reply> alone = new ArrayList<>();
        for (String request : requests) {
            alone.add(call(request));
        }

        assertThat(items(transaction(requests))).isEqualTo(alone);
        assertThat(alone.getLast().shown()).contains("NOPERM");
        assertThat(transaction("HSET pub:0 g cocoa", "FT.INFO i").shown()).contains("num_docs");
        for (List<String> mixed : List.of(List.of("GET pub:x", requests[0]), List.of(requests[0], "GET pub:x"))) {
            call("MULTI");
            call(mixed.getFirst());
            assertThat(call(mixed.getLast()).shown()).contains(groups == 1 ? "QUEUED" : "transaction=False");
            assertThat(call("EXEC").shown()).contains(groups == 1 ? "pub:0" : "EXECABORT");
        }
    }

    @Test
    void a_transaction_waits_for_its_index_instead_of_building_it() throws IOException {
        client.call(
                "EVAL", "for i = 1, 50000 do redis.call('HSET', KEYS[1] .. i, 't', 'green tea ' .. i) end", "1", "{a}");
        call("FT.CREATE i SCHEMA t TEXT");
        call("CONFIG SET route-timeout-millis 20 busy-wait-millis 20");

        assertThat(transaction("FT.SEARCH i tea LIMIT 0 0").shown()).contains("TRYAGAIN", "index is being built");
        call("CONFIG SET route-timeout-millis 60000 busy-wait-millis 60000");
        assertThat(transaction("FT.SEARCH i tea LIMIT 0 0").shown()).contains("50000");
    }

    @Test
    void dropping_documents_is_refused_in_another_database() throws IOException {
        call("FT.CREATE i SCHEMA t TEXT");
        call("HSET a t tea");
        call("SELECT 1");

        assertThat(call("FT.DROPINDEX i DD").shown()).contains("db != 0");
        call("SELECT 0");
        assertThat(call("FT.SEARCH i tea").shown()).contains("tea");
    }

    @Test
    void a_page_and_a_cursor_reach_the_end_of_a_result_that_exceeds_the_memory_limit() throws IOException {
        int count = 1_500;
        String body = "x".repeat(100_000);
        call("FT.CREATE i SCHEMA n NUMERIC");
        for (int i = 0; i < count; i++) {
            client.call("HSET", "d" + i, "n", "" + i, "body", body);
        }
        assertThat(call("FT.SEARCH i * LIMIT 0 " + count).shown()).contains("needs more than");

        List<Reply> page = items(call("FT.SEARCH i * SORTBY n LIMIT 1498 10"));
        assertThat(page).hasSize(5).contains(new Reply.Whole(count), new Reply.Bulk("d1498"), new Reply.Bulk("d1499"));
        assertThat(items(page.getLast())).contains(new Reply.Bulk(body));

        List<String> numbers = new ArrayList<>();
        List<Reply> reply = items(call("FT.AGGREGATE i * LOAD * SORTBY 2 @n DESC MAX 9999 WITHCURSOR COUNT 70"));
        while (true) {
            List<Reply> rows = items(reply.getFirst());
            assertThat(rows.getFirst()).isEqualTo(new Reply.Whole(count));
            for (Reply row : rows.subList(1, rows.size())) {
                assertThat(items(row).get(3).equals(new Reply.Bulk(body))).isTrue();
                numbers.add(((Reply.Bulk) items(row).get(1)).bytes());
            }
            long cursor = ((Reply.Whole) reply.getLast()).value();
            if (cursor == 0) {
                break;
            }
            reply = items(call("FT.CURSOR READ i " + cursor));
        }
        assertThat(numbers)
                .isEqualTo(IntStream.range(0, count)
                        .mapToObj(i -> "" + (count - 1 - i))
                        .toList());
    }
}
