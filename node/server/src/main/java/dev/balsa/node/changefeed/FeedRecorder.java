package dev.balsa.node.changefeed;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ChangeRecorder;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.export.EffectOutput;
import dev.balsa.node.export.Effects;
import dev.balsa.node.replica.ApplyListener;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.HeapLimits;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 * A handover of slots leaves a marker in both feeds, and the attempt number pairs them:
 *
 *     source   ... SET k 1   (FENCE)             BALSA DEPARTED target attempt slots
 *     target                           BALSA ARRIVED source attempt slots   SET k 2 ...
 *
 * A consumer that meets ARRIVED waits until it has processed DEPARTED. ARRIVED is the first change of its entry, so the
 * consumer waits between two entries. The copy itself leaves no trace: effects exclude internal commands, and the keys
 * of slots that the group does not own expire and are freed without events.
 */

/** Writes the effects of a replica's entries to its feed. Owned by the group's loop. */
final class FeedRecorder extends EffectOutput implements ApplyListener, ChangeRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(FeedRecorder.class);
    private static final int EXPIRY_SLICE = 1024;

    private final Supplier<ReplicaState> state;
    private final LongSupplier appliedIndex;
    private final BitSet firstSlots;
    private final FeedLog log;
    private final Runnable onChanges;
    private final Effects effects = new Effects(this);
    private final RespWriter arrivals = new RespWriter(256);
    private final RespWriter text = new RespWriter(16 << 10).limit(HeapLimits.REPLY_BYTES);
    private boolean entryEnded;
    /** True if a change of the current entry is lost. */
    private boolean incomplete;

    /** The slot state after the last command. */
    private int slotsVersion;

    private BitSet slots = new BitSet();
    private Map<Integer, Long> owned = Map.of();
    private @Nullable FencedExpirations fenced;
    /** The slots whose expirations the source of the current handover reports. */
    private BitSet arriving = new BitSet();

    /**
     * @param firstSlots the slots with which the group was bootstrapped
     * @param onChanges called when readers may have something to receive
     */
    FeedRecorder(
            Supplier<ReplicaState> state,
            LongSupplier appliedIndex,
            BitSet firstSlots,
            FeedLog log,
            Runnable onChanges) {
        this.state = state;
        this.appliedIndex = appliedIndex;
        this.firstSlots = firstSlots;
        this.log = log;
        this.onChanges = onChanges;
    }

    /** Starts the feed at the current state. Must be called between two entries. */
    void start() {
        clear();
        log.restart(appliedIndex.getAsLong());
        SlotStates now = state.get().slots();
        noteSlots(now);
        SlotStates.Outgoing outgoing = now.outgoing();
        fenced = outgoing == null ? null : FencedExpirations.unknown(outgoing);
        onChanges.run();
    }

    /** Returns the slots that the group holds or has fenced. The caller must not modify the set. */
    BitSet slots() {
        return slots;
    }

    private void noteSlots(SlotStates now) {
        slotsVersion = now.version();
        slots = slotsVersion == 0 ? firstSlots : now.heldOrLeaving();
        owned = now.owned();
    }

    private void clear() {
        arrivals.reset();
        text.reset();
        forgetDatabase();
        incomplete = false;
    }

    @Override
    protected RespWriter next() {
        return text;
    }

    @Override
    protected long length() {
        return text.length();
    }

    @Override
    protected void truncate(long length) {
        text.truncate((int) length);
    }

    @Override
    protected void payload(long bytes) {
        if (bytes > HeapLimits.WORKING_BYTES) {
            throw new IllegalStateException("a value of " + bytes + " bytes is too large for the change feed");
        }
    }

    @Override
    protected void failed(RuntimeException bug) {
        LOG.error("failed to encode a command for the change feed; consumers will get an error", bug);
        incomplete = true;
    }

    @Override
    public void run(Command command, Call call) {
        if (command.writesWithoutKeys()) {
            runKeyless(command, call);
            return;
        }
        effects.run(command, call);
        if (call.state().slots().version() != slotsVersion) {
            onSlotsChanged(call.state());
        }
    }

    private void runKeyless(Command command, Call call) {
        if (slots.isEmpty()) {
            // Such a group has no data to flush, and receives the functions as part of a migration.
            command.body().run(call);
            return;
        }
        if (FeedLog.affectsDatabases(call.args()) && slots.cardinality() < Slots.COUNT) {
            marker(text, FeedLog.SCOPE, Slots.text(slots));
        }
        effects.run(command, call);
    }

    private void onSlotsChanged(ReplicaState now) {
        SlotStates states = now.slots();
        SlotStates.Outgoing outgoing = states.outgoing();
        if (fenced != null && outgoing == null) {
            endFence(fenced, states);
        } else if (fenced == null && outgoing != null) {
            removeExpired(now.keyspace());
            fenced = FencedExpirations.of(outgoing, now.keyspace());
        }
        states.owned().forEach((source, attempt) -> {
            if (attempt > owned.getOrDefault(source, 0L)) {
                arriving = states.held();
                arriving.andNot(slots);
                marker(arrivals, "ARRIVED", FeedKeys.ofGroup(source), attempt.toString(), Slots.text(arriving));
                // The last batch may contain keys that have expired by this group's time.
                removeExpired(now.keyspace());
                arriving = new BitSet();
            }
        });
        noteSlots(states);
    }

    private void endFence(FencedExpirations expirations, SlotStates states) {
        fenced = null;
        SlotStates.Outgoing batch = expirations.batch();
        if (states.holds(batch.slots().nextSetBit(0))) {
            incomplete |= !expirations.reportAll(effects);
            return;
        }
        // Without a handover time, the leader had the feed disabled when it ended the migration.
        incomplete |= states.departureMillis() == 0 || !expirations.reportUntil(states.departureMillis(), effects);
        marker(
                text,
                "DEPARTED",
                FeedKeys.ofGroup(batch.target()),
                Long.toString(batch.attempt()),
                Slots.text(batch.slots()));
    }

    private static void removeExpired(Keyspace keyspace) {
        while (keyspace.nextExpiryMillis() <= keyspace.logMillis()) {
            keyspace.removeDue(EXPIRY_SLICE);
        }
    }

    private static void marker(RespWriter out, String... words) {
        out.array(1L + words.length);
        out.bulk(FeedLog.MARKER);
        for (String word : words) {
            out.bulk(word);
        }
    }

    @Override
    public void removed(int database, byte[] key) {
        if (isReportedNow(database, key, List.of())) {
            effects.removed(database, key);
        }
    }

    @Override
    public void fieldsExpired(int database, byte[] key, List<byte[]> fields) {
        if (isReportedNow(database, key, fields)) {
            effects.fieldsExpired(database, key, fields);
        }
    }

    private boolean isReportedNow(int database, byte[] key, List<byte[]> fields) {
        return (fenced == null || !fenced.tryDefer(database, key, fields))
                && (arriving.isEmpty() || !arriving.get(Slots.slot(key, 0, key.length)));
    }

    @Override
    public void entryEnds(ReplicaState now) {
        effects.deaths(now.keyspace());
        entryEnded = true;
    }

    @Override
    public void applied(long index, boolean exact) {
        if (entryEnded) {
            entryEnded = false;
            publish(appliedIndex.getAsLong());
        }
        log.advance(index);
    }

    private void publish(long index) {
        if (effects.takeTorn() || text.isLost() || incomplete) {
            // A lost change is a gap. Dropping the history makes consumers get an error.
            log.restart(index);
        } else if (arrivals.length() + text.length() > 0) {
            log.append(index, state.get().keyspace().logMillis(), arrivals, text);
        } else {
            return;
        }
        clear();
        onChanges.run();
    }

    @Override
    public void replaced() {
        start();
    }
}
