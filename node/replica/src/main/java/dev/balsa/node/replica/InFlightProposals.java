package dev.balsa.node.replica;

import dev.balsa.raft.Leadership;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/*
 * A deposed leader does not know whether its last entries will be committed, but it can find out as a follower. Either
 * such an entry is delivered, and is recognized by its bytes, or a read barrier of a later term completes without it.
 * In that case the new leader has committed an entry of its own term, and no entry of an earlier term can follow that
 * one.
 */

/** The entries that this replica has proposed and not yet applied. Owned by the group's loop. */
final class InFlightProposals {
    private static final int POLL_MILLIS = 20;

    private final EventLoop loop;
    private final Executor applied;
    private final LongSupplier nanos;
    private final BiConsumer<Entry, RaftFailure> onAbandoned;
    private final BiConsumer<Entry, RaftFailure> onFailed;
    private final ArrayDeque<Entry> inFlight = new ArrayDeque<>();
    /** Entries for which Raft has reported an unknown outcome. */
    private final ArrayDeque<Entry> undecided = new ArrayDeque<>();

    /** A proposed entry and the requests that wait for it. */
    final class Entry implements Proposal {
        final Batch batch;
        final ByteBuffer data;
        /** The log time that the entry carries. */
        final long millis;
        /** Reads that arrived before the proposal. Its commit confirms those that no ReadIndex round has confirmed. */
        List<ReadRound> readsBefore;

        private final RaftGroup log;
        private final long term;
        /** True if the entry may take effect without being delivered to this replica. */
        private boolean abandoned;

        private boolean deposed;
        private boolean asking;
        private long untilNanos;

        private Entry(RaftGroup log, Batch batch, ByteBuffer data, long millis, List<ReadRound> readsBefore) {
            this.log = log;
            this.term = log.leadership().term();
            this.batch = batch;
            this.data = data;
            this.millis = millis;
            this.readsBefore = readsBefore;
        }

        @Override
        public void failed(RaftFailure failure) {
            applied.execute(() -> abandon(this, failure));
        }
    }

    /**
     * @param onAbandoned called when Raft has abandoned an entry, which then confirms no read
     * @param onFailed called when the requests of an entry must be failed
     */
    InFlightProposals(
            GroupContext group, BiConsumer<Entry, RaftFailure> onAbandoned, BiConsumer<Entry, RaftFailure> onFailed) {
        this.loop = group.loop;
        this.applied = group.applied;
        this.nanos = group.runner::nanos;
        this.onAbandoned = onAbandoned;
        this.onFailed = onFailed;
    }

    void propose(RaftGroup log, Batch batch, ByteBuffer data, long millis, List<ReadRound> readsBefore) {
        Entry entry = new Entry(log, batch, data, millis, readsBefore);
        inFlight.add(entry);
        log.propose(data.duplicate(), entry);
    }

    int size() {
        return inFlight.size();
    }

    boolean isEmpty() {
        return inFlight.isEmpty();
    }

    /** Returns whether the requests of all entries have been answered. */
    boolean allAnswered() {
        return inFlight.isEmpty() && undecided.isEmpty();
    }

    /** Returns whether an entry in flight advances the log time to {@code millis}. */
    boolean reaches(long millis) {
        return !inFlight.isEmpty() && inFlight.getLast().millis >= millis;
    }

    boolean anyBatch(Predicate<Batch> test) {
        return inFlight.stream().anyMatch(entry -> test.test(entry.batch));
    }

    /** Removes and returns the local proposal that matches a committed log entry, or returns null if there is none. */
    @Nullable
    Entry take(ByteBuffer data, @Nullable Proposal proposal) {
        if (proposal instanceof Entry entry) {
            inFlight.remove(entry);
            return entry;
        }
        Entry found = take(undecided, data);
        return found == null ? take(inFlight, data) : found;
    }

    private static @Nullable Entry take(ArrayDeque<Entry> from, ByteBuffer data) {
        for (Iterator<Entry> each = from.iterator(); each.hasNext(); ) {
            Entry entry = each.next();
            if (entry.data.equals(data)) {
                each.remove();
                return entry;
            }
        }
        return null;
    }

    /** Called when entries will not be delivered individually: a snapshot replaced them, or the group has closed. */
    void failInFlight() {
        inFlight.forEach(entry -> entry.abandoned = true);
        List.copyOf(undecided).forEach(this::giveUp);
    }

    private void abandon(Entry entry, RaftFailure failure) {
        if (!inFlight.remove(entry)) {
            return;
        }
        boolean mayLearn = failure instanceof RaftFailure.OutcomeUnknown && !entry.abandoned;
        long timeout = mayLearn ? entry.batch.outcomeTimeoutMillis() : 0;
        onAbandoned.accept(entry, failure);
        entry.readsBefore = List.of();
        if (timeout == 0) {
            onFailed.accept(entry, failure);
        } else {
            entry.untilNanos = nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(timeout);
            undecided.add(entry);
            inspect(entry);
        }
    }

    private void inspect(Entry entry) {
        if (!undecided.contains(entry) || nanos.getAsLong() - entry.untilNanos > 0) {
            giveUp(entry);
            return;
        }
        Leadership now = entry.log.leadership();
        entry.deposed |= !now.isLeader();
        if (entry.deposed && now.term() > entry.term && !entry.asking) {
            entry.asking = true;
            entry.log.readIndex(new RaftGroup.ReadDone() {
                @Override
                public void ready(long index) {
                    applied.execute(() -> decide(
                            entry,
                            new RaftFailure.NotLeader(entry.log.leadership().leader())));
                }

                @Override
                public void failed(RaftFailure failure) {
                    applied.execute(() -> entry.asking = false);
                }
            });
        }
        var _ = loop.schedule(() -> inspect(entry), POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void giveUp(Entry entry) {
        decide(entry, new RaftFailure.OutcomeUnknown("the leader stepped down before the outcome was known"));
    }

    private void decide(Entry entry, RaftFailure failure) {
        if (undecided.remove(entry)) {
            onFailed.accept(entry, failure);
        }
    }
}
