package dev.balsa.node.engine.rdb;

import java.io.IOException;

/**
 * A file that is no RDB file, or is damaged, or holds what this version does not know. The message names the byte
 * offset.
 */
public final class RdbException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean emptyValue;

    RdbException(long offset, String problem) {
        this(offset, problem, false);
    }

    RdbException(long offset, String problem, boolean emptyValue) {
        super("RDB, byte " + offset + ": " + problem);
        this.emptyValue = emptyValue;
    }

    /** Whether nothing is wrong but that a key holds a collection without elements; the file goes on behind it. */
    boolean isEmptyValue() {
        return emptyValue;
    }
}
