package dev.balsa.node.admin;

import dev.balsa.proto.internal.InternalCommand;

/**
 * Who answers an administration command, whose row says everything else. Immutable.
 *
 * @param name lower case; a subcommand is {@code container|sub}
 */
public record AdminRow(String name, Body body) {
    /**
     * Answers: writes one reply, or takes the answer on itself by {@link AdminCall#later} and its kin. Never blocks.
     */
    @FunctionalInterface
    public interface Body {
        void run(AdminCall call);
    }

    public AdminRow(InternalCommand command, Body body) {
        this(command.fullName(), body);
    }
}
