package dev.balsa.node.cluster;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A group's reply to {@code BALSA SLOTS SHOW}.
 *
 * @param coming the slots that are migrating to the group
 * @param leaving the slots that wait for the end of a migration batch
 * @param requests the slots that are still to be migrated away, by target group
 * @param ended true if the group has no slots and will never accept any
 */
public record SlotReport(BitSet held, BitSet coming, BitSet leaving, Map<Integer, BitSet> requests, boolean ended) {
    /** @param group the group's map entry, which is accurate if none of its slots has ever migrated */
    public static SlotReport of(ClusterMap.Group group, RespReply reply) throws IOException {
        if (!(reply instanceof RespReply.Array(List<RespReply> items)) || items.size() < 4) {
            throw new IOException("unexpected reply to BALSA SLOTS SHOW from group " + group.id() + ": " + reply);
        }
        List<String> words = items.stream()
                .map(item -> item instanceof RespReply.Bulk bulk ? bulk.text() : "")
                .toList();
        Map<Integer, BitSet> requests = new TreeMap<>();
        for (int i = 4; i + 1 < words.size(); i += 2) {
            requests.put(Integer.valueOf(words.get(i)), Slots.parse(words.get(i + 1)));
        }
        return new SlotReport(
                words.getFirst().equals("0") ? group.slotSet() : Slots.parse(words.get(1)),
                Slots.parse(words.get(2)),
                Slots.parse(words.get(3)),
                requests,
                words.getLast().equals("ended"));
    }

    /** True if a migration is in progress or requested. */
    public boolean isMigrating() {
        return !coming.isEmpty() || !leaving.isEmpty() || !requests.isEmpty();
    }

    /** The number of slots that are still to be migrated to other groups. */
    public int requested() {
        return requests.values().stream().mapToInt(BitSet::cardinality).sum();
    }
}
