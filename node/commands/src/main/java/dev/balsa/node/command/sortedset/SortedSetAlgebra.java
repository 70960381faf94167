package dev.balsa.node.command.sortedset;

import static dev.balsa.node.engine.Keyspace.MISSING;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.SortedSetResult;
import dev.balsa.node.engine.SortedSets;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.proto.log.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleConsumer;

/**
 * One operation on several sorted sets or sets; the members of a set have score 1. Floating-point sums depend on their
 * order, so unions and intersections start with the smallest set, as in Redis. One instance serves one call.
 */
final class SortedSetAlgebra {
    private final Call call;
    private final Database db;
    private final Operation operation;
    /** Iterates over one input, while {@link #open} looks up its members in the others. */
    private final SortedSets walked;

    private final List<Input> inputs = new ArrayList<>();
    private Aggregate aggregate = Aggregate.SUM;
    private boolean withScores;
    /** The name of the member that is being visited. */
    private byte[] name = new byte[64];

    private int nameLength;
    private long count;

    enum Operation {
        UNION,
        INTER,
        DIFF
    }

    /** The function that combines the scores of a member that is in several sets. */
    enum Aggregate {
        SUM,
        MIN,
        MAX,
        /** The sum of the weights. */
        COUNT;

        double of(double a, double b) {
            return switch (this) {
                case SUM, COUNT -> orZero(a + b);
                case MIN -> b < a ? b : a;
                case MAX -> b > a ? b : a;
            };
        }
    }

    /** An input set. */
    private static final class Input {
        final long ref;
        final boolean isSet;
        final long size;
        double weight = 1;

        Input(long ref, boolean isSet, long size) {
            this.ref = ref;
            this.isSet = isSet;
            this.size = size;
        }
    }

    SortedSetAlgebra(Call call, Operation operation) {
        this.call = call;
        this.operation = operation;
        db = call.db();
        walked = new SortedSets(call.keyspace());
    }

    /** Adds the set in argument {@code i}. Returns false after replying with an error if the key has another type. */
    boolean adds(int i) {
        long ref = call.find(i);
        boolean isSet = ref != MISSING && db.type(ref) == ValueType.SET;
        if (ref != MISSING && !isSet && call.replyIfWrongType(ref, ValueType.ZSET)) {
            return false;
        }
        inputs.add(new Input(ref, isSet, isSet ? db.sets().size(ref) : open(ref).size()));
        return true;
    }

    int sets() {
        return inputs.size();
    }

    /** Returns whether the operation accepts WEIGHTS and AGGREGATE. */
    boolean weighs() {
        return operation != Operation.DIFF;
    }

    void weight(int set, double weight) {
        inputs.get(set).weight = weight;
    }

    /** Selects the aggregate function named by argument {@code i}; returns false if there is none. */
    boolean aggregates(int i) {
        for (Aggregate way : Aggregate.values()) {
            if (call.args().is(i, way.name()) && (way != Aggregate.COUNT || call.supports(Feature.REDIS_8))) {
                aggregate = way;
                if (way == Aggregate.COUNT) {
                    call.rewrite().result(1);
                }
                return true;
            }
        }
        return false;
    }

    void wantScores() {
        withScores = true;
    }

    boolean withScores() {
        return withScores;
    }

    // -- the operations -------------------------------------------------------------------------------------------

    /** Computes the result, which is valid during {@code use}. The inputs are read in place. */
    void run(Consumer<SortedSetResult> use) {
        DoubleBinaryOperator ofRepeated = operation == Operation.UNION ? aggregate::of : null;
        call.withinBudget(() -> {
            try (SortedSetResult result = new SortedSetResult(db, ofRepeated)) {
                select(score -> result.add(name, nameLength, score));
                use.accept(result);
            }
        });
    }

    /** Returns the size of an intersection without building it. */
    long count() {
        select(_ -> count++);
        return count;
    }

    /** Visits the members of the result. A union visits a member once for each input that contains it. */
    private void select(DoubleConsumer visitor) {
        if (operation != Operation.DIFF) {
            inputs.sort((a, b) -> Long.compare(a.size, b.size)); // stable
        }
        if (operation == Operation.UNION) {
            inputs.forEach(input -> forEach(input, visitor));
        } else {
            forEach(inputs.getFirst(), score -> filter(score, visitor));
        }
    }

    /** Passes on a member of the first input that is in all other inputs, or for a difference in none of them. */
    private void filter(double firstScore, DoubleConsumer visitor) {
        double score = firstScore;
        for (int i = 1; i < inputs.size(); i++) {
            Input input = inputs.get(i);
            boolean found = input.isSet
                    ? db.sets().contains(input.ref, name, 0, nameLength)
                    : open(input.ref).find(name, 0, nameLength);
            if (found != (operation == Operation.INTER)) {
                return;
            }
            score = found ? aggregate.of(score, weighted(input, call.sortedSets())) : score;
        }
        visitor.accept(score);
    }

    /** Visits the members of an input with their weighted scores. */
    private void forEach(Input input, DoubleConsumer visitor) {
        if (input.isSet) {
            db.sets().forEach(input.ref, member -> visit(input, member, visitor));
        } else if (input.size > 0) {
            walked.open(db, input.ref);
            walked.seek(0);
            do {
                visit(input, walked.member(), visitor);
            } while (walked.step(false));
        }
    }

    private void visit(Input input, StringView member, DoubleConsumer visitor) {
        if (name.length < member.length()) {
            name = new byte[member.length()];
        }
        nameLength = member.copy(name);
        visitor.accept(orZero(weighted(input, walked)));
    }

    /** Returns the weighted score of the input's current member. */
    private double weighted(Input input, SortedSets position) {
        return (input.isSet || aggregate == Aggregate.COUNT ? 1 : position.score()) * input.weight;
    }

    private SortedSets open(long ref) {
        SortedSets sets = call.sortedSets();
        sets.open(db, ref);
        return sets;
    }

    /** Infinity times zero and the sum of opposite infinities are NaN, which Redis treats as 0. */
    private static double orZero(double score) {
        return Double.isNaN(score) ? 0 : score;
    }
}
