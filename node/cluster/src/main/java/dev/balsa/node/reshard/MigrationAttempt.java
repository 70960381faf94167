package dev.balsa.node.reshard;

import static dev.balsa.proto.resp.RequestBytes.words;

import dev.balsa.node.controller.ClusterClient;
import dev.balsa.node.reshard.SlotMigration.Next;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.SlotStates.Outcome;
import dev.balsa.node.state.SlotStates.Outgoing;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.SlotMessages;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 *     TAKE   PUT PUT ... PUT    PUT ... PUT             FENCE   OWN
 *            all keys           keys that changed       the rest
 *                               in the meantime
 *            ──────── clients are served ──────────────┤ wait  ├─ by the target
 */

/** One attempt to migrate a batch of slots to another group. Single use, by one thread. */
final class MigrationAttempt {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationAttempt.class);
    /** The timeout for OWN, during which clients wait. After it, the target is asked for the final outcome. */
    private static final int OWN_MILLIS = 1_000;
    /** The maximum amount left to send while clients wait. */
    private static final long LAST_BYTES = 256 << 10;
    /** The number of rounds without progress after which the copy ends. */
    private static final int ROUNDS_IN_VAIN = 32;
    /** The largest remainder that is allowed because rounds have made no progress. */
    private static final long LAST_BYTES_IN_VAIN = 2 << 20;

    private static final long LAST_BYTES_OF_ONE_SLOT = 64L << 20;
    private static final long VIEW_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final SlotSource source;
    private final Next next;
    private final long attempt;
    private final int id;
    private final SlotCopy copy;
    private final PieceQueue pieces;
    private long fencedNanos;
    private Outcome outcome = Outcome.OPEN;

    MigrationAttempt(SlotSource source, Next next, long attempt) {
        this.source = source;
        this.next = next;
        this.attempt = attempt;
        this.id = source.id();
        this.copy = new SlotCopy(source.replica(), next.slots(), source.limits());
        this.pieces = new PieceQueue(source, next.target(), attempt);
    }

    /** The data that the target receives while clients wait. */
    private record Last(long marks, long millis, List<byte[]> commands, List<byte[]> keys) {}

    /**
     * Copies the slots and fences them, which makes their clients wait.
     *
     * @return null if they change faster than they can be sent, so that a smaller batch should be tried
     * @throws IOException if the attempt failed before the fence. In that case, and with null, the slots are unaffected
     */
    @Nullable
    Outgoing take() throws IOException, InterruptedException {
        Outgoing fenced = null;
        try {
            begin();
            copy();
            fenced = catchUp() ? fence() : null;
            return fenced;
        } finally {
            if (fenced == null) {
                forget();
                var _ = source.ask(next.target(), SlotMessages.refuse(id, attempt));
            }
        }
    }

    private <T> T between(Function<ReplicaState, T> look) throws IOException, InterruptedException {
        return source.await(source.between(look));
    }

    private RespReply ask(int group, List<byte[]> words) throws IOException, InterruptedException {
        return source.await(source.ask(group, words));
    }

    private void begin() throws IOException, InterruptedException {
        ClusterMap.Group row = source.map().group(next.target());
        if (row == null || next.target() == id) {
            throw new IOException("there is no other group " + next.target());
        }
        int epoch = between(now -> now.slots().nextEpoch(next.slots()));
        long held = ClusterClient.number(
                ask(next.target(), SlotMessages.take(row.slotSet(), id, attempt, epoch, next.slots())));
        if (held < 0) {
            throw new IOException("group " + next.target() + " does not accept slots now");
        }
        boolean _ = between(_ -> copy.follow(true));
        shareScripts(held == 0);
    }

    /** A group without slots has missed function loads and index definitions, and any group may lack some scripts. */
    private void shareScripts(boolean functions) throws IOException, InterruptedException {
        if (functions) {
            copyFunctions();
        }
        byte[] all = between(now -> now.keyspace().indexDefinitions());
        if (functions && all.length > 0) {
            ask(next.target(), InternalCommand.SET_INDEXES.words((Object) all));
        }
        for (byte[] text : between(now -> now.scripts().texts())) {
            ask(next.target(), InternalCommand.PUT_SCRIPT.words(text));
        }
    }

    /** Repeats the copy if the functions have changed meanwhile, because it may have undone that in the target. */
    private void copyFunctions() throws IOException, InterruptedException {
        byte[] copied = {};
        while (ask(id, words("FUNCTION", "DUMP")) instanceof RespReply.Bulk(byte[] dump)
                && !Arrays.equals(dump, copied)) {
            boolean _ = read(_ -> true);
            ask(next.target(), words("FUNCTION", "RESTORE", dump, "FLUSH"));
            copied = dump;
        }
    }

    private void copy() throws IOException, InterruptedException {
        while (!read(SlotCopy::hasReadAll)) {
            pieces.keys(read(SlotCopy::next));
        }
    }

    /** Sends changes until the remainder is small enough for clients to wait for it. Returns false if that fails. */
    private boolean catchUp() throws IOException, InterruptedException {
        long least = Long.MAX_VALUE;
        long sentAtProgress = Long.MAX_VALUE;
        for (int inVain = 0; inVain < ROUNDS_IN_VAIN; inVain++) {
            copyLarge();
            pieces.commands(read(slots -> slots.large().behind()));
            pieces.keys(read(SlotCopy::changes));
            // If as much as the remainder has been sent without progress, more rounds would only load the target.
            if (isLeft(Math.clamp(pieces.sentBytes() - sentAtProgress, LAST_BYTES, LAST_BYTES_IN_VAIN))) {
                return true;
            }
            long left = read(SlotCopy::changedBytes);
            if (left < least) {
                least = left;
                sentAtProgress = pieces.sentBytes();
                inVain = 0;
            }
        }
        boolean one = next.slots().cardinality() == 1;
        if (isLeft(one ? LAST_BYTES_OF_ONE_SLOT : LAST_BYTES_IN_VAIN)) {
            return true;
        }
        if (one) {
            throw new IOException("slot " + Slots.text(next.slots()) + " changes faster than it can be sent: a higher"
                    + " move-bytes-per-second-max may help");
        }
        return false;
    }

    /** Returns whether at most {@code bytes} remain once the target has received everything sent so far. */
    private boolean isLeft(long bytes) throws IOException, InterruptedException {
        if (read(SlotCopy::changedBytes) > bytes) {
            return false;
        }
        pieces.drain();
        return read(SlotCopy::changedBytes) <= bytes;
    }

    /** Reads on the group's event loop; fails if the attempt can no longer succeed. */
    private <T> T read(Function<SlotCopy, T> what) throws IOException, InterruptedException {
        if (!source.leadership().isLeader()) {
            throw new IOException("this node is no longer the leader");
        }
        source.policy().check();
        return between(now -> {
            BitSet order = now.slots().requests().get(next.target());
            if (copy.isLost() || order == null || !order.intersects(next.slots())) {
                throw new IllegalStateException(
                        copy.isLost()
                                ? "too much data changed or expired during the copy"
                                : "the migration was cancelled");
            }
            return what.apply(copy);
        });
    }

    /** Sends values that are too large for one piece from a point-in-time view; their later changes follow. */
    private void copyLarge() throws IOException, InterruptedException {
        while (read(slots -> slots.large().areWaiting())) {
            // Check that the target accepts such values before reading them.
            pieces.probe();
            List<FrozenValue> values = new ArrayList<>();
            CompletableFuture<Runnable> view =
                    source.freeze(now -> values.addAll(copy.large().freeze(now)));
            try {
                if (source.await(view.handle((_, failure) -> failure == null))) {
                    for (FrozenValue value : values) {
                        value.send(source.limits().pieceBytes(), commands -> {
                            boolean _ = read(_ -> true);
                            pieces.commands(commands);
                        });
                    }
                } else {
                    source.rest(VIEW_AGAIN_NANOS);
                }
            } finally {
                var _ = view.thenAccept(Runnable::run);
            }
        }
    }

    private Outgoing fence() throws IOException, InterruptedException {
        fencedNanos = source.nanos();
        long done = ClusterClient.number(ask(id, SlotMessages.fence(attempt, next.target(), next.slots())));
        Optional<Outgoing> departure =
                between(now -> Optional.ofNullable(now.slots().outgoing()));
        if (done != 1 || departure.isEmpty() || departure.get().attempt() != attempt) {
            throw new IOException("the group no longer owns these slots");
        }
        return departure.get();
    }

    /** Sends the last changes and hands the slots to the target. Returns null if the outcome is unknown. */
    @Nullable
    Outcome transferOwnership() throws InterruptedException {
        try {
            // This replica has applied the fence, and every change before it.
            Last last = between(now -> copy.isLost()
                            ? Optional.<Last>empty()
                            : Optional.of(new Last(
                                    now.marks().nextId(),
                                    now.keyspace().logMillis(),
                                    copy.large().last(now.keyspace()),
                                    copy.last())))
                    .orElse(null);
            if (last == null) {
                return null;
            }
            List<byte[]> own =
                    SlotMessages.own(id, attempt, pieces.last(last.commands), last.marks, last.millis, last.keys);
            outcome = SlotMigration.outcome(source.await(source.ask(next.target(), own), OWN_MILLIS));
            return outcome;
        } catch (IOException e) {
            LOG.warn(
                    "group {}: group {} did not confirm ownership of slots {}, will retry: {}",
                    id,
                    next.target(),
                    Slots.text(next.slots()),
                    e.getMessage());
            return null;
        } finally {
            forget();
        }
    }

    private void forget() {
        var _ = source.between(_ -> copy.follow(false));
    }

    /** Logs the result and returns the time that clients waited, in milliseconds. */
    long report() {
        long millis = Math.ceilDiv(source.nanos() - fencedNanos, 1_000_000);
        LOG.info(
                "group {}: slots {} {} group {}: {} keys, {} bytes; their clients waited for {} ms",
                id,
                Slots.text(next.slots()),
                outcome == Outcome.OWNED ? "are in" : "were sent to",
                next.target(),
                copy.sentKeys(),
                pieces.sentBytes(),
                millis);
        return millis;
    }
}
