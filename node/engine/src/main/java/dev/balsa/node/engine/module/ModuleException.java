package dev.balsa.node.engine.module;

import java.util.Objects;

/** Refuses a command of a module type. The message is the error reply. The command must not have changed anything. */
public final class ModuleException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param line the error without the leading minus */
    public ModuleException(String line) {
        super(line, null, false, false);
    }

    public String line() {
        return Objects.requireNonNull(getMessage());
    }
}
