package dev.balsa.proto.search;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/*
 *     each group:    load ─► APPLY, FILTER ... ─► the first GROUPBY, SORTBY or LIMIT, for its own rows ─┐
 *     the frontend:                               the same step for all groups ◄───────────────────────┘ ─► the rest
 */

/** The steps of FT.AGGREGATE. Immutable after parsing. */
public final class Aggregation {
    private static final int STEPS_MAX = 1_000;
    private static final int KEYS_MAX = 128;
    private static final int SORTED_DEFAULT = 10;
    private static final Comparator<ResultRow> BY_KEY = Comparator.comparing(ResultRow::key);

    private final List<Step> steps = new ArrayList<>();
    /** The fields that the steps read from the documents. */
    private final Set<String> inputs = new LinkedHashSet<>();
    /** The fields that the steps so far have produced. */
    private final Set<String> produced = new LinkedHashSet<>();

    private final Set<String> sortFields = new LinkedHashSet<>();
    private boolean grouped;

    private sealed interface Step {}

    private record Apply(Expression expression, String alias) implements Step {}

    private record Filter(Expression expression) implements Step {}

    private record GroupBy(List<String> keys, List<Reducer> reducers) implements Step {}

    /**
     * SORTBY and LIMIT.
     *
     * @param order null to keep the order
     * @param count negative if neither MAX nor LIMIT is given
     */
    private record Arrange(@Nullable Comparator<ResultRow> order, long offset, long count) implements Step {
        long end() {
            return offset + (count < 0 ? SORTED_DEFAULT : count);
        }
    }

    /** The rows of an aggregation, and their number before the last LIMIT. */
    record Result(List<ResultRow> rows, long total) {}

    static String fieldName(String given) {
        return given.startsWith("@") ? given.substring(1) : given;
    }

    // -- parsing ----------------------------------------------------------------------------------------------------

    /** Reads a step. Returns false if the option is none. */
    boolean tryParse(String option, Words words) {
        switch (option) {
            case "APPLY" -> {
                String text = words.next(option);
                steps.add(new Apply(expression(text), words.take("AS") ? words.next("AS") : text));
                produced.add(((Apply) steps.getLast()).alias);
            }
            case "FILTER" -> steps.add(new Filter(expression(words.next(option))));
            case "GROUPBY" -> groupBy(words);
            case "SORTBY" -> sortBy(words);
            case "LIMIT" -> {
                long offset = words.integer(option, 0, SearchRequest.RESULTS_MAX);
                long count = words.integer(option, 0, Integer.MAX_VALUE);
                Comparator<ResultRow> order = null;
                if (!steps.isEmpty() && steps.getLast() instanceof Arrange last && last.order != null) {
                    steps.removeLast();
                    order = last.order;
                    count = last.count < 0 ? count : Math.clamp(last.count - offset, 0, count);
                }
                steps.add(new Arrange(order, offset, count));
            }
            default -> {
                return false;
            }
        }
        SearchException.requireWithin(steps.size() <= STEPS_MAX, "ERR an aggregation can have " + STEPS_MAX + " steps");
        return true;
    }

    private Expression expression(String text) {
        Expression expression = Expression.parse(text);
        expression.fields().forEach(this::reads);
        return expression;
    }

    private void reads(String field) {
        if (!produced.contains(field)) {
            SearchException.require(
                    !grouped, "Property `" + SearchException.shown(field) + "` not loaded nor in pipeline");
            inputs.add(field);
        }
    }

    private void groupBy(Words words) {
        List<String> keys = words.counted("GROUPBY");
        for (String key : keys) {
            if (!key.startsWith("@")) {
                throw Words.bad(
                        "GROUPBY",
                        "Unknown property `" + SearchException.shown(key) + "`. Did you mean `@"
                                + SearchException.shown(key) + "`?");
            }
            reads(fieldName(key));
        }
        SearchException.requireWithin(keys.size() <= KEYS_MAX, "ERR GROUPBY can have " + KEYS_MAX + " fields");
        List<Reducer> reducers = new ArrayList<>();
        while (words.take("REDUCE")) {
            reducers.add(Reducer.parse(words));
            reducers.getLast().fields().forEach(this::reads);
        }
        GroupBy step = new GroupBy(keys.stream().map(Aggregation::fieldName).toList(), reducers);
        steps.add(step);
        grouped = true;
        produced.clear();
        produced.addAll(step.keys);
        reducers.forEach(reducer -> produced.add(reducer.alias()));
    }

    private void sortBy(Words words) {
        Words keys = new Words(words.counted("SORTBY"), 0);
        Comparator<ResultRow> order = (_, _) -> 0;
        for (int count = 1; keys.hasNext(); count++) {
            SearchException.requireWithin(count <= KEYS_MAX, "ERR SORTBY can have " + KEYS_MAX + " fields");
            String given = keys.next("SORTBY");
            SearchException.require(
                    given.startsWith("@"),
                    "Missing ASC or DESC after sort field (" + SearchException.shown(given) + ")");
            String field = fieldName(given);
            boolean descending = !keys.take("ASC") && keys.take("DESC");
            reads(field);
            sortFields.add(field);
            order = order.thenComparing((a, b) -> Value.compare(a.get(field), b.get(field), descending));
        }
        long most = words.take("MAX") ? words.integer("MAX", 0, Integer.MAX_VALUE) : 0;
        steps.add(new Arrange(order.thenComparing(BY_KEY), 0, most == 0 ? -1 : most));
    }

    /** Returns the fields that the steps read from the documents. */
    public Set<String> inputs() {
        return inputs;
    }

    /** Returns whether a step limits the number of rows. */
    boolean isLimited() {
        return steps.stream().anyMatch(Arrange.class::isInstance);
    }

    boolean isGrouped() {
        return grouped;
    }

    // -- running ----------------------------------------------------------------------------------------------------

    /** Returns the position of the first step that needs the rows of all groups. */
    private int firstShared() {
        int at = 0;
        while (at < steps.size() && (steps.get(at) instanceof Apply || steps.get(at) instanceof Filter)) {
            at++;
        }
        return at;
    }

    /** Returns whether no step but the first shared one, which is SORTBY or LIMIT, needs more than one row. */
    boolean streams() {
        return !grouped && steps.stream().filter(Arrange.class::isInstance).count() <= 1;
    }

    /** The order and the range of the rows of an aggregation that {@link #streams}. */
    record Range(Comparator<ResultRow> order, Set<String> fields, long offset, long end) {}

    Range range() {
        return firstShared() < steps.size() && steps.get(firstShared()) instanceof Arrange arrange
                ? new Range(
                        Objects.requireNonNullElse(arrange.order, BY_KEY), sortFields, arrange.offset, arrange.end())
                : new Range(BY_KEY, sortFields, 0, Long.MAX_VALUE);
    }

    /** Runs the steps before the first shared one. Returns false if a filter rejects the row. */
    boolean passesOwnSteps(ResultRow row) {
        for (Step step : steps) {
            if (!(step instanceof Apply || step instanceof Filter)) {
                break;
            }
            if (!passes(step, row)) {
                return false;
            }
        }
        return true;
    }

    /** Runs the steps after the first shared one. */
    List<ResultRow> runLastSteps(List<ResultRow> rows, HeapBudget limit) {
        return run(rows, Math.min(firstShared() + 1, steps.size()), limit).rows;
    }

    private static boolean passes(Step step, ResultRow row) {
        if (step instanceof Apply(Expression expression, String alias)) {
            row.fields().put(alias, expression.term().of(row::get));
        }
        return !(step instanceof Filter(Expression expression))
                || expression.term().of(row::get).isTrue();
    }

    /** Runs a group's part of the steps over its documents. Used once. */
    public final class InGroup {
        private final @Nullable Grouping grouping;
        private final TopRows top;
        private final List<ResultRow> states = new ArrayList<>();
        private long total;

        public InGroup(HeapBudget budget) {
            Step step = firstShared() == steps.size() ? null : steps.get(firstShared());
            grouping = step instanceof GroupBy by ? new Grouping(by.keys, by.reducers, budget) : null;
            top = step instanceof Arrange arrange
                    ? new TopRows(Objects.requireNonNullElse(arrange.order, BY_KEY), arrange.end(), budget)
                    : new TopRows(BY_KEY, Long.MAX_VALUE, budget);
        }

        public void add(ResultRow row) {
            if (!passesOwnSteps(row)) {
                return;
            }
            total++;
            if (grouping == null) {
                top.add(row);
            } else {
                grouping.add(row);
            }
        }

        /** Does a small part of the work after the last row. Returns false when {@link #result} can be called. */
        public boolean finishNext() {
            ResultRow row = grouping == null ? null : grouping.takeStates();
            return row != null && states.add(row);
        }

        public Partial.Rows result() {
            return new Partial.Rows(total, Partial.Rows.ALL, grouping == null ? top.rows() : states);
        }
    }

    /** Runs the remaining steps over the results of {@link InGroup}. */
    Result finish(List<ResultRow> parts, long total, HeapBudget limit) {
        int shared = firstShared();
        if (shared < steps.size() && steps.get(shared) instanceof GroupBy by) {
            Grouping grouping = new Grouping(by.keys, by.reducers, limit.another());
            parts.forEach(grouping::merge);
            return run(grouping.results(), shared + 1, limit);
        }
        Result result = run(parts.stream().sorted(BY_KEY).toList(), shared, limit);
        return shared + 1 >= steps.size() ? new Result(result.rows, total) : result;
    }

    /** Runs the steps from a position on. */
    Result run(List<ResultRow> input, int from, HeapBudget limit) {
        List<ResultRow> rows = input;
        long total = rows.size();
        for (Step step : steps.subList(from, steps.size())) {
            HeapBudget budget = limit.another();
            total = step instanceof Apply ? total : rows.size();
            switch (step) {
                case Apply _, Filter _ -> {
                    rows = rows.stream()
                            .filter(row -> passes(step, row))
                            .peek(row -> budget.spend(row.heapBytes()))
                            .toList();
                    total = step instanceof Apply ? total : rows.size();
                }
                case GroupBy(List<String> keys, List<Reducer> reducers) -> {
                    Grouping grouping = new Grouping(keys, reducers, budget);
                    rows.forEach(grouping::add);
                    rows = grouping.results();
                    total = rows.size();
                }
                case Arrange arrange ->
                    rows = (arrange.order == null
                                    ? rows.stream()
                                    : rows.stream().sorted(arrange.order))
                            .limit(arrange.end())
                            .skip(arrange.offset)
                            .toList();
            }
        }
        return new Result(rows, total);
    }
}
