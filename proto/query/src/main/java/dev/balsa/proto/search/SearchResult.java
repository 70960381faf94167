package dev.balsa.proto.search;

import dev.balsa.proto.resp.RespWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The merged result of FT.SEARCH or FT.AGGREGATE, and its reply. Immutable. */
public record SearchResult(SearchRequest request, long total, List<ResultRow> rows) {
    public static SearchResult merge(SearchRequest request, List<Partial.Rows> parts, HeapBudget limit) {
        List<ResultRow> rows =
                parts.stream().flatMap(part -> part.rows().stream()).toList();
        long total = parts.stream().mapToLong(Partial.Rows::total).sum();
        int nearest = parts.getFirst().nearest();
        if (nearest != Partial.Rows.ALL) {
            rows = rows.stream().sorted(request.distanceOrder()).limit(nearest).toList();
            total = rows.size();
        }
        Aggregation aggregation = request.aggregation();
        if (aggregation == null) {
            return new SearchResult(
                    request,
                    total,
                    rows.stream()
                            .sorted(request.order())
                            .skip(request.offset())
                            .limit(request.count())
                            .toList());
        }
        Aggregation.Result result =
                nearest == Partial.Rows.ALL ? aggregation.finish(rows, total, limit) : aggregation.run(rows, 0, limit);
        return new SearchResult(request, result.total(), result.rows());
    }

    /** Returns the result with the rows of a range. */
    public SearchResult page(int from, int to) {
        return new SearchResult(request, total, rows.subList(from, to));
    }

    public void reply(RespWriter out) {
        if (out.protocol() == 3) {
            replyAsMap(out);
            return;
        }
        boolean documents = request.aggregation() == null;
        long parts = Stream.of(
                        documents,
                        request.has(SearchRequest.Flag.WITHSCORES),
                        request.has(SearchRequest.Flag.WITHPAYLOADS),
                        request.has(SearchRequest.Flag.WITHSORTKEYS),
                        hasContent())
                .filter(Boolean::booleanValue)
                .count();
        out.array(1 + rows.size() * parts);
        out.integer(total);
        for (ResultRow row : rows) {
            if (documents) {
                out.bulk(Letters.bytes(row.key()));
            }
            if (request.has(SearchRequest.Flag.WITHSCORES)) {
                out.real(row.score());
            }
            if (request.has(SearchRequest.Flag.WITHPAYLOADS)) {
                row.get(ResultRow.PAYLOAD).reply(out);
            }
            if (request.has(SearchRequest.Flag.WITHSORTKEYS)) {
                replySortKey(row, out);
            }
            if (hasContent()) {
                replyFields(content(row), out);
            }
        }
    }

    private boolean hasContent() {
        return !request.has(SearchRequest.Flag.NOCONTENT);
    }

    private void replyAsMap(RespWriter out) {
        out.map(5);
        out.simple("attributes");
        out.array(0);
        out.simple("format");
        out.simple("STRING");
        out.simple("results");
        out.array(rows.size());
        rows.forEach(row -> replyAsMap(row, out));
        out.simple("total_results");
        out.integer(total);
        out.simple("warning");
        out.array(0);
    }

    private void replyAsMap(ResultRow row, RespWriter out) {
        Map<String, Runnable> entries = new LinkedHashMap<>();
        if (request.aggregation() == null) {
            entries.put("id", () -> out.bulk(Letters.bytes(row.key())));
        }
        if (request.has(SearchRequest.Flag.WITHSCORES)) {
            entries.put("score", () -> out.real(row.score()));
        }
        if (request.has(SearchRequest.Flag.WITHPAYLOADS)) {
            entries.put("payload", () -> row.get(ResultRow.PAYLOAD).reply(out));
        }
        if (request.has(SearchRequest.Flag.WITHSORTKEYS)) {
            entries.put("sortkey", () -> replySortKey(row, out));
        }
        if (hasContent()) {
            entries.put("extra_attributes", () -> replyFields(content(row), out));
        }
        entries.put("values", () -> out.array(0));
        out.map(entries.size());
        entries.forEach((name, value) -> {
            out.simple(name);
            value.run();
        });
    }

    private static void replySortKey(ResultRow row, RespWriter out) {
        Value key = row.sortKey();
        (key.isNil() ? key : Value.of((key instanceof Value.Real ? "#" : "$") + key.text())).reply(out);
    }

    private Map<String, Value> content(ResultRow row) {
        if (!request.has(SearchRequest.Flag.WITHPAYLOADS)) {
            return row.fields();
        }
        Map<String, Value> content = new LinkedHashMap<>(row.fields());
        content.remove(ResultRow.PAYLOAD);
        return content;
    }

    /** Writes the reply of FT.MGET, or that of FT.GET. The fields are an array in both protocols. */
    public void replyDocuments(List<String> keys, boolean isList, RespWriter out) {
        Map<String, ResultRow> found = new TreeMap<>();
        rows.forEach(row -> found.put(row.key(), row));
        if (isList) {
            out.array(keys.size());
        }
        for (int i = 0; i < keys.size() && !out.isLost(); i++) {
            ResultRow row = found.get(keys.get(i));
            if (row == null) {
                Value.NIL.reply(out);
            } else {
                out.array(2L * row.fields().size());
                writePairs(row.fields(), out);
            }
        }
    }

    static void replyFields(Map<String, Value> fields, RespWriter out) {
        out.map(fields.size());
        writePairs(fields, out);
    }

    private static void writePairs(Map<String, Value> fields, RespWriter out) {
        fields.forEach((name, value) -> {
            out.bulk(Letters.bytes(name));
            value.reply(out);
        });
    }
}
