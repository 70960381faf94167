package dev.balsa.node.replica;

import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The reads that wait for a barrier, in their order of arrival. Most wait for a ReadIndex round (Raft thesis, section
 * 6.4), which confirms every read that arrived before it started. Others have their read index already, and wait only
 * until it is applied. Owned by the group's loop.
 *
 * <p>A round starts at the end of each loop iteration with new reads, unless the {@link Window} is full or the
 * {@link Pacer} holds it back. Waiting for the clients that were just answered would make rounds larger and save CPU,
 * but is slower, because the node is idle during the wait.
 */
final class ReadRounds {
    /** A read index that is not applied within this time may never be: its entry can have been truncated. */
    private static final long INDEX_WAIT_MILLIS = 250;

    private final GroupContext group;
    private final ReadRunner reader;
    private final Runnable onRoundWanted;
    private final Pacer pacer;
    private final ArrayDeque<ReadRound> pending = new ArrayDeque<>();
    /** The reads that need a round and are not in {@link #pending} yet. */
    private Batch waiting;
    /** The last {@link ReadRound#number} that was assigned, that needs a round, and that a round covers. */
    private long numbered;

    private long wanted;
    private long covered;
    private int roundsInFlight;
    /** The pending reads that have a read index: their parts, their size, and the highest index. */
    private int indexed;

    private long indexedBytes;
    private long lastIndex;
    private boolean drainScheduled;
    private boolean timerSet;

    /** @param onRoundWanted called when a round may have become possible or necessary */
    ReadRounds(GroupContext group, ReadRunner reader, Runnable onRoundWanted) {
        this.group = group;
        this.reader = reader;
        this.onRoundWanted = onRoundWanted;
        this.pacer = new Pacer(group, onRoundWanted);
        this.waiting = group.batches.take();
    }

    void add(Request request, Args args) {
        waiting.addRead(request, args);
        if (request.spec().has(CommandFlag.COSTLY)) {
            seal();
            pending.getLast().costly = true;
        }
    }

    void add(Run reads) {
        waiting.add(reads);
    }

    /** Takes a batch of reads whose preceding writes have all been answered. */
    void takeOver(Batch batch) {
        boolean alone = group.log().readsAlone(group.runner.appliedIndex()) && !hasUnindexed();
        Args args = new Args();
        int at = 0;
        for (int i = 0; i < batch.size(); i++) {
            at = batch.readFrom(at, i, args);
            Request request = batch.request(i);
            if (alone) {
                add(request, args, group.runner.appliedIndex());
            } else {
                add(request, args);
            }
        }
        group.batches.giveBack(batch);
    }

    long waitingBytes() {
        return waiting.bytes() + indexedBytes + reader.postponedBytes();
    }

    boolean wantsRound() {
        return !waiting.isEmpty() || wanted > covered;
    }

    // -- reads with a read index ------------------------------------------------------------------------------------

    boolean hasIndexed() {
        return indexed > 0;
    }

    /** Returns whether any read waits for a round. */
    boolean hasUnindexed() {
        return !waiting.isEmpty() || pending.size() > indexed;
    }

    /** Adds a read that may run when {@code index} is applied, and after the earlier reads of this kind. */
    void add(Request request, Args args, long index) {
        ReadRound last = pending.peekLast();
        long effective = hasIndexed() ? Math.max(index, lastIndex) : index;
        if (last == null
                || last.costly
                || last.index != effective
                || last.number <= covered
                || last.entryMillis != ReadRound.NO_ENTRY) {
            last = append(group.batches.take());
            setIndex(last, effective);
        }
        indexedBytes -= last.reads.bytes();
        last.reads.addRead(request, args);
        last.costly = request.spec().has(CommandFlag.COSTLY);
        indexedBytes += last.reads.bytes();
        onApplied();
    }

    /** Gives all waiting reads a read index, which a lease has provided after they arrived. */
    void setIndex(long index) {
        seal();
        long effective = hasIndexed() ? Math.max(index, lastIndex) : index;
        for (ReadRound part : pending) {
            if (part.index == ReadRound.NO_INDEX) {
                setIndex(part, effective);
            }
        }
        wanted = covered;
        onApplied();
    }

    private void setIndex(ReadRound part, long index) {
        part.index = index;
        indexed++;
        indexedBytes += part.reads.bytes();
        lastIndex = index;
        setTimer();
    }

    /** Called after each entry. */
    void onApplied() {
        if (hasIndexed() && !drainScheduled && isApplied(firstIndexed())) {
            drainScheduled = true;
            group.applied.execute(this::drain);
        }
    }

    private @Nullable ReadRound firstIndexed() {
        for (ReadRound part : pending) {
            if (part.index != ReadRound.NO_INDEX) {
                return part;
            }
        }
        return null;
    }

    private boolean isApplied(@Nullable ReadRound part) {
        return part != null && part.index <= group.runner.appliedIndex();
    }

    private void drain() {
        drainScheduled = false;
        reader.begin();
        for (ReadRound part = firstIndexed(); part != null && isApplied(part); part = firstIndexed()) {
            answer(part, group.leads());
            if (part.costly) {
                break;
            }
        }
        onApplied();
        onRoundWanted.run();
    }

    private void setTimer() {
        if (!timerSet && hasIndexed()) {
            timerSet = true;
            long newest = numbered;
            var _ = group.loop.schedule(
                    () -> {
                        timerSet = false;
                        ReadRound oldest = firstIndexed();
                        if (oldest != null && oldest.number <= newest) {
                            wanted = numbered;
                            onRoundWanted.run();
                        }
                        setTimer();
                    },
                    INDEX_WAIT_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    // -- rounds -----------------------------------------------------------------------------------------------------

    private void seal() {
        if (!waiting.isEmpty()) {
            wanted = append(waiting).number;
            waiting = group.batches.take();
        }
    }

    private ReadRound append(Batch reads) {
        ReadRound part = new ReadRound(reads);
        part.number = ++numbered;
        pending.add(part);
        return part;
    }

    /** Starts a round for all waiting reads, unless too many are in flight. */
    void startIfPossible(RaftGroup raft) {
        if (!wantsRound()
                || roundsInFlight >= Window.ofReadRounds(raft.roundTripNanos())
                || !pacer.trySend(roundsInFlight == 0 ? 0 : Window.roundGapNanos(raft.roundTripNanos()))) {
            return;
        }
        seal();
        long until = numbered;
        covered = until;
        // An entry that was committed in the meantime may have confirmed the reads.
        if (pending.isEmpty()) {
            return;
        }
        roundsInFlight++;
        raft.readIndex(new RaftGroup.ReadDone() {
            @Override
            public void ready(long index) {
                group.applied.execute(() -> roundEnded(until, null));
            }

            @Override
            public void failed(RaftFailure failure) {
                group.applied.execute(() -> roundEnded(until, failure));
            }
        });
    }

    private void roundEnded(long until, @Nullable RaftFailure failure) {
        reader.begin();
        for (ReadRound part = pending.peek(); part != null && part.number <= until; part = pending.peek()) {
            if (failure == null) {
                // If this replica has stepped down, reads that require the leader are redirected.
                answer(part, group.leads());
                if (part.costly) {
                    group.applied.execute(() -> roundEnded(until, null));
                    return;
                }
            } else {
                refuse(part, failure);
            }
        }
        roundsInFlight--;
        onRoundWanted.run();
    }

    // -- confirmation by an entry -----------------------------------------------------------------------------------

    /** Returns all unanswered reads. The commit of an entry that is proposed now, at that time, confirms them. */
    List<ReadRound> unanswered(long entryMillis) {
        seal();
        for (ReadRound part : pending) {
            part.entryMillis = Math.min(part.entryMillis, entryMillis);
        }
        return pending.isEmpty() ? List.of() : List.copyOf(pending);
    }

    /** Executes reads on the current state. The caller has set the time and confirmed leadership. */
    void answer(List<ReadRound> parts) {
        for (ReadRound part : parts) {
            answer(part, true);
        }
    }

    /** Executes reads up to the first costly one, and returns their number; 0 if none is costly. */
    int answerUntilCostly(List<ReadRound> parts) {
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i).costly && !parts.get(i).answered) {
                reader.begin();
                answer(parts.subList(0, i + 1));
                return i + 1;
            }
        }
        return 0;
    }

    /** Refuses those of the reads that are still unanswered. */
    void refuse(List<ReadRound> parts, RaftFailure failure) {
        parts.forEach(part -> refuse(part, failure));
    }

    private void answer(ReadRound part, boolean all) {
        if (tryEnd(part)) {
            reader.run(part, all);
        }
    }

    private void refuse(ReadRound part, RaftFailure failure) {
        if (tryEnd(part)) {
            group.refusals.all(part.reads, null, failure);
            group.batches.giveBack(part.reads);
        }
    }

    private boolean tryEnd(ReadRound part) {
        if (part.answered) {
            return false;
        }
        part.answered = true;
        pending.remove(part);
        if (part.index != ReadRound.NO_INDEX) {
            indexed--;
            indexedBytes -= part.reads.bytes();
        }
        return true;
    }
}
