package dev.balsa.node.backup.store;

import java.io.IOException;

/** A stored file has wrong content or is missing, so a retry cannot succeed. */
public final class DamagedException extends IOException {
    public DamagedException(String message) {
        super(message);
    }
}
