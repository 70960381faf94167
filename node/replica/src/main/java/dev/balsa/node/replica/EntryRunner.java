package dev.balsa.node.replica;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.apply.EntryApplier;
import dev.balsa.node.command.apply.Lookahead;
import dev.balsa.node.command.apply.OutcomeSink;
import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ReadyKeys;
import dev.balsa.node.command.call.SlicedReply;
import dev.balsa.node.command.script.Scripting;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.MemoryAccount;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplySpool;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import dev.balsa.proxy.backend.SlotMap;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects a replica's state to its clients: it drives the {@link EntryApplier}, executes reads, answers requests, and
 * keeps the statistics. The leader decodes its own entries like every follower, so a reply describes what all replicas
 * did. The group's event loop owns the runner.
 */
public final class EntryRunner {
    /** Limit for a discarded reply. The reply of a transaction could otherwise exceed the heap. */
    private static final int UNREAD_MAX_BYTES = 1 << 20;
    /** A longer reply to a write of a run is not worth an additional copy. */
    private static final int COLLECTED_MAX_BYTES = 512;
    /** The limit of the expiry work at the end of an entry: a few milliseconds. */
    private static final int EXPIRY_SLICES = 8;

    private final CommandObserver observer;
    private final LongSupplier nanos;
    private final LongReplies longReplies;
    final GroupTimes times = new GroupTimes();

    /** The writes that this replica has refused for lack of memory. */
    final CountByDatabase refusedWrites = new CountByDatabase();

    private final Args args = new Args();
    private final RespWriter reply = new RespWriter(16 * 1024);
    private final RunReplies together;
    private final WaitingRequests waitingRequests = new WaitingRequests(this::answered, this::unreadMaxBytes);
    private final WaitingRequests waitingReads = new WaitingRequests(this::answered, this::unreadMaxBytes);
    private final ScriptReach reach;
    private final Scripting scripting;
    private final FollowerSink followerSink = new FollowerSink();
    private final LeaderSink leaderSink = new LeaderSink();
    private ReplicaState state;
    private Keyspace keyspace;
    private EntryApplier applier;
    private Call call;
    private ReadyKeys readyForReads;
    /** Cached call for external arguments, which are nearly always the one object that the frontend decodes into. */
    private @Nullable Call guest;

    private Consumer<Request> onWaiting = request -> {};
    private Runnable onSearchPaused = () -> {};
    private BooleanSupplier activeExpiry = () -> false;
    private MemoryAccount readAccount = MemoryAccount.unlimited();
    private ReplySpool.@Nullable Memory spools;
    private CommandGuard guard = CommandGuard.NONE;
    private long appliedIndex;
    private long reportedIndex;
    /** The number of writes applied before the last snapshot was installed. */
    private long earlierWrites;

    private final ApplyListeners listeners;
    private final Removals removals;
    /** The time at which the current command started, or the previous one ended. */
    private long startNanos;

    private long hits;
    private long misses;
    private boolean answers;

    /** Creates a runner for a group that owns all slots. */
    public EntryRunner(ReplicaState state, LongReplies longReplies, CommandObserver observer, LongSupplier nanos) {
        this(state, longReplies, observer, nanos, new ScriptReach(List.of(new SlotRange(0, Slots.COUNT - 1))));
    }

    /**
     * @param longReplies streams replies that are too long for one loop iteration
     * @param nanos a monotonic clock, used only for measurements
     */
    EntryRunner(
            ReplicaState state,
            LongReplies longReplies,
            CommandObserver observer,
            LongSupplier nanos,
            ScriptReach reach) {
        this.longReplies = longReplies;
        this.state = state;
        this.keyspace = state.keyspace();
        this.reach = reach;
        reach.slots(state.slots());
        this.scripting = new Scripting(Commands.TABLE, reach);
        this.listeners = new ApplyListeners(scripting::recorder);
        reach.listener(listeners);
        this.removals = new Removals(listeners);
        this.call = new Call(state, args, reply, scripting);
        this.applier = new EntryApplier(call, scripting, 0, waitingRequests);
        this.readyForReads = new ReadyKeys(state, state.readers(), waitingReads, scripting);
        this.observer = observer;
        this.together =
                new RunReplies(observer, times, bug -> keyspace.listener().failed("reply", bug));
        this.nanos = nanos;
        keyspace.listener(removals);
        state.indexes().sliceBy(nanos, () -> onSearchPaused.run());
        startNanos = nanos.getAsLong();
    }

    /** Sets the limits of reads and of long replies. */
    void memory(LongSupplier ofReads, ReplySpool.@Nullable Memory ofReplies) {
        readAccount = new MemoryAccount(ofReads, () -> HeapLimits.WORKING_BYTES);
        spools = ofReplies;
    }

    void guard(CommandGuard ofEntries) {
        guard = ofEntries;
    }

    void watch(ScriptWatch scripts) {
        reach.watch(scripts);
    }

    /** Sets whether this replica is the leader. Every replica computes the events, and the leader sends them. */
    void answers(boolean value) {
        boolean led = answers;
        answers = value;
        removals.answers(value);
        listeners.leads(value);
        if ((led || value) && listeners.events().changesWanted()) {
            listeners.events().leaderChanged();
        }
    }

    /**
     * Enables the recording of key changes if any consumer needs them.
     *
     * @param named whether keyspace events are published
     * @param tracked whether tracking clients receive invalidations
     */
    private void note(boolean named, boolean tracked) {
        if (named || tracked || listeners.keys() != null) {
            keyspace.changes(new KeyChanges(listeners.events(), named, tracked, listeners.keys()));
        }
    }

    long functions() {
        return scripting.functionCount(state.scripts());
    }

    public ApplyListeners listeners() {
        return listeners;
    }

    public ReplicaState state() {
        return state;
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    Lookahead lookahead() {
        return applier.lookahead();
    }

    LongReplies longReplies() {
        return longReplies;
    }

    /** Returns the time of the last applied entry, in milliseconds since the epoch. */
    public long logMillis() {
        return applier.logMillis();
    }

    public long appliedIndex() {
        return appliedIndex;
    }

    /** Returns the number of logged commands that have changed data since the process started. */
    public long appliedWrites() {
        return earlierWrites + applier.writes();
    }

    /** Returns the counters for changes that no client command caused. */
    public Removals removals() {
        return removals;
    }

    /** Returns the number of reads that found their key since the process started. */
    public long hits() {
        return hits;
    }

    /** Returns the number of reads that did not find their key. */
    public long misses() {
        return misses;
    }

    void resetCounts() {
        removals.resetCounts();
        refusedWrites.reset();
        state.scripts().resetEvicted();
        hits = 0;
        misses = 0;
    }

    /** Switches to the state of a snapshot. The outcome of blocked commands is unknown, as entries are skipped. */
    public void restore(ReplicaState restored, long index, long time) {
        longReplies.finish();
        state = restored;
        keyspace = restored.keyspace();
        call = new Call(restored, args, reply, scripting);
        guest = null;
        waitingRequests.giveUp("the state was replaced by a snapshot");
        waitingReads.giveUp("the state was replaced by a snapshot");
        earlierWrites += applier.writes();
        applier = new EntryApplier(call, scripting, time, waitingRequests);
        readyForReads = new ReadyKeys(restored, restored.readers(), waitingReads, scripting);
        appliedIndex = index;
        keyspace.time(time, time);
        keyspace.listener(removals);
        restored.indexes().sliceBy(nanos, () -> onSearchPaused.run());
        reach.slots(restored.slots());
        restored.slots().publish();
        listeners.skipped(index);
        listeners.replaced();
    }

    /** Advances the log time to a committed entry. {@link #apply(long, Batch)} follows. */
    void beginEntry(long term, ByteBuffer data) {
        listeners.entryBegins();
        applier.begin(term, data);
    }

    /** Applies the current entry on the leader that proposed it, and replies to the requests of its batch. */
    void apply(long index, Batch batch) {
        boolean tracked = tracked();
        note(listeners.events().wanted(), tracked);
        starts(0);
        leaderSink.apply(batch);
        endOfEntry(index, tracked);
    }

    /** Applies an entry that no local request is waiting for. */
    public void apply(long index, long term, ByteBuffer data) {
        beginEntry(term, data);
        boolean tracked = tracked();
        note(listeners.events().wanted(), tracked);
        reply.limit(unreadMaxBytes()).spoolTo(null, 0);
        reach.answers(null, true);
        call.touches(true);
        applier.apply(followerSink);
        endOfEntry(index, tracked);
    }

    /** Returns the limit for a reply that no local client awaits. Recorded effects may be derived from it. */
    private int unreadMaxBytes() {
        return scripting.recorder() == null ? UNREAD_MAX_BYTES : HeapLimits.STREAMED_FROM_BYTES;
    }

    /** Returns whether this replica must send invalidations to tracking clients. */
    private boolean tracked() {
        return answers && listeners.events().changesWanted();
    }

    private void endOfEntry(long index, boolean tracked) {
        keyspace.changes(null);
        // Removing expired keys here, not in the background, gives their events the same index on every replica.
        for (int slices = 0; slices < EXPIRY_SLICES && hasEventsDue(); slices++) {
            keyspace.time(logMillis(), logMillis());
            keyspace.removeDue(Housekeeping.SLICE);
        }
        listeners.entryEnds(state);
        appliedIndex = index;
        reportApplied(index);
        if (tracked) {
            // Sent before the replies, which are flushed at the end of the loop iteration.
            listeners.events().send();
        }
    }

    private boolean hasEventsDue() {
        return listeners.events().wanted() && activeExpiry.getAsBoolean() && keyspace.nextExpiryMillis() <= logMillis();
    }

    /**
     * Reports the highest index that is known to be applied, and returns it.
     *
     * @param index may exceed that of the last applied entry by entries of Raft's own
     */
    long reportApplied(long index) {
        reportedIndex = Math.max(reportedIndex, Math.max(index, appliedIndex));
        listeners.applied(reportedIndex, !hasEventsDue());
        return reportedIndex;
    }

    /** Sets the listener that continues a search in the background. */
    void onSearchPaused(Runnable listener) {
        onSearchPaused = listener;
    }

    /** Sets the source that tells whether expired keys are removed without being accessed. */
    void activeExpiry(BooleanSupplier isActive) {
        activeExpiry = isActive;
    }

    /** Publishes invalidations to tracking clients before the write is acknowledged. */
    private void publishChanges(@Nullable Request request) {
        KeyChanges noted = keyspace.changes();
        if (noted != null
                && noted.publish(request == null ? 0 : request.origin())
                && request != null
                && !request.loop().inEventLoop()) {
            // Another loop may send the reply before this iteration ends.
            listeners.events().send();
        }
    }

    /** Sets the time for reads. {@code nowMillis} is the leader's clock, or the log time on a follower. */
    void beginReads(long nowMillis) {
        keyspace.time(logMillis(), Math.max(logMillis(), nowMillis));
    }

    /**
     * Marks the start of a command, unless another command has ended later. The end of one command is the start of the
     * next, because reading the clock costs a tenth of a short command.
     *
     * @param readNanos a fresh clock reading, or 0 to read the clock
     */
    long starts(long readNanos) {
        long now = readNanos == 0 ? nanos.getAsLong() : readNanos;
        if (now - startNanos > 0) {
            startNanos = now;
        }
        return startNanos;
    }

    /** Returns the monotonic clock. */
    long nanos() {
        return nanos.getAsLong();
    }

    /** Returns whether a command that is flagged as a write is read-only: FCALL of a no-writes function. */
    boolean onlyReads(CommandSpec spec, Args words) {
        if (!EntryApplier.isScriptWrite(spec)) {
            return false;
        }
        int at = InternalCommand.AS_USER.is(words) ? 4 : 0;
        return words.count() > at + 1
                && words.is(at, "FCALL")
                && scripting.onlyReads(state.scripts(), words.text(at + 1));
    }

    /** Returns the object into which the next read must be decoded. */
    Args args() {
        return args;
    }

    /**
     * Executes a read; call {@link #starts} first. Returns false, without replying, if the read finds a key that has
     * expired by the clock but not yet by the log time.
     */
    boolean read(Request request, Args readArgs, long seed) {
        if (request.spec().isWrite() && !onlyReads(request.spec(), readArgs)) {
            request.notExecuted(new Request.Refusal.Busy("the function was reloaded"), readArgs);
            return true;
        }
        if (Refusals.rejectIfSessionEnded(request, readArgs, state)
                || Refusals.rejectIfNotOwned(request, readArgs, state)) {
            return true;
        }
        reply.reset();
        scripting.beginRead();
        prepareReply(request);
        Call on = with(readArgs);
        reach.answersRead(request);
        on.touches(!request.isNoTouch());
        note(answers && listeners.events().missesWanted(), false);
        long found = on.found();
        long missed = on.missed();
        executeRead(request, on, seed);
        keyspace.changes(null);
        if (reach.wasDeposed()) {
            discard(on.takeRest());
            request.notExecuted(new Request.Refusal.NotLeader(""), readArgs);
            return true;
        }
        if (keyspace.sawDue() && !state.source().isFollowed()) {
            discard(on.takeRest());
            return false;
        }
        if (on.blockRequest() != null) {
            awaitRead(request, on);
        } else {
            hits += on.found() - found;
            misses += on.missed() - missed;
            answer(request, on);
        }
        return true;
    }

    // -- reads of a run -------------------------------------------------------------------------------------------

    /**
     * Executes the first reads of a run, for as long as each takes constant time and has a short, ordinary reply. They
     * share one reading of the clock, one update of the statistics and one delivery. Call {@link #starts} first.
     *
     * @return the number of reads that were answered
     */
    int readTogether(Run run, SeedSequence seeds) {
        Request first = run.request(0);
        if (first.sessionId() != 0
                || !state.transactions().isEmpty()
                || answers && listeners.events().missesWanted()) {
            return 0;
        }
        boolean holdsAll = first.onlySlot() == SlotMap.NONE && state.slots().firstAbsent() == Slots.COUNT;
        reply.reset();
        reply.protocol(first.protocol()).limit(4 * Call.SLICE_BYTES).spoolTo(null, 0);
        scripting.beginRead();
        call.touches(!first.isNoTouch());
        together.clear();
        long found = 0;
        long missed = 0;
        int count = 0;
        for (; count < run.size() && reply.length() < Call.SLICE_BYTES; count++) {
            Request request = run.request(count);
            boolean isHeld = holdsAll
                    || request.onlySlot() != SlotMap.NONE && state.slots().holds(request.onlySlot());
            long foundBefore = call.found();
            long missedBefore = call.missed();
            if (!isHeld || !request.spec().has(CommandFlag.FAST) || !tryAppendReply(request, seeds.next())) {
                break;
            }
            found += call.found() - foundBefore;
            missed += call.missed() - missedBefore;
            together.add(reply.length());
        }
        if (count == 0 || reply.isLost()) {
            together.clear();
            return 0;
        }
        hits += found;
        misses += missed;
        answerTogether(run, reply);
        return count;
    }

    /** Returns false, and leaves no reply, if the read must be executed again by itself. */
    private boolean tryAppendReply(Request request, long seed) {
        int from = reply.length();
        request.args(args);
        keyspace.account(readAccount.reset());
        applier.execute(call.next(request.database(), seed).sliced(true));
        SlicedReply rest = call.takeRest();
        if (rest == null && !keyspace.sawDue() && !reply.isLost() && reply.array()[from] != '-') {
            return true;
        }
        discard(rest);
        reply.truncate(from);
        beginReads(keyspace.nowMillis()); // No read has found an expired key yet.
        return false;
    }

    private void answerTogether(Run run, RespWriter replies) {
        long now = nanos.getAsLong();
        together.send(run, replies, now - startNanos, now);
        startNanos = now;
    }

    // -- blocked commands -----------------------------------------------------------------------------------------

    /** Sets the listener that is called when a request blocks. */
    void onWaiting(Consumer<Request> listener) {
        onWaiting = listener;
    }

    private WaitingRequests.Waiting suspend(Request request, Call on) {
        long now = nanos.getAsLong();
        var waiting = new WaitingRequests.Waiting(request, on.args().keep(), now - startNanos);
        startNanos = now;
        return waiting;
    }

    private void awaitRead(Request request, Call on) {
        WaitingRequests.Waiting waiting = suspend(request, on);
        Waiters.BlockRequest asked = Objects.requireNonNull(on.blockRequest());
        long deadline = asked.deadlineMillis() == 0 ? 0 : asked.deadlineMillis() - keyspace.nowMillis() + clockMillis();
        Waiters.BlockRequest here =
                new Waiters.BlockRequest(asked.kind(), asked.group(), asked.keys(), deadline, asked.command());
        waitingReads.add(state.readers().add(on.databaseIndex(), here), waiting);
        onWaiting.accept(request);
    }

    /** As in Redis, a command that blocked counts as one call, with the total time of its two attempts. */
    private void answered(WaitingRequests.Waiting waiting, boolean served) {
        long now = nanos.getAsLong();
        observer.ran(waiting.request(), waiting.words(), waiting.nanos() + (served ? now - startNanos : 0));
        startNanos = now;
    }

    /** Returns the local requests whose commands are blocked in the replicated state. */
    WaitingRequests waitingRequests() {
        return waitingRequests;
    }

    /** Returns the number of blocked commands, including those of clients on other nodes. */
    int waiting() {
        return state.waiters().size() + state.readers().size();
    }

    /** Unblocks a read. Returns false if it is not blocked. */
    boolean endRead(Request request, Waiters.End how) {
        Long id = waitingReads.id(request);
        boolean waits = id != null && state.readers().end(id, how);
        readyForReads.replyToEnded();
        return waits;
    }

    /** Unblocks all reads, because this replica has stepped down. */
    void endReads() {
        state.readers().endAll(Waiters.End.TERM);
        readyForReads.replyToEnded();
    }

    /** Unblocks the reads that have timed out. Returns the milliseconds until the next timeout, or Long.MAX_VALUE. */
    long endDueReads() {
        state.readers().endDue(clockMillis());
        readyForReads.replyToEnded();
        long next = state.readers().nextTimeoutMillis();
        return next == Long.MAX_VALUE ? next : next - clockMillis();
    }

    private long clockMillis() {
        return nanos.getAsLong() / 1_000_000;
    }

    // -- one command ----------------------------------------------------------------------------------------------

    private static void discard(@Nullable SlicedReply rest) {
        if (rest != null) {
            rest.close();
        }
    }

    private void prepareReply(Request request) {
        reply.protocol(request.protocol())
                .limit(HeapLimits.REPLY_BYTES)
                .spoolTo(request.takesParts() ? spools : null, HeapLimits.STREAMED_FROM_BYTES);
    }

    private void executeRead(Request request, Call on, long seed) {
        keyspace.account(readAccount.reset());
        on.next(request.database(), seed).sliced(request.takesParts());
        applier.execute(on.mayWait(state.readers()));
    }

    private void ended(Request request, Args ran) {
        long now = nanos.getAsLong();
        observer.ran(request, ran, now - startNanos, now, times);
        startNanos = now;
    }

    private void answer(Request request, Call ran) {
        long begun = startNanos;
        ended(request, ran.args());
        long took = startNanos - begun;
        SlicedReply rest = ran.takeRest();
        ReplySpool spool = reply.takeSpool();
        if (reply.isLost()) {
            discard(rest);
            request.replyTooLong();
            return;
        }
        try {
            if (spool != null) {
                longReplies.begin(
                        request, spool, rest, sizeReport(request, ran.args().keep(), took));
            } else if (rest == null) {
                reportSize(request, ran.args(), took, reply.length());
                request.reply(reply.array(), 0, reply.length());
            } else {
                longReplies.begin(
                        request, reply, rest, sizeReport(request, ran.args().keep(), took));
            }
        } catch (RuntimeException bug) {
            // The command has run on all replicas, so only its client is affected.
            keyspace.listener().failed("reply", bug);
            request.outcomeUnknown("the reply failed");
        }
    }

    private LongConsumer sizeReport(Request request, Args kept, long tookNanos) {
        return bytes -> reportSize(request, kept, tookNanos, bytes);
    }

    private void reportSize(Request request, Args ran, long tookNanos, long replyBytes) {
        if (observer.observesTraffic(ran.end() - ran.start(), replyBytes)) {
            observer.replied(request, ran, tookNanos, replyBytes);
        }
    }

    /** Returns a call that is bound to these arguments. */
    private Call with(Args other) {
        if (other == args) {
            return call;
        }
        Call on = guest;
        if (on == null || on.args() != other) {
            on = new Call(state, other, reply, scripting);
            guest = on;
        }
        return on;
    }

    // -- outcomes of an entry's commands --------------------------------------------------------------------------

    /** Discards replies. Key changes are still published, and blocked reads are still served. */
    private class FollowerSink implements OutcomeSink {
        private boolean hadWaiters;

        @Override
        public final boolean isQuarantined(Args words) {
            boolean skips = guard.isQuarantined(words);
            if (skips) {
                state().skippedCommands().add(guard.position());
            }
            return skips;
        }

        @Override
        public void executed(Call on) {
            publishChanges(null);
            beforeWaiters();
        }

        @Override
        public void blocked(Call on, long waiter) {
            publishChanges(null);
            beforeWaiters();
        }

        /** Restarts the clock, so that the time of a waiter excludes that of the command which unblocks it. */
        final void beforeWaiters() {
            hadWaiters = hasWaiters();
            if (hadWaiters) {
                starts(0);
            }
        }

        final boolean hasWaiters() {
            return !state.waiters().isEmpty() || !state.readers().isEmpty();
        }

        @Override
        public final void unblocked(long seed) {
            readyForReads.serve(seed);
            publishChanges(null);
            if (hadWaiters) {
                starts(0);
            }
        }
    }

    /** Replies to the requests of a batch, and runs the reads that are interleaved with its writes. */
    private final class LeaderSink extends FollowerSink {
        private Batch batch = new Batch();
        private int index;
        private int readOffset;
        /** The run whose replies are being collected, or null. */
        private @Nullable Run run;

        private final RespWriter collected = new RespWriter(1024);

        void apply(Batch proposed) {
            batch = proposed;
            index = -1;
            readOffset = 0;
            try {
                applier.apply(this);
            } catch (ScriptWatch.Abandoned end) {
                for (; index < batch.size(); index++) {
                    batch.request(index).outcomeUnknown("this replica has left the log");
                }
                throw end;
            }
            if (index != batch.size()) {
                throw new IllegalStateException("the entry and its batch differ in their number of commands");
            }
        }

        @Override
        public void advance(long seed) {
            for (index++; index < batch.size() && batch.isRead(index); index++) {
                readOffset = batch.readFrom(readOffset, index, args);
                read(batch.request(index), seed);
            }
        }

        private void read(Request request, long seed) {
            if (Refusals.rejectIfSessionEnded(request, args, state)
                    || Refusals.rejectIfNotOwned(request, args, state)) {
                return;
            }
            reply.reset();
            prepare(request, false);
            executeRead(request, call, seed);
            publishChanges(request);
            if (call.blockRequest() != null) {
                awaitRead(request, call);
            } else {
                answer(request, call);
            }
        }

        private void prepare(Request request, boolean logged) {
            prepareReply(request);
            reach.answers(request, logged);
            call.touches(!request.isNoTouch());
        }

        @Override
        public void skipped(Skip why, Args words) {
            endRun();
            batch.request(index)
                    .notExecuted(
                            switch (why) {
                                case INCOMPLETE -> new Request.Refusal.Busy("the leader changed during the write");
                                case SESSION_ENDED -> new Request.Refusal.NotLeader("");
                            },
                            batch.asked(index, words));
        }

        @Override
        public void slotUnavailable(int slot, Args words) {
            endRun();
            Refusals.slotUnavailable(batch.request(index), batch.asked(index, words), state, slot);
        }

        @Override
        public void executing(Call on, int database) {
            Request request = batch.request(index);
            // A command that notifies or unblocks other clients must be answered at once.
            if (batch.run(index) != null && keyspace.changes() == null && !hasWaiters()) {
                run = batch.run(index);
                collected.reset();
                together.clear();
            }
            if (!request.spec().has(CommandFlag.FAST)) {
                endRun();
            }
            prepare(request, true);
        }

        /** Returns false if the reply must be sent by itself. */
        private boolean tryCollect(Call on) {
            Run current = run;
            if (current == null
                    || on.hasRest()
                    || !reply.isInArray()
                    || reply.length() > COLLECTED_MAX_BYTES
                    || reply.array()[0] == '-') {
                endRun();
                return false;
            }
            collected.raw(reply.array(), 0, reply.length());
            together.add(collected.length());
            if (together.count() == current.size()) {
                endRun();
            }
            return true;
        }

        private void endRun() {
            Run ended = run;
            run = null;
            if (ended != null && together.count() > 0) {
                answerTogether(ended, collected);
            }
        }

        @Override
        public void executed(Call on) {
            Request request = batch.request(index);
            publishChanges(request);
            if (!tryCollect(on)) {
                answer(request, on);
            }
            beforeWaiters();
        }

        @Override
        public void blocked(Call on, long waiter) {
            Request request = batch.request(index);
            publishChanges(request);
            waitingRequests.add(waiter, suspend(request, on));
            onWaiting.accept(request);
            beforeWaiters();
        }
    }
}
