package dev.balsa.node.replica;

/** Where the code of {@link FaultyCode} fails. Owned by the test's thread. */
public final class Faults {
    private static long left;
    private static long thrown;

    private Faults() {}

    /** Has the call after {@code calls} others fail, 0 = none. */
    static void after(long calls) {
        left = calls;
    }

    /** How many calls have failed. */
    static long thrown() {
        return thrown;
    }

    /** Stands before each call that the code of a command makes. */
    public static void pass() {
        if (left > 0 && --left == 0) {
            thrown++;
            throw new IllegalStateException("a fault");
        }
    }
}
