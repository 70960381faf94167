package dev.balsa.proxy.upstream;

/**
 * The timeout of a link's handshake. It doubles after each expiry, so that a distant or starved node is reached in the
 * end. Owned by the link's event loop.
 */
final class HandshakeTimeout {
    private static final int DOUBLINGS_MAX = 3;

    private final int firstMillis;
    private int doublings;

    HandshakeTimeout(int firstMillis) {
        this.firstMillis = firstMillis;
    }

    long millis() {
        return (long) firstMillis << doublings;
    }

    /** Prolongs the next attempt, and returns the reason for ending this one. */
    String expire() {
        String reason = "handshake timeout after " + millis() + " ms";
        doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
        return reason;
    }

    void onEstablished() {
        doublings = 0;
    }
}
