package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.jraft.rpc.RaftRpc;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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
final class ReadIndexRounds {
    /** After this time and two round trips without a response, the other members are queried too. */
    private static final int TIMEOUT_MILLIS = 3;

    private final Group group;
    private final RaftConfig config;
    private final RaftRpc rpc;
    private final EventLoop timer;
    private final Queue<Round> out = new ConcurrentLinkedQueue<>();
    /** Confirmed rounds whose read index the state machine has not reached yet. */
    private final Queue<Round> early = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean watching = new AtomicBoolean();
    private volatile @Nullable Voters voters;
    private volatile int preferred;
    private volatile long roundTripNanos;

    /** The other voters in this leader's term, and the encoded request for them. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Voters(long term, List<Endpoint> others, int needed, byte[] question) {}

    /** The progress of the group, and the fallback to JRaft's own ReadIndex. */
    interface Group extends GroupView {
        long writtenTerm();

        boolean hasHanded(long index);

        void readByJRaft(InFlightRead read);
    }

    ReadIndexRounds(Group group, RaftConfig config, RaftRpc rpc) {
        this.group = group;
        this.config = config;
        this.rpc = rpc;
        this.timer = rpc.timer();
    }

    /**
     * Called when this replica is the leader with these members.
     *
     * @param members null to leave the rounds to JRaft
     */
    void leads(long term, @Nullable List<PeerId> members) {
        if (members == null || !members.contains(group.selfPeer())) {
            voters = null;
            return;
        }
        List<Endpoint> others = members.stream()
                .filter(member -> !member.equals(group.selfPeer()))
                .map(member -> member.getEndpoint().copy())
                .toList();
        voters = new Voters(term, others, members.size() / 2, RaftRpc.question(config.group(), term));
    }

    /** Called before a membership change, and when this replica steps down. */
    void stop() {
        voters = null;
    }

    /** Returns whether this replica and one other member, which has persisted that term, confirm its leadership. */
    boolean isQuorum(String member, long term) {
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
    void measure(RaftRpc heartbeats) {
        Voters now = voters;
        if (now != null) {
            roundTripNanos = now.needed == 0 ? 0 : now.others.stream().mapToLong(heartbeats::roundTripNanos)
                    .filter(nanos -> nanos > 0).sorted().skip(now.needed - 1L).findFirst().orElse(0);
        }
    }

    long roundTripNanos() {
        return roundTripNanos;
    }

    /** Starts a round for the read; returns false if JRaft must handle it. */
    boolean start(Node node, long term, InFlightRead read) {
        Voters now = voters;
        if (now == null || now.term != term || now.needed == 0) {
            return false;
        }
        long index = NodeIndexes.committed(node);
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
        private final InFlightRead read;
        /** The read index: the commit index when the read arrived, which the state machine must reach first. */
        private final long index;

        private final long startNanos = System.nanoTime();

        Round(Voters voters, InFlightRead read, long index) {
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
            rpc.confirm(endpoint, voters.question, answer, config.limits().readTimeoutMillis());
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
    void handed() {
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
