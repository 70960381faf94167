package dev.balsa.chaos.simulation.trial;

import java.io.IOException;

/** What a tier runs on a testbed: a system of type {@code T}, its clients, and the plan of its faults. */
public interface Trial<T> {
    /** Returns the object that the faults receive. */
    T system();

    /** Describes the system at the start. */
    String topology();

    /** Starts the system and its clients. */
    void start() throws IOException, InterruptedException;

    /** Chooses the faults of an episode, before the run starts. */
    void plan(Episode<T> episode);

    default void beginEpisode() {}

    /** Called at the start and at the end of each fault. */
    default void note(String event) {}

    /** Waits until the system has recovered from an episode, while the clients continue. */
    void settle() throws InterruptedException;

    /** Stops the clients, and makes the final checks. */
    void finish() throws IOException, InterruptedException;

    /** Returns the number of operations that have succeeded. */
    long operations();

    /** Logs what helps to explain a failure. */
    default void logState() {}
}
