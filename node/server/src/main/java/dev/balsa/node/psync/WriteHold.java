package dev.balsa.node.psync;

import dev.balsa.node.admin.AdminCall;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Has the groups that this node leads answer no writes for some milliseconds, so that all groups of a cluster stand
 * still at once. It ends by itself. Thread-safe.
 */
final class WriteHold {
    private static final long MILLIS_MAX = 1_000;

    private final ReplicaRegistry groups;
    private final Set<Replica> held = ConcurrentHashMap.newKeySet();
    private final AtomicLong number = new AtomicLong();

    WriteHold(ReplicaRegistry groups) {
        this.groups = groups;
    }

    /**
     * Where a group stands.
     *
     * @param index its newest one
     * @param prepared the transactions that hold locks there
     * @param committed commands that have run there with keys of others
     */
    record Position(int group, long index, Set<Long> prepared, Set<Long> committed) {}

    // BALSA HOLD millis [SETTLEMENTS]: where each group led here stands, once its writes are held; 0 lets them go on.
    void hold(AdminCall call) {
        Args args = call.args();
        long millis = args.number(2);
        boolean settlementsOnly = args.count() == 4 && args.is(3, "SETTLEMENTS");
        if (millis < 0 || millis > MILLIS_MAX || args.count() > 3 && !settlementsOnly) {
            call.reply().error("ERR a hold takes 0 to " + MILLIS_MAX + " milliseconds");
        } else {
            call.answerWith(hold(millis, settlementsOnly), WriteHold::write);
        }
    }

    private static void write(RespWriter reply, List<Position> stands) {
        reply.array(stands.size());
        for (Position stand : stands) {
            reply.array(3L + stand.prepared.size() + stand.committed.size());
            reply.integer(stand.group);
            reply.integer(stand.index);
            reply.integer(stand.prepared.size());
            stand.prepared.forEach(reply::integer);
            stand.committed.forEach(reply::integer);
        }
    }

    /** Reads what another node has answered. */
    static List<Position> read(byte[] bytes) {
        RespReply reply = RespReply.parse(bytes);
        if (!(reply instanceof RespReply.Array(List<RespReply> items))) {
            throw new IllegalStateException("a node of another version does not hold writes: " + reply);
        }
        return items.stream().map(item -> {
            List<Long> all = ((RespReply.Array) item).items().stream().map(n -> ((RespReply.Int) n).value()).toList();
            int settledAt = 3 + all.get(2).intValue();
            return new Position(all.get(0).intValue(), all.get(1), Set.copyOf(all.subList(3, settledAt)),
                    Set.copyOf(all.subList(settledAt, all.size())));
        }).toList();
    }

    /**
     * Holds writes for so long, 0: no longer.
     *
     * @param settlementsOnly whether all go on but commands with keys of several groups
     */
    CompletableFuture<List<Position>> hold(long millis, boolean settlementsOnly) {
        long mine = number.incrementAndGet();
        boolean pauses = millis > 0 && !settlementsOnly;
        List<CompletableFuture<Position>> stands = new ArrayList<>();
        for (Replica group : groups) {
            if (!group.isLeader()) {
                continue;
            }
            CompletableFuture<Void> quiet = CompletableFuture.completedFuture(null);
            if (pauses) {
                held.add(group);
                group.pauseCommits(true);
                quiet = group.pauseWrites().orTimeout(millis, TimeUnit.MILLISECONDS);
            } else if (settlementsOnly && held.contains(group)) {
                group.resumeWrites();
            }
            stands.add(quiet.thenCompose(_ -> newest(group)).thenCompose(index -> group.between(now ->
                    new Position(group.id(), index, now.transactions().preparedTerms().keySet(),
                            Set.copyOf(now.transactions().committed().keySet())))));
        }
        CompletableFuture<List<Position>> all = CompletableFuture.allOf(stands.toArray(CompletableFuture[]::new))
                .thenApply(_ -> stands.stream().map(CompletableFuture::join).toList());
        if (millis == 0) {
            return all.whenComplete((_, _) -> end(mine));
        }
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS).execute(() -> end(mine));
        return all;
    }

    /** Unless a later hold has begun. Also of groups that another node leads by now. */
    private void end(long ofHold) {
        for (Replica group : List.copyOf(held)) {
            if (number.get() == ofHold && held.remove(group)) {
                group.pauseCommits(false);
                group.resumeWrites();
            }
        }
    }

    /** What is committed by now: everything that anybody was told. */
    private static CompletableFuture<Long> newest(Replica group) {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        group.raft().readIndex(new RaftGroup.ReadDone() {
            @Override
            public void ready(long index) {
                answer.complete(index);
            }

            @Override
            public void failed(RaftFailure failure) {
                answer.completeExceptionally(new IllegalStateException("a group does not answer: " + failure));
            }
        });
        return answer;
    }
}
