package dev.balsa.chaos.check;

import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The model of a value made of pieces. A piece {@code [number from blocks]} is a run of the blocks that the operation
 * with that number wrote, starting at block {@code from}. {@code write [n blocks]} and {@code delete} replace the
 * value, and {@code append [n blocks]} extends it. {@code range [at n blocks]} overwrites it from block {@code at},
 * padding a shorter value with zeros (number 0). Stateless.
 */
public final class LargeValue implements Model {
    @Override
    public Value initial() {
        return Value.vector();
    }

    @Override
    public @Nullable Value step(Value state, Pair op) {
        List<Value> given = op.f().equals("read") ? List.of() : op.value().asList();
        return switch (op.f()) {
            case "read" ->
                op.unknown() || state.equals(ANY) || state.equals(op.value())
                        ? op.unknown() ? state : op.value()
                        : null;
            case "write" ->
                Value.vector(run(given.get(0).asLong(), 0, given.get(1).asLong()));
            case "delete" -> Value.vector();
            case "append" ->
                state.equals(ANY)
                        ? ANY
                        : joined(
                                state.asList(),
                                List.of(run(
                                        given.get(0).asLong(), 0, given.get(1).asLong())));
            case "range" ->
                state.equals(ANY)
                        ? ANY
                        : over(
                                state.asList(),
                                given.get(0).asLong(),
                                given.get(1).asLong(),
                                given.get(2).asLong());
            default -> throw new IllegalArgumentException("unknown operation on a large value: " + op.f());
        };
    }

    private static Value over(List<Value> state, long at, long number, long blocks) {
        long length = state.stream().mapToLong(LargeValue::blocks).sum();
        List<Value> runs = new ArrayList<>(part(state, 0, at));
        if (length < at) {
            runs.add(run(0, 0, at - length));
        }
        runs.add(run(number, 0, blocks));
        return joined(runs, part(state, at + blocks, length));
    }

    /** Returns the blocks from {@code from} (inclusive) to {@code to} (exclusive). */
    private static List<Value> part(List<Value> runs, long from, long to) {
        List<Value> part = new ArrayList<>();
        long at = 0;
        for (Value run : runs) {
            long begin = Math.max(from, at);
            long end = Math.min(to, at + blocks(run));
            if (begin < end) {
                long number = run.asList().getFirst().asLong();
                part.add(run(number, number == 0 ? 0 : run.asList().get(1).asLong() + begin - at, end - begin));
            }
            at += blocks(run);
        }
        return part;
    }

    /** Concatenates pieces and merges adjacent runs of zeros, which a reader cannot tell apart. */
    private static Value joined(List<Value> before, List<Value> after) {
        List<Value> all = new ArrayList<>(before);
        for (Value run : after) {
            Value last = all.isEmpty() ? null : all.getLast();
            if (last != null && number(last) == 0 && number(run) == 0) {
                all.removeLast();
                all.add(run(0, 0, blocks(last) + blocks(run)));
            } else {
                all.add(run);
            }
        }
        return Value.vector(all);
    }

    private static Value run(long number, long from, long blocks) {
        return Value.numbers(List.of(number, from, blocks));
    }

    private static long number(Value run) {
        return run.asList().getFirst().asLong();
    }

    private static long blocks(Value run) {
        return run.asList().getLast().asLong();
    }

    /** A read sees the piece of the last write, or nothing after a deletion. */
    @Override
    public boolean mayDirectlyPrecede(Pair write, Pair read) {
        List<Value> runs = read.value().asList();
        if (write.f().equals("delete")) {
            return runs.isEmpty();
        }
        long written =
                write.value().asList().get(write.f().equals("range") ? 1 : 0).asLong();
        return runs.stream().anyMatch(run -> number(run) == written);
    }

    /** Any indeterminate write may matter: even an append that was overwritten has shifted later appends. */
    @Override
    public List<Pair> relevant(List<Pair> ops) {
        return ops.stream()
                .filter(op -> !op.unknown() || !op.f().equals("read"))
                .toList();
    }
}
