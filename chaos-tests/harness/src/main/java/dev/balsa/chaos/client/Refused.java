package dev.balsa.chaos.client;

/** The server rejected the operation, so it has not taken effect and never will. */
public final class Refused extends Exception {
    private static final long serialVersionUID = 1;

    /**
     * @param reason the error reply; empty for a negative result that is not an error, such as a lock that another
     *     client holds
     */
    public Refused(String reason) {
        super(reason, null, false, false);
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
