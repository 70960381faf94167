package dev.balsa.node.reshard;

import dev.balsa.node.controller.ClusterClient;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates.Outcome;
import dev.balsa.node.state.SlotStates.Outgoing;
import dev.balsa.proto.internal.SlotMessages;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import dev.balsa.raft.Leadership;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Migrates the requested slots of a group in batches while this node leads it. It keeps no state that the next leader
 * would need: that leader sees in the group's state whether fenced slots await an outcome, and asks the target for it.
 * Used by one thread at a time.
 */
public final class SlotMigration {
    private static final int ATTEMPTS_BITS = 20;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int ANSWER_MILLIS = 1_000;

    private final SlotSource source;
    private long attempts;
    /** The maximum batch size, reduced after a batch whose keys changed faster than they could be sent. */
    private int slotsMax = Slots.COUNT;

    private volatile String doing = "";
    private long pauseMaxMillis;

    public SlotMigration(SlotSource source) {
        this.source = source;
    }

    /**
     * The next batch.
     *
     * @param left the number of slots still requested for that group, including this batch
     */
    record Next(int target, BitSet slots, int left) {}

    /** A one-sentence description of the migration in progress, or an empty string. May be called on any thread. */
    String doing() {
        return doing;
    }

    /** Migrates batches until none is left or one fails. */
    public void run() throws IOException, InterruptedException {
        boolean more = true;
        while (more) {
            Leadership lead = source.leadership();
            more = lead.isLeader() && step(lead.term());
        }
        rest();
    }

    /** Resets the state when no migration is requested. */
    void rest() {
        doing = "";
        pauseMaxMillis = 0;
        slotsMax = Slots.COUNT;
    }

    private boolean step(long term) throws IOException, InterruptedException {
        // This read includes everything that earlier leaders have written.
        Optional<Outgoing> waiting = source.await(
                source.newest(now -> Optional.ofNullable(now.slots().outgoing())));
        if (waiting.isPresent()) {
            end(waiting.get(), null);
            return true;
        }
        Next next = source.await(source.between(now -> Optional.ofNullable(next(now))))
                .orElse(null);
        if (next == null) {
            return false;
        }
        doing = next.left + " slots are on their way to group " + next.target
                + (pauseMaxMillis == 0 ? "" : "; the longest pause so far was " + pauseMaxMillis + " ms");
        requirePossible(next.target);
        // Attempt numbers include the term, so they are unique to this leader and increase.
        MigrationAttempt step = new MigrationAttempt(source, next, term << ATTEMPTS_BITS | ++attempts);
        Outgoing fenced = step.take();
        if (fenced == null) {
            slotsMax = next.slots.cardinality() / 2;
            return true;
        }
        end(fenced, step.transferOwnership());
        pauseMaxMillis = Math.max(pauseMaxMillis, step.report());
        return true;
    }

    private void requirePossible(int target) throws IOException, InterruptedException {
        source.policy().check();
        for (int group : source.policy().hasFeed() ? List.of(source.id(), target) : List.<Integer>of()) {
            if (handoverMillis(group) < 0) {
                throw new IOException("the change feed is enabled, and a member of group " + group + " is unreachable"
                        + " or below cluster version 3: start or upgrade it, and run 'balsa cluster finalize-upgrade'");
            }
        }
    }

    /** Returns the time of a group's last handover from this one, or -1 if that group does not record handovers. */
    private long handoverMillis(int group) throws IOException, InterruptedException {
        try {
            return ClusterClient.number(source.await(source.ask(group, SlotMessages.handoverTime(source.id()))));
        } catch (IOException e) {
            // An older release does not know the query.
            if (String.valueOf(e.getMessage()).contains("ERR syntax error")) {
                return -1;
            }
            throw e;
        }
    }

    /** Selects one batch of slots from a migration request, with at least one slot. */
    private @Nullable Next next(ReplicaState state) {
        Map.Entry<Integer, BitSet> order = state.slots().requests().firstEntry();
        if (order == null) {
            return null;
        }
        long keys = 1;
        for (int i = 0; i < state.keyspace().databases(); i++) {
            keys += state.keyspace().database(i).size();
        }
        long each = Math.max(1, (state.keyspace().usedBytes() + state.keyspace().coldBytes()) / keys);
        BitSet slots = new BitSet();
        long room = source.limits().stepBytes();
        BitSet all = order.getValue();
        for (int slot = all.nextSetBit(0), count = 0; slot >= 0 && room > 0 && count < slotsMax; count++) {
            slots.set(slot);
            for (int i = 0; i < state.keyspace().databases(); i++) {
                room -= each * state.keyspace().database(i).sizeOfSlot(slot);
            }
            slot = all.nextSetBit(slot + 1);
        }
        return new Next(order.getKey(), slots, all.cardinality());
    }

    /**
     * Lifts the fence once it is certain that the target owns the slots or never will.
     *
     * @param reported the outcome that the target reported. If null, the target is asked to abort the attempt and
     *     replies with the final outcome
     */
    private void end(Outgoing fenced, @Nullable Outcome reported) throws IOException, InterruptedException {
        Outcome outcome = reported;
        while (outcome == null) {
            try {
                outcome = SlotMigration.outcome(source.await(
                        source.ask(fenced.target(), SlotMessages.refuse(source.id(), fenced.attempt())),
                        ANSWER_MILLIS));
            } catch (IOException e) {
                if (!source.leadership().isLeader()) {
                    throw e;
                }
                source.rest(PAUSE_NANOS);
            }
        }
        if (outcome == Outcome.OWNED) {
            source.moved(fenced);
        }
        source.await(source.ask(
                source.id(), outcome == Outcome.OWNED ? given(fenced) : SlotMessages.kept(fenced.attempt())));
    }

    /** The change feed needs the handover time, which determines the expirations that the source reports. */
    private List<byte[]> given(Outgoing fenced) throws IOException, InterruptedException {
        boolean timed =
                source.policy().hasFeed() && source.await(source.between(now -> now.supports(Feature.TIMED_HANDOVER)));
        return timed
                ? SlotMessages.given(fenced.attempt(), handoverMillis(fenced.target()))
                : SlotMessages.given(fenced.attempt());
    }

    static Outcome outcome(RespReply reply) throws IOException {
        if (reply instanceof RespReply.Simple(String text)) {
            return Outcome.valueOf(text);
        }
        throw new IOException("unexpected reply about the outcome of a migration: " + reply);
    }
}
