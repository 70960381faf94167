package dev.balsa.proto.error;

/** An error that the user can fix. The message states the cause and the remedy, and is shown without a stack trace. */
public class UserError extends RuntimeException {
    public UserError(String message) {
        super(message);
    }
}
