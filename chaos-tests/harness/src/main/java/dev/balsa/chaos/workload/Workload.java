package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.Checker;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.client.Refused;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Value;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/**
 * A generator of client operations and the checker of their history. Each run uses a new instance. The operations
 * depend only on the seed and on the calls of {@link #next} and {@link #onCompletion}, which are made under one lock.
 */
public interface Workload {
    /**
     * One client operation.
     *
     * @param f the name in the history
     * @param argument the argument recorded in the history
     * @param body executes the operation and returns its result
     */
    record Operation(String f, Value argument, Body body) {}

    /** Runs on a client's thread. */
    @FunctionalInterface
    interface Body {
        Value run(Client client) throws IOException, Refused;
    }

    /** Returns the directives that the workload needs on the nodes. */
    default List<String> directives() {
        return List.of();
    }

    /** Returns the setup operations, which run before the clients start and may be retried. */
    default List<Operation> first() {
        return List.of();
    }

    /** Returns the next operation of a client. Clients are numbered from 0. */
    Operation next(Random random, int number);

    /** Is called after the outcome of an operation from {@link #next} has been recorded. */
    default void onCompletion(Operation operation, Op.Type outcome) {}

    /** Returns whether the client only reads and may therefore use followers. */
    default boolean readsOnly(int number) {
        return false;
    }

    /** Returns how long a client waits for a reply before it times out. */
    default int timeoutMillis() {
        return 5_000;
    }

    /** Returns how long operations may still fail after the last fault has healed. */
    default int recoveryMaxMillis() {
        return 10_000;
    }

    /** Returns the maximum operations per second of each client. */
    default int rateMax() {
        return Integer.MAX_VALUE;
    }

    /**
     * Returns the final operations, which run after all faults have healed and the clients have stopped. Each is
     * retried until it succeeds.
     */
    default List<Operation> last() {
        return List.of();
    }

    Checker checker();
}
