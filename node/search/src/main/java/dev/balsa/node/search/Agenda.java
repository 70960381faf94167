package dev.balsa.node.search;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;

/**
 * The remaining steps of a query, so that it can pause after any of them (a trampoline). Steps run in the order of
 * their scheduling, and those that a step schedules run directly after it. Owned by the engine thread.
 */
final class Agenda {
    private final ArrayDeque<BooleanSupplier> stack = new ArrayDeque<>();
    private final List<BooleanSupplier> scheduled = new ArrayList<>();

    /** Schedules a step that is repeated until it returns false. */
    void repeat(BooleanSupplier step) {
        scheduled.add(step);
    }

    void then(Runnable step) {
        repeat(() -> {
            step.run();
            return false;
        });
    }

    /** Schedules a step for each item. Earlier steps may still change the items. */
    <T> void each(Iterable<T> items, Consumer<T> step) {
        then(() -> {
            Iterator<T> left = items.iterator();
            repeat(() -> {
                boolean any = left.hasNext();
                if (any) {
                    step.accept(left.next());
                }
                return any;
            });
        });
    }

    /** Schedules a step for each number in a set. Earlier steps may still change the set. */
    void each(BitSet numbers, IntConsumer step) {
        int[] number = {-1};
        repeat(() -> {
            number[0] = numbers.nextSetBit(number[0] + 1);
            if (number[0] >= 0) {
                step.accept(number[0]);
            }
            return number[0] >= 0;
        });
    }

    /** Schedules a step for each number from 0 to an end, which is excluded and which earlier steps may change. */
    void count(IntSupplier end, IntConsumer step) {
        int[] next = {0};
        repeat(() -> {
            boolean any = next[0] < end.getAsInt();
            if (any) {
                step.accept(next[0]++);
            }
            return any;
        });
    }

    /** Runs the next step. Returns false if there is none. */
    boolean step() {
        while (!scheduled.isEmpty()) {
            stack.push(scheduled.removeLast());
        }
        if (stack.isEmpty()) {
            return false;
        }
        if (!stack.element().getAsBoolean()) {
            stack.pop();
        }
        return true;
    }
}
