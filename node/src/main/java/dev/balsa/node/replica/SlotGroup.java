package dev.balsa.node.replica;

import dev.balsa.node.engine.Expiry;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This process's replica of one slot group: commands in, replies out, with the log in between.
 *
 * <p>Everything happens on one event loop, which owns the keyspace and, by default, the clients' sockets too:
 *
 * <pre>
 *   submit ──► waiting batches ──(room in flight: end of the loop's turn)──► log ──► committed ──► apply ──► replies
 *          └─► waiting reads   ──(no round out:   end of the loop's turn)──► ReadIndex ─────────► run   ──► replies
 * </pre>
 *
 * Whatever arrives while an entry is on its way becomes the next entry: batches grow with the load and no timer adds
 * delay.
 */
public final class SlotGroup implements Backend, ReadRounds.Owner, WaitingClients.Owner, Eviction.Owner {
    private final String name;
    private final SlotGroupConfig config;
    private final EventLoop loop;
    private final GroupEnvironment environment;
    private final EntryRunner runner;
    private final LogClock clock;
    private final SeedSequence seeds;
    private final Batch.Pool batches = new Batch.Pool();
    private final ApplyQueue applied;
    private final ReadRounds reads;
    private final WaitingClients blocked;
    private final ArrayDeque<Batch> waiting = new ArrayDeque<>();
    private final InFlightProposals inFlight;
    private final Runnable flush = this::flush;
    private @Nullable RaftGroup raft;
    private long waitingBytes;
    private boolean flushScheduled;
    private boolean leads;
    private boolean closed;
    private final HousekeepingTimer timer;
    private final Housekeeping housekeeping;
    private final LongWrites longWrites;
    private final Eviction eviction;
    private final Refusals refusals;
    private final FeatureGate form;
    private final ApplyListeners applyListeners;
    private final SharedSettings.OnTheWay settings = new SharedSettings.OnTheWay();
    private final ScriptWatch watch;
    private final SlotLockQueue held;
    private Runnable onChange = () -> {};
    /** Nothing is proposed while this is there; done when nothing is in flight. */
    private @Nullable CompletableFuture<Void> quiet;

    /** @param seed where this process's sequence of entry seeds begins */
    public SlotGroup(
            String name, SlotGroupConfig config, EventLoop loop, GroupEnvironment environment, EntryRunner runner, long seed) {
        this.name = name;
        this.config = config;
        this.loop = loop;
        this.environment = environment;
        this.runner = runner;
        this.refusals = new Refusals(environment);
        runner.events(environment.keyEvents());
        this.clock = new LogClock(environment.wallMillis(), runner::nanos);
        this.seeds = new SeedSequence(seed);
        this.applied = new ApplyQueue(loop, config.applyQueueMaxBytes());
        this.inFlight = new InFlightProposals(loop, applied, runner::nanos, new ProposalOwner());
        this.watch = new ScriptWatch(loop, environment, clock, seeds, applied);
        runner.watch(watch);
        this.reads = new ReadRounds(applied, runner, batches, seeds, this);
        this.blocked = new WaitingClients(loop, runner, this, watch::isRunning);
        runner.onWaiting(blocked::began);
        this.timer = new HousekeepingTimer(loop, () -> watch.isRunning() ? 0 : keepHouse());
        this.housekeeping = new Housekeeping(loop, runner, timer, watch::isRunning);
        this.form = new FeatureGate(runner, applied, environment);
        this.longWrites = new LongWrites(new LongWritesOwner(), applied, runner, clock, seeds);
        this.eviction = new Eviction(seeds, loop, environment, this);
        this.applyListeners = new ApplyListeners(runner);
        this.held = new SlotLockQueue(loop, () -> state().transactions(), config.waitingMaxBytes(), this::accept);
        runner.longReplies().onEnd(() -> housekeeping.schedule(true));
    }

    /** Hears on the loop, at most ten times a second, that figures may have changed. Called before {@link #open}. */
    void onChange(Runnable listener) {
        onChange = listener;
    }

    public String name() {
        return name;
    }

    public EventLoop loop() {
        return loop;
    }

    /** Who follows what becomes of the data; on the loop. */
    public ApplyListeners applyListeners() {
        return applyListeners;
    }

    FeatureGate form() {
        return form;
    }

    /** Where committed entries come from, and what must run after them. */
    ApplyQueue applied() {
        return applied;
    }

    public EntryRunner runner() {
        return runner;
    }

    public ReplicaState state() {
        return runner.state();
    }

    @Override
    public Keyspace keyspace() {
        return runner.keyspace();
    }

    /** Whether this replica leads. */
    @Override
    public boolean leads() {
        return leads;
    }

    /** Connects the group to its log. Called once, on the loop. */
    public void open(RaftGroup group) {
        this.raft = group;
        watch.open(group);
        evictionChanged();
        shareSettings();
        scheduleFlushIfNeeded();
    }

    // -- commands in ----------------------------------------------------------------------------------------------

    @Override
    public void submit(Request request, Args args) {
        Args whole = args.laidOut(); // A part of a split command comes as places in the whole command's bytes.
        if (loop.inEventLoop()) {
            accept(request, whole);
        } else {
            Args own = whole.keep();
            loop.execute(() -> accept(request, own));
        }
    }

    @Override
    public boolean isBusy() {
        return watch.isBusy();
    }

    @Override
    public boolean isFull() {
        return eviction.isFull();
    }

    @Override
    public boolean mayEvict() {
        return leads && raft != null && quiet == null && !watch.isRunning();
    }

    /** What waits for keys on loan; on the loop. */
    public SlotLockQueue held() {
        return held;
    }

    ScriptWatch scripts() {
        return watch;
    }

    private void accept(Request request, Args args) {
        // What a follower knows of loans may be old: who wants the leader is sent there at once.
        boolean served = leads || request.followerMayServe();
        if (watch.tryIntercept(request, args, this::accept) || served && held.tryIntercept(request, args)) {
            return;
        }
        timer.changed();
        String refusal = request.spec().has(CommandFlag.BLOCKING) ? blocked.refusal(config.blockedClientsMax())
                : form.refusal(request.spec(), raft);
        if (raft == null || closed) {
            request.notExecuted(new Refusal.NotLeader(""), args);
        } else if (!refusal.isEmpty()) {
            Refusals.error(request, refusal);
        } else if (request.spec().isWrite() && !runner.onlyReads(request.spec(), args)) {
            acceptWrite(request, args);
        } else {
            acceptRead(request, args);
        }
    }

    private void acceptWrite(Request request, Args args) {
        int bytes = args.end() - args.start();
        if (!leads) {
            refuseNotLeader(request, args);
        } else if (bytes > config.commandMaxBytes()) {
            Refusals.tooLong(request, bytes, config.commandMaxBytes());
        } else if (Refusals.rejectIfNotOwned(request, args, state())) {
            return;
        } else if (request.spec().has(CommandFlag.DENYOOM) && !eviction.tryEvict()) {
            Refusals.error(request, environment.outOfMemory());
        } else if (waitingBytes + (bytes > LongWrites.WHOLE_MAX_BYTES ? 0 : bytes) > config.waitingMaxBytes()) {
            request.notExecuted(new Refusal.Busy("too many writes are waiting for the log"), args);
        } else {
            Args sent = eviction.allows(request, args);
            if (bytes > LongWrites.WHOLE_MAX_BYTES) {
                longWrites.add(request, sent);
            } else {
                write(request, sent);
            }
        }
    }

    /** The policy of eviction may have changed; on the loop. */
    void evictionChanged() {
        eviction.settings(environment.eviction());
        timer.changed();
    }

    private void acceptRead(Request request, Args args) {
        if (leads && (request.followsWrite() || eviction.isAwaited(request) || log().leadsAlone() && ScriptReach.mayTakeLong(request.spec()))) {
            openBatch(args.end() - args.start()).addRead(request, args);
            scheduleFlush();
        } else if (leads && log().leadsAlone()) {
            // In a group of one, everything acknowledged has been applied: a read runs at once.
            runner.beginReads(clock.recentMillis(runner.starts(request.readNanos())));
            if (!runner.read(request, args, seeds.next())) {
                readMetDueKey(request, args);
            }
            housekeeping.hasRead();
        } else if (!leads && !request.followerMayServe()) {
            refuseNotLeader(request, args);
        } else if (reads.waitingBytes() > config.waitingMaxBytes()) {
            request.notExecuted(new Refusal.Busy("too many reads are waiting"), args);
        } else {
            reads.add(request, args);
            scheduleFlush();
        }
    }

    @Override
    public boolean unblock(Request request) {
        if (loop.inEventLoop() && !watch.isRunning()) {
            blocked.unblock(request);
        } else {
            applied.execute(() -> blocked.unblock(request));
        }
        return true;
    }

    @Override
    public void write(Request request, Args args) {
        int bytes = args.end() - args.start();
        waitingBytes += bytes;
        openBatch(bytes).addWrite(request, args);
        scheduleFlush();
    }

    private Batch openBatch(int bytes) {
        Batch last = waiting.peekLast();
        if (last == null || last.size() >= config.entryMaxCommands()
                || !last.isEmpty() && last.bytes() + bytes > config.entryMaxBytes()) {
            last = batches.take().under(state().slots().version());
            waiting.add(last);
        }
        return last;
    }

    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            loop.execute(flush); // When this turn's sockets have been read: what arrived together leaves together.
        }
    }

    private void flush() {
        flushScheduled = false;
        boolean open = raft != null && !watch.isRunning(); // Else the end of the entry schedules it again.
        while (leads && quiet == null && open && inFlight.size() < config.entriesInFlightMax() && !waiting.isEmpty()) {
            propose(waiting.remove());
        }
        if (open) {
            reads.startIfPossible(log());
        }
    }

    private void propose(Batch batch) {
        waitingBytes -= batch.writeBytes();
        if (batch.hasNoEntry()) {
            if (inFlight.isEmpty()) {
                runWithoutEntry(batch);
                return;
            }
            // These reads follow writes that are still on their way: an empty entry keeps their place.
            batch.tick();
        }
        form.mark(batch, log());
        long millis = clock.nowMillis();
        inFlight.propose(log(), batch, batch.finish(millis, seeds.next()), millis, reads.unanswered());
    }

    /** Only reads, and the writes that they followed have been answered meanwhile. */
    private void runWithoutEntry(Batch batch) {
        Args args = new Args();
        int at = 0;
        for (int i = 0; i < batch.size(); i++) {
            at = batch.readFrom(at, i, args);
            if (!log().leadsAlone()) {
                reads.add(batch.request(i), args);
                continue;
            }
            runner.beginReads(clock.nowMillis());
            if (!runner.read(batch.request(i), args, seeds.next())) {
                readMetDueKey(batch.request(i), args);
            }
        }
        batches.giveBack(batch);
    }

    /**
     * Log time has to move on before this read can say that the key is dead, so that a key once seen dead stays dead,
     * also after a failover to a node with a slow clock. The read runs again before the entry in flight, if that one's
     * time is late enough, or behind a tick ahead of all that waits. Only a read that stood between writes of its
     * connection comes before any entry in flight, which may hold the write behind it: none follows any other read.
     */
    @Override
    public void readMetDueKey(Request request, Args args) {
        Batch again = batches.take();
        again.addRead(request, args);
        InFlightProposals.Entry next = inFlight.first();
        if (next == null || !request.followsWrite() && next.millis < clock.nowMillis()) {
            again.tick();
            waiting.addFirst(again);
            scheduleFlush();
        } else {
            next.answerBefore(new ReadRound(again, true));
        }
    }

    // -- out of the log -------------------------------------------------------------------------------------------

    /** The committed entry {@code index}, in order, on the loop. */
    void apply(long index, long term, ByteBuffer data, @Nullable Proposal proposal) {
        InFlightProposals.Entry flight = inFlight.take(data, proposal);
        if (flight != null) {
            runner.beginEntry(term, data);
            reads.answer(flight.readsBefore);
            runner.apply(index, flight.batch);
            ended(flight.batch);
        } else {
            runner.apply(index, term, data);
            settings.applied(proposal);
            if (proposal instanceof LongWrites.Part part) {
                part.applied();
                signalIfQuiescent();
            }
        }
        watch.verdicts().applied(data);
        runner.longReplies().limit(keyspace().space().deferredBytes() + keyspace().strings().deferredBytes());
        clock.applied(runner.logMillis());
        timer.changed();
        eviction.evictMore();
        blocked.tick();
        held.onApplied();
        housekeeping.schedule(keyspace().reclaim(1));
        scheduleFlushIfNeeded();
    }

    /**
     * Writes that arrive wait here until {@link #release}; {@code done} completes when the outcome of all before is
     * known. A leader hands over in this silence: what is in flight then would cost clients their connections. On the
     * loop.
     */
    void quiesce(CompletableFuture<Void> done) {
        quiet = done;
        signalIfQuiescent();
    }

    /** Ends {@link #quiesce}. On the loop. */
    void release() {
        quiet = null;
        longWrites.goOn();
        scheduleFlushIfNeeded();
    }

    private void signalIfQuiescent() {
        if (quiet != null && inFlight.isEmpty() && !longWrites.inFlight()) {
            quiet.complete(null);
        }
    }

    void leaderStart() {
        leads = true;
        runner.answers(true);
        timer.changed();
        form.start(raft, loop, this::tick);
        shareSettings();
        if (!state().waiters().isEmpty() || !state().longCommand().isEmpty()) {
            // The first entry of the term ends their waiting, and what its leader has left half done.
            tick();
        }
        scheduleFlushIfNeeded();
    }

    /** If this replica leads, every replica gets the settings of its node; on the loop. */
    void shareSettings() {
        if (leads && raft != null) {
            settings.send(raft, environment, state(), clock::nowMillis, seeds::next);
        }
    }

    void leaderStop() {
        leads = false;
        runner.endReads();
        runner.answers(false);
        RaftFailure why = new RaftFailure.NotLeader(raft == null ? null : raft.leadership().leader());
        while (!waiting.isEmpty()) {
            Batch batch = waiting.remove();
            waitingBytes -= batch.writeBytes();
            refusals.all(batch, batch.hasNoEntry() ? null : batch.finish(0, 0), why);
            batches.giveBack(batch);
        }
        longWrites.stop(why);
        held.refuseAll();
        form.stop();
        signalIfQuiescent();
    }

    /** What becomes of entries that the log gives up. */
    private final class ProposalOwner implements InFlightProposals.Owner {
        @Override
        public void landed(List<ReadRound> readsBefore, RaftFailure failure) {
            for (ReadRound round : readsBefore) {
                if (round.leftToEntry && !round.answered) {
                    round.answered = true;
                    refused(round.reads, failure);
                    batches.giveBack(round.reads);
                }
            }
            signalIfQuiescent();
            scheduleFlushIfNeeded();
        }

        @Override
        public void failed(InFlightProposals.Entry flight, RaftFailure failure) {
            refusals.all(flight.batch, flight.data, failure);
            ended(flight.batch);
        }
    }

    /** All requests of a batch that was proposed have been told what became of them. */
    private void ended(Batch batch) {
        LongWrites.Write longWrite = batch.longWrite();
        batches.giveBack(batch);
        if (longWrite != null) {
            longWrites.ended(longWrite);
        }
        signalIfQuiescent();
    }

    private void scheduleFlushIfNeeded() {
        if (!waiting.isEmpty() || reads.hasWaiting()) {
            scheduleFlush();
        }
    }

    @Override
    public void refused(Batch refusedReads, RaftFailure failure) {
        refusals.all(refusedReads, null, failure);
    }

    @Override
    public void roundOver() {
        scheduleFlushIfNeeded();
    }

    @Override
    public void refuseNotLeader(Request request, Args args) {
        refusals.notLeader(request, args, log().leadership().leader());
    }

    @Override
    public long clockMillis() {
        return clock.nowMillis();
    }

    /**
     * Lets others see what has changed, and moves log time on if a key is due.
     *
     * @return milliseconds to the next deadline
     */
    private long keepHouse() {
        tickIfDue();
        eviction.evictMore();
        onChange.run();
        long deadline = leads && housekeeping.isActive() ? keyspace().nextExpiryMillis() : HousekeepingTimer.NEVER;
        return deadline == HousekeepingTimer.NEVER ? HousekeepingTimer.NEVER : Math.max(0, deadline - clock.nowMillis());
    }

    /** Moves log time on if a key is due and no write does it anyway. */
    void tickIfDue() {
        if (leads && housekeeping.isActive() && keyspace().nextExpiryMillis() <= clock.nowMillis()) {
            tick();
        }
        housekeeping.schedule(false);
    }

    @Override
    public void tick() {
        if (inFlight.isEmpty() && waiting.isEmpty()) {
            Batch tick = batches.take();
            tick.tick();
            waiting.add(tick);
            scheduleFlush();
        }
    }

    /** The state is that of a snapshot from now on. */
    void restored() {
        inFlight.loseSight();
        evictionChanged();
    }

    void resetCounts() {
        runner.resetCounts();
        timer.changed();
    }

    void expiry(Expiry when) {
        timer.changed();
        housekeeping.expiry(when);
    }

    /** Refuses everything from now on. */
    void close() {
        runner.longReplies().finish();
        closed = true;
        watch.close();
        leads = false;
        housekeeping.close();
        timer.close();
        blocked.close();
        inFlight.loseSight();
        held.refuseAll();
    }

    /** What the writes that go in parts need of the group. */
    private final class LongWritesOwner implements LongWrites.Owner {
        @Override
        public FeatureGate form() {
            return form;
        }

        @Override
        public @Nullable RaftGroup openLog() {
            signalIfQuiescent(); // What was on its way may have ended just now.
            return leads && quiet == null ? raft : null;
        }

        @Override
        public void run(LongWrites.Write write) {
            Batch batch = batches.take();
            batch.addLong(write);
            waitingBytes += batch.writeBytes();
            waiting.add(batch);
            scheduleFlush();
        }

        @Override
        public void write(Request request, Args args) {
            SlotGroup.this.write(request, args);
        }

        @Override
        public void refuse(Request request, Args args, RaftFailure why) {
            refusals.one(request, args, why);
        }
    }

    private RaftGroup log() {
        return Objects.requireNonNull(raft, "the group is not open");
    }
}
