package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.watch.Violation;
import java.io.IOException;

/** Some clients, and the check of what they have seen. */
interface Load {
    /** Prepares the data, and starts the clients. */
    void start() throws InterruptedException;

    /** Closes the connections, whatever is in flight. */
    void cut(boolean withinCommand);

    /** Notes the start or the end of a fault, for the checks that excuse delays. */
    default void note(String event) {}

    /** Returns when the clients have finished their operations. */
    void stop() throws InterruptedException;

    /**
     * Called after the cluster has recovered.
     *
     * @throws Violation if a guarantee was broken
     */
    void check() throws IOException, InterruptedException;

    long successes();

    /**
     * The number and the pace of the clients.
     *
     * @param pauseMicros the mean time between two operations of a client
     */
    record Plan(String name, int clients, long pauseMicros, long seed) {}
}
