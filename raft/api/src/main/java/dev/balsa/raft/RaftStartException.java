package dev.balsa.raft;

/** Thrown when a replica cannot start. The message names the corrupt data (file, offset) and the remedy. */
public final class RaftStartException extends RuntimeException {
    public RaftStartException(String message, Throwable cause) {
        super(message, cause);
    }

    public RaftStartException(String message) {
        super(message);
    }
}
