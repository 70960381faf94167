package dev.balsa.proxy.connection;

import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Closes connections during a graceful shutdown, once the process leads no group. Stateless; runs on the connection's
 * event loop.
 */
final class ProcessEnd {
    /** A frontend that has been idle for this long is assumed to know the new leaders. */
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final Set<String> NEVER_ANSWERED = Set.of("shutdown", "psync", "sync");

    private ProcessEnd() {}

    /** Closes the connection between two replies, if it can be closed yet. */
    static void closeIfIdle(Connection client) {
        // The broker closes the links of its peers last.
        if (client.closed()
                || client.leaves()
                || client.execution().subscriptions().isPeer()) {
            return;
        }
        if (client.answers().isBlocked() || NEVER_ANSWERED.contains(client.lastCommand())) {
            // No reply is owed to such a client.
            client.kill();
        } else if (!client.session().isFrontend()) {
            client.closeWhenAnswered();
        } else if (client.answers().unanswered() == 0 && System.nanoTime() - client.lastActiveNanos() > QUIET_NANOS) {
            // Only when idle: the link serves another process's clients, which would be disconnected if their requests
            // were in flight.
            client.closeNow();
        }
    }
}
