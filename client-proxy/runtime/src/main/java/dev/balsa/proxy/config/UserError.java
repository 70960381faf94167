package dev.balsa.proxy.config;

/** Something that the user can mend; the message says what and how. Shown without a stack trace. */
public class UserError extends RuntimeException {
    public UserError(String message) {
        super(message);
    }
}
