package dev.balsa.chaos.check;

import dev.balsa.chaos.check.Verdict.Outcome;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Value;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order of operations that is consistent with a model and with real time. This is the algorithm of Wing
 * and Gong with Lowe's memoization of configurations (the set of linearized operations and the resulting state), so
 * that no configuration is tried twice. Invocations and completions form a list in time order. The next operation to
 * linearize is one whose invocation precedes the first remaining completion. Only the order of writes is searched: a
 * read is linearized as soon as it is legal. Owned by one thread.
 */
final class Search {
    private record Configuration(BitSet placed, Value state) {}

    /** An invocation or a completion in the time-ordered list. */
    private static final class Entry {
        final int number;
        final boolean call;
        final long index;

        @Nullable
        Entry before;

        @Nullable
        Entry after;

        @Nullable
        Entry end;

        Entry(int number, boolean call, long index) {
            this.number = number;
            this.call = call;
            this.index = index;
        }
    }

    private record Step(Entry call, Value stateBefore) {}

    private final Model model;
    private final List<Pair> ops;
    private final Entry head = new Entry(-1, false, -1);
    /**
     * For each indeterminate operation, the previous identical one, or -1. Identical operations are interchangeable, so
     * they are linearized in order.
     */
    private final int[] sameBefore;

    private final int configurationsMax;
    private int known;

    private Search(Model model, List<Pair> ops, int configurationsMax) {
        this.model = model;
        this.ops = ops;
        this.configurationsMax = configurationsMax;
        this.sameBefore = new int[ops.size()];
        link();
    }

    /**
     * @param ops the operations, excluding those that failed
     * @return {@code UNDECIDED} if the search needs more than {@code configurationsMax} configurations
     */
    static Outcome decide(Model model, Value initial, List<Pair> ops, int configurationsMax) {
        return new Search(model, model.relevant(ops), configurationsMax).run(initial);
    }

    private void link() {
        List<Entry> entries = new ArrayList<>();
        Map<List<Object>, Integer> unknown = new HashMap<>();
        for (int i = 0; i < ops.size(); i++) {
            Pair op = ops.get(i);
            Entry call = new Entry(i, true, op.startIndex());
            entries.add(call);
            sameBefore[i] = -1;
            if (op.unknown()) {
                Integer same = unknown.put(List.of(op.f(), op.value()), i);
                sameBefore[i] = same == null ? -1 : same;
            } else {
                known++;
                call.end = new Entry(i, false, op.endIndex());
                entries.add(call.end);
            }
        }
        entries.sort(Comparator.comparingLong(entry -> entry.index));
        Entry last = head;
        for (Entry entry : entries) {
            last.after = entry;
            entry.before = last;
            last = entry;
        }
    }

    private Outcome run(Value initial) {
        Set<Configuration> tried = new HashSet<>();
        List<Step> steps = new ArrayList<>();
        BitSet placed = new BitSet(ops.size());
        Value state = initial;
        Entry entry = firstCandidate(state);
        while (known > 0) {
            if (entry == null || !entry.call) {
                if (steps.isEmpty()) {
                    return Outcome.INVALID;
                }
                Step last = steps.removeLast();
                placed.clear(last.call.number);
                state = last.stateBefore;
                putBack(last.call);
                entry = nextCandidate(last.call, state);
                continue;
            }
            int same = sameBefore[entry.number];
            Value next = same >= 0 && !placed.get(same) ? null : model.step(state, ops.get(entry.number));
            if (next == null || entry.end == null && isPastNextEnd(next, entry)) {
                entry = entry.after;
                continue;
            }
            placed.set(entry.number);
            if (!tried.add(new Configuration((BitSet) placed.clone(), next))) {
                placed.clear(entry.number);
                entry = nextCandidate(entry, state);
                continue;
            }
            if (tried.size() > configurationsMax) {
                return Outcome.UNDECIDED;
            }
            steps.add(new Step(entry, state));
            state = next;
            takeOut(entry);
            entry = firstCandidate(state);
        }
        return Outcome.VALID;
    }

    /** Returns the first entry to try in a new configuration, or null if a pending read can no longer become legal. */
    private @Nullable Entry firstCandidate(Value state) {
        for (Entry entry = head.after; entry != null && entry.call; entry = entry.after) {
            if (isLegalRead(entry, state)) {
                return entry;
            }
            Pair op = ops.get(entry.number);
            if (isRead(op) && model.step(state, op) == null && !mayBecomeLegal(op)) {
                return null;
            }
        }
        return head.after;
    }

    /** A legal read needs no alternative, because it changes no state and only relaxes the real-time constraints. */
    private @Nullable Entry nextCandidate(Entry tried, Value state) {
        return isLegalRead(tried, state) ? null : tried.after;
    }

    private boolean isLegalRead(Entry call, Value state) {
        Pair op = ops.get(call.number);
        return isRead(op) && state.equals(model.step(state, op));
    }

    private boolean mayBecomeLegal(Pair read) {
        for (Entry entry = head.after; entry != null && entry.index < read.endIndex(); entry = entry.after) {
            Pair op = ops.get(entry.number);
            if (!isRead(op) && model.mayDirectlyPrecede(op, read)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isRead(Pair op) {
        return op.f().equals("read");
    }
    /**
     * Prunes the search. Indeterminate operations are always legal, so all their combinations would be tried otherwise.
     */
    private boolean isPastNextEnd(Value state, Entry from) {
        Entry end = from;
        while (end != null && end.call) {
            end = end.after;
        }
        return end != null && model.isPast(state, ops.get(end.number));
    }

    private void takeOut(Entry call) {
        unlink(call);
        if (call.end != null) {
            unlink(call.end);
            known--;
        }
    }

    private void putBack(Entry call) {
        if (call.end != null) {
            relink(call.end);
            known++;
        }
        relink(call);
    }

    private static void unlink(Entry entry) {
        if (entry.before != null) {
            entry.before.after = entry.after;
        }
        if (entry.after != null) {
            entry.after.before = entry.before;
        }
    }

    private static void relink(Entry entry) {
        if (entry.before != null) {
            entry.before.after = entry;
        }
        if (entry.after != null) {
            entry.after.before = entry;
        }
    }
}
