package dev.balsa.proto.search;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The groups of a GROUPBY step while they are accumulated. Used once. */
final class Grouping {
    private static final int GROUP_BYTES = 120;

    private final List<String> keys;
    private final List<Reducer> reducers;
    private final HeapBudget budget;
    private final TreeMap<Value, List<Reducer.Accumulator>> groups = new TreeMap<>(Value::compare);

    Grouping(List<String> keys, List<Reducer> reducers, HeapBudget budget) {
        this.keys = keys;
        this.reducers = reducers;
        this.budget = budget;
    }

    /** A row whose key is a list belongs to a group for each item. */
    void add(ResultRow row) {
        add(row, new ArrayList<>());
    }

    private void add(ResultRow row, List<Value> key) {
        if (key.size() == keys.size()) {
            group(key).forEach(accumulator -> accumulator.add(row));
            return;
        }
        List<Value> items = row.get(keys.get(key.size())).items();
        for (Value item : items.isEmpty() ? List.of(Value.NIL) : new LinkedHashSet<>(items)) {
            key.add(item);
            add(row, key);
            key.removeLast();
        }
    }

    private List<Reducer.Accumulator> group(List<Value> key) {
        return groups.computeIfAbsent(new Value.Items(List.copyOf(key)), created -> {
            budget.spend(created.heapBytes() + GROUP_BYTES * (1L + reducers.size()));
            return reducers.stream()
                    .map(reducer -> reducer.start().apply(budget))
                    .toList();
        });
    }

    /** Removes a group, and returns a row whose sort key holds its key and the states of its accumulators; or null. */
    @Nullable
    ResultRow takeStates() {
        Map.Entry<Value, List<Reducer.Accumulator>> group = groups.pollFirstEntry();
        if (group == null) {
            return null;
        }
        List<Value> states = Stream.concat(
                        Stream.of(group.getKey()), group.getValue().stream().map(Reducer.Accumulator::state))
                .toList();
        return new ResultRow("", 0, 0, new Value.Items(states), Collections.emptyMap());
    }

    /** Adds a row of {@link #takeStates}. */
    void merge(ResultRow states) {
        List<Value> items = states.sortKey().items();
        List<Reducer.Accumulator> accumulators = group(items.getFirst().items());
        for (int i = 0; i < accumulators.size(); i++) {
            accumulators.get(i).merge(items.get(i + 1));
        }
    }

    List<ResultRow> results() {
        List<ResultRow> rows = new ArrayList<>();
        groups.forEach((key, accumulators) -> {
            Map<String, Value> fields = new LinkedHashMap<>();
            for (int i = 0; i < keys.size(); i++) {
                fields.put(keys.get(i), key.items().get(i));
            }
            for (int i = 0; i < reducers.size(); i++) {
                fields.put(reducers.get(i).alias(), accumulators.get(i).result());
            }
            rows.add(ResultRow.of(fields));
        });
        return rows;
    }
}
