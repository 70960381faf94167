package dev.balsa.node.migrate;

import java.util.Arrays;

/**
 * Hashes of each source key and of its value at the last scan, 25 bytes per key. Among a billion keys, the probability
 * of a collision is about 1 in 40. Used by one thread.
 */
final class SeenKeys {
    private static final int FIRST_SLOTS = 1 << 12;
    /** The tolerance for expiry times, which clock skew and round trips make imprecise. */
    private static final long SAME_MILLIS = 2_000;

    private long[] names = new long[FIRST_SLOTS];
    private long[] values = new long[FIRST_SLOTS];
    private long[] deadlines = new long[FIRST_SLOTS];
    private byte[] passes = new byte[FIRST_SLOTS];
    private int size;

    /**
     * Records a key's current state, and returns whether it is new or has changed.
     *
     * @param deadline the expiry time; 0 = none
     * @param pass 1 to 127
     */
    boolean isNew(long name, long value, long deadline, int pass) {
        if (size * 2 >= names.length) {
            grow();
        }
        int slot = slot(name);
        boolean same = passes[slot] != 0
                && values[slot] == value
                && (deadline == 0) == (deadlines[slot] == 0)
                && Math.abs(deadline - deadlines[slot]) < SAME_MILLIS;
        size += passes[slot] == 0 ? 1 : 0;
        names[slot] = name;
        values[slot] = value;
        deadlines[slot] = same ? deadlines[slot] : deadline;
        passes[slot] = (byte) pass;
        return !same;
    }

    /** Returns whether the key was seen in this pass. */
    boolean isThere(long name, int pass) {
        return passes[slot(name)] == pass;
    }

    private int slot(long name) {
        int slot = (int) (name >>> 20) & names.length - 1;
        while (passes[slot] != 0 && names[slot] != name) {
            slot = slot + 1 & names.length - 1;
        }
        return slot;
    }

    private void grow() {
        long[] oldNames = names;
        long[] oldValues = values;
        long[] oldDeadlines = deadlines;
        byte[] oldPasses = passes;
        names = new long[oldNames.length * 2];
        values = new long[names.length];
        deadlines = new long[names.length];
        passes = new byte[names.length];
        for (int i = 0; i < oldNames.length; i++) {
            if (oldPasses[i] != 0) {
                int slot = slot(oldNames[i]);
                names[slot] = oldNames[i];
                values[slot] = oldValues[i];
                deadlines[slot] = oldDeadlines[i];
                passes[slot] = oldPasses[i];
            }
        }
        Arrays.fill(oldPasses, (byte) 0);
    }
}
