package dev.balsa.node.cli;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code balsa train} at the lowest priority beside a cluster that already serves. The launcher requests this
 * after its first build by passing its own path in the property {@code balsa.train}. Thread-safe.
 */
final class BackgroundTraining implements AutoCloseable {
    private static final int STOP_SECONDS_MAX = 5;

    private final Consumer<String> report;
    private @Nullable Process process;
    private boolean closed;

    BackgroundTraining(Consumer<String> report) {
        this.report = report;
    }

    synchronized void startIfRequested() {
        String launcher = System.getProperty("balsa.train");
        if (launcher == null || closed) {
            return;
        }
        try {
            process = new ProcessBuilder("nice", "-n", "19", launcher, "train")
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            report.accept("training the JVM in the background; later starts will be faster");
            var _ = process.onExit().thenAccept(ended -> reportExit(launcher, ended.exitValue()));
        } catch (IOException e) {
            report.accept("JVM training did not start: " + e.getMessage());
        }
    }

    private synchronized void reportExit(String launcher, int status) {
        if (!closed) {
            report.accept(
                    status == 0
                            ? "JVM training finished"
                            : "JVM training failed; the cluster is not affected. Run '" + launcher
                                    + " train' for details");
        }
    }

    /** Stops an unfinished training. The next {@code balsa up} repeats it. */
    @Override
    public synchronized void close() {
        closed = true;
        if (process != null) {
            // The launcher removes its temporary files when its JVM exits.
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            try {
                if (!process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
                    process.descendants().forEach(ProcessHandle::destroyForcibly);
                    process.destroyForcibly();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
