package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Sends an administrative command that transfers leadership or saves a snapshot. */
record AdminCommand(String command) implements Breakage {
    @Override
    public String inject(Arena arena, Random random) {
        List<NodeProcess> nodes = command.equals("FAILOVER") ? List.of(arena.leader(random)) : arena.alive();
        nodes.forEach(this::sendCommand);
        return Victims.names(nodes);
    }

    private void sendCommand(NodeProcess node) {
        try (RespSocket socket = node.ports().connect(3_000)) {
            socket.call(command);
        } catch (IOException gone) {
            // Another fault has made the node unreachable.
        }
    }

    @Override
    public void heal(Arena arena) {
        if (command.equals("FAILOVER")) {
            sendCommand(arena.leader(new Random(0)));
        }
    }
}
