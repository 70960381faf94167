package dev.balsa.node.command.sortedset;

import static dev.balsa.node.engine.Keyspace.MISSING;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.ScoredMembers;
import dev.balsa.node.engine.Sets;
import dev.balsa.node.engine.SortedSets;
import dev.balsa.node.engine.ValueType;
import dev.balsa.proto.log.Feature;
import java.util.ArrayList;
import java.util.List;

/**
 * One operation on several sorted sets or sets; the members of a set have score 1. Floating-point sums depend on their
 * order, so unions and intersections start with the smallest set, as in Redis. One instance serves one call.
 */
final class SortedSetAlgebra {
    private final Call call;
    private final Database db;
    private final Operation operation;
    private final List<Input> inputs = new ArrayList<>();
    private Aggregate aggregate = Aggregate.SUM;
    private boolean withScores;
    private byte[] name = new byte[64];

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
        final int ref;
        final boolean isSet;
        final long size;
        double weight = 1;

        Input(int ref, boolean isSet, long size) {
            this.ref = ref;
            this.isSet = isSet;
            this.size = size;
        }
    }

    SortedSetAlgebra(Call call, Operation operation) {
        this.call = call;
        this.operation = operation;
        db = call.db();
    }

    /** Adds the set in argument {@code i}. Returns false after replying with an error if the key has another type. */
    boolean adds(int i) {
        int ref = call.find(i);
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

    /** Returns the distinct members of the result, unordered. */
    ScoredMembers run() {
        if (operation != Operation.DIFF) {
            inputs.sort((a, b) -> Long.compare(a.size, b.size)); // stable
        }
        return switch (operation) {
            case UNION -> union();
            case INTER -> inter();
            case DIFF -> diff();
        };
    }

    private ScoredMembers union() {
        ScoredMembers all = new ScoredMembers();
        for (Input input : inputs) {
            collect(input, all);
        }
        int[] order = all.byName();
        ScoredMembers result = new ScoredMembers();
        for (int i = 0; i < all.count(); ) {
            int member = order[i];
            double score = all.score(member);
            for (i++; i < all.count() && all.sameName(member, order[i]); i++) {
                score = aggregate.of(score, all.score(order[i]));
            }
            result.add(all.bytes(), all.offset(member), all.length(member), score);
        }
        return result;
    }

    private ScoredMembers inter() {
        ScoredMembers left = new ScoredMembers();
        collect(inputs.getFirst(), left);
        for (Input input : inputs.subList(1, inputs.size())) {
            left = kept(left, input, true);
        }
        return left;
    }

    private ScoredMembers diff() {
        ScoredMembers left = new ScoredMembers();
        collect(inputs.getFirst(), left);
        for (Input input : inputs.subList(1, inputs.size())) {
            left = kept(left, input, false);
        }
        return left;
    }

    /** Keeps the members that the input contains, with aggregated scores, or those that it does not contain. */
    private ScoredMembers kept(ScoredMembers members, Input input, boolean there) {
        ScoredMembers kept = new ScoredMembers();
        SortedSets sorted = input.isSet ? call.sortedSets() : open(input.ref);
        Sets sets = db.sets();
        for (int i = 0; i < members.count(); i++) {
            byte[] bytes = members.bytes();
            int offset = members.offset(i);
            int length = members.length(i);
            boolean found = input.isSet
                    ? sets.contains(input.ref, bytes, offset, length)
                    : sorted.find(bytes, offset, length);
            if (found == there) {
                double score = found
                        ? aggregate.of(members.score(i), (input.isSet ? 1 : score(sorted)) * input.weight)
                        : members.score(i);
                kept.add(bytes, offset, length, score);
            }
        }
        return kept;
    }

    /** Adds the members of a set with their weighted scores. */
    private void collect(Input input, ScoredMembers members) {
        if (input.size == 0) {
            return;
        }
        if (input.isSet) {
            db.sets().forEach(input.ref, member -> {
                if (name.length < member.length()) {
                    name = new byte[member.length()];
                }
                members.add(name, 0, member.copy(name), orZero(input.weight));
            });
            return;
        }
        SortedSets sorted = open(input.ref);
        sorted.seek(0);
        do {
            sorted.copyTo(members, orZero(score(sorted) * input.weight));
        } while (sorted.step(false));
    }

    private double score(SortedSets member) {
        return aggregate == Aggregate.COUNT ? 1 : member.score();
    }

    private SortedSets open(int ref) {
        SortedSets sets = call.sortedSets();
        sets.open(db, ref);
        return sets;
    }

    /** Infinity times zero and the sum of opposite infinities are NaN, which Redis treats as 0. */
    private static double orZero(double score) {
        return Double.isNaN(score) ? 0 : score;
    }
}
