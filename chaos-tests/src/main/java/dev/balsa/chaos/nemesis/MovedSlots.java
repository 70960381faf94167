package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.node.cli.Balsa;
import dev.balsa.proto.slot.Slots;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Random;

/** Orders a range of slots to another group. They move on while the next faults come. */
final class MovedSlots implements Breakage {
    @Override
    public String inject(Arena arena, Random random) {
        NodeProcess asked = arena.leader(random);
        int first = random.nextInt(Slots.COUNT);
        String slots = first + "-" + Math.min(Slots.COUNT - 1, first + 1 + random.nextInt(Slots.COUNT / 3));
        int group = random.nextInt(Math.max(1, TestCluster.applied(asked).size()));
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        // A cluster that another fault has hit may refuse.
        int _ = Balsa.commandLine().setOut(out).setErr(out).execute("cluster", "move", slots, "--to",
                Integer.toString(group), "--addr", asked.ports().clusterAddress());
        return slots + ": " + said.toString().strip();
    }

    @Override
    public void heal(Arena arena) {}
}
