package dev.balsa.node.moving;

import static dev.balsa.proxy.backend.RequestBytes.words;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.shared.SlotStates.Departure;
import dev.balsa.node.engine.shared.SlotStates.Outcome;
import dev.balsa.node.replication.HostedGroup;
import dev.balsa.raft.Leadership;
import java.io.IOException;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the slots of a group that are ordered elsewhere, step by step, while this node leads it. It keeps nothing that
 * the next leader would need: whoever that is finds in the group's state whether slots wait for an outcome, and asks
 * the target for it. Used by one thread at a time.
 */
final class SlotSender {
    static final String MAY_NOT_MOVE = "slots move only while appendfsync is 'always' and feed-max-bytes 0";
    private static final long STEP_BYTES = 64L << 20;
    private static final int ATTEMPTS_BITS = 20;
    private static final int PAUSE_MILLIS = 10;
    private static final int ANSWER_MILLIS = 1_000;

    private final HostedGroup group;
    private final Groups groups;
    private final int id;
    private long attempts;

    SlotSender(HostedGroup group, Groups groups) {
        this.group = group;
        this.groups = groups;
        this.id = group.spec().id();
    }

    /** What goes next. */
    record Next(int target, BitSet slots) {}

    /** Takes steps as long as there are any, and as they succeed. */
    void run() throws IOException, InterruptedException {
        boolean more = true;
        while (more) {
            Leadership lead = group.raft().leadership();
            more = lead.isLeader() && step(lead.term());
        }
    }

    private boolean step(long term) throws IOException, InterruptedException {
        // Behind everything that earlier leaders have written.
        Optional<Departure> waiting = Groups.get(group.newest(now -> Optional.ofNullable(now.slots().departure())));
        if (waiting.isPresent()) {
            end(waiting.get(), null);
            return true;
        }
        Optional<Next> next = Groups.get(group.between(now -> Optional.ofNullable(next(now))));
        if (next.isEmpty()) {
            return false;
        }
        if (!groups.mayMove().getAsBoolean()) {
            throw new IOException(MAY_NOT_MOVE);
        }
        // Numbers of a term are this leader's alone, and grow.
        SlotStep step = new SlotStep(group, groups, next.get(), term << ATTEMPTS_BITS | ++attempts);
        Departure fenced = step.take();
        end(fenced, step.handOver());
        step.tell();
        return true;
    }

    /** As many slots of an order as make a step, one at least. */
    private static @Nullable Next next(Keyspace keyspace) {
        Map.Entry<Integer, BitSet> order = keyspace.slots().orders().firstEntry();
        if (order == null) {
            return null;
        }
        long keys = 1;
        for (int i = 0; i < keyspace.databases(); i++) {
            keys += keyspace.database(i).size();
        }
        long each = Math.max(1, keyspace.usedBytes() / keys);
        BitSet slots = new BitSet();
        long bytes = 0;
        BitSet all = order.getValue();
        for (int slot = all.nextSetBit(0); slot >= 0 && bytes < STEP_BYTES; slot = all.nextSetBit(slot + 1)) {
            slots.set(slot);
            for (int i = 0; i < keyspace.databases(); i++) {
                bytes += each * keyspace.database(i).sizeOfSlot(slot);
            }
        }
        return new Next(order.getKey(), slots);
    }

    /**
     * Ends the waiting of clients: the target has the slots, or never will.
     *
     * @param heard what the target has said, null: nothing. Then it is told that the attempt is void, and says whether
     *     that is so
     */
    private void end(Departure fenced, @Nullable Outcome heard) throws IOException, InterruptedException {
        Outcome outcome = heard;
        while (outcome == null) {
            try {
                outcome = Groups.outcome(groups.ask(
                        fenced.target(), words("BALSA", "SLOTS", "REFUSE", id, fenced.attempt())), ANSWER_MILLIS);
            } catch (IOException e) {
                if (!group.raft().leadership().isLeader()) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
        if (outcome == Outcome.OWNED) {
            groups.owners().moved(fenced.slots(), fenced.target(), fenced.turn());
        }
        String word = outcome == Outcome.OWNED ? "GIVEN" : "KEPT";
        Groups.get(groups.ask(id, words("BALSA", "SLOTS", word, fenced.attempt())));
    }
}
