package dev.balsa.node.search;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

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

    /** Schedules a step for each document in a set. Earlier steps may still change the set. */
    void each(DocumentSet documents, IntConsumer step) {
        each(documents, 1, step);
    }

    /** Like {@link #each(DocumentSet, IntConsumer)}, for work so cheap that one step does it for several documents. */
    void each(DocumentSet documents, int perStep, IntConsumer work) {
        int[] from = {0};
        repeat(() -> {
            int document = documents.next(from[0]);
            for (int i = 0; i < perStep && document >= 0; i++, document = documents.next(document + 1)) {
                work.accept(document);
            }
            from[0] = document;
            return document >= 0;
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
