package dev.balsa.node.cluster;

import dev.balsa.proto.slot.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;

/** Computes the slot migrations that give the remaining groups equal shares and the others none. Pure functions. */
public final class SlotSpread {
    private SlotSpread() {}

    public record Move(int source, int target, BitSet slots) {}

    /** A group with its current and desired number of slots. */
    private static final class Share {
        private final int group;
        private final BitSet held;
        private int count;
        private int desired;

        Share(int group, BitSet held) {
            this.group = group;
            this.held = held;
            this.count = held.cardinality();
        }
    }

    /**
     * Returns the moves with the fewest slots; empty if the slots are already balanced.
     *
     * @param held the slots of each group, which together cover all slots
     * @param staying the groups that are to own slots
     */
    public static List<Move> of(SortedMap<Integer, BitSet> held, List<Integer> staying) {
        List<Share> shares = new ArrayList<>();
        held.forEach((group, slots) -> shares.add(new Share(group, slots)));
        // If the slots do not divide evenly, the largest groups keep one more.
        List<Share> largest = shares.stream()
                .filter(share -> staying.contains(share.group))
                .sorted(Comparator.comparingInt(share -> -share.count))
                .toList();
        int left = Slots.COUNT;
        for (int i = 0; i < largest.size(); i++) {
            largest.get(i).desired = Math.ceilDiv(left, largest.size() - i);
            left -= largest.get(i).desired;
        }
        List<Move> moves = new ArrayList<>();
        for (Share source : shares) {
            BitSet surplus = behind(source.held, source.desired);
            for (Share target : shares) {
                int lacking = target.desired - target.count;
                if (lacking > 0 && !surplus.isEmpty()) {
                    BitSet later = behind(surplus, lacking);
                    surplus.andNot(later);
                    target.count += surplus.cardinality();
                    moves.add(new Move(source.group, target.group, surplus));
                    surplus = later;
                }
            }
        }
        return moves;
    }

    /** Returns all but the first {@code count} slots. */
    private static BitSet behind(BitSet slots, int count) {
        BitSet rest = (BitSet) slots.clone();
        for (int i = 0; i < count && !rest.isEmpty(); i++) {
            rest.clear(rest.nextSetBit(0));
        }
        return rest;
    }
}
