package dev.balsa.node.state;

import dev.balsa.node.engine.SlotFilter;
import dev.balsa.node.engine.rdb.RdbMerge;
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
 * Slots go from group to group, and two logs must agree who has them. The target's log is the only judge:
 *
 *     source   held ─────────────────────── FENCE ─ leaving ───────── GIVEN ─ away          (or KEPT ─ held)
 *     target            TAKE ─ coming ─ PUT ─ PUT ──────── OWN ─ held                       (or REFUSE ─ away)
 *
 * An attempt has a number that only grows. A target remembers, for each source, the highest that it has heard of and
 * what became of it: of OWN and REFUSE the first one in its log counts, and both are answered with which it was. So the
 * source, or whoever leads it by then, may ask again as often as it likes, and nobody needs a clock.
 *
 * `turn` counts how often a slot has moved: of two stories about who has it the one with the higher turn is newer.
 */

/**
 * Which slots a group has: part of its replicated state. Until slots have moved for the first time the {@link #version}
 * is 0, and the group has those that the cluster was bootstrapped with. Owned by the engine thread.
 */
public final class SlotStates implements SlotFilter {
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

    /** What a target says of an attempt. */
    public enum Outcome { OPEN, OWNED, REFUSED }

    /** What has come, or is coming, from a group. */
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
     * Slots that wait for the outcome of an attempt.
     *
     * @param slots not to be changed
     */
    public record Outgoing(long attempt, int target, int epoch, BitSet slots) {}

    /** Hears on the engine thread that this group has come to have slots. */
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

    /** Counts the changes of what the group has; 0: there was none, and nobody has to look. */
    public int version() {
        return version;
    }

    @Override
    public boolean isActive() {
        return version != 0;
    }

    /** Who hears of slots that have come. */
    public void listener(Listener listener) {
        this.listener = listener;
    }

    /** Whether the group runs commands for the slot. */
    public boolean holds(int slot) {
        return version == 0 || held.get(slot);
    }

    /** Whether the group has all slots, as far as is known here: nothing of the kind was ever said at version 0. */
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

    /** Whether commands for the slot wait for the outcome of an attempt. */
    public boolean isLeaving(int slot) {
        return outgoing != null && outgoing.slots.get(slot);
    }

    /** Slots that wait for the outcome of an attempt; null: none do. */
    public @Nullable Outgoing outgoing() {
        return outgoing;
    }

    /** A copy of the slots that the group has. */
    public BitSet held() {
        return (BitSet) held.clone();
    }

    /** How often a slot had moved when it came here. */
    public int epoch(int slot) {
        return epochs.length == 0 ? 0 : epochs[slot];
    }

    /** Slots that are on their way here. */
    public BitSet coming() {
        BitSet all = new BitSet();
        for (Incoming arrival : arrivals.values()) {
            if (arrival.outcome == Outcome.OPEN) {
                all.or(arrival.slots);
            }
        }
        return all;
    }

    /** Whether slots are on their way to this group. */
    public boolean isReceiving() {
        for (Incoming arrival : arrivals.values()) {
            if (arrival.outcome == Outcome.OPEN) {
                return true;
            }
        }
        return false;
    }

    /** Whether slots are on their way, or ordered elsewhere. */
    public boolean isMigrating() {
        return outgoing != null || !requests.isEmpty() || isReceiving();
    }

    /** For who looks whether it goes on: another number after each piece. */
    public long progress() {
        long sum = 0;
        for (Incoming arrival : arrivals.values()) {
            sum += arrival.outcome == Outcome.OPEN ? arrival.attempt + arrival.pieces : 0;
        }
        return sum;
    }

    /** Attempts that are open, by the group that they come from. */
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

    /** Before anything else: the slots that the group has, if none have ever moved. */
    public void begin(BitSet founded) {
        if (version == 0) {
            version = 1;
            held = (BitSet) founded.clone();
            epochs = new int[Slots.COUNT];
        }
    }

    // -- migration requests -------------------------------------------------------------------------------------

    /** Slots that are to go to other groups, by group; not to be changed. */
    public NavigableMap<Integer, BitSet> requests() {
        return requests;
    }

    /** Has those of these slots that the group has sent to another one; false: some are to go elsewhere. */
    public boolean request(int target, BitSet desired) {
        BitSet mine = (BitSet) desired.clone();
        BitSet all = held();
        if (outgoing != null) {
            all.or(outgoing.slots);
        }
        mine.and(all);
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

    /** What has not gone stays. */
    public void cancel() {
        requests.clear();
    }

    /** As {@link #cancel()}, for those of these slots that are ordered to that group. */
    public void cancel(int target, BitSet slots) {
        requests.computeIfPresent(target, (_, ordered) -> {
            ordered.andNot(slots);
            return ordered.isEmpty() ? null : ordered;
        });
    }

    // -- the source ---------------------------------------------------------------------------------------------

    /** Commands for these slots wait from now on; false if the group does not have them all. */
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

    /** The turn that slots have when they have gone. */
    public int nextEpoch(BitSet slots) {
        int epoch = 0;
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            epoch = Math.max(epoch, epoch(slot));
        }
        return epoch + 1;
    }

    /** The target has them; false if nobody waits for that attempt. */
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

    /** The target never will have them: the group serves as before. */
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

    /** An attempt begins, and what an earlier one of the same source has left is void. False: it does not begin. */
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

    /** Whether a piece is the next one of its attempt, and counts it. */
    public boolean tryAccept(int source, long attempt, int piece) {
        Incoming arrival = arrivals.get(source);
        if (arrival == null || !arrival.isOpen(attempt) || piece != arrival.pieces + 1) {
            return false;
        }
        arrival.pieces++;
        return true;
    }

    /** Whether a piece of an open attempt is here. */
    public boolean has(int source, long attempt, int piece) {
        Incoming arrival = arrivals.get(source);
        return arrival != null && arrival.isOpen(attempt) && piece <= arrival.pieces;
    }

    /** The last piece was taken: the group has the slots from now on, if the attempt is open. */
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

    /** The attempt is void for ever, unless the group has its slots: then it keeps them. Says which. */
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

    /** Databases were emptied, or changed places: what is coming would be a part of what was. */
    public void emptied() {
        arrivals.values().forEach(this::refuse);
    }

    /** Whether the group has no slots and never will have any: it is needed no longer. */
    public boolean isEnded() {
        return ended;
    }

    /** No slots come from now on; false: there are some, or may be. */
    public boolean end() {
        if (!held.isEmpty() || isMigrating()) {
            return false;
        }
        ended = true;
        return true;
    }

    // -- keys that are left over: housekeeping of each replica, no part of the state ------------------------------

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

    /** Removes what is left of slots that are coming again. */
    public void sweep(BitSet slots, KeyRemover remover) {
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            if (left.get(slot)) {
                remover.remove(slot, Integer.MAX_VALUE);
                left.clear(slot);
            }
        }
    }

    // -- in a snapshot ------------------------------------------------------------------------------------------

    /** Everything for {@link #restore}; empty if no slot has ever moved. */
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
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot fail", e);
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

    /** @throws IllegalArgumentException if {@link #toBytes} has not made it */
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
        } catch (IOException e) {
            throw new IllegalArgumentException("no slots", e);
        }
    }

    /** Says again which slots the group has: it is in use from now on. */
    public void publish() {
        listener.arrived(this);
    }

    /**
     * Whether states that were seen one after the other, by their groups, are those of one moment as far as slots go:
     * then each key is in one of them.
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

    /** Those that snapshots hold, see {@link #areConsistent}. */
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
