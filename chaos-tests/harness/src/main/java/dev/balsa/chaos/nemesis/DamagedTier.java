package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TierFiles.Damage;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Damages the files of a running node's disk tier. The node must exit rather than use a damaged record. */
final class DamagedTier implements Breakage {
    private static final int EXIT_STATUS = 1;

    private @Nullable Victim victim;

    private record Victim(NodeProcess node, long pid) {}

    @Override
    public String inject(Arena arena, Random random) throws IOException {
        // Most reads of the clients reach a leader.
        NodeProcess node = random.nextBoolean() ? arena.leader(random) : arena.any(random);
        Damage how = random.nextBoolean() ? Damage.OVERWRITTEN : Damage.TRUNCATED;
        String name = Victims.names(List.of(node));
        if (!node.isAlive() || arena.tierFiles(node).tables().isEmpty()) {
            throw new FaultMissedException(name + " has no file to damage");
        }
        victim = new Victim(node, node.pid());
        node.mayExitWith(EXIT_STATUS);
        int files = arena.tierFiles(node).damage(how, random);
        return name + ", " + files + " files " + how.name().toLowerCase(Locale.ROOT);
    }

    /** A process that has not met the damage is killed, because it could otherwise exit at any later time. */
    @Override
    public void heal(Arena arena) throws IOException {
        if (victim instanceof Victim(NodeProcess node, long pid) && node.isAlive() && node.pid() == pid) {
            node.kill();
        }
        victim = null;
        arena.startAll();
    }
}
