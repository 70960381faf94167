package dev.balsa.node.cli.cluster;

import dev.balsa.node.change.Refusal;
import dev.balsa.node.client.Polling;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The end of the time that {@code --wait} allows. */
record Deadline(long nanos) {
    @FunctionalInterface
    interface Request<T> {
        T send() throws InterruptedException;
    }

    static Deadline after(int seconds) {
        return new Deadline(System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds));
    }

    /** Waits for the next attempt. Returns false if the time has passed. */
    boolean pause() {
        if (System.nanoTime() - nanos >= 0) {
            return false;
        }
        Polling.pause();
        return true;
    }

    /**
     * Repeats a request while it is refused for a cause that may end by itself.
     *
     * @param waiting receives each new cause
     */
    <T> T retry(Request<T> request, Consumer<String> waiting) throws InterruptedException {
        String reported = "";
        while (true) {
            try {
                return request.send();
            } catch (Refusal refusal) {
                if (!refusal.code().isTransient() || !pause()) {
                    throw refusal;
                }
                if (!reported.equals(refusal.getMessage())) {
                    reported = String.valueOf(refusal.getMessage());
                    waiting.accept(reported);
                }
            }
        }
    }
}
