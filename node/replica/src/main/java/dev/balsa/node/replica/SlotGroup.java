package dev.balsa.node.replica;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.ReadQuorum;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The request path of a replica. One event loop owns the state and, by default, the clients' sockets:
 *
 * <pre>
 *   submit ─► Admission ─► ProposalQueue ─► log ─► ApplyQueue ─► EntryRunner ─► EntryApplier ─► replies
 *                      └─► ReadPath ─► ReadRounds (ReadIndex) ─► EntryRunner ─────────────────► replies
 * </pre>
 */
public final class SlotGroup implements Backend {
    private final String name;
    private final GroupContext group;
    private final EntryRunner runner;
    private final FeatureGate features;
    private final ProposalQueue proposals;
    private final WaitingClients blocked;
    private final Eviction eviction;
    private final Housekeeping housekeeping;
    private final Admission admission;
    private final @Nullable GroupTier tier;
    private final ReplicaQuorum quorum = new ReplicaQuorum();
    private final SharedSettings.PendingSettings settings;

    /** @param seed the start of this process's sequence of entry seeds */
    public SlotGroup(
            String name,
            SlotGroupConfig config,
            EventLoop loop,
            GroupEnvironment environment,
            EntryRunner runner,
            long seed) {
        this.name = name;
        this.runner = runner;
        group = new GroupContext(name, config, loop, environment, runner, seed);
        features = new FeatureGate(runner, group.applied, environment);
        settings = new SharedSettings.PendingSettings(group);
        proposals = new ProposalQueue(group, features);
        blocked = new WaitingClients(group, proposals);
        eviction = new Eviction(group, proposals);
        housekeeping = new Housekeeping(group, proposals, eviction);
        admission = new Admission(group, features, blocked, eviction, proposals, housekeeping);
        tier = group.tier == null ? null : GroupTier.of(group, group.tier, admission::accept);
        TierAttachment.attach(group, runner.keyspace());
        runner.activeExpiry(housekeeping::isActive);
        runner.watch(group.scripts);
        runner.onWaiting(blocked::began);
        runner.longReplies().onEnd(group.background::wake);
        runner.memory(() -> group.budget(0).dataBytes(), environment.replyMemory());
    }

    /** See {@link Housekeeping#onChange}. */
    void onChange(Runnable listener) {
        housekeeping.onChange(() -> {
            // Only the leader reports the misses of reads as keyspace events.
            quorum.allowLeases(state().supports(Feature.LEASES)
                    && !runner.listeners().events().missesWanted());
            listener.run();
        });
    }

    public String name() {
        return name;
    }

    public EventLoop loop() {
        return group.loop;
    }

    GroupContext context() {
        return group;
    }

    FeatureGate features() {
        return features;
    }

    ApplyQueue applied() {
        return group.applied;
    }

    ScriptWatch scripts() {
        return group.scripts;
    }

    @Nullable
    GroupTier tier() {
        return tier;
    }

    Eviction eviction() {
        return eviction;
    }

    SlotLockQueue locks() {
        return admission.locks();
    }

    public EntryRunner runner() {
        return runner;
    }

    public ReplicaState state() {
        return runner.state();
    }

    public Keyspace keyspace() {
        return runner.keyspace();
    }

    public boolean leads() {
        return group.leads();
    }

    /** Connects the group to its log. Called once, on the loop. */
    public void open(RaftGroup log) {
        group.raft = log;
        quorum.open(log.localReads());
        group.scripts.open(log);
        evictionChanged();
        shareSettings();
        proposals.scheduleFlushIfNeeded();
    }

    // -- requests, from any thread ----------------------------------------------------------------------------------

    @Override
    public void submit(Request request, Args args) {
        Args whole = args.laidOut(); // A part of a split command refers to the bytes of the whole command.
        if (group.loop.inEventLoop()) {
            accept(request, whole);
        } else {
            Args own = whole.keep();
            group.loop.execute(() -> accept(request, own));
        }
    }

    private void accept(Request request, Args args) {
        if (tier == null || !tier.gate().tryIntercept(request, args)) {
            admission.accept(request, args);
        }
    }

    @Override
    public boolean trySubmit(Run run) {
        boolean accepts =
                group.loop.inEventLoop() && (tier == null || tier.gate().admits(run)) && admission.admits(run);
        if (accepts) {
            submitRun(run);
        }
        return accepts;
    }

    private void submitRun(Run run) {
        run.accept();
        admission.accept(run);
    }

    @Override
    public boolean isBusy() {
        return group.scripts.isBusy();
    }

    @Override
    public boolean isBusyAlone() {
        return group.scripts.isBusyAlone();
    }

    @Override
    public boolean lacksLeader() {
        RaftGroup raft = group.raft;
        return raft != null && raft.leadership().leader() == null;
    }

    @Override
    public boolean isFull() {
        return eviction.isFull();
    }

    @Override
    public ReadQuorum readQuorum() {
        return quorum;
    }

    @Override
    public boolean unblock(Request request) {
        if (group.loop.inEventLoop()
                && !group.scripts.isRunning()
                && !admission.nested().mustWait()) {
            blocked.unblock(request);
        } else {
            group.applied.execute(() -> blocked.unblock(request));
        }
        return true;
    }

    // -- events of the log, on the loop -----------------------------------------------------------------------------

    void apply(long index, long term, ByteBuffer data, @Nullable Proposal proposal) {
        admission.nested().entryBegins();
        try {
            proposals.apply(index, term, data, proposal);
            finishEntry(data, proposal);
        } catch (RuntimeException | Error unfinished) {
            admission.nested().entryFailed(group::refuseNotLeader);
            throw unfinished;
        }
        admission.nested().entryApplied();
        keyspace().tier().settle(0);
        tierChanged();
        keyspace().reclaim(1);
        group.background.wake();
        proposals.scheduleFlushIfNeeded();
    }

    /** Updates everything that a request consults, and resumes the requests that waited for the entry. */
    private void finishEntry(ByteBuffer data, @Nullable Proposal proposal) {
        settings.applied(proposal);
        group.scripts.verdicts().applied(data);
        runner.longReplies()
                .limit(
                        keyspace().space().deferredBytes()
                                + keyspace().strings().deferredBytes(),
                        keyspace().space().trackingBytes());
        if (group.leads()) {
            group.clock.applied(runner.logMillis());
        } else {
            group.clock.reset(runner.logMillis());
        }
        housekeeping.changed();
        eviction.evictMore();
        blocked.tick();
        locks().onApplied();
        proposals.reads().onApplied();
    }

    /** See {@link ProposalQueue#tryAnswerCostlyRead}. */
    boolean tryAnswerCostlyRead(@Nullable Proposal committed) {
        return proposals.tryAnswerCostlyRead(committed);
    }

    void leaderStart() {
        group.become(GroupContext.Role.LEADER);
        group.clock.reset(runner.logMillis());
        runner.answers(true);
        housekeeping.changed();
        features.start(group.raft, group.loop, proposals::tick);
        shareSettings();
        if (!state().waiters().isEmpty() || !state().longCommand().isEmpty()) {
            // The first entry of a term ends the blocked commands and the partial long command of earlier terms.
            proposals.tick();
        }
        proposals.scheduleFlush(); // The log time may need a rewind.
    }

    void leaderStop() {
        group.become(GroupContext.Role.FOLLOWER);
        runner.endReads();
        runner.answers(false);
        proposals.refuseAll(new RaftFailure.NotLeader(
                group.raft == null ? null : group.raft.leadership().leader()));
        locks().refuseAll();
        features.stop();
        proposals.signalIfIdle();
    }

    /** Called when the state has been replaced by a snapshot. */
    void restored() {
        proposals.failInFlight();
        proposals.reads().onApplied();
        evictionChanged();
        tierChanged();
        group.background.wake();
    }

    private void tierChanged() {
        if (tier != null) {
            tier.placement().changed();
        }
    }

    // -- administration, on the loop --------------------------------------------------------------------------------

    /** See {@link ProposalQueue#pause}. */
    void quiesce(CompletableFuture<Void> idle) {
        proposals.pause(idle);
    }

    void release() {
        proposals.resume();
    }

    /** Reconsiders everything that waits for a time, and the log time itself. */
    void clockChanged() {
        housekeeping.changed();
        blocked.tick();
        proposals.scheduleFlush();
    }

    void evictionChanged() {
        eviction.settings(group.environment.eviction());
        housekeeping.changed();
    }

    /** Replicates the settings of this node, if it leads. */
    void shareSettings() {
        if (group.leads() && group.raft != null) {
            settings.send();
        }
    }

    Housekeeping housekeeping() {
        return housekeeping;
    }

    /** Refuses all requests from now on. */
    void close() {
        runner.longReplies().finish();
        group.become(GroupContext.Role.CLOSED);
        group.scripts.close();
        housekeeping.close();
        blocked.close();
        proposals.reader().refusePostponed(new RaftFailure.NotLeader(null));
        proposals.failInFlight();
        locks().refuseAll();
        if (tier != null) {
            tier.gate().resume();
        }
        runner.listeners().closed();
    }
}
