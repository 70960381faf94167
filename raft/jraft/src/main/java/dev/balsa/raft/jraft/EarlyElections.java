package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.jraft.patch.ElectionTimeout;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a leader whose process has ended, without waiting for the election timeout.
 *
 * <p>A follower that loses its connection to the leader, and finds the port closed, lets its election timeout expire.
 * The followers then campaign in turn, in the order of their names, which avoids split votes. Safety does not depend on
 * any of this: a follower that is mistaken loses the PreVote, and leases rest on promises, not on timeouts. Thread-safe.
 */
final class EarlyElections {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyElections.class);

    /** A turn is long enough for a PreVote and the sync of a vote. */
    private static final int TURNS_PER_TIMEOUT = 16;

    private static final int TURN_MAX_MILLIS = 100;

    /** A member can lose in the first round because the others have not noticed the crash yet. */
    private static final int ROUNDS = 3;

    private final List<JRaftGroup> groups;
    private final ScheduledExecutorService clock;
    private final Executor workers;
    private final Map<String, Campaign> campaigns = new ConcurrentHashMap<>();

    EarlyElections(List<JRaftGroup> groups, ScheduledExecutorService clock, Executor workers) {
        this.groups = groups;
        this.clock = clock;
        this.workers = workers;
    }

    /** Called when the process at an address has ended. */
    void onEnded(Endpoint address) {
        for (JRaftGroup group : groups) {
            Leadership known = group.leadership();
            Node node = group.node();
            if (node != null
                    && !known.isLeader()
                    && known.leader() != null
                    && Endpoints.parse(known.leader()).equals(address)
                    && !campaigns.containsKey(group.name())) {
                LOG.info("group {}: the leader {} has closed its port", group.name(), address);
                new Campaign(group, node, known).begin();
            }
        }
    }

    /** Called when this member has supported another's PreVote. Campaigning against it would split the vote. */
    void onPreVoteGranted(String group) {
        Campaign campaign = campaigns.get(group);
        if (campaign != null) {
            campaign.yields = true;
        }
    }

    /** The turns of this member after the loss of a leader. The election timer takes over if they do not succeed. */
    private final class Campaign {
        private final JRaftGroup group;
        private final Node node;
        private final Leadership lost;
        private volatile boolean yields;

        Campaign(JRaftGroup group, Node node, Leadership lost) {
            this.group = group;
            this.node = node;
            this.lost = lost;
        }

        void begin() {
            List<String> survivors = group.members().stream()
                    .filter(name -> !group.addressOf(name).equals(lost.leader()))
                    .sorted()
                    .toList();
            int rank = survivors.indexOf(group.self());
            if (rank >= 0) {
                campaigns.put(group.name(), this);
                ElectionTimeout.expire(node);
                schedule(rank, ROUNDS, survivors.size());
            }
        }

        private void schedule(int turnsToWait, int roundsLeft, int turnsPerRound) {
            long turnMillis = Math.min(node.getOptions().getElectionTimeoutMs() / TURNS_PER_TIMEOUT, TURN_MAX_MILLIS);
            Runnable turn = () -> {
                if (tryPreVote() && roundsLeft > 1) {
                    schedule(turnsPerRound, roundsLeft - 1, turnsPerRound);
                } else {
                    campaigns.remove(group.name(), this);
                }
            };
            try {
                var _ = clock.schedule(() -> workers.execute(turn), turnsToWait * turnMillis, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException closed) {
                // This process is stopping too.
            }
        }

        /** Returns false once an election has begun. */
        private boolean tryPreVote() {
            boolean follows = node.getLeaderId() != null; // Waits for a vote that is being written.
            if (yields || !node.equals(group.node()) || group.writtenTerm() != lost.term()) {
                return false;
            }
            if (follows) {
                ElectionTimeout.expire(node); // A last message of the leader may have renewed the timeout.
            }
            ElectionTimeout.check(node);
            return true;
        }
    }
}
