package dev.balsa.chaos.nemesis;

import java.util.Random;

/**
 * Closes all client connections, either immediately or in the middle of each client's next command. A partial command
 * must never be executed.
 */
record CutConnections(boolean withinCommands) implements Breakage {
    @Override
    public String inject(Arena arena, Random random) {
        doIt(arena);
        return "all clients";
    }

    @Override
    public void heal(Arena arena) {
        doIt(arena);
    }

    private void doIt(Arena arena) {
        if (withinCommands) {
            arena.connections().cutWithinCommands();
        } else {
            arena.connections().cut();
        }
    }
}
