package dev.balsa.node.search;

import dev.balsa.proto.log.Feature;
import dev.balsa.proto.search.Aggregation;
import dev.balsa.proto.search.Batches;
import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.proto.search.SearchRequest;
import dev.balsa.proto.search.TopRows;
import dev.balsa.proto.search.Value;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Schedules the steps of FT.SEARCH or FT.AGGREGATE: matching, scoring, selecting rows and loading them. Used once. */
final class Plan {
    private final View view;
    private final Index index;
    private final SearchRequest request;
    private final Agenda agenda;
    private final HeapBudget limit;
    private final boolean reproducible;
    private final Condition query;
    private final Condition filter;
    private final Matcher matcher;
    private final Ranking ranking;
    private final Highlighter highlighter;
    private IntToDoubleFunction scores = _ -> 0;

    /**
     * The part of a result that a group computes.
     *
     * @param after the last row of the previous batch of a cursor, or null
     */
    record Part(boolean isOnlyGroup, @Nullable ResultRow after) {}

    Plan(View view, SearchRequest request, Agenda agenda, HeapBudget limit, boolean reproducible) {
        this.limit = limit;
        this.view = view;
        this.index = view.index();
        this.request = request;
        this.agenda = agenda;
        this.reproducible = reproducible;
        query = QueryParser.parse(index, request);
        filter = query instanceof Condition.Neighbors neighbors ? neighbors.filter() : query;
        Scans scans = new Scans(index, agenda);
        matcher = new Matcher(
                view,
                scans,
                agenda,
                limit.another(),
                Objects.requireNonNullElse(
                        request.language(), index.definition().language()));
        ranking = new Ranking(view, scans, agenda, matcher, request, filter, limit);
        highlighter = new Highlighter(view, request, matcher, filter, limit);
    }

    int fieldsNeeded() {
        return Condition.fieldsNeeded(query);
    }

    /** Returns whether the result depends on the {@link #statistics} of all groups. */
    boolean needsStatistics() {
        return usesScores() && ranking.needsStatistics();
    }

    private boolean usesScores() {
        return request.needsScores()
                && (!(query instanceof Condition.Neighbors)
                        || request.aggregation() != null
                        || request.has(SearchRequest.Flag.WITHSCORES));
    }

    Partial.Counts statistics() {
        return ranking.statistics();
    }

    /** Returns whether the statistics of all groups must be extended by {@link #highestScore}. */
    boolean needsHighestScore(Partial.Counts statistics) {
        return usesScores() && ranking.lacksHighest(statistics);
    }

    Partial.Counts highestScore(Partial.Counts statistics) {
        return ranking.highest(matches(), statistics);
    }

    List<String> explain() {
        return Explanation.of(query, index, matcher, limit.another());
    }

    /** @param statistics the sum over all groups; null if this is the only one */
    void rows(Partial.@Nullable Counts statistics, Part part, Consumer<Partial.Rows> result) {
        DocumentSet matches = matches();
        if (usesScores()) {
            scores = ranking.scores(
                    matches,
                    statistics != null
                            ? statistics
                            : needsStatistics() ? statistics() : new Partial.Counts(Collections.emptyMap(), List.of()));
        }
        Map<Integer, Double> distances = new HashMap<>();
        if (query instanceof Condition.Neighbors neighbors) {
            matcher.distances().put(neighbors.alias(), distances);
        }
        RowLoader loader = new RowLoader(view, request, matcher.distances(), limit);
        Aggregation aggregation = request.aggregation();
        agenda.then(() -> {
            if (query instanceof Condition.Neighbors neighbors) {
                nearest(neighbors, matches, distances, loader, result);
            } else if (aggregation != null && Batches.areUsedBy(request) && index.supports(Feature.SEARCH_PAGES)) {
                batch(aggregation, part.after, matches, loader, result);
            } else if (aggregation != null) {
                aggregate(aggregation.new InGroup(limit.another()), matches, loader, result);
            } else {
                select(
                        matches,
                        part.isOnlyGroup && index.supports(Feature.SEARCH_PAGES) ? request.offset() : 0,
                        loader,
                        result);
            }
        });
    }

    private DocumentSet matches() {
        DocumentSet matches = matcher.match(filter);
        List<String> keys = request.inKeys();
        if (keys == null) {
            return matches;
        }
        DocumentSet named = matches.none();
        agenda.each(keys, key -> {
            int document = view.find(key);
            if (document >= 0 && matches.has(document)) {
                named.add(document);
            }
        });
        return named;
    }

    /** @param skipped the number of first rows that cannot be on the page, and so need no content */
    private void select(DocumentSet matches, int skipped, RowLoader loader, Consumer<Partial.Rows> result) {
        TopRows top = new TopRows(request.order(), (long) request.offset() + request.count(), limit.another());
        if (request.count() > 0 && request.sortBy() != null) {
            agenda.each(matches, document -> top.add(row(document, 0, loader)));
        } else if (request.count() > 0) {
            selectByScore(matches, top);
        }
        agenda.then(() -> {
            List<ResultRow> rows = top.rows();
            fill(
                    skipped == 0
                            ? rows
                            : rows.stream()
                                    .sorted(request.order())
                                    .skip(skipped)
                                    .toList(),
                    loader);
            agenda.then(() -> result.accept(new Partial.Rows(matches.count(), Partial.Rows.ALL, rows)));
        });
    }

    /** Creates rows only for the matches that enter the top rows. */
    private void selectByScore(DocumentSet matches, TopRows top) {
        Documents documents = index.documents();
        Documents.ReadAhead keys = documents.new ReadAhead(matches, 1);
        int[] from = {0};
        agenda.repeat(() -> {
            for (int i = ranking.scoresPerStep(); i > 0; i--) {
                ResultRow last = top.last();
                int document = ranking.nextReaching(matches, from[0], last == null ? Double.NaN : last.score());
                if (document < 0) {
                    return false;
                }
                from[0] = document + 1;
                double score = scores.applyAsDouble(document);
                int order = last == null ? -1 : Double.compare(-score, -last.score());
                if (last != null && order == 0) {
                    keys.reach(document);
                    order = documents.precedes(document, last.key(), request.has(SearchRequest.Flag.FUSED)) ? -1 : 1;
                }
                if (order < 0) {
                    top.add(new ResultRow(documents.key(document), score, 0, Value.NIL, new LinkedHashMap<>()));
                }
            }
            return true;
        });
    }

    private void aggregate(
            Aggregation.InGroup steps, DocumentSet matches, RowLoader loader, Consumer<Partial.Rows> result) {
        IntConsumer add = document -> {
            ResultRow row = row(document, 0, loader);
            loader.fill(document, row);
            steps.add(row);
        };
        if (reproducible) {
            // A sum of doubles depends on their order, and the numbers of documents differ between replicas.
            IntStream.iterate(matches.next(0), document -> document >= 0, document -> matches.next(document + 1))
                    .boxed()
                    .sorted(Comparator.comparing(index.documents()::key))
                    .forEachOrdered(add::accept);
        } else {
            agenda.each(matches, add);
        }
        agenda.repeat(steps::finishNext);
        agenda.then(() -> result.accept(steps.result()));
    }

    /** Selects the next rows of a cursor by the fields that the steps read, and then loads as many as fit in a batch. */
    private void batch(
            Aggregation aggregation,
            @Nullable ResultRow after,
            DocumentSet matches,
            RowLoader loader,
            Consumer<Partial.Rows> result) {
        Batches.Selection selection = new Batches.Selection(aggregation, after, limit);
        agenda.each(matches, document -> {
            ResultRow row = row(document, 0, loader);
            loader.fillInputs(document, row);
            selection.add(row);
        });
        agenda.repeat(() -> selection.loadNext(key -> {
            int document = view.find(key);
            ResultRow row = row(document, 0, loader);
            loader.fill(document, row);
            return row;
        }));
        agenda.then(() -> result.accept(selection.result()));
    }

    private void nearest(
            Condition.Neighbors clause,
            DocumentSet matches,
            Map<Integer, Double> distances,
            RowLoader loader,
            Consumer<Partial.Rows> result) {
        index.vectors(clause.field())
                .nearest(
                        clause.center(),
                        new Closest(clause.k(), distances),
                        view,
                        matches,
                        reproducible ? -1 : clause.ef(),
                        agenda);
        TopRows top = new TopRows(request.distanceOrder(), clause.k(), limit.another());
        if (request.has(SearchRequest.Flag.FUSED)) {
            Field.Distance kind =
                    index.definition().fields().get(clause.field()).vectors().distance();
            scores = document -> kind.similarity(Objects.requireNonNull(distances.get(document)));
        }
        agenda.each(distances.entrySet(), near -> top.add(row(near.getKey(), near.getValue(), loader)));
        agenda.then(() -> {
            // The rows behind the requested page only count towards the total, so they need no content.
            List<ResultRow> rows = top.rows();
            fill(
                    !request.ordersByDistance(clause.alias())
                            ? rows
                            : rows.stream()
                                    .sorted(request.distanceOrder())
                                    .limit((long) request.offset() + request.count())
                                    .toList(),
                    loader);
            agenda.then(() -> result.accept(new Partial.Rows(rows.size(), clause.k(), rows)));
        });
    }

    private ResultRow row(int document, double distance, RowLoader loader) {
        String key = index.documents().key(document);
        return new ResultRow(
                key, scores.applyAsDouble(document), distance, loader.sortKey(document, key), new LinkedHashMap<>());
    }

    private void fill(List<ResultRow> rows, RowLoader loader) {
        HeapBudget budget = limit.another();
        agenda.each(rows, row -> {
            loader.fill(view.find(row.key()), row);
            highlighter.apply(row);
            budget.spend(row.heapBytes());
        });
    }
}
