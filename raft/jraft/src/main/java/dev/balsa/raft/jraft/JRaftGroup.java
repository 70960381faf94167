package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.LogManager;
import com.google.protobuf.Message;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.MemberFormats;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.StateMachine;
import dev.balsa.raft.jraft.patch.DirectAppend;
import dev.balsa.raft.jraft.rpc.RaftNodeOptions;
import dev.balsa.raft.jraft.rpc.RaftRpc;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica of one group on JRaft: proposals, read barriers and status. {@link JRaftReplica} opens and closes the
 * JRaft node, and {@link Membership} changes leaders and members. Each part sees the group through a narrow interface.
 *
 * <p>Thread-safe. The JRaft node may be absent at any time, and then the replica reports that it is not the leader.
 */
final class JRaftGroup
        implements RaftGroup,
                JRaftStateMachine.Group,
                JRaftReplica.Group,
                Membership.Group,
                ReadIndexRounds.Group<InFlightRead>,
                DesiredMembers.Group,
                OldCopyCheck.Group,
                CommitGuard.Group,
                DiskSpaceMonitor.Group {
    private static final Logger LOG = LoggerFactory.getLogger(JRaftGroup.class);
    private static final byte[] NO_CONTEXT = new byte[0];
    private static final Leadership NO_LEADER = new Leadership(0, null, false);

    private final HostResources host;
    private final Consumer<JRaftGroup> onClosed;
    private final RaftConfig config;
    private final StateMachine machine;
    private final JRaftStateMachine adapter;
    private final CommitGuard commitGuard;
    private final OldCopyCheck oldCopyCheck;
    private final JRaftReplica replica;
    private final Membership membership;
    private final DesiredMembers desiredMembers;
    private final DiskSpaceMonitor room;
    private final ReadIndexRounds<InFlightRead> readIndexRounds;
    private final JRaftLocalReads localReads;
    private final PeerId self;
    private final MemberNames names;
    private final AtomicInteger proposalsInFlight = new AtomicInteger();
    private final AtomicInteger readsInFlight = new AtomicInteger();
    private final Set<InFlightProposal> proposals = ConcurrentHashMap.newKeySet();
    private final Set<InFlightRead> reads = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean failed = new AtomicBoolean();
    private final RemovalFence removalFence = new RemovalFence();
    private final ApplyWatchdog watchdog;
    private final long stallTicks;
    /** Holds the leader's address, not its name. Modified under the monitor. */
    private volatile Leadership leadership = NO_LEADER;

    private String leaderName = "";
    /** True if this replica is the only voter, so every acknowledged write has been applied here. */
    private volatile boolean alone;

    private volatile @Nullable String closed;
    /** Set while JRaft is being reopened after a file error. */
    private volatile @Nullable String paused;

    /** True if this replica's address is another member's name. It must not respond on that member's behalf. */
    private volatile boolean mistakable;

    private volatile long tick;
    private volatile List<String> lastPeers = List.of();

    /** @param config with the replica's name instead of its address */
    JRaftGroup(
            HostResources host,
            RaftConfig config,
            MemberNames names,
            StateMachine machine,
            Consumer<JRaftGroup> onClosed) {
        this.onClosed = onClosed;
        this.host = host;
        this.config = config;
        this.names = names;
        this.mistakable = !names.self().equals(config.self());
        this.machine = machine;
        this.self = new PeerId(Endpoints.parse(config.self()), 0);
        this.adapter = new JRaftStateMachine(this, machine);
        this.commitGuard = new CommitGuard(this, config.directory(), adapter::lastApplied);
        this.oldCopyCheck = new OldCopyCheck(host, this, config, commitGuard);
        this.replica = new JRaftReplica(host, this, config, adapter, oldCopyCheck);
        this.desiredMembers = new DesiredMembers(this);
        this.membership = new Membership(host, this, config, desiredMembers);
        this.room = new DiskSpaceMonitor(host, this, config);
        this.readIndexRounds = new ReadIndexRounds<>(this, host.port().readRpc().timer());
        this.localReads = new JRaftLocalReads(host, this, adapter, replica::logManager, readIndexRounds);
        this.stallTicks = Math.max(1, config.limits().applyStallMaxMillis() / ApplyWatchdog.TICK_MILLIS);
        this.watchdog = new ApplyWatchdog(stallTicks);
    }

    void start() {
        replica.start();
    }

    @Override
    public String name() {
        return config.group();
    }

    @Override
    public String self() {
        return config.self();
    }

    @Override
    public boolean isBehind() {
        return host.starting().getAsBoolean()
                || machine().isBehind()
                || machine().isRebuilding();
    }

    @Override
    public StateMachine machine() {
        return machine;
    }

    @Override
    public PeerId selfPeer() {
        return self;
    }

    @Override
    public @Nullable Node node() {
        return replica.node();
    }

    // Requests from other replicas

    /**
     * Responds to a new replica. If that replica is already a member, it has lost its data, so the leader removes it
     * and adds it again. The leader also adds a replica that was admitted but not added before a leader change.
     */
    Message answerNew(String address, String id) {
        ReplicaIdentity identity = replica.identity();
        boolean missed = id.endsWith(GroupBootstrap.OUTSIDE)
                ? !members().contains(address)
                : identity != null && !identity.isInitialMember(address, id);
        if (identity != null && identity.member() && missed && leadership.isLeader()) {
            membership.rejoin(address);
        }
        boolean waits =
                identity != null && !identity.member() && !host.mayBootstrap().getAsBoolean();
        return GroupBootstrap.answer(waits ? null : identity, config.initialPeers(), leadership.leader(), address, id);
    }

    @Override
    public void onOutdatedPeer(String peer) {
        if (leadership.isLeader()) {
            membership.readmit(peer, () -> oldCopyCheck.isStillOutdated(peer));
        }
    }

    OldCopyCheck oldCopyCheck() {
        return oldCopyCheck;
    }

    CommitGuard commitGuard() {
        return commitGuard;
    }

    /** Called before a leader adds this replica. Returns the reason for a refusal, or null if it is ready. */
    @Nullable
    String admit(LogId committed) {
        return replica.admit(committed);
    }

    /** See {@link ReplicaIdentity#admission}. */
    LogId admission() {
        ReplicaIdentity identity = replica.identity();
        return identity == null ? new LogId() : identity.admission();
    }

    /** Returns null while the replica is not open. */
    @Override
    public @Nullable LogManager log() {
        return replica.logManager();
    }

    // Proposals

    @Override
    public void propose(ByteBuffer entry, Proposal proposal) {
        Leadership seen = leadership;
        Node node = replica.node();
        String stopped = closed;
        String noRoom = room.refusal();
        if (stopped != null) {
            proposal.failed(new RaftFailure.Closed(stopped));
        } else if (!seen.isLeader() || node == null) {
            // While the only voter's files are failing, there is no other replica to redirect to.
            String reason = paused;
            proposal.failed(
                    reason != null && alone
                            ? new RaftFailure.Closed(reason)
                            : new RaftFailure.NotLeader(seen.leader()));
        } else if (noRoom != null) {
            proposal.failed(
                    room.isTransferringLeadership() ? new RaftFailure.NotLeader(null) : new RaftFailure.Closed(noRoom));
        } else if (proposalsInFlight.incrementAndGet() > config.limits().entriesInFlightMax()) {
            proposalsInFlight.decrementAndGet();
            proposal.failed(new RaftFailure.Busy(config.limits().entriesInFlightMax() + " entries are in flight"));
        } else {
            var inFlight = new InFlightProposal(this, this::ended, proposal, tick, config.times());
            proposals.add(inFlight);
            append(node, entry, inFlight, seen.term());
        }
    }

    /** The reason why this replica does not participate or accepts no entries; null if it is healthy. */
    private @Nullable String problem() {
        String reason = closed;
        if (reason == null) {
            reason = paused;
        }
        if (reason == null) {
            reason = replica.obstacle();
        }
        return reason == null ? room.refusal() : reason;
    }

    private void append(Node node, ByteBuffer entry, InFlightProposal inFlight, long term) {
        try {
            Runnable append =
                    () -> GroupThreads.atOnce(() -> DirectAppend.append((NodeImpl) node, entry, inFlight, term));
            if (alone) {
                replica.write(append);
            } else {
                append.run();
            }
        } catch (RuntimeException | Error e) {
            // JRaft may have lost the entries that it was processing.
            fail(e);
        }
        if (closed != null) {
            // A concurrent close may have swept the proposals before this one was registered.
            inFlight.fail(new RaftFailure.OutcomeUnknown("the replica has closed"));
        }
    }

    private void ended(InFlightProposal inFlight) {
        proposals.remove(inFlight);
        proposalsInFlight.decrementAndGet();
    }

    // Read barriers

    @Override
    public void readIndex(ReadDone done) {
        Leadership seen = leadership;
        Node node = replica.node();
        String stopped = closed;
        if (stopped != null) {
            done.failed(new RaftFailure.Closed(stopped));
        } else if (node == null || seen.leader() == null) {
            done.failed(new RaftFailure.NotLeader(seen.leader()));
        } else if (readsAlone(adapter.appliedIndex()) && node.isLeader(false)) {
            // The only voter remains leader while it runs, so no other replica can have acknowledged a write. Every
            // write that this replica acknowledged was applied first.
            done.ready(adapter.appliedIndex());
        } else if (readsInFlight.incrementAndGet() > config.limits().readsInFlightMax()) {
            readsInFlight.decrementAndGet();
            done.failed(new RaftFailure.Busy(config.limits().readsInFlightMax() + " read barriers are in flight"));
        } else {
            var inFlight = new InFlightRead(this, readIndexCheck(), this::ended, done, tick, config.times());
            reads.add(inFlight);
            if (!seen.isLeader() || !readIndexRounds.start(seen.term(), inFlight)) {
                readByJRaft(node, inFlight);
            }
            if (closed != null) {
                inFlight.fail(new RaftFailure.Closed("the replica has closed"));
            }
        }
    }

    /** Returns the condition under which the result of a JRaft ReadIndex that starts now is valid. */
    BooleanSupplier readIndexCheck() {
        Leadership seen = leadership;
        return () -> removalFence.permitsReadIndex(seen, writtenTerm());
    }

    @Override
    public JRaftLocalReads localReads() {
        return localReads;
    }

    @Override
    public long roundTripNanos() {
        return readIndexRounds.roundTripNanos();
    }

    @Override
    public long committedIndex() {
        Node node = replica.node();
        return node == null ? 0 : NodeIndexes.readIndex(node);
    }

    @Override
    public ReadIndexRounds.Confirmation confirmation(long term) {
        RaftRpc rpc = host.port().readRpc();
        byte[] question = RaftRpc.question(config.group(), term);
        return (member, answer) ->
                rpc.confirm(member, question, answer, config.limits().readTimeoutMillis());
    }

    /** Falls back to JRaft's ReadIndex when one of Balsa's own rounds is inconclusive. */
    @Override
    public void readByJRaft(InFlightRead inFlight) {
        Node node = replica.node();
        if (node == null) {
            inFlight.fail(new RaftFailure.NotLeader(leadership.leader()));
        } else {
            readByJRaft(node, inFlight);
        }
    }

    private static void readByJRaft(Node node, InFlightRead inFlight) {
        try {
            node.readIndex(NO_CONTEXT, inFlight);
        } catch (RuntimeException e) {
            inFlight.fail(new RaftFailure.Closed(e.toString()));
        }
    }

    /** The term that this replica persisted last. It never votes in a term before persisting it. */
    @Override
    public long writtenTerm() {
        return replica.writtenTerm();
    }

    /** Returns whether this replica is open and in exactly that term, for a remote leader's ReadIndex round. */
    boolean isTerm(long term) {
        return replica.node() != null
                && closed == null
                && writtenTerm() == term
                && !mistakable
                && oldCopyCheck.mayConfirm(term);
    }

    @Override
    public long handedIndex() {
        Node node = replica.node();
        return Math.max(adapter.handedIndex(), node == null ? 0 : NodeIndexes.applied(node));
    }

    /** Returns whether every entry up to this index has been passed to the state machine. */
    @Override
    public boolean hasHanded(long index) {
        Node node = replica.node();
        return adapter.handedIndex() >= index || node != null && NodeIndexes.applied(node) >= index;
    }

    /** Called on JRaft's apply thread after more entries were passed to the state machine. */
    @Override
    public void handed() {
        readIndexRounds.handed();
        Leadership seen = leadership;
        // Otherwise a later entry carries the commit index, or its commit is announced.
        if (seen.isLeader() && proposalsInFlight.get() == 0) {
            localReads.announceCommit(seen.term(), adapter.appliedIndex());
        }
    }

    private void ended(InFlightRead inFlight) {
        reads.remove(inFlight);
        readsInFlight.decrementAndGet();
    }

    // JRaft callbacks, on its apply thread

    @Override
    public boolean leadsAlone() {
        return alone && leadership.isLeader();
    }

    @Override
    public boolean readsAlone(long appliedIndex) {
        return leadsAlone() && removalFence.permitsLocalRead(appliedIndex);
    }

    @Override
    public void leads(long term) {
        replica.leads();
        Configuration voters = configuration();
        if (voters == null || !voters.contains(self)) {
            removalFence.onElectedAsNonVoter(term);
        }
        alone = isAlone(voters);
        setLeadership(new Leadership(term, names.self(), true), config.self());
        onVotersKnown(term);
        membership.leaderIs(config.self());
    }

    private void onVotersKnown(long term) {
        List<PeerId> voters = replica.steadyMembers();
        List<String> others = voters == null || !voters.contains(self)
                ? List.of()
                : voters.stream()
                        .filter(voter -> !voter.equals(self))
                        .map(PeerId::toString)
                        .toList();
        readIndexRounds.leads(term, others);
        localReads.leases().leads(term, others);
    }

    @Override
    public void leadsNoLonger() {
        readIndexRounds.stop();
        Leadership before = leadership;
        if (before.isLeader()) {
            onLeaderLost(before.term());
        }
    }

    /** Returns the leader's address. */
    @Override
    public String follows(String leader, long term) {
        String address = names.addressOf(leader);
        setLeadership(new Leadership(term, address, false), leader);
        host.port().rpc().warm(Endpoints.parse(leader)); // EarlyElections watches this connection.
        localReads.leases().follows(leader, term);
        membership.leaderIs(leader);
        return address;
    }

    /** Called from any thread when member addresses may have changed, possibly including the leader's. */
    void membersMoved() {
        String moved;
        long term;
        synchronized (this) {
            Leadership seen = leadership;
            String address = names.addressOf(leaderName);
            if (seen.isLeader() || seen.leader() == null || seen.leader().equals(address)) {
                return;
            }
            moved = address;
            term = seen.term();
            leadership = new Leadership(term, address, false);
        }
        machine.following(moved, term);
    }

    @Override
    public void onLeaderLost(long term) {
        setLeadership(new Leadership(term, null, false), "");
        localReads.leases().follows(null, term);
    }

    private synchronized void setLeadership(Leadership now, String name) {
        leadership = now;
        leaderName = name;
    }

    @Override
    public long firstLogIndex() {
        return replica.firstLogIndex();
    }

    /** JRaft calls this for the joint configuration. */
    @Override
    public void configurationCommitted(Configuration configuration) {
        Node node = replica.node();
        if (node != null && node.isLeader(false)) {
            removalFence.onJointConfigurationCommitted();
        }
        alone = isAlone(configuration);
    }

    /** Called before a member is added. Reads need ReadIndex rounds from here on, even if the change fails. */
    @Override
    public void notAlone() {
        alone = false;
    }

    /** Called before a membership change. JRaft determines the quorum until {@link #onMembershipChangeEnded}. */
    @Override
    public void membersUnsettled() {
        readIndexRounds.stop();
    }

    /** Called when a membership change has completed or failed. */
    @Override
    public void onMembershipChangeEnded() {
        Leadership seen = leadership;
        if (seen.isLeader()) {
            onVotersKnown(seen.term());
        }
    }

    private boolean isAlone(@Nullable Configuration configuration) {
        return configuration != null && configuration.size() == 1 && configuration.contains(self);
    }

    @Override
    public void broken(RaftException error) {
        replica.broken(error);
    }

    /** Fails the replica; only the first call has an effect. */
    @Override
    public void fail(Throwable cause) {
        if (failed.compareAndSet(false, true)) {
            closed = "the replica failed: " + cause.getMessage();
            LOG.error("group {}: the replica failed and cannot continue", name(), cause);
            sweep();
            // Not on JRaft's thread, for which the shutdown of the process waits.
            Thread.ofPlatform().name("raft-" + name() + "-failed").start(() -> machine.failed(cause));
        }
    }

    @Override
    public boolean hasFailed() {
        return failed.get();
    }

    // Called by the host's stall watch; nothing here takes a JRaft lock. A sole voter keeps waiting for its disk

    int stallTicksMax() {
        return Math.max(1, config.limits().applyStallMaxMillis() / StallWatch.LOOK_MILLIS);
    }

    void checkForStall() {
        String stuck = closed == null && !alone ? replica.stuck(stallTicksMax()) : null;
        if (stuck != null) {
            stalled(stuck);
        }
    }

    void stalled(String what) {
        fail(new IllegalStateException(
                what + " for more than " + config.limits().applyStallMaxMillis() + " ms"));
    }

    // Housekeeping, on the host's clock

    void tick() {
        long now = tick + 1;
        tick = now;
        // A follower applies an entry only after its own sync.
        long readMillis = config.limits().readTimeoutMillis() + host.extraWaitMillis();
        long readTicks = Math.max(1, readMillis / ApplyWatchdog.TICK_MILLIS);
        for (InFlightRead read : reads) {
            if (now - read.sinceTick > readTicks) {
                read.fail(new RaftFailure.Busy(RaftFailure.Busy.READ_TIMEOUT + " after " + readMillis + " ms"));
            }
        }
        room.tick(now);
        readIndexRounds.measure(host.port().rpc()::roundTripNanos);
        readIndexRounds.handed();
        Node node = replica.node();
        if (node != null && closed == null) {
            mistakable = !names.self().equals(config.self()) && members().contains(names.self());
            removalFence.tick(
                    () -> leadsAlone() && NodeIndexes.applied(node) >= replica.lastConfigurationIndex(),
                    localReads::commitIndex);
            watch(node, now);
            if (log() != null) {
                commitGuard.tick();
                oldCopyCheck.tick(now);
            }
        }
        replica.tick(now);
    }

    private void watch(Node node, long now) {
        long applied = NodeIndexes.applied(node);
        boolean waiting = false;
        for (InFlightProposal proposal : proposals) {
            waiting |= proposal.sinceTick < now;
            if (now - proposal.sinceTick > stallTicks) {
                // The entry is in the log, but no quorum has written it, as when the followers' disks hang. Its outcome
                // is unknown.
                proposal.fail(new RaftFailure.OutcomeUnknown(
                        "commit timeout after " + config.limits().applyStallMaxMillis() + " ms"));
            }
        }
        // A pending proposal that is not in the log was lost before the append.
        boolean lost = waiting && leadership.isLeader() && NodeIndexes.last(node) <= applied;
        String stall = watchdog.check(now, NodeIndexes.committed(node), applied, adapter.appliedIndex(), lost);
        if (stall != null) {
            fail(new IllegalStateException(stall));
        }
    }

    @Override
    public boolean isDiskFull() {
        return room.full() != null;
    }

    void peerIsFull(String peer, boolean full) {
        room.onPeerStatus(peer, full);
    }

    boolean isClosed() {
        return closed != null;
    }

    /** Fails proposals with {@code reason} until {@link #resume}. */
    @Override
    public void pause(String reason) {
        paused = reason;
    }

    @Override
    public void resume() {
        paused = null;
    }

    /** Fails all pending proposals and reads. The proposals may be in the log. */
    void sweep() {
        for (InFlightProposal proposal : proposals) {
            proposal.fail(new RaftFailure.OutcomeUnknown("the replica has closed"));
        }
        for (InFlightRead read : reads) {
            read.fail(new RaftFailure.Closed("the replica has closed"));
        }
    }

    @Override
    public CompletableFuture<MemberFormats> memberFormats() {
        return FormatProcessor.ask(host.port(), this);
    }

    // Status

    @Override
    public Leadership leadership() {
        return leadership;
    }

    private @Nullable Configuration configuration() {
        return replica.node() instanceof NodeImpl node ? node.getCurrentConf() : null;
    }

    @Override
    public List<String> peers() {
        List<String> known = lastPeers;
        if (known.isEmpty() || !isWritingVote()) {
            known = members().stream().map(names::addressOf).toList();
            lastPeers = known;
        }
        return known;
    }

    /** A status must not wait for the node's lock then: with a slow disk, the caller's event loop would stall. */
    private boolean isWritingVote() {
        Node node = replica.node();
        return node != null
                && replica.logManager() != null
                && RaftNodeOptions.timingOf(node).isWritingVote();
    }

    /** Returns the addresses of past, current and future members. */
    List<String> knownAddresses() {
        return Stream.concat(config.initialPeers().stream(), members().stream().map(names::placeOf))
                .toList();
    }

    @Override
    public String addressOf(String name) {
        return names.addressOf(name);
    }

    @Override
    public boolean hasAcknowledged(String member) {
        return localReads.leases().hasAcknowledged(member, leadership.term());
    }

    @Override
    public String idOf(String name) {
        return host.book().idOf(name);
    }

    @Override
    public @Nullable String memberAt(String address) {
        List<String> members = members();
        String name = names.nameOf(address, members);
        return members.contains(name) ? name : null;
    }

    @Override
    public List<String> members() {
        Configuration configuration = configuration();
        List<String> peers = new ArrayList<>();
        if (configuration != null) {
            for (PeerId peer : configuration.getPeers()) {
                peers.add(peer.getEndpoint().toString());
            }
        }
        return peers;
    }

    @Override
    public GroupStatus status() {
        Leadership seen = leadership;
        Node node = replica.node();
        LogManager log = replica.logManager();
        long last = log == null ? 0 : log.getLastLogIndex();
        return new GroupStatus(
                role(node, seen),
                seen.term(),
                seen.leader(),
                replica.firstLogIndex(),
                last,
                node == null ? 0 : NodeIndexes.committedWithoutLock(node),
                // Entries without data (configurations, and the first one of a term) never reach the adapter.
                Math.max(adapter.appliedIndex(), node == null ? 0 : NodeIndexes.applied(node)),
                adapter.snapshotIndex(),
                replica.logBytes(),
                node != null && seen.isLeader() && !isWritingVote()
                        ? FollowerProgress.of(node, last, names::addressOf)
                        : List.of(),
                problem(),
                replica.download());
    }

    @Override
    public long lastTerm() {
        LogManager log = replica.logManager();
        return log == null ? 0 : log.getLastLogId(false).getTerm();
    }

    private String role(@Nullable Node node, Leadership seen) {
        if (node == null) {
            return closed == null && paused == null ? "waiting" : "error";
        }
        if (oldCopyCheck.isOutdated()) {
            return GroupStatus.OUTDATED;
        }
        State state = node.getNodeState();
        return switch (state) {
            case STATE_LEADER, STATE_TRANSFERRING -> seen.isLeader() ? "leader" : "candidate";
            case STATE_CANDIDATE -> "candidate";
            case STATE_FOLLOWER, STATE_UNINITIALIZED -> "follower";
            case STATE_ERROR, STATE_SHUTTING, STATE_SHUTDOWN, STATE_END -> "error";
        };
    }

    // Snapshots, membership and closing

    @Override
    public CompletableFuture<Void> snapshot() {
        return new SnapshotRequest(replica, adapter, host.workers()).save();
    }

    @Override
    public CompletableFuture<Void> rewriteLog() {
        return new LogRewrite(replica, adapter, host).run();
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(String peer) {
        return membership.transferLeadership(names.nameOf(peer, members()));
    }

    @Override
    public CompletableFuture<Void> addPeer(String peer) {
        return membership.add(names.nameOf(peer, members()));
    }

    @Override
    public CompletableFuture<Void> removePeer(String peer) {
        return membership.remove(names.nameOf(peer, members()));
    }

    @Override
    public void setDesiredMembers(Map<String, String> idsByAddress) {
        desiredMembers.setDesiredMembers(idsByAddress);
    }

    @Override
    public boolean hasDesiredMembers() {
        return desiredMembers.areThere();
    }

    @Override
    public CompletableFuture<Void> changeMembers() {
        return desiredMembers.step(membership::add, membership::remove);
    }

    @Override
    public void close() {
        if (closed == null) {
            closed = "the group is closed";
        }
        replica.close();
        sweep();
        onLeaderLost(leadership.term());
    }

    @Override
    public void onClosed() {
        onClosed.accept(this);
    }
}
