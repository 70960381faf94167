package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The leader's own implementation of ReadIndex (Raft thesis, section 6.4). JRaft's costs three thread handoffs and a
 * heartbeat through each replicator. This one queries only as many members as are needed, and each responds from its
 * persisted term on the event loop that reads the request ({@link dev.balsa.raft.jraft.rpc.TermSource} explains why
 * that suffices).
 *
 * <p>The conditions for a valid round, and how they are ensured:
 *
 * <ul>
 *   <li>The leader has committed an entry of its term. Only then is it reported as leader
 *       ({@link JRaftStateMachine#onLeaderStart}).
 *   <li>The leader has not voted in a later term. Its own persisted term is checked when the round starts.
 *   <li>The quorum is one of the current configuration. During a membership change, {@link Membership} makes this class
 *       leave all rounds to JRaft, as does a leader that starts with a joint configuration.
 *   <li>The read runs once all entries committed at the start of its round have been passed to the state machine.
 *   <li>If no quorum can confirm, JRaft's own round decides, so these rounds never cause a refusal.
 * </ul>
 *
 * <p>Thread-safe through volatile fields and concurrent queues.
 */
public final class ReadIndexRounds<R extends ReadIndexRounds.Read> {
    /** After this time and two round trips without a response, the other members are queried too. */
    private static final int TIMEOUT_MILLIS = 3;

    private final Group<R> group;
    private final EventLoop timer;
    private final Queue<Round> out = new ConcurrentLinkedQueue<>();
    /** Confirmed rounds whose read index the state machine has not reached yet. */
    private final Queue<Round> early = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean watching = new AtomicBoolean();
    private volatile @Nullable Voters voters;
    private volatile int preferred;
    private volatile long roundTripNanos;

    /** The other voters in this leader's term, and the request for them. */
    private record Voters(long term, List<Endpoint> others, int needed, Confirmation confirmation) {}

    /** The progress of the group, its transport, and the fallback to JRaft's own ReadIndex. */
    public interface Group<R> {
        long writtenTerm();

        /** Returns the commit index, or 0 if it is unknown. */
        long committedIndex();

        boolean hasHanded(long index);

        Confirmation confirmation(long term);

        void readByJRaft(R read);
    }

    /** The request that asks a member whether it has persisted exactly the leader's term. */
    public interface Confirmation {
        /** {@code answer} gets a Boolean or an error, never on the caller's stack. */
        void send(Endpoint member, InvokeCallback answer) throws RemotingException;
    }

    /** A read barrier. */
    public interface Read {
        /** May be called more than once. */
        void ready(long index);
    }

    public ReadIndexRounds(Group<R> group, EventLoop timer) {
        this.group = group;
        this.timer = timer;
    }

    /**
     * Called when this replica is the leader.
     *
     * @param others the other voters; empty to leave the rounds to JRaft
     */
    public void leads(long term, List<String> others) {
        roundTripNanos = others.isEmpty() ? 0 : roundTripNanos;
        voters = others.isEmpty()
                ? null
                : new Voters(
                        term,
                        others.stream().map(Endpoints::parse).toList(),
                        (others.size() + 1) / 2,
                        group.confirmation(term));
    }

    /** Called before a membership change, and when this replica steps down. */
    public void stop() {
        voters = null;
    }

    /** Returns whether this replica and one other member, which has persisted that term, confirm its leadership. */
    public boolean isQuorum(String member, long term) {
        Voters now = voters;
        if (now == null || now.term != term || now.needed != 1 || group.writtenTerm() != term) {
            return false;
        }
        for (Endpoint other : now.others) {
            if (other.toString().equals(member)) {
                return true;
            }
        }
        return false;
    }

    /** Updates the round-trip time to the nearest quorum. */
    public void measure(ToLongFunction<Endpoint> roundTrips) {
        Voters now = voters;
        if (now != null) {
            roundTripNanos = now.others.stream()
                    .mapToLong(roundTrips)
                    .filter(nanos -> nanos > 0)
                    .sorted()
                    .skip(now.needed - 1L)
                    .findFirst()
                    .orElse(0);
        }
    }

    public long roundTripNanos() {
        return roundTripNanos;
    }

    /** Starts a round for the read; returns false if JRaft must handle it. */
    public boolean start(long term, R read) {
        Voters now = voters;
        if (now == null || now.term != term) {
            return false;
        }
        long index = group.committedIndex();
        // Checked after the read arrived and the index was taken: while this is the persisted term, this replica has
        // not voted in a later one.
        if (index == 0 || group.writtenTerm() != term) {
            return false;
        }
        Round round = new Round(now, read, index);
        out.add(round);
        round.start();
        watch();
        return true;
    }

    private final class Round extends ReadIndexQuorum {
        private final Voters voters;
        private final R read;
        /** The read index: the commit index when the read arrived, which the state machine must reach first. */
        private final long index;

        private final long startNanos = System.nanoTime();

        Round(Voters voters, R read, long index) {
            super(voters.others, preferred, voters.needed);
            this.voters = voters;
            this.read = read;
            this.index = index;
        }

        boolean isLate(long nowNanos) {
            return nowNanos - startNanos > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS) + 2 * roundTripNanos;
        }

        @Override
        void send(Endpoint endpoint, InvokeCallback answer) throws RemotingException {
            voters.confirmation.send(endpoint, answer);
        }

        /** Completes the read if its index is reached, and returns whether it is. Idempotent. */
        boolean readIfHanded() {
            boolean handed = group.hasHanded(index);
            if (handed) {
                read.ready(index);
            }
            return handed;
        }

        @Override
        void confirmed(Endpoint last) {
            // The fastest member is queried first in the next round.
            preferred = voters.others.indexOf(last);
            out.remove(this);
            if (!readIfHanded()) {
                early.add(this);
                // The state machine may have reached the index between the check and the add.
                handed();
            }
        }

        @Override
        void hopeless() {
            out.remove(this);
            group.readByJRaft(read);
        }
    }

    /** Called when the state machine has received more entries. */
    public void handed() {
        if (!early.isEmpty()) {
            early.removeIf(Round::readIfHanded);
        }
    }

    private void watch() {
        if (watching.compareAndSet(false, true)) {
            var _ = timer.schedule(this::tick, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Queries the remaining members for rounds that are overdue. */
    private void tick() {
        watching.set(false);
        long now = System.nanoTime();
        for (Round round : out) {
            if (round.isLate(now)) {
                round.askOthers();
            }
        }
        if (!out.isEmpty()) {
            watch();
        }
    }
}
