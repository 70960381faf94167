package dev.balsa.node.admin;

import dev.balsa.proto.internal.InternalCommand;

/**
 * The handler of an administration command. The command table defines its other properties. Immutable.
 *
 * @param name lower case; a subcommand is {@code container|sub}
 */
public record AdminRow(String name, Body body) {
    /** A handler. It writes one reply, or defers it with {@link AdminCall#later} or a similar method. Never blocks. */
    @FunctionalInterface
    public interface Body {
        void run(AdminCall call);
    }

    public AdminRow(InternalCommand command, Body body) {
        this(command.fullName(), body);
    }
}
