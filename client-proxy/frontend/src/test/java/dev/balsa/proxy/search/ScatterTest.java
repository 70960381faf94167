package dev.balsa.proxy.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.proto.search.Value;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.testkit.RawClient;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A search while all slots, with one document, migrate from one group to another. */
class ScatterTest {
    private static final int SOURCE = 1;
    private static final int TARGET = 2;

    @ParameterizedTest(name = "group {0} answers before the migration")
    @ValueSource(ints = {SOURCE, TARGET})
    void a_document_that_migrates_between_two_answers_is_found_once(int early) throws Exception {
        int late = early == SOURCE ? TARGET : SOURCE;
        try (FakeCluster cluster = new FakeCluster(2, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            cluster.settings.routeTimeoutMillis(60_000);
            CompletableFuture<Request> ofEarly = holdFirstRequest(cluster, early);
            CompletableFuture<Request> ofLate = holdFirstRequest(cluster, late);
            client.send("FT.SEARCH i * NOCONTENT\r\n".getBytes(StandardCharsets.US_ASCII));
            await().until(() -> ofEarly.isDone() && ofLate.isDone());

            reply(ofEarly.get(), new Partial("", null, List.of(), rows(early == SOURCE)));
            cluster.assignAllSlots(TARGET);
            reply(ofLate.get(), afterMigration(late));

            assertThat(client.reply()).isEqualTo("*2 :1 $3 doc");
        }
    }

    @Test
    void a_search_does_not_wait_for_a_group_that_was_removed() throws Exception {
        try (FakeCluster cluster = new FakeCluster(2, null);
                RawClient client = new RawClient(cluster.listen(Mode.PLAIN))) {
            cluster.groups.getFirst().refuse = (request, _) -> {
                reply(request, new Partial("", null, List.of(), rows(true)));
                return true;
            };
            cluster.shrinkAtNextRequest();

            assertThat(client.call("FT.SEARCH i * NOCONTENT")).isEqualTo("*2 :1 $3 doc");
        }
    }

    /** The group answers later requests as it does after the migration. */
    private static CompletableFuture<Request> holdFirstRequest(FakeCluster cluster, int group) {
        CompletableFuture<Request> first = new CompletableFuture<>();
        cluster.groups.get(group - 1).refuse = (request, _) -> {
            if (!first.complete(request)) {
                reply(request, afterMigration(group));
            }
            return true;
        };
        return first;
    }

    private static Partial afterMigration(int group) {
        BitSet slots = new BitSet();
        slots.set(0, Slots.COUNT, group == TARGET);
        return new Partial("", slots, List.of(), rows(group == TARGET));
    }

    private static Partial.Rows rows(boolean hasDocument) {
        List<ResultRow> rows = hasDocument ? List.of(new ResultRow("doc", 0, 0, Value.NIL, Map.of())) : List.of();
        return new Partial.Rows(rows.size(), Partial.Rows.ALL, rows);
    }

    private static void reply(Request request, Partial part) {
        RespWriter out = new RespWriter(64);
        out.bulk(part.toBytes());
        request.reply(out.array(), 0, out.length());
    }
}
