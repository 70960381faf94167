package dev.balsa.chaos.workload;

import dev.balsa.chaos.history.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Chooses among a few keys at a time and replaces them with new ones, so that the history of each key is short and has
 * few indeterminate writes. The cost of a general checker such as Knossos is exponential in the number of these writes.
 * Owned by a workload and guarded by its lock.
 */
final class KeyRotation {
    /** A key with this many indeterminate writes gets no further writes. */
    static final int INDETERMINATE_MAX = 6;

    /** The number of successful reads that observe the outcome of those writes before the key is replaced. */
    private static final int FINAL_READS = 5;

    private final List<Key> keys = new ArrayList<>();
    private final int operationsPerKey;

    /** A key that is in use. */
    static final class Key {
        private final long number;
        private int operations;
        private int indeterminate;
        private int finalReads;

        private Key(long number) {
            this.number = number;
        }

        long number() {
            return number;
        }

        boolean isReadOnly() {
            return indeterminate >= INDETERMINATE_MAX;
        }
    }

    KeyRotation(int keysInUse, int operationsPerKey) {
        this.operationsPerKey = operationsPerKey;
        for (int i = 0; i < keysInUse; i++) {
            keys.add(new Key(i));
        }
    }

    /** Returns the key of the next operation. */
    Key next(Random random) {
        int place = random.nextInt(keys.size());
        Key key = keys.get(place);
        if (key.operations == operationsPerKey || key.finalReads >= FINAL_READS) {
            key = new Key(key.number + keys.size());
            keys.set(place, key);
        }
        key.operations++;
        return key;
    }

    /** Counts the outcome of an operation whose argument is {@code [key value]}. */
    void onCompletion(Workload.Operation operation, Op.Type outcome) {
        long number = operation.argument().asList().getFirst().asLong();
        Key key = keys.get((int) (number % keys.size()));
        if (key.number != number) {
            return;
        }
        if (outcome == Op.Type.INFO) {
            key.indeterminate++;
        } else if (outcome == Op.Type.OK && key.isReadOnly() && operation.f().equals("read")) {
            key.finalReads++;
        }
    }
}
