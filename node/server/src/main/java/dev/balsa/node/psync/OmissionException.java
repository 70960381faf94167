package dev.balsa.node.psync;

/** Ends a full copy or a stream that would omit data without the user's consent. The message is the refusal. */
final class OmissionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OmissionException(String refusal) {
        super(refusal, null, false, false);
    }
}
