package dev.balsa.node.backup;

import java.io.IOException;

/** The origin no longer has the changes that the log needs next. */
public final class GapException extends IOException {
    public GapException(String reason) {
        super(reason);
    }
}
