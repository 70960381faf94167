package dev.balsa.node.backup.store;

import dev.balsa.proto.error.UserError;

/** A file is encrypted, and none of the given keys authenticates it. */
public final class WrongKeyError extends UserError {
    public WrongKeyError(String message) {
        super(message);
    }
}
