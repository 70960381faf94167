package dev.balsa.chaos.workload;

import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.workload.Workload.Operation;
import java.util.IdentityHashMap;

/**
 * Counts the writes to one key whose order no read has revealed yet. A write is unread from its invocation until a read
 * that began after its completion succeeds; an indeterminate write stays unread. A search for a linearization has to
 * permute only these writes, so a limit on their number limits the search, whatever the clients and the faults. Owned
 * by a workload and guarded by its lock.
 */
final class UnreadWrites {
    private static final int UNREAD_MAX = 5;

    /** Maps each read in flight to the number of writes that had succeeded when it began. */
    private final IdentityHashMap<Operation, Integer> reads = new IdentityHashMap<>();
    /** The number of writes that have begun and have not failed. */
    private int begun;

    private int succeeded;
    private int read;

    boolean isFull() {
        return begun - read >= UNREAD_MAX;
    }

    void onInvocation(Operation operation) {
        if (operation.f().equals("read")) {
            reads.put(operation, succeeded);
        } else {
            begun++;
        }
    }

    void onCompletion(Operation operation, Op.Type outcome) {
        Integer succeededBefore = reads.remove(operation);
        if (succeededBefore != null) {
            read = outcome == Op.Type.OK ? Math.max(read, succeededBefore) : read;
        } else if (outcome == Op.Type.OK) {
            succeeded++;
        } else if (outcome == Op.Type.FAIL) {
            begun--;
        }
    }
}
