package dev.balsa.proto.search;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/*
 * A cursor fetches a large result in batches (keyset pagination). Each group sends its first rows after the previous
 * batch, as far as they fit. The rows up to the lowest end of a truncated part are complete:
 *
 *     group 0   a   c d     g |
 *     group 1     b     e f     h i |         this batch: a to g
 *     group 2                       j         the next request: after g
 */

/**
 * The rows of a cursor that have been fetched and not returned yet. Immutable.
 *
 * @param after the last row of the last batch, or null if there are no more batches
 * @param passed the number of rows up to that one, before LIMIT
 * @param heapBytes includes the returned rows, which are released by the next batch
 */
public record Batches(SearchResult fetched, @Nullable ResultRow after, long passed, long heapBytes) {
    /** In BALSA SEARCH, precedes the last row of the previous batch. */
    public static final String AFTER = "AFTER";

    /** A batch takes this part of the memory of a result. */
    private static final int SHARE = 4;

    /** Returns whether groups may answer with batches. The neighbors of KNN are always sent together. */
    public static boolean areUsedBy(SearchRequest request) {
        Aggregation aggregation = request.aggregation();
        return request.has(SearchRequest.Flag.WITHCURSOR) && aggregation != null && aggregation.streams();
    }

    /** Merges the groups' first answers. */
    public static Batches of(SearchRequest request, List<Partial.Rows> parts, HeapBudget limit) {
        if (parts.stream().noneMatch(Partial.Rows::truncated)) {
            return of(SearchResult.merge(request, parts, limit), null, 0);
        }
        long total = parts.stream().mapToLong(Partial.Rows::total).sum();
        return of(new SearchResult(request, total, List.of()), null, 0).plus(parts, limit);
    }

    private static Batches of(SearchResult fetched, @Nullable ResultRow after, long passed) {
        return new Batches(fetched, after, passed, heapBytes(fetched.rows()));
    }

    private static long heapBytes(List<ResultRow> rows) {
        return rows.stream().mapToLong(ResultRow::heapBytes).sum();
    }

    /** Returns whether a page of this many rows needs another batch, and has room for one. */
    public boolean needsBatch(long count, HeapBudget limit) {
        return after != null && fetched.rows().size() < count && heapBytes(fetched.rows()) < limit.maxBytes() / SHARE;
    }

    /** Adds the groups' answers to a request for the rows {@link #after} the last batch. */
    public Batches plus(List<Partial.Rows> parts, HeapBudget limit) {
        Aggregation aggregation = Objects.requireNonNull(fetched.request().aggregation());
        Aggregation.Range range = aggregation.range();
        ResultRow end = parts.stream()
                .filter(Partial.Rows::truncated)
                .map(part -> part.rows().getLast().with(range.fields()))
                .min(range.order())
                .orElse(null);
        List<ResultRow> batch = parts.stream()
                .flatMap(part -> part.rows().stream())
                // A group that has not reached the cluster version yet sends all its rows.
                .filter(row -> after == null || range.order().compare(row, after) > 0)
                .filter(row -> end == null || range.order().compare(row, end) <= 0)
                .sorted(range.order())
                .limit(range.end() - passed)
                .toList();
        List<ResultRow> rows = new ArrayList<>(fetched.rows());
        rows.addAll(aggregation.runLastSteps(
                batch.subList(Math.clamp(range.offset() - passed, 0, batch.size()), batch.size()), limit));
        return of(
                new SearchResult(fetched.request(), fetched.total(), List.copyOf(rows)),
                passed + batch.size() < range.end() ? end : null,
                passed + batch.size());
    }

    /** Returns the state after this many rows have been returned. */
    public Batches without(int count) {
        return new Batches(fetched.page(count, fetched.rows().size()), after, passed, heapBytes);
    }

    /** Finds one group's part of a batch. Used once. */
    public static final class Selection {
        /** An estimate of the heap for a row that has only its sort fields. */
        private static final int CANDIDATE_BYTES = 512;

        private final Aggregation aggregation;
        private final Aggregation.Range range;
        private final Comparator<ResultRow> order;
        private final @Nullable ResultRow after;
        private final HeapBudget budget;
        private final TopRows candidates;
        private final List<ResultRow> rows = new ArrayList<>();
        private @Nullable Iterator<ResultRow> unloaded;
        private long total;
        private long remaining;
        private long bytes;

        public Selection(Aggregation aggregation, @Nullable ResultRow after, HeapBudget limit) {
            this.aggregation = aggregation;
            this.range = aggregation.range();
            this.order = range.order();
            this.after = after;
            this.budget = limit.another();
            long most = Math.max(1, limit.maxBytes() / SHARE / CANDIDATE_BYTES);
            this.candidates = new TopRows(order, Math.min(range.end(), most), limit.another());
        }

        /** @param row has the fields that the steps read */
        public void add(ResultRow row) {
            if (aggregation.passesOwnSteps(row)) {
                total++;
                if (after == null || order.compare(row, after) > 0) {
                    remaining++;
                    candidates.add(row.with(range.fields()));
                }
            }
        }

        /**
         * Loads the next row, after all rows were added. Returns false if the batch is complete.
         *
         * @param load returns the whole row of a key
         */
        public boolean loadNext(Function<String, ResultRow> load) {
            if (unloaded == null) {
                unloaded = candidates.rows().stream().sorted(order).iterator();
            }
            if (!unloaded.hasNext() || bytes > budget.maxBytes() / SHARE) {
                return false;
            }
            ResultRow row = load.apply(unloaded.next().key());
            boolean _ = aggregation.passesOwnSteps(row);
            bytes += row.heapBytes();
            budget.spend(row.heapBytes());
            rows.add(row);
            return true;
        }

        public Partial.Rows result() {
            return new Partial.Rows(total, Partial.Rows.ALL, rows, rows.size() < Math.min(remaining, range.end()));
        }
    }
}
