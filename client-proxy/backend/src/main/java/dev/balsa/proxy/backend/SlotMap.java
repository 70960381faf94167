package dev.balsa.proxy.backend;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.Slots;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/** The groups of a cluster map, indexed by slot. Immutable. */
public final class SlotMap {
    /** No group, or no slot. */
    public static final int NONE = -1;

    /** The error for a key whose slot belongs to no group. */
    public static final String NOT_SERVED = "CLUSTERDOWN Hash slot not served";

    private final int[] groupOfSlot = new int[Slots.COUNT];
    private final int[] groups;
    private final int single;
    /** The slots of each of {@link #groups}. */
    private final BitSet[] owned;

    public SlotMap(ClusterMap map) {
        this(slot -> {
            ClusterMap.Group group = map.groupOf(slot);
            return group == null ? NONE : group.id();
        });
    }

    /** @param owners the group of each slot, or {@link #NONE} */
    public SlotMap(IntUnaryOperator owners) {
        Arrays.setAll(groupOfSlot, owners);
        // In the order of their first slots.
        groups = Arrays.stream(groupOfSlot)
                .filter(group -> group != NONE)
                .distinct()
                .toArray();
        owned = Stream.generate(BitSet::new).limit(groups.length).toArray(BitSet[]::new);
        for (int first = 0, end = 1; first < Slots.COUNT; end++) {
            if (end == Slots.COUNT || groupOfSlot[end] != groupOfSlot[first]) {
                if (groupOfSlot[first] != NONE) {
                    owned[position(groupOfSlot[first])].set(first, end);
                }
                first = end;
            }
        }
        single = groups.length == 1 && owned[0].cardinality() == Slots.COUNT ? groups[0] : NONE;
    }

    /** The group that serves a slot, or {@link #NONE}. */
    public int groupOf(int slot) {
        return groupOfSlot[slot];
    }

    /** The group that owns a key, or {@link #NONE}. */
    public int groupOf(byte[] key) {
        return groupOfSlot[Slots.slot(key, 0, key.length)];
    }

    /** The group that serves all slots, or {@link #NONE} if there are several. */
    public int single() {
        return single;
    }

    /** Number of groups that serve slots. */
    public int count() {
        return groups.length;
    }

    /** Id of the {@code i}-th group, in the order of their first slots. */
    public int group(int i) {
        return groups[i];
    }

    /** Returns the number of slots that a group serves. */
    public int size(int group) {
        return slotsOf(group).cardinality();
    }

    /** Returns the slots that a group serves. The caller must not change the set. */
    public BitSet slotsOf(int group) {
        int position = position(group);
        return position == NONE ? new BitSet() : owned[position];
    }

    /** The first slot from {@code from} on that the group serves, or {@link #NONE}. */
    public int nextSlot(int group, int from) {
        for (int slot = from; slot < Slots.COUNT; slot++) {
            if (groupOfSlot[slot] == group) {
                return slot;
            }
        }
        return NONE;
    }

    /** Position of a group in the order of first slots, or {@link #NONE}. */
    public int position(int group) {
        for (int i = 0; i < groups.length; i++) {
            if (groups[i] == group) {
                return i;
            }
        }
        return NONE;
    }
}
