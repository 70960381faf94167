package dev.balsa.proto.search;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A REDUCE clause. Each group of the cluster accumulates its own rows, and the frontend merges their states. Immutable.
 *
 * @param fields the fields that it reads
 */
record Reducer(String alias, List<String> fields, Function<HeapBudget, Accumulator> start) {
    private static final int SAMPLE_MAX = 1_000;

    /** The state of a reducer for one group of rows. */
    interface Accumulator {
        void add(ResultRow row);

        Value state();

        /** Adds the {@link #state} of another accumulator. */
        void merge(Value state);

        Value result();
    }

    static Reducer parse(Words words) {
        String name = words.keyword("REDUCE");
        List<String> given = words.counted(SearchException.shown(name));
        String alias = words.take("AS")
                ? words.next("AS")
                : ("__generated_alias" + name
                                + String.join(
                                        ",",
                                        given.stream()
                                                .map(Aggregation::fieldName)
                                                .toList()))
                        .toLowerCase(Locale.ROOT);
        Words in = new Words(given, 0);
        List<String> fields =
                new ArrayList<>(name.equals("COUNT") ? List.of() : List.of(Aggregation.fieldName(in.next(name))));
        Function<HeapBudget, Accumulator> start = start(name, in, fields);
        if (in.hasNext()) {
            throw Words.bad(name, "Too many arguments");
        }
        return new Reducer(alias, fields, start);
    }

    private static Function<HeapBudget, Accumulator> start(String name, Words in, List<String> fields) {
        String field = fields.isEmpty() ? "" : fields.getFirst();
        return switch (name) {
            case "COUNT" -> _ -> new Moments(field, all -> all.rows);
            case "SUM" -> _ -> new Moments(field, all -> all.count == 0 ? Double.NaN : all.sum);
            case "AVG" -> _ -> new Moments(field, all -> all.sum / all.count);
            case "MIN" -> _ -> new Moments(field, all -> all.least);
            case "MAX" -> _ -> new Moments(field, all -> all.most);
            case "STDDEV" ->
                _ -> new Moments(field, all -> all.count < 2 ? 0 : Math.sqrt(all.squares / (all.count - 1)));
            case "COUNT_DISTINCT", "COUNT_DISTINCTISH" ->
                budget -> new Values(field, new LinkedHashSet<>(), budget, all -> Value.of(all.size()));
            case "TOLIST" -> budget -> new Values(field, new LinkedHashSet<>(), budget, Value.Items::new);
            case "QUANTILE" -> {
                double share = in.real(name);
                SearchException.require(share >= 0 && share <= 1, "Percentage must be between 0.0 and 1.0");
                double _ = in.hasNext() ? in.real(name) : 0; // The resolution: the result is exact anyway.
                yield budget -> new Values(field, new ArrayList<>(), budget, all -> quantile(all, share));
            }
            case "RANDOM_SAMPLE" -> {
                int size = (int) in.integer(name, 0, SAMPLE_MAX);
                yield budget -> new Values(field, new ArrayList<>(), budget, all -> sample(all, size));
            }
            case "FIRST_VALUE" -> {
                boolean sorts = in.take("BY");
                String by = sorts ? Aggregation.fieldName(in.next(name)) : "";
                boolean descending = sorts && !in.take("ASC") && in.take("DESC");
                fields.addAll(sorts ? List.of(by) : List.of());
                yield _ -> new First(field, by, descending);
            }
            case "COLLECT", "HLL", "HLL_SUM" -> throw SearchException.unsupported("the reducer " + name);
            default -> throw new SearchException("No such reducer: " + SearchException.shown(name));
        };
    }

    private static Value quantile(List<Value> values, double share) {
        double[] sorted = values.stream()
                .mapToDouble(Value::number)
                .filter(x -> !Double.isNaN(x))
                .sorted()
                .toArray();
        return Value.of(
                sorted.length == 0 ? Double.NaN : sorted[Math.max(0, (int) Math.ceil(share * sorted.length) - 1)]);
    }

    /** Picks evenly spaced values (systematic sampling), because a script must get the same on every replica. */
    private static Value sample(List<Value> values, int size) {
        int picks = Math.min(size, values.size());
        return new Value.Items(IntStream.range(0, picks)
                .mapToObj(i -> values.get((int) ((long) i * values.size() / picks)))
                .toList());
    }

    /** Counts and sums numbers. Their squared deviations are merged by the formula of Chan, Golub and LeVeque. */
    private static final class Moments implements Accumulator {
        private final String field;
        private final ToDoubleFunction<Moments> result;
        private double rows;
        private double count;
        private double sum;
        private double squares;
        private double least = Double.POSITIVE_INFINITY;
        private double most = Double.NEGATIVE_INFINITY;

        Moments(String field, ToDoubleFunction<Moments> result) {
            this.field = field;
            this.result = result;
        }

        @Override
        public void add(ResultRow row) {
            rows++;
            for (Value value : row.get(field).items()) {
                double number = value.number();
                if (!Double.isNaN(number)) {
                    add(1, number, 0, number, number);
                }
            }
        }

        private void add(double moreCount, double moreSum, double moreSquares, double moreLeast, double moreMost) {
            double delta = count == 0 || moreCount == 0 ? 0 : moreSum / moreCount - sum / count;
            squares += moreSquares + (delta == 0 ? 0 : delta * delta * count * moreCount / (count + moreCount));
            count += moreCount;
            sum += moreSum;
            least = Math.min(least, moreLeast);
            most = Math.max(most, moreMost);
        }

        @Override
        public Value state() {
            return new Value.Items(Stream.of(rows, count, sum, squares, least, most)
                    .map(Value::of)
                    .toList());
        }

        @Override
        public void merge(Value state) {
            double[] other = state.items().stream().mapToDouble(Value::number).toArray();
            rows += other[0];
            add(other[1], other[2], other[3], other[4], other[5]);
        }

        @Override
        public Value result() {
            return Value.of(result.applyAsDouble(this));
        }
    }

    /** Collects all values, or the distinct ones. */
    private record Values(
            String field, Collection<Value> values, HeapBudget budget, Function<List<Value>, Value> finish)
            implements Accumulator {
        @Override
        public void add(ResultRow row) {
            merge(row.get(field));
        }

        @Override
        public Value state() {
            return new Value.Items(List.copyOf(values));
        }

        @Override
        public void merge(Value state) {
            state.items().forEach(value -> budget.spend(values.add(value) ? value.heapBytes() : 0));
        }

        @Override
        public Value result() {
            return finish.apply(new ArrayList<>(values));
        }
    }

    /** Keeps the value of the first row in the order of another field, and then of the keys. */
    private static final class First implements Accumulator {
        private final String field;
        private final String by;
        private final boolean descending;
        /** The value, the value that it is ordered by, and its key; empty before the first row. */
        private List<Value> first = List.of();

        First(String field, String by, boolean descending) {
            this.field = field;
            this.by = by;
            this.descending = descending;
        }

        @Override
        public void add(ResultRow row) {
            merge(new Value.Items(List.of(row.get(field), row.get(by), Value.of(row.key()))));
        }

        @Override
        public Value state() {
            return new Value.Items(first);
        }

        @Override
        public void merge(Value state) {
            List<Value> other = state.items();
            int order = first.isEmpty() ? -1 : Value.compare(other.get(1), first.get(1), descending);
            first = order < 0 || order == 0 && Value.compare(other.get(2), first.get(2)) < 0 ? other : first;
        }

        @Override
        public Value result() {
            return first.getFirst();
        }
    }
}
