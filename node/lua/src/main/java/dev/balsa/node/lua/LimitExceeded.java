package dev.balsa.node.lua;

/** Thrown when a script exceeds one of its limits. Scripts cannot catch it. */
public final class LimitExceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LimitExceeded(String message) {
        super(message, null, false, false);
    }
}
