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
 * What a group says of its slots, to {@code BALSA SLOTS SHOW}.
 *
 * @param coming those that are on their way to it
 * @param leaving those that wait for the end of a step
 * @param orders those that are still to go elsewhere, by the group that gets them
 * @param ended whether it has none, and never will have any
 */
public record SlotReport(BitSet held, BitSet coming, BitSet leaving, Map<Integer, BitSet> requests, boolean ended) {
    /** @param group as the map has it, which is right if none of its slots has ever moved */
    public static SlotReport of(ClusterMap.Group group, RespReply reply) throws IOException {
        if (!(reply instanceof RespReply.Array(List<RespReply> items)) || items.size() < 4) {
            throw new IOException("an answer that was not expected");
        }
        List<String> words = items.stream()
                .map(item -> item instanceof RespReply.Bulk bulk ? bulk.text() : "").toList();
        Map<Integer, BitSet> requests = new TreeMap<>();
        for (int i = 4; i + 1 < words.size(); i += 2) {
            requests.put(Integer.valueOf(words.get(i)), Slots.parse(words.get(i + 1)));
        }
        return new SlotReport(words.getFirst().equals("0") ? group.slotSet() : Slots.parse(words.get(1)),
                Slots.parse(words.get(2)), Slots.parse(words.get(3)), requests, words.getLast().equals("ended"));
    }

    /** Whether slots are on their way, or ordered elsewhere. */
    public boolean isMigrating() {
        return !coming.isEmpty() || !leaving.isEmpty() || !requests.isEmpty();
    }

    /** How many are still to go to another group. */
    public int requested() {
        return requests.values().stream().mapToInt(BitSet::cardinality).sum();
    }
}
