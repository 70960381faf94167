package dev.balsa.node.engine.rdb;

import java.io.IOException;

/**
 * Thrown for a file that is not an RDB file, is damaged, or uses a feature that this release does not support. The
 * message includes the byte offset.
 */
public final class RdbException extends IOException {
    private static final long serialVersionUID = 1;

    private final String problem;
    private final boolean emptyValue;

    RdbException(long offset, String problem) {
        this(offset, problem, false);
    }

    RdbException(long offset, String problem, boolean emptyValue) {
        super("RDB, byte " + offset + ": " + problem);
        this.problem = problem;
        this.emptyValue = emptyValue;
    }

    /** Returns the message without the offset. */
    String problem() {
        return problem;
    }

    /** True if the only problem is a key with an empty collection; reading can continue after it. */
    boolean isEmptyValue() {
        return emptyValue;
    }
}
