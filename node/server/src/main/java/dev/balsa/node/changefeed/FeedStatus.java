package dev.balsa.node.changefeed;

import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.internal.FeedListing;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * A feed at one point between two entries. Immutable.
 *
 * @param slotKey the current slot key, or an empty string if the group has no slots
 * @param alias the slot key that the group had before its first handover, or an empty string
 * @param newest the index of the last applied entry
 * @param lastChanged an index after which no entry has changes
 * @param departed the number of the last DEPARTED marker, or 0
 * @param slots must not be modified
 * @param given by target group, the last attempt that gave slots away
 * @param owned by source group, the last attempt that brought slots here
 */
record FeedStatus(
        int group,
        String slotKey,
        String alias,
        long newest,
        long lastChanged,
        long departed,
        BitSet slots,
        Map<Integer, Long> given,
        Map<Integer, Long> owned) {
    static FeedStatus of(int group, BitSet slots, SlotStates states, FeedLog log) {
        int handovers = states.handovers();
        Map<Integer, Long> given = states.givenAttempts();
        return new FeedStatus(
                group,
                FeedKeys.ofSlots(slots, group, handovers),
                FeedKeys.ofSlots(handovers == 0 ? slots : states.beforeHandovers(), group, 0),
                log.newest(),
                log.lastChanged(),
                handovers == 0 ? 0 : given.values().stream().reduce(0L, Math::max),
                slots,
                given,
                states.owned());
    }

    /** Returns whether consumers may start at these points: they cover all slots and divide no handover. */
    static boolean areConsistent(List<FeedStatus> feeds) {
        BitSet all = new BitSet();
        for (FeedStatus target : feeds) {
            all.or(target.slots);
            for (FeedStatus source : feeds) {
                if (!target.owned.getOrDefault(source.group, 0L).equals(source.given.getOrDefault(target.group, 0L))) {
                    return false;
                }
            }
        }
        return all.cardinality() == Slots.COUNT;
    }

    /** Writes this feed's element of the reply to BALSA FEEDS GROUPS. */
    void write(RespWriter reply, boolean removed) {
        RecordCodec.write(
                reply,
                new FeedListing(FeedKeys.ofGroup(group), (newest + 1) + "-0", departed, lastChanged, alias, removed));
    }
}
