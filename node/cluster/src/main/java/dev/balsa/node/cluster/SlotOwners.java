package dev.balsa.node.cluster;

import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.SlotMap;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;

/**
 * The slot ownership. The map defines what clients see and is updated after slots have arrived. The local replicas know
 * earlier, from the groups' own logs, and so do other nodes. When two ownership claims conflict, the higher slot epoch
 * ({@code turn}) wins. Thread-safe: reads take no lock.
 */
public final class SlotOwners {
    private static final long STAMP_FACTOR = 0x9E3779B97F4A7C15L;

    private final int[] turns = new int[Slots.COUNT];
    private final int[] groups = new int[Slots.COUNT];
    private volatile SlotMap published;
    private volatile SlotMap actual;
    private volatile long stamp;
    private BitSet there;

    SlotOwners(ClusterMap map) {
        published = new SlotMap(map);
        actual = published;
        there = ids(map);
    }

    private static BitSet ids(ClusterMap map) {
        BitSet ids = new BitSet();
        map.groups().forEach(group -> ids.set(group.id()));
        return ids;
    }

    /** Adopts a newer map. */
    synchronized void take(ClusterMap newer) {
        published = new SlotMap(newer);
        there = ids(newer);
        refresh();
    }

    /** The ownership that is published to clients. */
    public SlotMap published() {
        return published;
    }

    /** The actual ownership, as far as this node knows. */
    public SlotMap actual() {
        return actual;
    }

    /** Returns a map with each slot assigned to its actual owner, provided that the map contains that group. */
    public ClusterMap inPlace(ClusterMap map) {
        SlotMap now = actual;
        Map<Integer, BitSet> held = new HashMap<>();
        map.groups().forEach(group -> held.put(group.id(), new BitSet()));
        for (ClusterMap.Group group : map.groups()) {
            BitSet own = Objects.requireNonNull(held.get(group.id()));
            group.slotSet().stream()
                    .forEach(slot -> held.getOrDefault(now.groupOf(slot), own).set(slot));
        }
        return map.withGroups(map.groups().stream()
                .map(group -> new ClusterMap.Group(
                        group.id(), ClusterMap.ranges(Objects.requireNonNull(held.get(group.id()))), group.members()))
                .toList());
    }

    /** Records the slots that a local replica reports for its group. */
    public synchronized void arrived(int group, SlotStates now) {
        BitSet held = now.held();
        boolean news = false;
        for (int slot = held.nextSetBit(0); slot >= 0; slot = held.nextSetBit(slot + 1)) {
            news |= note(slot, group, now.epoch(slot));
        }
        if (news) {
            refresh();
        }
    }

    /** Records that the slots have migrated to the group. */
    public synchronized void moved(BitSet slots, int group, int turn) {
        slots.stream().forEach(slot -> note(slot, group, turn));
        refresh();
    }

    /** A hash of the slot epochs, equal on nodes that know of the same migrations; 0 if no slot has migrated. */
    public long stamp() {
        return stamp;
    }

    /** Encodes the migrated slots for {@link #learn}: the first slot, last slot, group and epoch of each run. */
    public synchronized String text() {
        StringJoiner runs = new StringJoiner(" ");
        int first = 0;
        for (int end = 1; end <= Slots.COUNT; end++) {
            if (end == Slots.COUNT || turns[end] != turns[first] || groups[end] != groups[first]) {
                if (turns[first] != 0) {
                    runs.add(first + ":" + (end - 1) + ":" + groups[first] + ":" + turns[first]);
                }
                first = end;
            }
        }
        return runs.toString();
    }

    /** Merges the newer entries of another node's {@link #text}. */
    public synchronized void learn(String text) {
        boolean news = false;
        for (String run : text.isEmpty() ? new String[0] : text.split(" ", -1)) {
            int[] numbers = Arrays.stream(run.split(":", -1))
                    .mapToInt(Integer::parseInt)
                    .toArray();
            for (int slot = numbers[0]; slot <= numbers[1]; slot++) {
                news |= note(slot, numbers[2], numbers[3]);
            }
        }
        if (news) {
            refresh();
        }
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
        SlotMap map = published;
        // The map is newer for a group that has been removed, and a group that is not in the map yet is unreachable.
        actual = new SlotMap(slot -> turns[slot] != 0 && there.get(groups[slot]) ? groups[slot] : map.groupOf(slot));
        long sum = 0;
        for (int turn : turns) {
            sum = sum * STAMP_FACTOR + turn;
        }
        stamp = sum;
    }
}
