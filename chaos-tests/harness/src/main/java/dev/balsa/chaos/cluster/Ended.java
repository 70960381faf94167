package dev.balsa.chaos.cluster;

/**
 * An unexpected exit of a process. Immutable.
 *
 * @param nanos the time of the exit, from {@link System#nanoTime}
 * @param status the exit status; 128 or more indicates a signal
 * @param tail the end of the process's output
 */
public record Ended(long nanos, int status, String tail) {}
