package dev.balsa.raft.log;

import org.jspecify.annotations.Nullable;

/** The type of an entry. The codes are stored on disk and never change. */
public enum RecordType {
    /** A leader's first entry; no payload. */
    NO_OP(1),
    /** The state machine's bytes. */
    DATA(2),
    /** The members of the group, as {@link MembershipText}. */
    CONFIGURATION(3);

    private final byte code;

    RecordType(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    /** Returns the type with this code, or null if there is none. */
    static @Nullable RecordType ofCode(byte code) {
        return switch (code) {
            case 1 -> NO_OP;
            case 2 -> DATA;
            case 3 -> CONFIGURATION;
            default -> null;
        };
    }
}
