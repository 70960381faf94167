package dev.balsa.chaos.check;

import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The sequential specification of an object. Stateless. */
public interface Model {
    /** An unknown state, which is consistent with the first operation that observes it. */
    Value ANY = Value.word("any");

    Value initial();

    /**
     * Returns the state after the operation, or null if the operation is not legal in this state. An indeterminate
     * operation may return anything.
     */
    @Nullable
    Value step(Value state, Pair op);

    /**
     * Returns whether no sequence of operations leads from this state to one in which the completed operation
     * {@code op} is legal.
     */
    default boolean isPast(Value state, Pair op) {
        return false;
    }

    /** Returns false only if {@code read} is illegal after {@code write}, whatever the state before the write. */
    default boolean mayDirectlyPrecede(Pair write, Pair read) {
        return true;
    }

    /**
     * Decides without a search whether the operations are linearizable, or returns {@code UNDECIDED} if the model has
     * no polynomial algorithm for them.
     */
    default Verdict.Outcome decide(Value initial, List<Pair> ops) {
        return Verdict.Outcome.UNDECIDED;
    }

    /** Removes the indeterminate operations that cannot explain any observation. */
    List<Pair> relevant(List<Pair> ops);

    /** A register with {@code read}, {@code write v} and {@code cas [old new]}; initially nil. */
    Model REGISTER = new Model() {
        @Override
        public Value initial() {
            return Value.nil();
        }

        @Override
        public Verdict.Outcome decide(Value initial, List<Pair> ops) {
            return UniqueWrites.decide(initial, ops);
        }

        @Override
        public @Nullable Value step(Value state, Pair op) {
            return switch (op.f()) {
                case "read" -> op.unknown() || agrees(state, op.value()) ? op.value() : null;
                case "write" -> op.value();
                case "cas" ->
                    agrees(state, op.value().asList().getFirst())
                            ? op.value().asList().getLast()
                            : null;
                default -> throw new IllegalArgumentException("unknown register operation: " + op.f());
            };
        }

        @Override
        public List<Pair> relevant(List<Pair> ops) {
            Set<Value> seen = new HashSet<>();
            for (Pair op : ops) {
                if (op.f().equals("read") && op.ok()) {
                    seen.add(op.value());
                } else if (op.f().equals("cas")) {
                    seen.add(op.value().asList().getFirst());
                }
            }
            return ops.stream()
                    .filter(op -> !op.unknown() || !op.f().equals("read") && seen.contains(written(op)))
                    .toList();
        }

        private static Value written(Pair op) {
            return op.f().equals("cas") ? op.value().asList().getLast() : op.value();
        }
    };

    /**
     * A counter with {@code read} and {@code add n}, where n is positive and the result is {@code [n sum]}; initially
     * 0.
     */
    Model COUNTER = new Model() {
        @Override
        public Value initial() {
            return Value.of(0);
        }

        @Override
        public Verdict.Outcome decide(Value initial, List<Pair> ops) {
            return CounterSums.decide(initial, ops);
        }

        @Override
        public @Nullable Value step(Value state, Pair op) {
            if (op.f().equals("read")) {
                return agrees(state, op.value()) ? op.value() : null;
            }
            if (!op.f().equals("add")) {
                throw new IllegalArgumentException("unknown counter operation: " + op.f());
            }
            if (op.unknown()) {
                return state.equals(ANY)
                        ? ANY
                        : Value.of(state.asLong() + op.value().asLong());
            }
            return agrees(state, Value.of(CounterSums.before(op)))
                    ? op.value().asList().getLast()
                    : null;
        }

        @Override
        public boolean isPast(Value state, Pair op) {
            return !state.equals(ANY) && state.asLong() > CounterSums.before(op);
        }

        @Override
        public List<Pair> relevant(List<Pair> ops) {
            return ops.stream()
                    .filter(op -> !op.unknown() || op.f().equals("add"))
                    .toList();
        }
    };

    private static boolean agrees(Value state, Value seen) {
        return state.equals(ANY) || state.equals(seen);
    }
}
