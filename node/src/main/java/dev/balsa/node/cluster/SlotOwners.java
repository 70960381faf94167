package dev.balsa.node.cluster;

import dev.balsa.node.engine.shared.SlotStates;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.SlotMap;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Which group has which slots. The map says what clients are told, and follows when slots have arrived; the replicas
 * here know it earlier, from the groups' own logs. Of two stories about a slot the one with the higher turn is newer.
 * Thread-safe: read without a lock.
 */
public final class SlotOwners {
    private final int[] turns = new int[Slots.COUNT];
    private final int[] groups = new int[Slots.COUNT];
    private volatile SlotMap told;
    private volatile SlotMap actual;

    SlotOwners(ClusterMap map) {
        told = new SlotMap(map);
        actual = told;
    }

    /** Another map counts. */
    synchronized void take(ClusterMap newer) {
        told = new SlotMap(newer);
        refresh();
    }

    /** As clients are told. */
    public SlotMap told() {
        return told;
    }

    /** As it is, as far as is known here. */
    public SlotMap actual() {
        return actual;
    }

    /** A map with each slot where it is, as far as the map has that group. */
    public ClusterMap inPlace(ClusterMap map) {
        SlotMap now = actual;
        Map<Integer, BitSet> held = new HashMap<>();
        map.groups().forEach(group -> held.put(group.id(), new BitSet()));
        for (ClusterMap.Group group : map.groups()) {
            BitSet own = Objects.requireNonNull(held.get(group.id()));
            group.slotSet().stream().forEach(slot -> held.getOrDefault(now.groupOf(slot), own).set(slot));
        }
        return new ClusterMap(map.epoch(), map.nodes(), map.groups().stream().map(group -> new ClusterMap.Group(
                group.id(), ClusterMap.ranges(Objects.requireNonNull(held.get(group.id()))), group.members()))
                .toList());
    }

    /** A replica of the group says which slots that has. */
    public synchronized void arrived(int group, SlotStates now) {
        BitSet held = now.held();
        boolean news = false;
        for (int slot = held.nextSetBit(0); slot >= 0; slot = held.nextSetBit(slot + 1)) {
            news |= note(slot, group, now.turn(slot));
        }
        if (news) {
            refresh();
        }
    }

    /** The group has these slots now. */
    public synchronized void moved(BitSet slots, int group, int turn) {
        slots.stream().forEach(slot -> note(slot, group, turn));
        refresh();
    }

    private boolean note(int slot, int group, int turn) {
        boolean newer = turn > turns[slot];
        if (newer) {
            turns[slot] = turn;
            groups[slot] = group;
        }
        return newer;
    }

    private void refresh() {
        SlotMap map = told;
        actual = new SlotMap(slot -> turns[slot] == 0 ? map.groupOf(slot) : groups[slot]);
    }
}
