package dev.balsa.proto.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Seed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchesTest {
    private static final HeapBudget SMALL = new HeapBudget(40_000);
    private static final HeapBudget LARGE = new HeapBudget(Long.MAX_VALUE);

    private final long seed = Seed.of(BatchesTest.class);
    private final Random random = new Random(seed);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "FILTER @n>2",
                "APPLY @n%3 AS n SORTBY 2 @n DESC MAX 1000",
                "SORTBY 1 @n LIMIT 37 150",
                "LIMIT 100 7",
                "SORTBY 1 @n MAX 250 APPLY 0-@n AS n FILTER @n<0"
            })
    void the_pages_of_a_cursor_are_the_rows_of_the_whole_result(String steps) {
        SearchRequest request = new SearchRequest(
                List.of(("FT.AGGREGATE i * WITHCURSOR " + steps).trim().split(" ", -1)));
        for (int round = 0; round < 30; round++) {
            List<Map<String, Map<String, Value>>> groups = groups(1 + round % 3);
            Batches batches = Batches.of(request, parts(request, groups, null), SMALL);
            assertThat(batches.after()).as("seed %d", seed).isNotNull();
            List<ResultRow> rows = new ArrayList<>();
            for (int size = 1; size > 0 || batches.after() != null; batches = batches.without(size)) {
                int count = 1 + random.nextInt(30);
                while (batches.needsBatch(count, SMALL)) {
                    batches = batches.plus(parts(request, groups, batches.after()), SMALL);
                }
                size = Math.min(count, batches.fetched().rows().size());
                rows.addAll(batches.fetched().rows().subList(0, size));
                assertThat(batches.heapBytes()).isLessThan(2 * SMALL.maxBytes());
            }

            assertThat(rows).as("seed %d", seed).isNotEmpty().isEqualTo(whole(request, groups));
        }
    }

    private List<Map<String, Map<String, Value>>> groups(int count) {
        List<Map<String, Map<String, Value>>> groups = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            if (i < count) {
                groups.add(new TreeMap<>());
            }
            Value n = random.nextInt(20) == 0 ? Value.NIL : Value.of(random.nextInt(10));
            groups.get(i % 2 == 0 ? 0 : random.nextInt(groups.size()))
                    .put("k" + i, Map.of("n", n, "body", Value.of("x".repeat(random.nextInt(1_000)))));
        }
        return groups;
    }

    private static ResultRow row(String key, Map<String, Map<String, Value>> group) {
        return new ResultRow(key, 0, 0, Value.NIL, new LinkedHashMap<>(group.get(key)));
    }

    private static List<Partial.Rows> parts(
            SearchRequest request, List<Map<String, Map<String, Value>>> groups, @Nullable ResultRow after) {
        List<Partial.Rows> parts = new ArrayList<>();
        for (Map<String, Map<String, Value>> group : groups) {
            Batches.Selection selection = new Batches.Selection(
                    Objects.requireNonNull(request.aggregation()),
                    after == null ? null : ResultRow.of(after.toBytes()),
                    SMALL);
            group.keySet().forEach(key -> selection.add(row(key, group)));
            while (selection.loadNext(key -> row(key, group))) {
                // Loads the batch.
            }
            parts.add((Partial.Rows) Partial.of(new Partial("", null, List.of(), selection.result()).toBytes(), 0)
                    .outcome());
        }
        return parts;
    }

    private static List<ResultRow> whole(SearchRequest request, List<Map<String, Map<String, Value>>> groups) {
        Aggregation.InGroup steps = Objects.requireNonNull(request.aggregation()).new InGroup(LARGE.another());
        groups.forEach(group -> group.keySet().forEach(key -> steps.add(row(key, group))));
        return SearchResult.merge(request, List.of(steps.result()), LARGE).rows();
    }
}
