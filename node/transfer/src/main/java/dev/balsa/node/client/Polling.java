package dev.balsa.node.client;

import dev.balsa.proto.error.UserError;

/** The pace at which tools repeat a query. Stateless. */
public final class Polling {
    private static final int PAUSE_MILLIS = 300;

    private Polling() {}

    /** @throws UserError after an interrupt */
    public static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserError("interrupted");
        }
    }
}
