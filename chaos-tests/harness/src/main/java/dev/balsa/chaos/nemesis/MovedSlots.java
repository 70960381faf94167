package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.Slots;
import java.util.List;
import java.util.Random;

/** Requests the migration of a slot range to another group. The migration continues during the next faults. */
final class MovedSlots implements Breakage {
    @Override
    public String inject(Arena arena, Random random) {
        Operator.Result result = request(arena, random);
        if (!result.done()) {
            throw new FaultMissedException(result.line());
        }
        return result.line();
    }

    static Operator.Result request(Arena arena, Random random) {
        NodeProcess asked = arena.leader(random);
        int first = random.nextInt(Slots.COUNT);
        String slots = first + "-" + Math.min(Slots.COUNT - 1, first + 1 + random.nextInt(Slots.COUNT / 3));
        try {
            ClusterMap map = Operator.report(asked).map();
            List<ClusterMap.Group> others = map.groups().stream()
                    .filter(group -> !group.equals(map.groupOf(first)))
                    .toList();
            if (others.isEmpty()) {
                return new Operator.Result(false, "there is no other group");
            }
            Operator.Result result = Operator.cluster(
                    asked,
                    "move",
                    slots,
                    "--to",
                    Integer.toString(others.get(random.nextInt(others.size())).id()));
            return new Operator.Result(result.done(), slots + ": " + result.line());
        } catch (IllegalStateException hit) {
            // Another fault has made the node unreachable.
            return new Operator.Result(false, slots + ": " + hit.getMessage());
        }
    }

    @Override
    public void heal(Arena arena) {}
}
