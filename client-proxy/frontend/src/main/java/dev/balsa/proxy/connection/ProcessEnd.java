package dev.balsa.proxy.connection;

import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * How a connection ends when its process is about to, and leads nothing any more. Stateless; on the connection's loop.
 */
final class ProcessEnd {
    /** So long a frontend has sent nothing that has heard who leads now. */
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final Set<String> NEVER_ANSWERED = Set.of("shutdown", "psync", "sync");

    private ProcessEnd() {}

    /** Closes the connection if it is time to: between two replies. */
    static void closeIfIdle(Connection client) {
        if (client.closed() || client.leaves()) {
            return;
        }
        if (client.answers().isBlocked() || NEVER_ANSWERED.contains(client.lastCommand())) {
            // None is owed an answer.
            client.kill();
        } else if (!client.session().isFrontend()) {
            client.closeWhenAnswered();
        } else if (client.answers().unanswered() == 0 && System.nanoTime() - client.lastActiveNanos() > QUIET_NANOS) {
            // Not before: clients of another process stand behind it, and lose their connections with a request that
            // is on its way.
            client.closeNow();
        }
    }
}
