package dev.balsa.node.replica;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import dev.balsa.raft.Proposal;
import dev.balsa.raft.RaftFailure;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects a leader's commands into batches and proposes each batch as one entry (group commit). Commands that arrive
 * while the entries in flight are at their limit join the next batch, so batches grow with the load and no timer adds
 * delay. The group's loop owns the queue.
 */
final class ProposalQueue {
    /** The estimated time of an entry's costly commands. An entry is applied without a pause. */
    private static final long ENTRY_NANOS = 2_000_000;
    /** Bounds an entry whose commands are far slower than the recent ones. */
    private static final int COSTLY_PER_ENTRY_MAX = 6;

    private final GroupContext group;
    private final FeatureGate features;
    private final ReadRunner reader;
    private final ReadRounds reads;
    private final InFlightProposals inFlight;
    private final LongWrites longWrites;
    private final LogRewind rewind;
    private final ArrayDeque<Batch> waiting = new ArrayDeque<>();
    private final Runnable flush = this::flush;
    private final Pacer pacer;
    private final HousekeepingTimer tickRetry;
    private long waitingBytes;
    private int lastEntrySize;
    /** A moving average of the time of a costly command. */
    private long costlyNanos = ENTRY_NANOS / 4;

    private boolean flushScheduled;
    /** True from {@link #tick} until an entry of this leader is applied. */
    private boolean tickPending;
    /** Set while proposals are paused; completes when no entry is in flight. */
    private @Nullable CompletableFuture<Void> paused;

    ProposalQueue(GroupContext group, FeatureGate features) {
        this.group = group;
        this.features = features;
        reader = new ReadRunner(group, this::advanceLogTime);
        reads = new ReadRounds(group, reader, this::scheduleFlushIfNeeded);
        inFlight = new InFlightProposals(group, this::onAbandoned, this::onFailed);
        pacer = new Pacer(group, this::scheduleFlushIfNeeded);
        tickRetry = new HousekeepingTimer(group.loop, this::retryTick);
        longWrites = new LongWrites(group, features, this);
        rewind = new LogRewind(group, features, this::propose);
    }

    /** Returns the reads that share the flush of this queue, and that its entries may answer. */
    ReadRounds reads() {
        return reads;
    }

    ReadRunner reader() {
        return reader;
    }

    boolean hasCapacity(int bytes) {
        return waitingBytes + (bytes > LongWrites.WHOLE_MAX_BYTES ? 0 : bytes) <= group.config.waitingMaxBytes();
    }

    boolean mayPropose() {
        return group.leads() && group.raft != null && paused == null;
    }

    void addLong(Request request, Args args) {
        longWrites.add(request, args);
    }

    void add(Request request, Args args) {
        int bytes = args.end() - args.start();
        waitingBytes += bytes;
        openBatch(1, bytes).addWrite(request, args);
        scheduleFlush();
    }

    /** Adds a run of writes, unless it is too large for one entry. */
    boolean tryAdd(Run writes) {
        int bytes = writes.bytes().length;
        if (writes.size() > group.config.entryMaxCommands() || bytes > group.config.entryMaxBytes()) {
            return false;
        }
        waitingBytes += bytes;
        openBatch(writes.size(), bytes).add(writes);
        scheduleFlush();
        return true;
    }

    /** Adds a read that must run after the writes which are queued now. */
    void addRead(Request request, Args args) {
        Batch batch = openBatch(1, args.end() - args.start());
        batch.addRead(request, args);
        if (!request.followsWrite()) {
            batch.evictionReaders.add(request.clientId());
        }
        scheduleFlush();
    }

    /** Returns whether a read of the connection waits in a batch for an eviction. */
    boolean hasEvictionReader(long clientId) {
        Predicate<Batch> has = batch -> batch.evictionReaders.contains(clientId);
        return waiting.stream().anyMatch(has) || inFlight.anyBatch(has);
    }

    /** Adds the command that executes a long write whose parts are in the log. */
    void addLastPart(LongWrites.Write write) {
        Batch batch = group.batches.take();
        batch.addLong(write);
        waitingBytes += batch.writeBytes();
        waiting.add(batch);
        scheduleFlush();
    }

    /** Advances the log time with an empty entry, unless another entry is about to. Retries if the log refuses. */
    void tick() {
        tickPending = true;
        if (inFlight.isEmpty()) {
            forceEntry();
        }
    }

    private long retryTick() {
        if (tickPending && group.leads()) {
            tick();
        }
        return HousekeepingTimer.NEVER;
    }

    private Batch openBatch(int commands, int bytes) {
        Batch last = waiting.peekLast();
        if (last == null
                || isFullOfWork(last)
                || last.size() + commands > group.config.entryMaxCommands()
                || !last.isEmpty() && last.bytes() + bytes > group.config.entryMaxBytes()) {
            last = group.batches.take().under(group.runner.state().slots().version());
            waiting.add(last);
        }
        return last;
    }

    private boolean isFullOfWork(Batch batch) {
        return batch.costly() >= COSTLY_PER_ENTRY_MAX || batch.costly() * costlyNanos >= ENTRY_NANOS;
    }

    void scheduleFlushIfNeeded() {
        if (!waiting.isEmpty() || reads.wantsRound()) {
            scheduleFlush();
        }
    }

    void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            // Runs after this iteration's socket reads, so that their commands share an entry.
            group.loop.execute(flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        if (group.raft == null || group.scripts.isRunning()) {
            return; // Opening the log, or the end of the script's entry, schedules the next flush.
        }
        if (mayPropose()) {
            rewind.proposeIfNeeded();
        }
        long roundTripNanos = group.log().roundTripNanos();
        int window = group.config.entriesInFlightMax() > 0
                ? group.config.entriesInFlightMax()
                : Window.ofEntries(roundTripNanos);
        while (mayPropose() && inFlight.size() < window && !waiting.isEmpty() && isDue(roundTripNanos)) {
            Batch batch = waiting.remove();
            waitingBytes -= batch.writeBytes();
            propose(batch);
        }
        reads.startIfPossible(group.log());
    }

    /** Returns whether the first batch is sent now. An open one that would overlap another entry may grow first. */
    private boolean isDue(long roundTripNanos) {
        if (inFlight.isEmpty() || waiting.size() > 1) {
            return pacer.trySend(0);
        }
        long gapNanos = Window.entryGapNanos(roundTripNanos);
        // Nearby, the cost of an entry limits the throughput, so a short one waits as in Nagle's algorithm.
        return (gapNanos > 0 || waiting.getFirst().size() >= lastEntrySize) && pacer.trySend(gapNanos);
    }

    private void propose(Batch batch) {
        if (batch.hasNoEntry()) {
            if (inFlight.allAnswered()) {
                reads.takeOver(batch);
                return;
            }
            // These reads follow writes that are in flight or undecided, so an empty entry keeps their place.
            batch.tick();
        }
        lastEntrySize = batch.size();
        features.mark(batch, group.log());
        batch.budget(group.budget(inFlight.size()));
        long millis = group.clock.nowMillis();
        ByteBuffer data = batch.finish(millis, group.seeds.next());
        inFlight.propose(group.log(), batch, data, millis, reads.unanswered(millis));
    }

    /** Ensures that an entry with at least this time follows. Any entry that is proposed from now on has one. */
    private void advanceLogTime(long millis) {
        if (!inFlight.reaches(millis)) {
            forceEntry();
        }
    }

    /** A batch that is waiting may have only reads, and would then need no entry. */
    private void forceEntry() {
        (waiting.isEmpty() ? openBatch(1, 0) : waiting.getFirst()).tick();
        scheduleFlush();
    }

    /**
     * Answers the reads that a committed entry confirms, up to the first costly one. Returns false if no costly read is
     * left, so that the entry can be applied.
     */
    boolean tryAnswerCostlyRead(@Nullable Proposal committed) {
        if (!(committed instanceof InFlightProposals.Entry entry)) {
            return false;
        }
        int answered = reads.answerUntilCostly(entry.readsBefore);
        if (answered > 0) {
            entry.readsBefore = entry.readsBefore.subList(answered, entry.readsBefore.size());
        }
        return answered > 0;
    }

    /** Applies a committed entry, and answers its requests if this replica has proposed it. */
    void apply(long index, long term, ByteBuffer data, @Nullable Proposal proposal) {
        InFlightProposals.Entry own = inFlight.take(data, proposal);
        if (own != null) {
            tickPending = false;
            group.runner.beginEntry(term, data);
            reader.beforeEntry();
            reads.answer(own.readsBefore);
            long began = own.batch.costly() == 0 ? 0 : group.runner.nanos();
            group.runner.apply(index, own.batch);
            if (own.batch.costly() > 0) {
                costlyNanos += ((group.runner.nanos() - began) / own.batch.costly() - costlyNanos) / 8;
            }
            onAnswered(own.batch);
            reader.afterEntry();
        } else {
            group.runner.apply(index, term, data);
            if (proposal instanceof LongWrites.Part part) {
                part.applied();
                signalIfIdle();
            }
        }
    }

    private void onAbandoned(InFlightProposals.Entry entry, RaftFailure failure) {
        reader.refusePostponed(failure);
        if (failure instanceof RaftFailure.OutcomeUnknown) {
            // The entry may still be applied before their round ends, and would then overtake these reads.
            reads.refuse(entry.readsBefore, failure);
        }
        signalIfIdle();
        scheduleFlushIfNeeded();
    }

    private void onFailed(InFlightProposals.Entry entry, RaftFailure failure) {
        group.refusals.all(entry.batch, entry.data, failure);
        onAnswered(entry.batch);
        if (tickPending && group.leads()) {
            tickRetry.changed();
        }
    }

    private void onAnswered(Batch batch) {
        LongWrites.Write longWrite = batch.longWrite();
        group.batches.giveBack(batch);
        if (longWrite != null) {
            longWrites.ended(longWrite);
        }
        signalIfIdle();
    }

    /** Queues writes until {@link #resume}. The future completes when the outcome of all earlier writes is known. */
    void pause(CompletableFuture<Void> idle) {
        paused = idle;
        signalIfIdle();
    }

    void resume() {
        paused = null;
        longWrites.resume();
        scheduleFlushIfNeeded();
    }

    void signalIfIdle() {
        if (paused != null && inFlight.isEmpty() && !longWrites.inFlight()) {
            paused.complete(null);
        }
    }

    /** Refuses the commands that have not been proposed. */
    void refuseAll(RaftFailure why) {
        reader.refusePostponed(why);
        while (!waiting.isEmpty()) {
            Batch batch = waiting.remove();
            waitingBytes -= batch.writeBytes();
            group.refusals.all(batch, batch.hasNoEntry() ? null : batch.finish(0, 0), why);
            group.batches.giveBack(batch);
        }
        longWrites.stop(why);
    }

    /** See {@link InFlightProposals#failInFlight}. */
    void failInFlight() {
        inFlight.failInFlight();
    }
}
