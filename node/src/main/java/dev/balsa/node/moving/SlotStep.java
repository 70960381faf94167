package dev.balsa.node.moving;

import static dev.balsa.proxy.backend.RequestBytes.words;

import dev.balsa.node.engine.shared.SlotStates.Departure;
import dev.balsa.node.engine.shared.SlotStates.Outcome;
import dev.balsa.node.moving.SlotSender.Next;
import dev.balsa.node.replication.HostedGroup;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 *     TAKE   PUT PUT ... PUT    PUT ... PUT             FENCE   OWN
 *            all keys           those that have         the rest
 *                               changed meanwhile
 *            ──────── clients are served ──────────────┤ wait  ├─ by the target
 */

/** One attempt to bring some slots to another group. Used by one thread, once. */
final class SlotStep {
    private static final Logger LOG = LoggerFactory.getLogger(SlotStep.class);
    private static final long BYTES_PER_SECOND = 50L << 20;
    /** Clients wait: who has not answered by then is asked whether it ever will. */
    private static final int OWN_MILLIS = 1_000;
    /** So much may be left to be sent while clients wait. */
    private static final int LAST_KEYS_MAX = 512;
    private static final long LAST_BYTES_MAX = 1 << 20;
    /** After so many rounds more may be left, for else it would never end. */
    private static final int ROUNDS = 200;
    private static final long LAST_BYTES_AT_ALL = 64L << 20;

    private final HostedGroup group;
    private final Groups groups;
    private final Next next;
    private final long attempt;
    private final int id;
    private final ChangedKeys changed;
    private @Nullable SlotCopy copy;
    private int pieces;
    private long fencedNanos;
    private Outcome outcome = Outcome.OPEN;

    SlotStep(HostedGroup group, Groups groups, Next next, long attempt) {
        this.group = group;
        this.groups = groups;
        this.next = next;
        this.attempt = attempt;
        this.id = group.spec().id();
        this.changed = new ChangedKeys(next.slots());
    }

    /** What the target gets while clients wait. */
    private record Last(long marks, long millis, List<byte[]> keys) {}

    /**
     * Copies the slots, and has their clients wait.
     *
     * @throws IOException if it ended before: then nothing has happened to them
     */
    Departure take() throws IOException, InterruptedException {
        boolean fenced = false;
        try {
            begin();
            copy();
            Departure departure = fence();
            fenced = true;
            return departure;
        } finally {
            if (!fenced) {
                forget();
                var _ = groups.ask(next.target(), words("BALSA", "SLOTS", "REFUSE", id, attempt));
            }
        }
    }

    private void begin() throws IOException, InterruptedException {
        ClusterMap.Group row = groups.leaders().map().group(next.target());
        if (row == null || next.target() == id) {
            throw new IOException("there is no other group " + next.target());
        }
        int turn = Groups.get(group.between(now -> now.slots().nextTurn(next.slots())));
        long held = Groups.number(groups.ask(next.target(), words("BALSA", "SLOTIN", "TAKE", Slots.text(row.slotSet()),
                id, attempt, turn, Slots.text(next.slots()))));
        if (held < 0) {
            throw new IOException("group " + next.target() + " does not take slots now");
        }
        copy = Groups.get(group.between(now -> {
            group.follower(changed);
            return new SlotCopy(now, next.slots(), changed);
        }));
        shareScripts(held == 0);
    }

    /** A group without slots has missed which functions there are. Of scripts any may be lacking. */
    private void shareScripts(boolean functions) throws IOException, InterruptedException {
        if (functions && Groups.get(groups.ask(id, words("FUNCTION", "DUMP"))) instanceof RespReply.Bulk(byte[] dump)) {
            Groups.get(groups.ask(next.target(), words("FUNCTION", "RESTORE", dump, "FLUSH")));
        }
        for (byte[] text : Groups.get(group.between(now -> now.scripts().texts()))) {
            Groups.get(groups.ask(next.target(), words("BALSA", "KEEP", text)));
        }
    }

    private SlotCopy reading() {
        SlotCopy begun = copy;
        if (begun == null) {
            throw new IllegalStateException("the step has not begun");
        }
        return begun;
    }

    private void copy() throws IOException, InterruptedException {
        long began = System.nanoTime();
        SlotCopy from = reading();
        Optional<List<byte[]>> piece = Groups.get(group.between(_ -> Optional.ofNullable(from.next())));
        while (piece.isPresent()) {
            put(piece.get(), began);
            piece = Groups.get(group.between(_ -> Optional.ofNullable(from.next())));
        }
        for (int round = 0; !isNearlyDone(round); round++) {
            put(Groups.get(group.between(_ -> from.changes())), began);
        }
    }

    private void put(List<byte[]> keys, long began) throws IOException, InterruptedException {
        if (keys.isEmpty()) {
            return;
        }
        List<byte[]> words = words("BALSA", "SLOTIN", "PUT", id, attempt, pieces + 1);
        words.addAll(keys);
        if (Groups.number(groups.ask(next.target(), words)) != 1) {
            throw new IOException("group " + next.target() + " has given the attempt up");
        }
        pieces++;
        long due = (long) ((double) reading().sentBytes() / BYTES_PER_SECOND * TimeUnit.SECONDS.toNanos(1));
        LockSupport.parkNanos(Math.max(0, due - (System.nanoTime() - began)));
    }

    private boolean isNearlyDone(int round) throws IOException, InterruptedException {
        if (!group.raft().leadership().isLeader()) {
            throw new IOException("another node leads");
        }
        return Groups.get(group.between(now -> {
            BitSet order = now.slots().orders().get(next.target());
            if (changed.isLost() || order == null || !order.intersects(next.slots())) {
                throw new IllegalStateException(changed.isLost() ? "everything has changed" : "it was cancelled");
            }
            long bytes = reading().changedBytes();
            return changed.size() <= LAST_KEYS_MAX && bytes <= LAST_BYTES_MAX
                    || round > ROUNDS && bytes <= LAST_BYTES_AT_ALL;
        }));
    }

    private Departure fence() throws IOException, InterruptedException {
        fencedNanos = System.nanoTime();
        long done = Groups.number(groups.ask(
                id, words("BALSA", "SLOTS", "FENCE", attempt, next.target(), Slots.text(next.slots()))));
        Optional<Departure> departure =
                Groups.get(group.between(now -> Optional.ofNullable(now.slots().departure())));
        if (done != 1 || departure.isEmpty() || departure.get().attempt() != attempt) {
            throw new IOException("the group does not hold these slots any more");
        }
        return departure.get();
    }

    /** Sends the last changes: the target has the slots, or (null) nobody knows. */
    @Nullable Outcome handOver() throws InterruptedException {
        try {
            Last last = Groups.get(group.between(now -> {
                // This replica has applied the fence, and every change before it.
                List<byte[]> keys = new ArrayList<>();
                while (changed.size() > 0) {
                    keys.addAll(reading().changes());
                }
                return new Last(now.marks().nextId(), now.logMillis(), keys);
            }));
            boolean lost = Groups.get(group.between(_ -> changed.isLost()));
            if (lost) {
                return null;
            }
            List<byte[]> own = words("BALSA", "SLOTS", "OWN", id, attempt, pieces + 1, last.marks(), last.millis());
            own.addAll(last.keys());
            outcome = Groups.outcome(groups.ask(next.target(), own), OWN_MILLIS);
            return outcome;
        } catch (IOException e) {
            LOG.warn("group {}: group {} does not say whether it has slots {} now, and is asked again: {}", id,
                    next.target(), Slots.text(next.slots()), e.getMessage());
            return null;
        } finally {
            forget();
        }
    }

    private void forget() {
        var _ = group.between(_ -> {
            group.follower(null);
            return true;
        });
    }

    /** Says in the log how it went. */
    void tell() {
        LOG.info("group {}: slots {} {} group {}: {} keys, {} bytes; their clients waited for {} ms", id,
                Slots.text(next.slots()), outcome == Outcome.OWNED ? "are in" : "were sent to", next.target(),
                reading().sentKeys(), reading().sentBytes(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - fencedNanos));
    }
}
