package dev.balsa.node.state;

import dev.balsa.proto.internal.TransactionMessages.Change;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/*
 * Two-phase commit (Gray 1978) with slot locks, and with the decision stored in a replicated log. A command whose keys
 * belong to several groups runs in one of them, the coordinator, on copies of the participants' keys. The coordinator's
 * log alone decides the outcome. The other commands of a MULTI transaction run in their own groups; see Branches. The
 * diagram uses the names on the wire:
 *
 *     participant   free ─ LEND ─ prepared ──────────────── RETURN ─ free     with the new values, or unchanged
 *     coordinator                      SETTLE ─ committed ───────── forgotten
 *                                      (or OUTCOME ─ aborted: a later SETTLE has no effect)
 *
 * A prepare locks whole slots, and commands on their keys wait. Participants are prepared in the order of their ids,
 * and the coordinator has the highest id. A waiting transaction therefore holds locks only in earlier groups, which
 * prevents deadlock.
 *
 * If the frontend fails, a participant asks the coordinator, which returns the commit record or logs an abort
 * (OUTCOME). The abort record is needed while a commit may be in flight. Each commit carries the coordinator's log time
 * from before the first prepare; an old commit is refused, and abort records outlive that limit.
 *
 * A frontend that was only partitioned asks after the groups have recovered. If it received the reply that a committed
 * transaction had aborted, it would run the command again. The reply is therefore kept until the frontend acknowledges
 * it. If such replies were dropped, the coordinator reports the outcome as unknown.
 */

/**
 * The prepared transactions of a group, and the outcomes of those that it coordinated. Replicated state, owned by the
 * engine thread.
 */
public final class TransactionTable {
    /** A commit (SETTLE) of a transaction that began this long ago in log time is rejected. */
    private static final long COMMIT_MAX_MILLIS = 1_800_000;

    private static final long ABORT_RETENTION_MILLIS = 2 * COMMIT_MAX_MILLIS;
    /** Longer replies are not cached for a frontend that has not received them. */
    static final int REPLY_MAX_BYTES = 64 << 10;

    /** A pseudo slot that represents all slots, including those imported later. It is locked with the whole group. */
    public static final int WHOLE = Slots.COUNT;
    /** As the expiry time of a {@link Change}, marks a command on whole databases, whose RESP encoding is the value. */
    public static final long COMMAND = -1;

    private static final int UNACKNOWLEDGED_MAX = 1024;

    private final LinkedHashMap<Long, Prepared> prepared = new LinkedHashMap<>();
    private final LinkedHashMap<Long, Outcome> committed = new LinkedHashMap<>();
    private final LinkedHashMap<Long, Long> voids = new LinkedHashMap<>();
    private final LinkedHashMap<Long, Unacknowledged> unacknowledged = new LinkedHashMap<>();
    private final BitSet slots = new BitSet();
    private final RemoteKeys remoteKeys = new RemoteKeys();
    private boolean seen;
    private boolean passedOver;
    private long changes;

    /** Transactions that began up to this time may have committed although no record remains. */
    private long forgottenMillis = -1;

    private record Prepared(Terms terms, BitSet slots) {}

    private record Unacknowledged(long sinceMillis, Outcome outcome) {}

    /**
     * The coordinator and the timeout of a prepared transaction.
     *
     * @param timeoutMillis after which the participant assumes that the frontend has failed
     */
    public record Terms(int coordinatorGroup, int timeoutMillis) {}

    /**
     * The outcome of a committed transaction.
     *
     * @param participants the groups that hold locks for the transaction
     * @param reply the command's reply in RESP; null if it was too long
     */
    @SuppressWarnings("ArrayRecordComponent") // only passed along, never compared
    public record Outcome(List<Integer> participants, List<Change> changes, byte @Nullable [] reply) {}

    /** Returns a copy of the reply that starts at {@code from}, or null if it is too long to be cached. */
    public static byte @Nullable [] replyToKeep(RespWriter reply, int from) {
        return !reply.isInArray() || reply.length() - from > REPLY_MAX_BYTES
                ? null
                : Arrays.copyOfRange(reply.array(), from, reply.length());
    }

    /** Returns whether there has ever been a transaction, which implies that all members support them. */
    public boolean seen() {
        return seen;
    }

    /** Records that all members support transactions. */
    public void see() {
        seen = true;
    }

    /** Counts the changes of the locks, for the lock wait queue. Not part of the replicated state. */
    public long changes() {
        return changes;
    }

    // -- participant ----------------------------------------------------------------------------------------------

    /** Returns whether no transaction is prepared. */
    public boolean isEmpty() {
        return prepared.isEmpty();
    }

    /** Returns whether a slot is locked, so that no command may access its keys. */
    public boolean isLocked(int slot) {
        return slots.get(slot);
    }

    /** Returns whether any of these slots is locked. */
    public boolean isAnyLocked(BitSet of) {
        return slots.intersects(of);
    }

    /** Returns any locked slot, or -1. */
    public int anyLockedSlot() {
        return slots.nextSetBit(0);
    }

    /** Locks the slots. Returns false if one of them is locked, or the transaction is prepared already. */
    public boolean prepare(long id, Terms terms, BitSet wanted) {
        seen = true;
        if (prepared.containsKey(id) || isAnyLocked(wanted)) {
            return false;
        }
        prepared.put(id, new Prepared(terms, (BitSet) wanted.clone()));
        slots.or(wanted);
        changes++;
        return true;
    }

    /** Releases the locks of a transaction. Returns false if it has none. */
    public boolean release(long id) {
        Prepared transaction = prepared.remove(id);
        if (transaction == null) {
            return false;
        }
        slots.andNot(transaction.slots);
        changes++;
        return true;
    }

    /** Returns the prepared transactions by id. */
    public SortedMap<Long, Terms> preparedTerms() {
        TreeMap<Long, Terms> terms = new TreeMap<>();
        prepared.forEach((id, transaction) -> terms.put(id, transaction.terms));
        return terms;
    }

    /**
     * Records that a blocked client could not be served because it needs a locked slot.
     *
     * @param everywhere whether the waiter is replicated, rather than a read on this replica
     */
    public void passOver(boolean everywhere) {
        passedOver |= everywhere;
    }

    /** Returns whether a replicated waiter was passed over since the last call. */
    public boolean takePassedOver() {
        boolean was = passedOver;
        passedOver = false;
        return was;
    }

    /** The keys of other groups that are present while a command runs. Not part of the replicated state. */
    public RemoteKeys remoteKeys() {
        return remoteKeys;
    }

    // -- coordinator ----------------------------------------------------------------------------------------------

    /**
     * Returns whether a transaction may commit.
     *
     * @param beganMillis the log time of this group before the first prepare
     */
    public boolean mayCommit(long id, long beganMillis, long nowMillis) {
        seen = true;
        return !committed.containsKey(id)
                && !unacknowledged.containsKey(id)
                && !voids.containsKey(id)
                && nowMillis - beganMillis < COMMIT_MAX_MILLIS;
    }

    /** Records the commit of a transaction. */
    public void commit(long id, Outcome outcome) {
        committed.put(id, outcome);
    }

    /**
     * Returns the outcome of a committed transaction. Otherwise records an abort and returns null: the transaction can
     * no longer commit, and has not committed unless {@link #mayHaveForgotten}.
     */
    public @Nullable Outcome outcome(long id, long nowMillis) {
        seen = true;
        Unacknowledged kept = unacknowledged.get(id);
        Outcome outcome = kept == null ? committed.get(id) : kept.outcome;
        if (outcome == null) {
            voids.values().removeIf(since -> nowMillis - since > ABORT_RETENTION_MILLIS);
            voids.putIfAbsent(id, nowMillis);
        }
        return outcome;
    }

    /** Returns whether a transaction that began at that time may have committed although no record remains. */
    public boolean mayHaveForgotten(long beganMillis) {
        return beganMillis <= forgottenMillis;
    }

    /** Drops a transaction whose participants are released and whose frontend has the reply. */
    public void forget(long id) {
        committed.remove(id);
        unacknowledged.remove(id);
    }

    /** Keeps only the reply of a transaction whose participants are released, for a late frontend. */
    public void keepReply(long id, long nowMillis) {
        Outcome outcome = committed.remove(id);
        if (outcome == null) {
            return;
        }
        unacknowledged.put(id, new Unacknowledged(nowMillis, new Outcome(List.of(), List.of(), outcome.reply)));
        while (unacknowledged.size() > UNACKNOWLEDGED_MAX
                || nowMillis - unacknowledged.firstEntry().getValue().sinceMillis > ABORT_RETENTION_MILLIS) {
            forgottenMillis = unacknowledged.pollFirstEntry().getValue().sinceMillis;
        }
    }

    /** Returns the committed transactions whose participants may still hold locks. Not to be modified. */
    public Map<Long, Outcome> committed() {
        return committed;
    }

    // -- snapshots ------------------------------------------------------------------------------------------------

    /** Encodes the table for {@link #restore}; empty if there has never been a transaction. */
    public byte[] toBytes() {
        if (!seen) {
            return new byte[0];
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeBoolean(passedOver);
            out.writeInt(prepared.size());
            for (Map.Entry<Long, Prepared> one : prepared.entrySet()) {
                out.writeLong(one.getKey());
                out.writeInt(one.getValue().terms.coordinatorGroup);
                out.writeInt(one.getValue().terms.timeoutMillis);
                write(one.getValue().slots.toByteArray(), out);
            }
            out.writeInt(voids.size());
            for (Map.Entry<Long, Long> one : voids.entrySet()) {
                out.writeLong(one.getKey());
                out.writeLong(one.getValue());
            }
            out.writeInt(committed.size());
            for (Map.Entry<Long, Outcome> one : committed.entrySet()) {
                out.writeLong(one.getKey());
                write(one.getValue(), out);
            }
            out.writeLong(forgottenMillis);
            out.writeInt(unacknowledged.size());
            for (Map.Entry<Long, Unacknowledged> one : unacknowledged.entrySet()) {
                out.writeLong(one.getKey());
                out.writeLong(one.getValue().sinceMillis);
                write(one.getValue().outcome, out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("in-memory write failed", e);
        }
        return bytes.toByteArray();
    }

    /**
     * Returns the part of {@link #toBytes} that is equal on all replicas. Replies such as that of OBJECT IDLETIME may
     * differ.
     */
    public static byte[] withoutReplies(byte[] saved) {
        TransactionTable transactions = new TransactionTable();
        transactions.restore(saved);
        Outcome none = new Outcome(List.of(), List.of(), null);
        transactions.committed.replaceAll((_, _) -> none);
        transactions.unacknowledged.replaceAll((_, one) -> new Unacknowledged(one.sinceMillis, none));
        return transactions.toBytes();
    }

    private static void write(Outcome outcome, DataOutputStream out) throws IOException {
        out.writeInt(outcome.participants.size());
        for (int participant : outcome.participants) {
            out.writeInt(participant);
        }
        out.writeInt(outcome.changes.size());
        for (Change change : outcome.changes) {
            out.writeInt(change.participant());
            out.writeInt(change.database());
            write(change.key(), out);
            out.writeLong(change.expireAtMillis());
            write(change.value(), out);
        }
        out.writeBoolean(outcome.reply != null);
        if (outcome.reply != null) {
            write(outcome.reply, out);
        }
    }

    private static void write(byte[] text, DataOutputStream out) throws IOException {
        out.writeInt(text.length);
        out.write(text);
    }

    /** Restores the output of {@link #toBytes}. */
    public void restore(byte[] from) {
        seen = true;
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(from))) {
            passedOver = in.readBoolean();
            for (int i = in.readInt(); i > 0; i--) {
                long id = in.readLong();
                Prepared transaction = new Prepared(new Terms(in.readInt(), in.readInt()), BitSet.valueOf(read(in)));
                prepared.put(id, transaction);
                slots.or(transaction.slots);
            }
            for (int i = in.readInt(); i > 0; i--) {
                voids.put(in.readLong(), in.readLong());
            }
            for (int i = in.readInt(); i > 0; i--) {
                committed.put(in.readLong(), readOutcome(in));
            }
            forgottenMillis = in.readLong();
            for (int i = in.readInt(); i > 0; i--) {
                unacknowledged.put(in.readLong(), new Unacknowledged(in.readLong(), readOutcome(in)));
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("malformed transaction table in snapshot", e);
        }
    }

    private static Outcome readOutcome(DataInputStream in) throws IOException {
        List<Integer> participants = new ArrayList<>();
        for (int i = in.readInt(); i > 0; i--) {
            participants.add(in.readInt());
        }
        List<Change> changed = new ArrayList<>();
        for (int i = in.readInt(); i > 0; i--) {
            changed.add(new Change(in.readInt(), in.readInt(), read(in), in.readLong(), read(in)));
        }
        return new Outcome(participants, changed, in.readBoolean() ? read(in) : null);
    }

    private static byte[] read(DataInputStream in) throws IOException {
        byte[] text = new byte[in.readInt()];
        in.readFully(text);
        return text;
    }
}
