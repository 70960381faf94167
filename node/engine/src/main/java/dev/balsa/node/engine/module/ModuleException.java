package dev.balsa.node.engine.module;

import java.util.Objects;

/** Refuses a command of a module type. The message is the error reply. The command must not have changed anything. */
public final class ModuleException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean limit;

    /** @param line the error without the leading minus */
    public ModuleException(String line) {
        this(line, false);
    }

    private ModuleException(String line, boolean limit) {
        super(line, null, false, false);
        this.limit = limit;
    }

    /** Refuses a command because of a limit that Redis does not have, which rolls back a calling script. */
    public static ModuleException limit(String line) {
        return new ModuleException(line, true);
    }

    public boolean isLimit() {
        return limit;
    }

    public String line() {
        return Objects.requireNonNull(getMessage());
    }
}
