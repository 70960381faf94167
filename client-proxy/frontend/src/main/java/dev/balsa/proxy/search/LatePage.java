package dev.balsa.proxy.search;

import dev.balsa.proto.search.ResultRow;
import dev.balsa.proto.search.SearchRequest;
import dev.balsa.proto.search.SearchResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A page of FT.SEARCH with a large offset, over several groups. No group knows which of its rows are on the page, so
 * one query finds the keys, and a second one loads them (query then fetch). Used once, on the client's event loop.
 */
final class LatePage {
    private static final int OFFSET_MIN = 100;

    /** After that, the documents change too often, and one query loads all rows up to the page. */
    private static final int ATTEMPTS_MAX = 3;

    private final SearchCall call;
    private final SearchRequest request;
    private final Consumer<SearchResult> then;
    private int attempts;

    LatePage(SearchCall call, SearchRequest request, Consumer<SearchResult> then) {
        this.call = call;
        this.request = request;
        this.then = then;
    }

    static boolean pays(SearchRequest request) {
        return request.aggregation() == null
                && !request.has(SearchRequest.Flag.NOCONTENT)
                && request.count() > 0
                && request.offset() >= Math.max(OFFSET_MIN, request.count());
    }

    void start() {
        if (++attempts > ATTEMPTS_MAX) {
            call.search(request, then);
        } else {
            call.search(with(List.of("NOCONTENT")), this::load);
        }
    }

    private void load(SearchResult page) {
        if (page.rows().isEmpty()) {
            then.accept(new SearchResult(request, page.total(), List.of()));
            return;
        }
        String count = Integer.toString(page.rows().size());
        List<String> options = new ArrayList<>(List.of("LIMIT", "0", count, "INKEYS", count));
        page.rows().forEach(row -> options.add(row.key()));
        call.search(with(options), loaded -> combine(page, loaded));
    }

    /** Starts again if a document no longer matches, or has another place in the order of SORTBY or KNN. */
    private void combine(SearchResult page, SearchResult loaded) {
        Map<String, ResultRow> byKey = new HashMap<>();
        loaded.rows().forEach(row -> byKey.put(row.key(), row));
        List<ResultRow> rows = new ArrayList<>();
        for (ResultRow row : page.rows()) {
            ResultRow whole = byKey.get(row.key());
            if (whole == null || !whole.sortKey().equals(row.sortKey()) || whole.distance() != row.distance()) {
                start();
                return;
            }
            rows.add(new ResultRow(row.key(), row.score(), row.distance(), row.sortKey(), whole.fields()));
        }
        then.accept(new SearchResult(request, page.total(), rows));
    }

    /** A later option replaces an earlier one. */
    private SearchRequest with(List<String> options) {
        return new SearchRequest(
                Stream.concat(request.words().stream(), options.stream()).toList());
    }
}
