package dev.balsa.node.change;

import dev.balsa.proto.slot.Slots;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/** The phrases that several plans and refusals share. Stateless. */
final class Phrases {
    private Phrases() {}

    /** Returns "group 1" or "groups 1, 2". */
    static String groups(List<Integer> ids) {
        return (ids.size() == 1 ? "group " : "groups ")
                + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    /** Returns "one group" or "2 groups". */
    static String groupCount(int groups) {
        return groups == 1 ? "one group" : groups + " groups";
    }

    static String wouldSend(int source, BitSet slots, String target) {
        return "group " + source + " would send " + slots.cardinality() + " slots to " + target + ": "
                + Slots.text(slots);
    }
}
