package dev.balsa.node.client;

import dev.balsa.proto.error.UserError;

/** The failure of a tool's first exchange with a server. */
public final class ConnectionFailure extends UserError {
    private final Kind kind;

    public enum Kind {
        /** The host is unknown, or nothing listens on the port. */
        ABSENT,
        /** The server refuses the credentials, or the user lacks permission. */
        DENIED,
        OTHER
    }

    ConnectionFailure(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
