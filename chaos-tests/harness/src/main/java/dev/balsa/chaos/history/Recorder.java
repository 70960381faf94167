package dev.balsa.chaos.history;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Records the operations of clients and the nemesis in real-time order: if an operation is recorded as complete before
 * another is invoked, it did complete first. Thread-safe (one lock).
 */
public final class Recorder {
    private final LongSupplier clock;
    private final long startNanos;
    private final List<Op> ops = new ArrayList<>();

    /** @param clock nanoseconds, as {@link System#nanoTime} */
    public Recorder(LongSupplier clock) {
        this.clock = clock;
        this.startNanos = clock.getAsLong();
    }

    public synchronized void invoke(int process, String f, Value value) {
        add(Op.of(process, Op.Type.INVOKE, f, value));
    }

    public synchronized void ok(int process, String f, Value value) {
        add(Op.of(process, Op.Type.OK, f, value));
    }

    /** Records that an operation did not take effect and never will. */
    public synchronized void fail(int process, String f, Value value, String error) {
        add(new Op(0, process, Op.Type.FAIL, f, value, 0, error));
    }

    /** Records an indeterminate operation. The process number must not be used for further operations. */
    public synchronized void info(int process, String f, Value value, String error) {
        add(new Op(0, process, Op.Type.INFO, f, value, 0, error));
    }

    private void add(Op op) {
        ops.add(op.at(ops.size(), clock.getAsLong() - startNanos));
    }

    /** Nanoseconds since the run began. */
    public long nanos() {
        return clock.getAsLong() - startNanos;
    }

    /** Returns the number of invocations and completions so far. */
    public synchronized int size() {
        return ops.size();
    }

    /** Returns the history so far. */
    public synchronized History history() {
        return new History(ops);
    }
}
