package dev.balsa.chaos.simulation.watch;

import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.log.Feature;
import java.util.BitSet;
import java.util.Optional;

/** Checks that the target of a slot migration gets, and keeps, exactly the keys that the source had. Stateless. */
public final class HandoverWatch {
    private HandoverWatch() {}

    /** Returns the replica that has these states, if it is the first to apply the current entry. */
    private static Optional<ReplicaWatch.Watched> firstWith(SlotStates states) {
        return Optional.ofNullable(
                        ReplicaWatch.find(replica -> replica.state().slots().equals(states)))
                .filter(ReplicaWatch.Watched::isAhead);
    }

    /** The substitute for {@link SlotStates#fence}. */
    public static boolean fence(SlotStates states, long attempt, int target, BitSet slots) {
        boolean fenced = states.fence(attempt, target, slots);
        // Earlier versions evict fenced keys.
        firstWith(states)
                .filter(source -> fenced && source.replica.state().supports(Feature.TIMED_HANDOVER))
                .ifPresent(source ->
                        source.group.fenced.putIfAbsent(attempt, SlotContents.of(source.replica.state(), slots)));
        return fenced;
    }

    /** The substitute for {@link SlotStates#own}. */
    public static SlotStates.Outcome own(SlotStates states, int source, long attempt) {
        BitSet arrived = states.held();
        SlotStates.Outcome outcome = states.own(source, attempt);
        arrived.xor(states.held());
        firstWith(states)
                .ifPresent(target -> target.sibling(source).ifPresent(from -> compare(from, attempt, target, arrived)));
        return outcome;
    }

    private static void compare(ReplicaWatch.Group source, long attempt, ReplicaWatch.Watched target, BitSet arrived) {
        target.group.handoverMillis = Math.max(target.group.handoverMillis, source.logMillis);
        SlotContents sent = source.fenced.get(attempt);
        if (sent != null && !arrived.isEmpty()) {
            ReplicaState state = target.replica.state();
            long sourceMillis =
                    state.supports(Feature.EXPIRY_BY_SOURCE) ? source.logMillis : target.group.handoverMillis;
            long millis = Math.max(sourceMillis, state.keyspace().logMillis());
            sent.difference(SlotContents.of(state, arrived), millis)
                    .ifPresent(key -> target.raft.fail("takes over slots in which " + key + " differs"));
        }
    }

    /** With more keys than a run has, the removal of leftovers would still be running when new keys arrive. */
    static void checkLeftovers(ReplicaWatch.Watched watched) {
        SlotStates slots = watched.replica.state().slots();
        BitSet left = slots.left();
        if (!left.isEmpty() && (left.intersects(slots.heldOrLeaving()) || left.intersects(slots.coming()))) {
            watched.raft.fail("is about to delete the keys of slots that it owns or imports");
        }
    }
}
