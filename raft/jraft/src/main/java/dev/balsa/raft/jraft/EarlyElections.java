package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.jraft.patch.ElectionTimeout;
import dev.balsa.raft.jraft.rpc.RaftNodeOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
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
 * The followers then campaign. To avoid a split vote, each refuses the PreVote of a rival that it outranks, by a longer
 * log or else by an earlier name. A member that campaigns late loses every tie. Safety does not depend on any of this: a
 * follower that is mistaken loses the PreVote, and leases rest on promises, not on timeouts. Thread-safe.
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

    /** Returns whether this member refuses a PreVote because it is the better candidate. It then campaigns at once. */
    boolean tryOutrank(String group, String rival, LogId rivalLog) {
        Campaign campaign = campaigns.get(group);
        return campaign != null && campaign.tryOutrank(rival, rivalLog);
    }

    /** Called when this member has supported another's PreVote. Campaigning against it would split the vote. */
    void onPreVoteGranted(String group) {
        Campaign campaign = campaigns.get(group);
        if (campaign != null) {
            campaign.yields = true;
        }
    }

    /**
     * The turns of this member after the loss of a leader. The election timer takes over if they do not succeed. This
     * code runs for the first time while writes wait, so the first turn uses no lambda, which takes milliseconds to
     * link.
     */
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
            List<String> survivors = new ArrayList<>();
            for (String name : new TreeSet<>(group.members())) {
                if (!group.addressOf(name).equals(lost.leader())) {
                    survivors.add(name);
                }
            }
            int rank = survivors.indexOf(group.self());
            if (rank >= 0) {
                campaigns.put(group.name(), this);
                ElectionTimeout.expire(node);
                // If a majority can form without the best candidate, its refusal does not suffice: rivals take turns.
                boolean needsAll = survivors.size() <= group.members().size() / 2 + 1;
                new Turn(ROUNDS, survivors.size()).after(needsAll ? 0 : rank);
            }
        }

        boolean tryOutrank(String rival, LogId rivalLog) {
            LogManager log = group.log();
            if (log == null || isOver()) {
                return false;
            }
            int order = log.getLastLogId(false).compareTo(rivalLog);
            boolean winsTie = !group.campaignsLate()
                    && node.getNodeId().getPeerId().toString().compareTo(rival) <= 0;
            if (order < 0 || order == 0 && !winsTie) {
                return false;
            }
            new Turn(0, 0).after(0);
            return true;
        }

        private boolean isOver() {
            return yields || !node.equals(group.node()) || group.writtenTerm() != lost.term();
        }

        /** Returns false once an election has begun. */
        private boolean tryPreVote() {
            boolean follows = node.getLeaderId() != null; // Waits for a vote that is being written.
            if (isOver()) {
                return false;
            }
            if (follows) {
                ElectionTimeout.expire(node); // A last message of the leader may have renewed the timeout.
            }
            ElectionTimeout.check(node);
            return true;
        }

        /** One PreVote. A worker runs it, because it may block. */
        private final class Turn implements Runnable {
            private final int roundsLeft;
            private final int turnsPerRound;

            /** @param roundsLeft including this one; 0 for a turn outside the rounds */
            Turn(int roundsLeft, int turnsPerRound) {
                this.roundsLeft = roundsLeft;
                this.turnsPerRound = turnsPerRound;
            }

            void after(int turns) {
                long millis = Math.min(
                        RaftNodeOptions.timingOf(node).configuredMillis() / TURNS_PER_TIMEOUT, TURN_MAX_MILLIS);
                try {
                    if (turns == 0) {
                        workers.execute(this);
                    } else {
                        var _ = clock.schedule(() -> after(0), turns * millis, TimeUnit.MILLISECONDS);
                    }
                } catch (RejectedExecutionException closed) {
                    // This process is stopping too.
                }
            }

            @Override
            public void run() {
                if (tryPreVote() && roundsLeft > 1) {
                    new Turn(roundsLeft - 1, turnsPerRound).after(turnsPerRound);
                } else if (roundsLeft > 0) {
                    campaigns.remove(group.name(), Campaign.this);
                }
            }
        }
    }
}
