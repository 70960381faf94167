package dev.balsa.node.state;

import dev.balsa.node.engine.SlotFilter;
import dev.balsa.node.engine.rdb.RdbMerge;
import dev.balsa.node.search.Indexes;
import dev.balsa.proto.slot.Slots;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/*
 * When slots migrate between groups, two logs must agree on their owner. The target's log alone decides:
 *
 *     source   held ─────────────────────── FENCE ─ leaving ───────── GIVEN ─ away          (or KEPT ─ held)
 *     target            TAKE ─ coming ─ PUT ─ PUT ──────── OWN ─ held                       (or REFUSE ─ away)
 *
 * Attempt numbers increase monotonically. For each source, a target records the highest attempt it has seen and its
 * outcome. Whichever of OWN and REFUSE comes first in the target's log decides, and both reply with the decision. The
 * source's current leader can therefore repeat the request any number of times, and the protocol needs no clock.
 *
 * The slot epoch counts a slot's migrations. When two ownership claims conflict, the higher epoch wins.
 */

/**
 * The slots that a group holds, part of its replicated state. Until the first migration the {@link #version} is 0, and
 * the group holds the slots that it was bootstrapped with. Owned by the engine thread.
 */
public final class SlotStates implements SlotFilter, Indexes.Ownership {
    /** The AUX field of a snapshot that holds {@link #toBytes}. */
    public static final String FIELD = "balsa-slots";

    /** Interprets {@link #FIELD} when the snapshots of several groups are merged. */
    public static final RdbMerge.Ownership OWNERSHIP = new RdbMerge.Ownership() {
        @Override
        public String field() {
            return FIELD;
        }

        @Override
        public boolean hasSlots(byte[] field) {
            SlotStates states = new SlotStates();
            states.restore(field);
            return states.version == 0 || !states.held.isEmpty();
        }

        @Override
        public boolean isConsistent(SortedMap<Integer, byte[]> fields) {
            return fit(fields);
        }
    };

    /** The outcome of an attempt, as decided by the target. */
    public enum Outcome {
        OPEN,
        OWNED,
        REFUSED
    }

    /** The state of incoming migrations from one source group. */
    private static final class Incoming {
        private long attempt;
        private long owned;
        private int epoch;
        private int pieces;
        private Outcome outcome = Outcome.REFUSED;
        private BitSet slots = new BitSet();

        private boolean isOpen(long of) {
            return attempt == of && outcome == Outcome.OPEN;
        }
    }

    /**
     * Fenced slots that await the outcome of an attempt.
     *
     * @param slots must not be modified
     */
    public record Outgoing(long attempt, int target, int epoch, BitSet slots) {}

    /** Called on the engine thread when this group has acquired slots. */
    @FunctionalInterface
    public interface Listener {
        void arrived(SlotStates now);
    }

    private final TreeMap<Integer, Incoming> arrivals = new TreeMap<>();
    private final TreeMap<Integer, Long> given = new TreeMap<>();
    private final TreeMap<Integer, BitSet> requests = new TreeMap<>();
    private BitSet held = new BitSet();
    private final BitSet left = new BitSet();
    private int[] epochs = {};
    private int version;
    private BitSet visited = new BitSet();
    private boolean ended;
    private @Nullable Outgoing outgoing;
    private Listener listener = _ -> {};
    /** The handover history, which is recorded from cluster version 3 on. */
    private int handovers;

    private BitSet beforeHandovers = new BitSet();
    private final TreeMap<Integer, Long> arrivalMillis = new TreeMap<>();
    private long departureMillis;
    /** Counts the changes of the group's slots. While it is 0, no ownership checks are needed. */
    @Override
    public int version() {
        return version;
    }

    @Override
    public boolean isActive() {
        return version != 0;
    }

    public void listener(Listener listener) {
        this.listener = listener;
    }

    /** Returns whether the group runs commands for the slot. */
    public boolean holds(int slot) {
        return version == 0 || held.get(slot);
    }

    /** Returns whether the group holds all slots. Always true at version 0, where no ownership is recorded. */
    public boolean holdsAll() {
        return version == 0 || held.cardinality() == Slots.COUNT;
    }

    @Override
    public boolean hides(int slot) {
        return version != 0 && !held.get(slot) && !isLeaving(slot) && !visited.get(slot);
    }

    /** Makes remote keys in these slots visible while one command runs. Not part of the replicated state. */
    public void visited(BitSet slots) {
        visited = slots;
    }

    @Override
    public boolean mayHide() {
        return !left.isEmpty() || isReceiving();
    }

    /** Returns whether commands for the slot must wait for the outcome of an attempt. */
    public boolean isLeaving(int slot) {
        return outgoing != null && outgoing.slots.get(slot);
    }

    /** The fenced slots that await the outcome of an attempt, or null if there are none. */
    public @Nullable Outgoing outgoing() {
        return outgoing;
    }

    /** Returns the first slot that the group does not hold, or {@link Slots#COUNT}. */
    public int firstAbsent() {
        return version == 0 ? Slots.COUNT : held.nextClearBit(0);
    }

    /** Returns a copy of the set of slots that the group holds. */
    @Override
    public BitSet held() {
        return (BitSet) held.clone();
    }

    /** Returns the slots that the group holds or has fenced. */
    @Override
    public BitSet heldOrLeaving() {
        BitSet all = held();
        if (outgoing != null) {
            all.or(outgoing.slots);
        }
        return all;
    }

    /** The epoch with which a slot arrived in this group. */
    public int epoch(int slot) {
        return epochs.length == 0 ? 0 : epochs[slot];
    }

    /** The slots that are being imported. */
    @Override
    public BitSet coming() {
        BitSet all = new BitSet();
        for (Incoming arrival : arrivals.values()) {
            if (arrival.outcome == Outcome.OPEN) {
                all.or(arrival.slots);
            }
        }
        return all;
    }

    /** The slots that are being imported from one group. */
    public BitSet comingFrom(int source) {
        Incoming arrival = arrivals.get(source);
        return arrival != null && arrival.outcome == Outcome.OPEN ? (BitSet) arrival.slots.clone() : new BitSet();
    }

    /** Returns whether slots are being imported. */
    @Override
    public boolean isReceiving() {
        for (Incoming arrival : arrivals.values()) {
            if (arrival.outcome == Outcome.OPEN) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether slots are being imported or exported, or their migration has been requested. */
    public boolean isMigrating() {
        return outgoing != null || !requests.isEmpty() || isReceiving();
    }

    /** A progress indicator for detecting stalls. It changes with each batch. */
    public long progress() {
        long sum = 0;
        for (Incoming arrival : arrivals.values()) {
            sum += arrival.outcome == Outcome.OPEN ? arrival.attempt + arrival.pieces : 0;
        }
        return sum;
    }

    /** The open attempts, by source group. */
    public SortedMap<Integer, Long> open() {
        TreeMap<Integer, Long> open = new TreeMap<>();
        arrivals.forEach((source, arrival) -> {
            if (arrival.outcome == Outcome.OPEN) {
                open.put(source, arrival.attempt);
            }
        });
        return open;
    }

    /** Returns the highest attempt that is fenced now or has given slots away; 0 if there is none. */
    public long lastFenced() {
        long last = outgoing == null ? 0 : outgoing.attempt;
        for (long attempt : given.values()) {
            last = Math.max(last, attempt);
        }
        return last;
    }

    /** Returns, by source group, the last attempt that brought slots here. */
    public SortedMap<Integer, Long> owned() {
        TreeMap<Integer, Long> owned = new TreeMap<>();
        arrivals.forEach((source, arrival) -> owned.put(source, arrival.owned));
        return owned;
    }

    /** Returns, by target group, the last attempt that gave slots away. */
    public SortedMap<Integer, Long> givenAttempts() {
        return new TreeMap<>(given);
    }

    /**
     * Initializes the state with the slots that the group was bootstrapped with, unless a migration has already done
     * so. Must precede all other changes.
     */
    public void begin(BitSet initial) {
        if (version == 0) {
            version = 1;
            held = (BitSet) initial.clone();
            epochs = new int[Slots.COUNT];
        }
    }

    // -- migration requests -------------------------------------------------------------------------------------

    /** The slots whose migration is requested, by target group. Must not be modified. */
    public NavigableMap<Integer, BitSet> requests() {
        return requests;
    }

    /**
     * Requests the migration of those given slots that the group owns. Returns false if some are already requested for
     * another target.
     */
    public boolean request(int target, BitSet desired) {
        BitSet mine = (BitSet) desired.clone();
        mine.and(heldOrLeaving());
        for (Map.Entry<Integer, BitSet> order : requests.entrySet()) {
            if (order.getKey() != target && order.getValue().intersects(mine)) {
                return false;
            }
        }
        if (!mine.isEmpty()) {
            requests.computeIfAbsent(target, _ -> new BitSet()).or(mine);
        }
        return true;
    }

    /** Cancels all requests. Slots that have not migrated stay in this group. */
    public void cancel() {
        requests.clear();
    }

    /** Like {@link #cancel()}, but only for the given slots and target. */
    public void cancel(int target, BitSet slots) {
        requests.computeIfPresent(target, (_, ordered) -> {
            ordered.andNot(slots);
            return ordered.isEmpty() ? null : ordered;
        });
    }

    // -- the source ---------------------------------------------------------------------------------------------

    /** Fences slots, so that their commands wait. Returns false if the group does not hold them all. */
    public boolean fence(long attempt, int target, BitSet slots) {
        BitSet lacking = (BitSet) slots.clone();
        lacking.andNot(held);
        if (outgoing != null || version == 0 || !lacking.isEmpty()) {
            return outgoing != null && outgoing.attempt == attempt;
        }
        outgoing = new Outgoing(attempt, target, nextEpoch(slots), (BitSet) slots.clone());
        held.andNot(slots);
        version++;
        return true;
    }

    /** Returns the epoch that the slots will have after their migration. */
    public int nextEpoch(BitSet slots) {
        int epoch = 0;
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            epoch = Math.max(epoch, epoch(slot));
        }
        return epoch + 1;
    }

    /** Records that the target owns the fenced slots. Returns false if that attempt is not the fenced one. */
    public boolean given(long attempt) {
        Outgoing gone = outgoing;
        if (gone == null || gone.attempt != attempt) {
            return false;
        }
        outgoing = null;
        version++;
        left.or(gone.slots);
        given.put(gone.target, attempt);
        for (BitSet order : requests.values()) {
            order.andNot(gone.slots);
        }
        requests.values().removeIf(BitSet::isEmpty);
        return true;
    }

    /** Records that the target has refused the fenced slots, so the group serves them again. */
    public boolean kept(long attempt) {
        Outgoing stays = outgoing;
        if (stays == null || stays.attempt != attempt) {
            return false;
        }
        outgoing = null;
        version++;
        held.or(stays.slots);
        return true;
    }

    // -- the target ---------------------------------------------------------------------------------------------

    /** Starts an attempt and aborts any earlier open attempt of the same source. Returns false if it is rejected. */
    public boolean take(int source, long attempt, int epoch, BitSet slots) {
        Incoming arrival = arrivals.computeIfAbsent(source, _ -> new Incoming());
        if (attempt <= arrival.attempt) {
            return arrival.isOpen(attempt);
        }
        BitSet others = coming();
        if (arrival.outcome == Outcome.OPEN) {
            others.andNot(arrival.slots);
        }
        if (outgoing != null) {
            others.or(outgoing.slots);
        }
        if (ended || slots.intersects(held) || slots.intersects(others)) {
            return false;
        }
        refuse(arrival);
        arrival.attempt = attempt;
        arrival.epoch = epoch;
        arrival.pieces = 0;
        arrival.outcome = Outcome.OPEN;
        arrival.slots = (BitSet) slots.clone();
        return true;
    }

    /** Counts a batch and returns true if it is the next one of its attempt. */
    public boolean tryAccept(int source, long attempt, int piece) {
        Incoming arrival = arrivals.get(source);
        if (arrival == null || !arrival.isOpen(attempt) || piece != arrival.pieces + 1) {
            return false;
        }
        arrival.pieces++;
        return true;
    }

    /** Returns whether a batch of an open attempt has been received. */
    public boolean has(int source, long attempt, int piece) {
        Incoming arrival = arrivals.get(source);
        return arrival != null && arrival.isOpen(attempt) && piece <= arrival.pieces;
    }

    /** Takes ownership of the slots after the last batch, provided that the attempt is open. */
    public Outcome own(int source, long attempt) {
        Incoming arrival = arrivals.get(source);
        if (arrival == null || !arrival.isOpen(attempt)) {
            return refuse(source, attempt);
        }
        arrival.outcome = Outcome.OWNED;
        arrival.owned = attempt;
        held.or(arrival.slots);
        for (int slot = arrival.slots.nextSetBit(0); slot >= 0; slot = arrival.slots.nextSetBit(slot + 1)) {
            epochs[slot] = arrival.epoch;
        }
        version++;
        listener.arrived(this);
        return Outcome.OWNED;
    }

    /** Aborts an attempt permanently, unless the group already owns its slots. Returns the outcome. */
    public Outcome refuse(int source, long attempt) {
        Incoming arrival = arrivals.computeIfAbsent(source, _ -> new Incoming());
        if (arrival.owned == attempt) {
            return Outcome.OWNED;
        }
        if (attempt >= arrival.attempt) {
            refuse(arrival);
            arrival.attempt = attempt;
            arrival.outcome = Outcome.REFUSED;
        }
        return Outcome.REFUSED;
    }

    private void refuse(Incoming arrival) {
        if (arrival.outcome == Outcome.OPEN) {
            left.or(arrival.slots);
            arrival.outcome = Outcome.REFUSED;
        }
    }

    /** Aborts all open imports after a flush or swap of databases, because their data would be incomplete. */
    public void emptied() {
        arrivals.values().forEach(this::refuse);
    }

    /** Returns whether the group is retired: it has no slots and accepts none. */
    public boolean isEnded() {
        return ended;
    }

    /** Retires the group, so that it accepts no slots. Returns false if it holds slots or is migrating. */
    public boolean end() {
        if (!held.isEmpty() || isMigrating()) {
            return false;
        }
        ended = true;
        return true;
    }

    // -- the handover history, for the change feed ----------------------------------------------------------------

    /** Counts the batches of slots that have arrived or departed at cluster version 3 or later. */
    public int handovers() {
        return handovers;
    }

    /** Returns the slots that the group had before the first of its {@link #handovers}; empty if there was none. */
    public BitSet beforeHandovers() {
        return (BitSet) beforeHandovers.clone();
    }

    /**
     * Records that slots have arrived from a source.
     *
     * @param before the slots of the group until now
     * @param millis the handover time: the keys that expire up to this time were not imported
     */
    public void recordArrival(BitSet before, int source, long millis) {
        recordHandover(before);
        arrivalMillis.put(source, millis);
    }

    /** Records that slots have departed. The time is that of {@link #recordArrival}, or 0 if it is unknown. */
    public void recordDeparture(BitSet before, long millis) {
        recordHandover(before);
        departureMillis = millis;
    }

    private void recordHandover(BitSet before) {
        if (handovers++ == 0) {
            beforeHandovers = before;
        }
    }

    /** Returns the handover time of the last arrival from a source, or 0. */
    public long arrivalMillis(int source) {
        return arrivalMillis.getOrDefault(source, 0L);
    }

    /** Returns the handover time of the departure that the current command has recorded. Not part of snapshots. */
    public long departureMillis() {
        return departureMillis;
    }

    // -- leftover keys: local cleanup on each replica, not part of the replicated state ---------------------------

    @Override
    public BitSet left() {
        return left;
    }

    @Override
    public int sweep(int limit, KeyRemover remover) {
        int removed = 0;
        for (int slot = left.nextSetBit(0); slot >= 0 && removed < limit; slot = left.nextSetBit(slot + 1)) {
            removed += remover.remove(slot, limit - removed);
            left.set(slot, removed == limit);
        }
        return removed;
    }

    /** Removes the leftover keys of slots that are being imported again. */
    public void sweep(BitSet slots, KeyRemover remover) {
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            if (left.get(slot)) {
                remover.remove(slot, Integer.MAX_VALUE);
                left.clear(slot);
            }
        }
    }

    // -- snapshots ----------------------------------------------------------------------------------------------

    /** Encodes the state for {@link #restore}; empty if no slot has ever migrated. */
    public byte[] toBytes() {
        if (version == 0) {
            return new byte[0];
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(version);
            write(held, out);
            for (int slot = 0; slot < Slots.COUNT; ) {
                int end = slot;
                while (end < Slots.COUNT && epochs[end] == epochs[slot]) {
                    end++;
                }
                out.writeInt(end);
                out.writeInt(epochs[slot]);
                slot = end;
            }
            out.writeBoolean(outgoing != null);
            if (outgoing != null) {
                out.writeLong(outgoing.attempt);
                out.writeInt(outgoing.target);
                out.writeInt(outgoing.epoch);
                write(outgoing.slots, out);
            }
            out.writeInt(arrivals.size());
            for (Map.Entry<Integer, Incoming> entry : arrivals.entrySet()) {
                Incoming arrival = entry.getValue();
                out.writeInt(entry.getKey());
                out.writeLong(arrival.attempt);
                out.writeLong(arrival.owned);
                out.writeInt(arrival.epoch);
                out.writeInt(arrival.pieces);
                out.writeInt(arrival.outcome.ordinal());
                write(arrival.slots, out);
            }
            out.writeInt(given.size());
            for (Map.Entry<Integer, Long> entry : given.entrySet()) {
                out.writeInt(entry.getKey());
                out.writeLong(entry.getValue());
            }
            out.writeInt(requests.size());
            for (Map.Entry<Integer, BitSet> entry : requests.entrySet()) {
                out.writeInt(entry.getKey());
                write(entry.getValue(), out);
            }
            out.writeBoolean(ended);
            if (handovers > 0) {
                out.writeInt(handovers);
                write(beforeHandovers, out);
                out.writeInt(arrivalMillis.size());
                for (Map.Entry<Integer, Long> entry : arrivalMillis.entrySet()) {
                    out.writeInt(entry.getKey());
                    out.writeLong(entry.getValue());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("in-memory write failed", e);
        }
        return bytes.toByteArray();
    }

    private static void write(BitSet slots, DataOutputStream out) throws IOException {
        byte[] bits = slots.toByteArray();
        out.writeInt(bits.length);
        out.write(bits);
    }

    private static BitSet read(DataInputStream in) throws IOException {
        return BitSet.valueOf(in.readNBytes(in.readInt()));
    }

    /** @throws IllegalArgumentException if the bytes were not produced by {@link #toBytes} */
    public void restore(byte[] all) {
        if (all.length == 0) {
            return;
        }
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(all))) {
            begin(new BitSet());
            version = in.readInt();
            held = read(in);
            for (int slot = 0; slot < Slots.COUNT; ) {
                int end = in.readInt();
                Arrays.fill(epochs, slot, end, in.readInt());
                slot = end;
            }
            outgoing = in.readBoolean() ? new Outgoing(in.readLong(), in.readInt(), in.readInt(), read(in)) : null;
            for (int i = in.readInt(); i > 0; i--) {
                Incoming arrival = new Incoming();
                arrivals.put(in.readInt(), arrival);
                arrival.attempt = in.readLong();
                arrival.owned = in.readLong();
                arrival.epoch = in.readInt();
                arrival.pieces = in.readInt();
                arrival.outcome = Outcome.values()[in.readInt()];
                arrival.slots = read(in);
            }
            for (int i = in.readInt(); i > 0; i--) {
                given.put(in.readInt(), in.readLong());
            }
            for (int i = in.readInt(); i > 0; i--) {
                requests.put(in.readInt(), read(in));
            }
            ended = in.available() > 0 && in.readBoolean();
            if (in.available() > 0) {
                handovers = in.readInt();
                beforeHandovers = read(in);
                for (int i = in.readInt(); i > 0; i--) {
                    arrivalMillis.put(in.readInt(), in.readLong());
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("malformed slot states in snapshot", e);
        }
    }

    /** Reports the group's slots to the listener again. Called when this state is put into use. */
    public void publish() {
        listener.arrived(this);
    }

    /**
     * Returns whether states captured at different times, keyed by group, form a consistent cut of slot ownership. Each
     * key is then in exactly one of them.
     */
    public static boolean areConsistent(Map<Integer, SlotStates> groups) {
        for (Map.Entry<Integer, SlotStates> of : groups.entrySet()) {
            SlotStates target = of.getValue();
            if (target.outgoing != null || target.isReceiving()) {
                return false;
            }
            for (Map.Entry<Integer, SlotStates> other : groups.entrySet()) {
                Incoming arrival = target.arrivals.get(other.getKey());
                long owned = arrival == null ? 0 : arrival.owned;
                if (owned != other.getValue().given.getOrDefault(of.getKey(), 0L)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Like {@link #areConsistent}, for the encoded states in snapshots. */
    public static boolean fit(SortedMap<Integer, byte[]> snapshots) {
        TreeMap<Integer, SlotStates> groups = new TreeMap<>();
        snapshots.forEach((group, bytes) -> {
            SlotStates states = new SlotStates();
            states.restore(bytes);
            groups.put(group, states);
        });
        return areConsistent(groups);
    }
}
