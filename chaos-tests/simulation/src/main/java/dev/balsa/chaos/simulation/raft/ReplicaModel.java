package dev.balsa.chaos.simulation.raft;

import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedLoop;
import dev.balsa.chaos.simulation.runtime.Waits;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.LeasePolicy;
import dev.balsa.raft.LocalReads;
import dev.balsa.raft.MemberFormats;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.StateMachine;
import dev.balsa.raft.jraft.ReadIndexRounds;
import dev.balsa.raft.jraft.lease.LeaseContext;
import dev.balsa.raft.jraft.lease.LeaseMessage;
import dev.balsa.raft.jraft.lease.Leases;
import io.netty.util.concurrent.Future;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One replica as the product sees it. As with JRaft, the state machine learns of entries and leaders in order on an
 * apply thread, so its view of the leadership trails that of the {@link RaftNode}.
 */
final class ReplicaModel implements RaftGroup, LocalReads, LeaseContext, ReadIndexRounds.Group<ReplicaModel.Read> {
    private static final long CALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RaftHostModel host;
    private final RaftConfig config;
    private final RaftStorage log;
    private final StateMachine stateMachine;
    private final SimulatedLoop applyThread;
    private final RaftNode node;
    private final MembershipModel membership;
    private final Leases leases;
    private final ReadIndexRounds<Read> rounds;
    private final Map<Long, Proposal> proposals = new TreeMap<>();
    private final Set<Read> reads = new LinkedHashSet<>();
    private Leadership leadership = new Leadership(0, null, false);
    /** The last entry that the apply thread has passed, and the last of those that has data. */
    private RaftStorage.Snapshot applied;

    private long delivered;
    private boolean alone;
    private boolean saving;
    private boolean closed;

    /** A read barrier in flight. */
    final class Read implements ReadIndexRounds.Read {
        private final ReadDone done;
        private long index = Long.MAX_VALUE;

        Read(ReadDone done) {
            this.done = done;
        }

        @Override
        public void ready(long reached) {
            if (reads.remove(this)) {
                done.ready(reached);
            }
        }

        void fail(RaftFailure failure) {
            if (reads.remove(this)) {
                done.failed(failure);
            }
        }
    }

    ReplicaModel(RaftHostModel host, RaftConfig config, RaftStorage log, StateMachine stateMachine) {
        this.host = host;
        this.config = config;
        this.log = log;
        this.stateMachine = stateMachine;
        this.applied = log.snapshot();
        this.applyThread = new SimulatedLoop(host.process());
        this.node = new RaftNode(this, log, config.elections());
        this.membership = new MembershipModel(this, node, config);
        this.leases = new Leases(this, host.promise(config.group()), config.group(), config.self());
        this.rounds = new ReadIndexRounds<>(this, host.loop());
    }

    void start() {
        load(log.snapshot());
        schedule(
                () -> {
                    membership.seekMembership(host.cluster());
                    node.start();
                },
                0);
    }

    // -- the services of the host -----------------------------------------------------------------------------------

    String self() {
        return config.self();
    }

    Machine machine() {
        return host.process().machine();
    }

    RandomGenerator random() {
        return host.cluster().random();
    }

    long syncNanos() {
        return host.cluster().syncNanos(machine());
    }

    Leases leases() {
        return leases;
    }

    MembershipModel membership() {
        return membership;
    }

    /** Runs a task on the Raft thread, unless the replica has closed by then. */
    @Override
    public void schedule(Runnable task, long delayNanos) {
        host.after(delayNanos, () -> {
            if (!closed) {
                task.run();
            }
        });
    }

    /** Sends a Raft message, which only an admitted replica receives. */
    void send(String member, Consumer<RaftNode> message) {
        host.send(member, name(), peer -> {
            if (peer.log.admitted) {
                message.accept(peer.node);
            }
        });
    }

    /** Sends a request. {@code then} runs once on the Raft thread, with null after a timeout. */
    <T> void call(String member, Function<ReplicaModel, T> request, Consumer<@Nullable T> then) {
        AtomicBoolean answered = new AtomicBoolean();
        Consumer<@Nullable T> once = answer -> {
            if (!closed && !answered.getAndSet(true)) {
                then.accept(answer);
            }
        };
        machine().after(CALL_TIMEOUT_NANOS, () -> {
            if (!answered.get()) {
                host.execute(() -> once.accept(null));
            }
        });
        host.send(member, name(), peer -> {
            T answer = request.apply(peer);
            peer.host.send(self(), name(), caller -> {
                if (caller.equals(this)) {
                    once.accept(answer);
                }
            });
        });
    }

    boolean mayBootstrap(List<String> members) {
        return !log.admitted
                && !host.isBootstrapHeld()
                && Set.copyOf(config.initialPeers()).equals(Set.copyOf(members));
    }

    void bootstrap(List<String> members) {
        log.bootstrap(members);
    }

    boolean admit() {
        log.joinedLater |= !log.admitted;
        log.admitted = true;
        return true;
    }

    int entryFormat() {
        return stateMachine.entryFormat();
    }

    // -- events of the Raft thread ----------------------------------------------------------------------------------

    void onCommitted(long firstIndex, List<RaftStorage.Entry> entries) {
        applyThread.execute(() -> {
            long index = firstIndex;
            for (RaftStorage.Entry entry : entries) {
                host.cluster().applied(name(), index, entry);
                ByteBuffer data = entry.data();
                if (data == null) {
                    alone = entry.members().equals(List.of(self()));
                } else {
                    delivered = index;
                    stateMachine.apply(index, entry.term(), data.duplicate(), proposals.remove(index));
                }
                applied = new RaftStorage.Snapshot(index++, entry.term(), entry.members(), null);
            }
            onHanded();
        });
    }

    private void onHanded() {
        rounds.handed();
        List.copyOf(reads).stream().filter(read -> hasHanded(read.index)).forEach(read -> read.ready(read.index));
        RaftLeader leader = node.leading();
        if (leader != null && proposals.isEmpty() && !leases.holders().isEmpty()) {
            schedule(
                    () -> {
                        if (leader.equals(node.leading())) {
                            leader.announceCommit(leases.holders());
                        }
                    },
                    0);
        }
    }

    void onSnapshotInstalled(RaftStorage.Snapshot snapshot) {
        applyThread.execute(() -> {
            load(snapshot);
            onHanded();
        });
    }

    private void load(RaftStorage.Snapshot snapshot) {
        Path directory = snapshot.directory();
        if (directory != null && !stateMachine.load(directory, snapshot.index(), snapshot.term())) {
            throw new AssertionError(self() + " cannot load the snapshot of " + name() + " at " + snapshot.index());
        }
        applied = snapshot;
        delivered = snapshot.index();
    }

    void onLeading(long term) {
        applyThread.execute(() -> {
            leadership = new Leadership(term, self(), true);
            alone = log.members().equals(List.of(self()));
            onVotersKnown();
            membership.onLeaderKnown(self());
            stateMachine.leaderStart(term);
        });
    }

    void onVotersKnown() {
        Leadership seen = leadership;
        if (seen.isLeader()) {
            RaftLeader leader = node.leading();
            List<String> others = leader != null && leader.isSteady() ? node.others() : List.of();
            rounds.leads(seen.term(), others);
            rounds.measure(_ -> 2 * host.cluster().network().latencyNanos());
            leases.leads(seen.term(), others);
        }
    }

    void onMembersUnsettled(boolean removes) {
        alone &= removes;
        rounds.stop();
    }

    /** Even an entry that is committed has an unknown outcome, if the apply thread has not reached it. */
    void onSteppedDown() {
        List<Proposal> unknown = List.copyOf(proposals.values());
        proposals.clear();
        onTransferring();
        unknown.forEach(proposal -> proposal.failed(new RaftFailure.OutcomeUnknown("Leader stepped down")));
    }

    void onTransferring() {
        applyThread.execute(() -> {
            rounds.stop();
            if (leadership.isLeader()) {
                forgetLeader(leadership.term());
                stateMachine.leaderStop(new RaftFailure.NotLeader(null));
            }
        });
    }

    void onLeaderLost(long term) {
        applyThread.execute(() -> forgetLeader(term));
    }

    private void forgetLeader(long term) {
        leadership = new Leadership(term, null, false);
        leases.follows(null, term);
    }

    void onFollowing(String leader, long term) {
        applyThread.execute(() -> {
            leadership = new Leadership(term, leader, false);
            leases.follows(leader, term);
            membership.onLeaderKnown(leader);
            stateMachine.following(leader, term);
        });
    }

    // -- proposals and reads ----------------------------------------------------------------------------------------

    @Override
    public void propose(ByteBuffer entry, Proposal proposal) {
        Leadership seen = leadership;
        if (closed || !seen.isLeader()) {
            proposal.failed(closed ? new RaftFailure.Closed("closed") : new RaftFailure.NotLeader(seen.leader()));
            return;
        }
        host.execute(() -> {
            RaftLeader leader = node.leading();
            if (leader == null || log.term != seen.term()) {
                proposal.failed(new RaftFailure.NotLeader(leadership.leader()));
            } else if (leader.isTransferring() || host.cluster().refuses(machine())) {
                proposal.failed(
                        leader.isTransferring() || random().nextBoolean()
                                ? new RaftFailure.Busy("busy")
                                : new RaftFailure.Closed("the disk is full"));
            } else {
                proposals.put(log.lastIndex() + 1, proposal);
                leader.append(entry.duplicate(), log.members());
            }
        });
    }

    @Override
    public void readIndex(ReadDone done) {
        Leadership seen = leadership;
        if (closed || host.cluster().refuses(machine())) {
            done.failed(closed ? new RaftFailure.Closed("closed") : new RaftFailure.Busy("busy"));
        } else if (leadsAlone() && node.leading() != null) {
            done.ready(delivered);
        } else {
            Read read = new Read(done);
            reads.add(read);
            machine().after(TimeUnit.MILLISECONDS.toNanos(config.limits().readTimeoutMillis()), () -> {
                if (reads.contains(read)) {
                    host.execute(() -> read.fail(new RaftFailure.Busy("read barrier timeout")));
                }
            });
            if (!seen.isLeader() || !rounds.start(seen.term(), read)) {
                readByJRaft(read);
            }
        }
    }

    @Override
    public void readByJRaft(Read read) {
        Consumer<@Nullable Long> then = index -> {
            if (index == null) {
                read.fail(new RaftFailure.NotLeader(leadership.leader()));
            } else if (hasHanded(index)) {
                read.ready(index);
            } else {
                read.index = index;
            }
        };
        schedule(
                () -> {
                    String leader = node.leader();
                    if (leader == null || leader.equals(self())) {
                        confirm(then);
                    } else {
                        send(
                                leader,
                                peer -> peer.replica().confirm(index -> peer.send(self(), _ -> then.accept(index))));
                    }
                },
                0);
    }

    private void confirm(Consumer<@Nullable Long> then) {
        RaftLeader leader = node.leading();
        if (leader == null) {
            then.accept(null);
        } else {
            leader.confirm(then);
        }
    }

    @Override
    public ReadIndexRounds.Confirmation confirmation(long term) {
        return (member, answer) ->
                call(member.toString(), peer -> peer.isTerm(term), yes -> answer.complete(yes, null));
    }

    @Override
    public long writtenTerm() {
        return log.term;
    }

    @Override
    public long committedIndex() {
        return node.commitIndex();
    }

    @Override
    public long handedIndex() {
        return applied.index();
    }

    @Override
    public boolean hasHanded(long index) {
        return applied.index() >= index;
    }

    @Override
    public boolean leadsAlone() {
        return alone && leadership.isLeader();
    }

    @Override
    public long roundTripNanos() {
        return rounds.roundTripNanos();
    }

    // -- local reads and leases -------------------------------------------------------------------------------------

    @Override
    public LocalReads localReads() {
        return this;
    }

    @Override
    public String member() {
        return self();
    }

    @Override
    public long followedTerm() {
        return !leadership.isLeader() && isTerm(leadership.term()) ? leadership.term() : 0;
    }

    @Override
    public boolean formsQuorumWith(String member, long term) {
        return rounds.isQuorum(member, term);
    }

    @Override
    public LeasePolicy.Mode mode() {
        return policy().mode();
    }

    @Override
    public long leaseTerm(boolean asLeader) {
        return leases.term(asLeader);
    }

    @Override
    public boolean expectsReplicaLease() {
        return leases.expectsReplicaLease();
    }

    @Override
    public CompletableFuture<Void> suspendLeases() {
        long nanos = leases.suspend();
        return nanos == 0
                ? CompletableFuture.completedFuture(null)
                : Waits.completeOnTimeout(new CompletableFuture<Boolean>(), true, nanos, TimeUnit.NANOSECONDS)
                        .thenRun(() -> {});
    }

    @Override
    public void resumeLeases() {
        leases.resume();
    }

    @Override
    public long commitIndex() {
        return hasHanded(node.commitIndex()) ? delivered : node.commitIndex();
    }

    @Override
    public long deliveredIndex() {
        return delivered;
    }

    @Override
    public long lastIndex() {
        return log.lastIndex();
    }

    @Override
    public @Nullable ByteBuffer entry(long index) {
        RaftStorage.Entry entry = log.entry(index);
        return entry == null
                ? null
                : Objects.requireNonNullElse(entry.data(), ByteBuffer.allocate(0))
                        .duplicate();
    }

    @Override
    public LeasePolicy policy() {
        return host.leasePolicy();
    }

    @Override
    public long nanos() {
        return Waits.nanoTime();
    }

    @Override
    public long wallMillis() {
        return Waits.currentTimeMillis();
    }

    @Override
    public void send(String member, LeaseMessage request, Consumer<LeaseMessage> onGranted) {
        byte[] bytes = request.toBytes();
        call(
                member,
                peer -> peer.leases.answer(Objects.requireNonNull(LeaseMessage.of(ByteBuffer.wrap(bytes)))),
                reply -> {
                    if (reply != null && reply.nanos() > 0) {
                        onGranted.accept(reply);
                    }
                });
    }

    @Override
    public boolean isTerm(long term) {
        return !closed && log.admitted && log.term == term;
    }

    @Override
    public boolean hasEntry(long index, long term) {
        return log.termAt(index) == term && !stateMachine.isBehind();
    }

    // -- administration ---------------------------------------------------------------------------------------------

    @Override
    public String name() {
        return config.group();
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public GroupStatus status() {
        RaftLeader leader = node.leading();
        boolean leads = leader != null && leadership.isLeader();
        return new GroupStatus(
                !log.admitted ? "waiting" : leads ? "leader" : leader != null ? "candidate" : "follower",
                leadership.term(),
                leadership.leader(),
                log.baseIndex() + 1,
                log.lastIndex(),
                node.commitIndex(),
                Math.max(delivered, applied.index()),
                log.snapshot().index(),
                0,
                leader != null && leads ? leader.progress() : List.of(),
                null,
                null);
    }

    @Override
    public long lastTerm() {
        return log.termAt(log.lastIndex());
    }

    @Override
    public CompletableFuture<Void> snapshot() {
        if (saving || closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("no snapshot can start now"));
        }
        saving = true;
        CompletableFuture<Void> done = new CompletableFuture<>();
        applyThread.execute(() -> save(done));
        return done.whenComplete((_, _) -> saving = false);
    }

    private void save(CompletableFuture<Void> done) {
        Path directory = host.cluster().newSnapshotDirectory();
        var snapshot = new RaftStorage.Snapshot(applied.index(), applied.term(), applied.members(), directory);
        stateMachine.save(directory, new StateMachine.SnapshotDone() {
            @Override
            public void saved(List<String> fileNames) {
                schedule(
                        () -> {
                            log.compact(snapshot);
                            done.complete(null);
                        },
                        syncNanos());
            }

            @Override
            public void failed(Throwable cause) {
                done.completeExceptionally(cause);
            }
        });
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(String peer) {
        return membership.transferLeadership(peer);
    }

    @Override
    public CompletableFuture<Void> addPeer(String peer) {
        return membership.add(peer);
    }

    @Override
    public CompletableFuture<Void> removePeer(String peer) {
        return membership.remove(peer);
    }

    @Override
    public void setDesiredMembers(Map<String, String> idsByAddress) {
        membership.desired().setDesiredMembers(idsByAddress);
    }

    @Override
    public boolean hasDesiredMembers() {
        return membership.desired().areThere();
    }

    @Override
    public CompletableFuture<Void> changeMembers() {
        return membership.desired().step(membership::add, membership::remove);
    }

    @Override
    public CompletableFuture<MemberFormats> memberFormats() {
        return membership.memberFormats(entryFormat());
    }

    @Override
    public List<String> peers() {
        return log.members();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            host.closed(this);
            CompletableFuture.runAsync(node::loseLeader, host.loop()).join();
            Future<?> _ = Waits.syncUninterruptibly(applyThread.shutdownGracefully());
            List.copyOf(reads).forEach(read -> read.fail(new RaftFailure.Closed("the replica has closed")));
        }
    }
}
