package dev.balsa.chaos.simulation.cluster;

/** A check has failed. The message says all there is to say. */
final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    Violation(String message) {
        super(message);
    }
}
