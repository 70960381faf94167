package dev.balsa.chaos.history;

/**
 * One line of a history: the invocation of an operation or one of three kinds of completion. Immutable.
 *
 * @param index the position in the history, starting at 0
 * @param process the process, which runs one operation at a time; {@link #NEMESIS} for a fault
 * @param type the kind of event
 * @param f the name of the operation, such as {@code read} or {@code append}
 * @param value the argument, or the result once it is known
 * @param nanos the time since the start of the run
 * @param error the reason for a failure or an unknown outcome; empty if there is none
 */
public record Op(long index, int process, Type type, String f, Value value, long nanos, String error) {
    /** The process that injects faults. */
    public static final int NEMESIS = -1;

    /** The kind of event. */
    public enum Type {
        /** The operation was invoked. */
        INVOKE,
        /** The operation took effect. */
        OK,
        /** The operation did not take effect and never will. */
        FAIL,
        /** The operation is indeterminate: it may take effect at any time after its invocation, or never. */
        INFO
    }

    public static Op of(int process, Type type, String f, Value value) {
        return new Op(0, process, type, f, value, 0, "");
    }

    /** Returns a copy with the given index and time. */
    Op at(long newIndex, long newNanos) {
        return new Op(newIndex, process, type, f, value, newNanos, error);
    }
}
