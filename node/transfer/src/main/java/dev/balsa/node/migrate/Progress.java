package dev.balsa.node.migrate;

/** Formats the progress of a task that started when this object was created. Immutable. */
final class Progress {
    private final long startNanos = System.nanoTime();

    /** @param total 0 if it is not known */
    String of(long done, long total, String unit) {
        if (done <= 0 || total < done) {
            return done + " " + unit;
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9 * (total - done) / done;
        return done + " of " + total + " " + unit + " (" + 100 * done / total + " %), " + Math.round(seconds)
                + " s left";
    }
}
