package dev.balsa.node.search;

import dev.balsa.proto.search.Aggregation;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.proto.search.SearchRequest;
import dev.balsa.proto.search.TopRows;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One group's part of FT.SEARCH or FT.AGGREGATE, over a complete index. Used once. */
public final class Search {
    private final Index index;
    private final SearchRequest request;
    private final boolean reproducible;
    private final Condition query;
    private final Condition filter;
    private final Matcher matcher;
    private final Ranking ranking;

    /** @param reproducible whether every replica must compute the same result, so that the HNSW graph is not used */
    public Search(Index index, SearchRequest request, boolean reproducible) {
        this.index = index;
        this.request = request;
        this.reproducible = reproducible;
        query = QueryParser.parse(index.definition(), request);
        filter = query instanceof Condition.Neighbors neighbors ? neighbors.filter() : query;
        matcher = new Matcher(index, Objects.requireNonNullElse(request.language(), index.definition().language()));
        ranking = new Ranking(index, matcher, request.scorer(), filter);
    }

    /** Returns whether the result depends on the {@link #statistics} of all groups. */
    public boolean needsStatistics() {
        return usesScores() && ranking.needsStatistics();
    }

    private boolean usesScores() {
        return request.needsScores() && (!(query instanceof Condition.Neighbors) || request.aggregation() != null
                || request.has(SearchRequest.Flag.WITHSCORES));
    }

    public Partial.Counts statistics() {
        return ranking.statistics();
    }

    /** @param statistics the sum over all groups; null if this is the only one */
    public Partial.Rows run(Partial.@Nullable Counts statistics) {
        BitSet matches = matches();
        IntToDoubleFunction scores = !usesScores() ? _ -> 0 : ranking.scores(matches,
                statistics != null ? statistics : needsStatistics() ? statistics()
                : new Partial.Counts(Map.of(), List.of()));
        if (query instanceof Condition.Neighbors neighbors) {
            return nearest(neighbors, matches, scores);
        }
        RowLoader loader = new RowLoader(index, request, matcher.distances());
        Aggregation aggregation = request.aggregation();
        if (aggregation != null) {
            // A sum of doubles depends on their order, and the numbers of documents differ between replicas.
            Stream<Integer> documents = reproducible
                    ? matches.stream().boxed().sorted(Comparator.comparing(index.documents()::key))
                    : matches.stream().boxed();
            return aggregation.runInGroup(documents.map(document -> {
                ResultRow row = row(document, scores, 0, loader);
                loader.fill(document, row);
                return row;
            }).iterator());
        }
        TopRows top = new TopRows(request.order(), (long) request.offset() + request.count(), new HeapBudget());
        if (request.count() > 0) {
            matches.stream().forEach(document -> top.add(row(document, scores, 0, loader)));
        }
        return new Partial.Rows(matches.cardinality(), Partial.Rows.ALL, fill(top.sorted(), loader));
    }

    private BitSet matches() {
        BitSet matches = matcher.match(filter);
        List<String> keys = request.inKeys();
        if (keys == null) {
            return matches;
        }
        BitSet named = new BitSet();
        keys.stream().mapToInt(index::find).filter(document -> document >= 0 && matches.get(document))
                .forEach(named::set);
        return named;
    }

    private Partial.Rows nearest(Condition.Neighbors clause, BitSet matches, IntToDoubleFunction scores) {
        boolean all = matches.cardinality() == index.documents().count();
        Map<Integer, Float> distances = index.vectors(clause.field())
                .nearest(clause.center(), clause.k(), all ? null : matches, reproducible ? -1 : clause.ef());
        matcher.distances().put(clause.alias(), distances);
        RowLoader loader = new RowLoader(index, request, matcher.distances());
        TopRows top = new TopRows(ResultRow.BY_DISTANCE, clause.k(), new HeapBudget());
        distances.forEach((document, distance) -> top.add(row(document, scores, distance, loader)));
        List<ResultRow> rows = fill(top.sorted(), loader);
        return new Partial.Rows(rows.size(), clause.k(), rows);
    }

    private ResultRow row(int document, IntToDoubleFunction scores, double distance, RowLoader loader) {
        String key = index.documents().key(document);
        return new ResultRow(key, scores.applyAsDouble(document), distance, loader.sortKey(document, key),
                new LinkedHashMap<>());
    }

    private List<ResultRow> fill(List<ResultRow> rows, RowLoader loader) {
        HeapBudget budget = new HeapBudget();
        for (ResultRow row : rows) {
            loader.fill(index.find(row.key()), row);
            budget.spend(row.heapBytes());
        }
        return rows;
    }
}
