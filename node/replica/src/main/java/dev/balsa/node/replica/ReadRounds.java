package dev.balsa.node.replica;

import dev.balsa.node.command.call.Lookahead;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Linearizable reads by ReadIndex (Raft thesis, section 6.4). Reads that arrive while a ReadIndex round is in flight
 * wait for the next round and share it. A read joins only a round that starts after it arrived. Owned by the group's
 * loop.
 *
 * <p>A round starts as soon as the previous round and the loop iteration have ended. Waiting for the clients that were
 * just answered would make rounds larger and save CPU, but is slower, because the node is idle during the wait.
 */
final class ReadRounds {
    private static final Logger LOG = LoggerFactory.getLogger(ReadRounds.class);

    private final GroupContext group;
    private final EntryRunner runner;
    private final Batch.Pool batches;
    private final BiConsumer<Request, Args> onExpiredKey;
    private final Runnable onRoundEnd;
    private final Lookahead lookahead = new Lookahead();
    private Batch waiting;
    /** Reads that arrived before an entry was proposed and are not yet in a round. */
    private List<ReadRound> sealed = new ArrayList<>();
    /** The reads of the round in flight; empty if there is none. */
    private List<ReadRound> out = new ArrayList<>();
    private boolean roundOut;

    /**
     * @param onExpiredKey receives a read that found a key which has expired by the clock but not by the log time
     * @param onRoundEnd called when the next round may start
     */
    ReadRounds(GroupContext group, BiConsumer<Request, Args> onExpiredKey, Runnable onRoundEnd) {
        this.group = group;
        this.runner = group.runner;
        this.batches = group.batches;
        this.onExpiredKey = onExpiredKey;
        this.onRoundEnd = onRoundEnd;
        this.waiting = batches.take();
    }

    /** Runs a read without a round, which only the sole member of a group may do. */
    void runNow(Request request, Args args, long nowMillis) {
        runner.beginReads(nowMillis);
        answer(request, args, true);
    }

    /** Takes a batch of reads whose preceding writes have all been answered. */
    void takeOver(Batch batch) {
        Args args = new Args();
        int at = 0;
        for (int i = 0; i < batch.size(); i++) {
            at = batch.readFrom(at, i, args);
            if (group.log().leadsAlone()) {
                runNow(batch.request(i), args, group.clock.nowMillis());
            } else {
                add(batch.request(i), args);
            }
        }
        batches.giveBack(batch);
    }

    void refuse(ReadRound round, RaftFailure failure) {
        if (!round.answered) {
            round.answered = true;
            group.refusals.all(round.reads, null, failure);
            batches.giveBack(round.reads);
        }
    }

    void add(Request request, Args args) {
        waiting.addRead(request, args);
    }

    int waitingBytes() {
        return waiting.bytes();
    }

    boolean hasWaiting() {
        return !waiting.isEmpty() || !sealed.isEmpty();
    }

    /** Starts a round for all waiting reads, unless one is in flight. */
    void startIfPossible(RaftGroup raft) {
        if (roundOut) {
            return;
        }
        seal();
        // An entry that was committed in the meantime has confirmed these.
        sealed.removeIf(round -> round.answered);
        if (sealed.isEmpty()) {
            return;
        }
        List<ReadRound> round = sealed;
        sealed = new ArrayList<>(2);
        out = round;
        roundOut = true;
        raft.readIndex(new RaftGroup.ReadDone() {
            @Override
            public void ready(long index) {
                group.applied.execute(() -> roundReady(round));
            }

            @Override
            public void failed(RaftFailure failure) {
                group.applied.execute(() -> roundFailed(round, failure));
            }
        });
    }

    /** Returns all unanswered reads. The commit of an entry that is proposed now can confirm them. */
    List<ReadRound> unanswered() {
        seal();
        if (sealed.isEmpty() && out.isEmpty()) {
            return List.of();
        }
        List<ReadRound> all = new ArrayList<>(out.size() + sealed.size());
        for (ReadRound round : out) {
            if (!round.answered) {
                all.add(round);
            }
        }
        all.addAll(sealed);
        return all;
    }

    /** Executes reads on the current state. The caller has set the time and confirmed leadership. */
    void answer(List<ReadRound> rounds) {
        for (ReadRound round : rounds) {
            if (!round.answered) {
                round.answered = true;
                run(round.reads, true);
            }
        }
    }

    private void seal() {
        if (!waiting.isEmpty()) {
            sealed.add(new ReadRound(waiting, false));
            waiting = batches.take();
        }
    }

    private void roundReady(List<ReadRound> round) {
        // A follower reads at the log time, because only the leader can advance it when a key has expired by the clock.
        // So if this replica has stepped down, reads that require the leader are redirected.
        boolean leads = group.leads();
        runner.beginReads(leads ? group.clock.nowMillis() : runner.logMillis());
        for (ReadRound part : round) {
            if (!part.answered) {
                part.answered = true;
                run(part.reads, leads);
            }
        }
        roundOver();
    }

    private void roundFailed(List<ReadRound> round, RaftFailure failure) {
        round.forEach(part -> refuse(part, failure));
        roundOver();
    }

    private void roundOver() {
        roundOut = false;
        out = List.of();
        onRoundEnd.run();
    }

    /** @param all false to execute only the reads that a follower may serve */
    private void run(Batch reads, boolean all) {
        lookAhead(reads);
        runner.starts(0);
        Args args = runner.args();
        int at = 0;
        for (int i = 0; i < reads.size(); i++) {
            at = reads.readFrom(at, i, args);
            Request request = reads.request(i);
            try {
                answer(request, args, all);
            } catch (RuntimeException | Error bug) {
                // The remaining reads must still be answered.
                LOG.error("a read failed: {}", request.spec().name(), bug);
                giveUp(request);
            }
        }
        batches.giveBack(reads);
    }

    private void lookAhead(Batch reads) {
        if (Lookahead.pays(runner.keyspace(), reads.size())) {
            int at = 0;
            for (int i = 0; i < reads.size(); i++) {
                at = reads.readFrom(at, i, runner.args());
                lookahead.add(runner.keyspace(), reads.request(i).database(), runner.args());
            }
            lookahead.finish();
        }
    }

    private void answer(Request request, Args args, boolean all) {
        if (!all && !request.followerMayServe()) {
            group.refuseNotLeader(request, args);
        } else if (!runner.read(request, args, group.seeds.next())) {
            onExpiredKey.accept(request, args);
        }
    }

    private static void giveUp(Request request) {
        try {
            request.outcomeUnknown("its execution failed");
        } catch (IllegalStateException answered) {
            LOG.debug("the failed read had already been answered", answered);
        }
    }
}
