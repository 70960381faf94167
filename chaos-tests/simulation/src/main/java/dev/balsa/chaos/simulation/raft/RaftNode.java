package dev.balsa.chaos.simulation.raft;

import dev.balsa.raft.RaftConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Elections, and the follower's side of log replication. Only the Raft thread changes the state. */
final class RaftNode {
    private final ReplicaModel replica;
    private final RaftStorage log;
    private final String self;
    private final RaftConfig.Elections elections;
    private final List<Runnable> awaitingSync = new ArrayList<>();
    private boolean syncing;
    private long commitIndex;
    private @Nullable String leader;
    private @Nullable RaftLeader leading;
    /** The supporters of this replica's current pre-vote or vote. */
    private Set<String> supporters = new HashSet<>();

    private long lastContactNanos;

    /** The AppendEntries request. */
    record Append(
            String leader,
            long term,
            long previousIndex,
            long previousTerm,
            List<RaftStorage.Entry> entries,
            long commitIndex) {}

    /** @param index the durable end of the matching log or, after a rejection, a guess of where the logs match */
    record Ack(long term, boolean matches, long index) {}

    private record Ballot(String candidate, long term, boolean preVote, long lastIndex, long lastTerm) {}

    RaftNode(ReplicaModel replica, RaftStorage log, RaftConfig.Elections elections) {
        this.replica = replica;
        this.log = log;
        this.self = replica.self();
        this.elections = elections;
        this.commitIndex = log.snapshot().index();
        this.lastContactNanos = replica.machine().nanos();
    }

    ReplicaModel replica() {
        return replica;
    }

    RaftStorage log() {
        return log;
    }

    long commitIndex() {
        return commitIndex;
    }

    @Nullable
    String leader() {
        return leader;
    }

    @Nullable
    RaftLeader leading() {
        return leading;
    }

    void send(String member, Consumer<RaftNode> message) {
        replica.send(member, message);
    }

    long timeoutNanos() {
        return TimeUnit.MILLISECONDS.toNanos(elections.timeoutMillis());
    }

    // -- elections --------------------------------------------------------------------------------------------------

    void start() {
        if (log.members().equals(List.of(self))) {
            campaign(false);
        }
        setElectionTimer();
    }

    private void setElectionTimer() {
        long spread = replica.random().nextLong(1 + TimeUnit.MILLISECONDS.toNanos(elections.spreadMillis()));
        replica.schedule(
                () -> {
                    if (!hasLiveLeader()) {
                        loseLeader();
                        campaign(true);
                    }
                    setElectionTimer();
                },
                timeoutNanos() + spread);
    }

    private boolean hasLiveLeader() {
        return leading != null || (leader != null && replica.machine().nanos() - lastContactNanos < timeoutNanos());
    }

    private void campaign(boolean preVote) {
        if (!log.members().contains(self)) {
            return;
        }
        if (!preVote) {
            enterTerm(log.term + 1);
            log.vote = self;
        }
        Set<String> round = new HashSet<>();
        supporters = round;
        Ballot ballot =
                new Ballot(self, log.term + (preVote ? 1 : 0), preVote, log.lastIndex(), log.termAt(log.lastIndex()));
        for (String voter : others()) {
            replica.send(voter, peer -> {
                boolean granted = peer.vote(ballot);
                long term = peer.log.term;
                peer.send(self, candidate -> candidate.count(ballot, round, voter, term, granted));
            });
        }
        count(ballot, round, self, log.term, true);
    }

    private boolean vote(Ballot ballot) {
        long lastTerm = log.termAt(log.lastIndex());
        boolean upToDate =
                ballot.lastTerm != lastTerm ? ballot.lastTerm > lastTerm : ballot.lastIndex >= log.lastIndex();
        if (ballot.preVote) {
            return upToDate && ballot.term >= log.term && !hasLiveLeader();
        }
        enterTerm(ballot.term);
        if (upToDate && ballot.term == log.term && log.vote.isEmpty()) {
            log.vote = ballot.candidate;
        }
        return ballot.term == log.term && log.vote.equals(ballot.candidate);
    }

    @SuppressWarnings("ReferenceEquality") // Each round has its own set.
    private void count(Ballot ballot, Set<String> round, String voter, long voterTerm, boolean granted) {
        enterTerm(voterTerm);
        if (granted && round == supporters && round.add(voter) && isQuorum(round::contains)) {
            supporters = new HashSet<>();
            if (ballot.preVote) {
                campaign(false);
            } else {
                leader = self;
                leading = new RaftLeader(this, replica);
                leading.start();
            }
        }
    }

    /** The TimeoutNow request of a leadership transfer. */
    void takeOver(long term) {
        if (term == log.term && leading == null) {
            campaign(false);
        }
    }

    List<String> others() {
        return log.members().stream().filter(member -> !member.equals(self)).toList();
    }

    boolean isQuorum(Predicate<String> agrees) {
        int count = 0;
        for (String member : log.members()) {
            count += agrees.test(member) ? 1 : 0;
        }
        return count > log.members().size() / 2;
    }

    void enterTerm(long term) {
        if (term > log.term) {
            long before = log.term;
            log.term = term;
            log.vote = "";
            loseLeader(before);
        }
    }

    /** Steps down, or stops following. */
    void loseLeader() {
        loseLeader(log.term);
    }

    private void loseLeader(long term) {
        supporters = new HashSet<>();
        RaftLeader was = leading;
        String followed = leader;
        leading = null;
        leader = null;
        if (was != null) {
            was.stop();
        } else if (followed != null) {
            replica.onLeaderLost(term);
        }
    }

    // -- replication ------------------------------------------------------------------------------------------------

    /** Returns false if the sender's term is over. */
    private boolean follow(String sender, long term) {
        enterTerm(term);
        if (term < log.term) {
            return false;
        }
        lastContactNanos = replica.machine().nanos();
        if (leader == null) {
            supporters = new HashSet<>();
            leader = sender;
            replica.onFollowing(sender, term);
        }
        return true;
    }

    void append(Append request, Consumer<Ack> reply) {
        long previous = request.previousIndex;
        if (!follow(request.leader, request.term)
                || (previous >= log.baseIndex() && log.termAt(previous) != request.previousTerm)) {
            reply.accept(new Ack(log.term, false, Math.min(log.lastIndex(), previous - 1)));
            return;
        }
        boolean takes = !request.entries.isEmpty() && replica.leases().acceptsEntries(request.term);
        long index = previous;
        for (RaftStorage.Entry entry : takes ? request.entries : List.<RaftStorage.Entry>of()) {
            if (++index > log.baseIndex() && log.termAt(index) != entry.term()) {
                log.truncateAfter(index - 1);
                log.append(entry);
            }
        }
        long matching = index;
        commit(Math.min(request.commitIndex, matching));
        Runnable acknowledge = () -> reply.accept(new Ack(log.term, true, Math.min(matching, log.syncedIndex())));
        if (takes) {
            afterSync(acknowledge);
        } else {
            acknowledge.run();
        }
    }

    void install(String sender, long term, RaftStorage.Snapshot snapshot, Consumer<Ack> reply) {
        boolean current = follow(sender, term);
        if (current && snapshot.index() > commitIndex) {
            log.compact(snapshot);
            commitIndex = snapshot.index();
            replica.onSnapshotInstalled(snapshot);
        }
        reply.accept(new Ack(log.term, current, Math.min(snapshot.index(), log.syncedIndex())));
    }

    void commit(long index) {
        if (index > commitIndex) {
            replica.onCommitted(commitIndex + 1, log.between(commitIndex, index));
            commitIndex = index;
        }
    }

    /** Runs a task when the present log is durable. One fsync serves all tasks that have waited for it to start. */
    void afterSync(Runnable task) {
        awaitingSync.add(task);
        if (!syncing) {
            sync();
        }
    }

    private void sync() {
        List<Runnable> served = List.copyOf(awaitingSync);
        awaitingSync.clear();
        syncing = !served.isEmpty();
        if (syncing) {
            log.beginSync();
            replica.schedule(
                    () -> {
                        log.endSync();
                        served.forEach(Runnable::run);
                        sync();
                    },
                    replica.syncNanos());
        }
    }
}
