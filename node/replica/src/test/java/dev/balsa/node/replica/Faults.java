package dev.balsa.node.replica;

/** Controls where the code loaded by {@link FaultyCode} fails. Owned by the test's thread. */
public final class Faults {
    private static long left;
    private static long thrown;

    private Faults() {}

    /** Makes call number {@code calls} fail, counting from 1; 0 = none. */
    static void after(long calls) {
        left = calls;
    }

    /** Returns the number of failed calls. */
    static long thrown() {
        return thrown;
    }

    /** Injected before each call that a command's code makes. */
    public static void pass() {
        if (left > 0 && --left == 0) {
            thrown++;
            throw new IllegalStateException("a fault");
        }
    }
}
