package dev.balsa.node.cli.cluster;

import dev.balsa.node.status.Units;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Prints the progress of a change, with its percentage, bytes and time left. Used by one thread. */
final class ChangeProgress {
    private static final int PERCENT = 100;

    private final Consumer<String> out;
    private final LongSupplier nanos;
    private final long startNanos;
    private long totalSteps;
    private long totalBytes;
    private String printed = "";

    ChangeProgress(Consumer<String> out) {
        this(out, System::nanoTime);
    }

    ChangeProgress(Consumer<String> out, LongSupplier nanos) {
        this.out = out;
        this.nanos = nanos;
        this.startNanos = nanos.getAsLong();
    }

    /**
     * Prints a line if the percentage or the detail has changed. The total is the most work that has ever remained.
     *
     * @param steps the remaining slots or groups, which are the measure if no data is copied
     * @param bytes the estimated data that remains to be copied
     */
    void update(String detail, long steps, long bytes) {
        totalSteps = Math.max(totalSteps, steps);
        totalBytes = Math.max(totalBytes, bytes);
        double done =
                totalBytes > 0 ? 1 - (double) bytes / totalBytes : totalSteps > 0 ? 1 - (double) steps / totalSteps : 0;
        // The change is not complete while it is being reported.
        int percent = Math.min(PERCENT - 1, (int) Math.round(done * PERCENT));
        if (!printed.equals(percent + detail)) {
            printed = percent + detail;
            out.accept(percent + "%, " + Units.size(totalBytes - bytes) + " of " + Units.size(totalBytes) + ", "
                    + timeLeft(done) + ": " + detail);
        }
    }

    private String timeLeft(double done) {
        if (done == 0) {
            return "time left unknown";
        }
        long seconds = Math.max(1, Math.round((nanos.getAsLong() - startNanos) / 1e9 * (1 - done) / done));
        return "about " + (seconds < 120 ? seconds + " s" : Math.round(seconds / 60.0) + " min") + " left";
    }
}
