package dev.balsa.raft.log;

import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when there is no disk space for a batch. None of the batch is in the log; it may be retried once there is
 * space.
 */
public final class LogFullException extends IOException {
    private static final long serialVersionUID = 1L;

    LogFullException(String message, IOException cause) {
        super(message, cause);
    }

    /**
     * The JDK has no exception type for ENOSPC and EDQUOT, so the system's message is the only indication. The launcher
     * keeps it from being translated.
     */
    static boolean isFull(IOException e) {
        @Nullable String message = e.getMessage();
        if (message == null) {
            return false;
        }
        String text = message.toLowerCase(Locale.ROOT);
        return text.contains("no space left") || text.contains("quota exceeded");
    }
}
