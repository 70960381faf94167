package dev.balsa.proxy.search;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proxy.crossgroup.RoutedClient;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Deletes the keys of an index for FT.DROPINDEX with DD, in batches of ordinary commands. The deletion is not atomic.
 * Used once, on the client's event loop.
 */
final class DocumentDeletion {
    private static final int BATCH_KEYS = 2_000;

    private final SearchCall call;
    private final List<String> query;
    private final Runnable then;
    /** The rounds that remain. They are limited, because other clients may keep adding documents. */
    private long rounds = Long.MAX_VALUE;

    DocumentDeletion(SearchCall call, String index, Runnable then) {
        this.call = call;
        this.query = List.of("FT.SEARCH", index, "*", "NOCONTENT", "LIMIT", "0", Integer.toString(BATCH_KEYS));
        this.then = then;
    }

    void start() {
        new Scatter(call, query, 0, this::delete).start();
    }

    private void delete(List<Partial> parts) {
        List<Partial.Rows> found =
                parts.stream().map(part -> (Partial.Rows) part.outcome()).toList();
        long total = found.stream().mapToLong(Partial.Rows::total).sum();
        if (total == 0) {
            then.run();
            return;
        }
        rounds = Math.min(rounds - 1, 100 + 2 * total / BATCH_KEYS);
        SearchException.require(rounds > 0, "TRYAGAIN documents are added or migrated faster than they are deleted");
        Stream<String> keys =
                found.stream().flatMap(part -> part.rows().stream()).map(ResultRow::key);
        Map<Integer, Args> requests = call.router()
                .parts(RequestBytes.request(SearchCall.bytes(
                        Stream.concat(Stream.of("UNLINK"), keys).toList())));
        int[] unanswered = {requests.size()};
        // The next search finds the keys of a request that has failed.
        requests.forEach((group, request) -> new RoutedClient(call.router(), call.whole())
                .in(0)
                .send(group, RequestBytes.words(request), _ -> {
                    if (--unanswered[0] == 0) {
                        call.guarded(this::start);
                    }
                }));
    }
}
