package dev.balsa.node.replica;

import dev.balsa.raft.Leadership;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/*
 * A leader that is deposed does not know whether its last entries will be committed. But it lives on as a follower, and
 * the log tells it: either such an entry comes, known by its bytes, or a read barrier of a later term passes without
 * it. That term's leader has committed an entry of its own, and none of an earlier term can come behind that one.
 */

/** The entries that this replica has proposed and not yet applied. Owned by the group's loop. */
final class InFlightProposals {
    private static final int LOOK_MILLIS = 20;

    private final EventLoop loop;
    private final Executor applied;
    private final LongSupplier nanos;
    private final Owner owner;
    private final ArrayDeque<Entry> inFlight = new ArrayDeque<>();
    /** Those whose outcome the log has called unknown. */
    private final ArrayDeque<Entry> undecided = new ArrayDeque<>();

    /** What the group does for it. */
    interface Owner {
        /** The log has given an entry up: it answers none of these reads. */
        void landed(List<ReadRound> readsBefore, RaftFailure failure);

        /** Its requests are to be told. */
        void failed(Entry flight, RaftFailure failure);
    }

    /** An entry on its way, and who waits for it. */
    final class Entry implements Proposal {
        final Batch batch;
        final ByteBuffer data;
        /** Log time that it brings. */
        final long millis;
        /** Reads that arrived before it was proposed: its commit answers those that no round has answered by then. */
        List<ReadRound> readsBefore;
        private final RaftGroup log;
        private final long term;
        /** Whether it may be applied without being seen here. */
        private boolean outOfSight;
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

        void answerBefore(ReadRound round) {
            readsBefore = new ArrayList<>(readsBefore);
            readsBefore.add(round);
        }

        @Override
        public void failed(RaftFailure failure) {
            applied.execute(() -> land(this, failure));
        }
    }

    /** @param applied runs a task behind all entries that were committed before */
    InFlightProposals(EventLoop loop, Executor applied, LongSupplier nanos, Owner owner) {
        this.loop = loop;
        this.applied = applied;
        this.nanos = nanos;
        this.owner = owner;
    }

    void propose(RaftGroup log, Batch batch, ByteBuffer data, long millis, List<ReadRound> readsBefore) {
        Entry flight = new Entry(log, batch, data, millis, readsBefore);
        inFlight.add(flight);
        log.propose(data.duplicate(), flight);
    }

    int size() {
        return inFlight.size();
    }

    boolean isEmpty() {
        return inFlight.isEmpty();
    }

    @Nullable Entry first() {
        return inFlight.peekFirst();
    }

    /** Takes the flight of a committed entry out; null: nobody here waits for it. */
    @Nullable Entry take(ByteBuffer data, @Nullable Proposal proposal) {
        if (proposal instanceof Entry flight) {
            inFlight.remove(flight);
            return flight;
        }
        Entry found = take(undecided, data);
        return found == null ? take(inFlight, data) : found;
    }

    private static @Nullable Entry take(ArrayDeque<Entry> from, ByteBuffer data) {
        for (Iterator<Entry> each = from.iterator(); each.hasNext(); ) {
            Entry flight = each.next();
            if (flight.data.equals(data)) {
                each.remove();
                return flight;
            }
        }
        return null;
    }

    /** Entries are not seen one by one: a snapshot has taken their place, or the group has ended. */
    void loseSight() {
        inFlight.forEach(flight -> flight.outOfSight = true);
        List.copyOf(undecided).forEach(this::giveUp);
    }

    private void land(Entry flight, RaftFailure failure) {
        if (!inFlight.remove(flight)) {
            return;
        }
        boolean mayLearn = failure instanceof RaftFailure.OutcomeUnknown && !flight.outOfSight;
        long timeout = mayLearn ? flight.batch.outcomeTimeoutMillis() : 0;
        owner.landed(flight.readsBefore, failure);
        flight.readsBefore = List.of();
        if (timeout == 0) {
            owner.failed(flight, failure);
        } else {
            flight.untilNanos = nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(timeout);
            undecided.add(flight);
            inspect(flight);
        }
    }

    private void inspect(Entry flight) {
        if (!undecided.contains(flight) || nanos.getAsLong() - flight.untilNanos > 0) {
            giveUp(flight);
            return;
        }
        Leadership now = flight.log.leadership();
        flight.deposed |= !now.isLeader();
        if (flight.deposed && now.term() > flight.term && !flight.asking) {
            flight.asking = true;
            flight.log.readIndex(new RaftGroup.ReadDone() {
                @Override
                public void ready(long index) {
                    applied.execute(() -> decide(flight, new RaftFailure.NotLeader(flight.log.leadership().leader())));
                }

                @Override
                public void failed(RaftFailure failure) {
                    applied.execute(() -> flight.asking = false);
                }
            });
        }
        var _ = loop.schedule(() -> inspect(flight), LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void giveUp(Entry flight) {
        decide(flight, new RaftFailure.OutcomeUnknown("this node leads no longer, and no other has said"));
    }

    private void decide(Entry flight, RaftFailure failure) {
        if (undecided.remove(flight)) {
            owner.failed(flight, failure);
        }
    }
}
