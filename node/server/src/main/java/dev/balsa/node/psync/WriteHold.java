package dev.balsa.node.psync;

import dev.balsa.node.admin.AdminCall;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Pauses writes for some milliseconds in the groups that this node leads, so that all groups of a cluster can be
 * quiescent at the same time. The pause ends automatically. Thread-safe.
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
     * The position of a group.
     *
     * @param index its commit index
     * @param prepared the transactions that hold locks in it
     * @param committed the cross-group transactions that it has committed as the coordinator
     */
    record Position(int group, long index, Set<Long> prepared, Set<Long> committed) {}

    /** Encodes {@link #hold(long, boolean)} for another node. */
    static Args request(long millis, boolean settlementsOnly) {
        return settlementsOnly
                ? InternalCommand.PAUSE_WRITES.args(millis, "SETTLEMENTS")
                : InternalCommand.PAUSE_WRITES.args(millis);
    }

    // BALSA HOLD millis [SETTLEMENTS]: pauses writes and returns the position of each locally led group. 0 resumes.
    void hold(AdminCall call) {
        Args args = call.args();
        long millis = args.number(2);
        boolean settlementsOnly = args.count() == 4 && args.is(3, "SETTLEMENTS");
        if (millis < 0 || millis > MILLIS_MAX || args.count() > 3 && !settlementsOnly) {
            call.reply().error("ERR the duration of a hold must be 0 to " + MILLIS_MAX + " milliseconds");
        } else {
            call.answerWith(hold(millis, settlementsOnly), WriteHold::write);
        }
    }

    private static void write(RespWriter reply, List<Position> positions) {
        reply.array(positions.size());
        for (Position position : positions) {
            reply.array(3L + position.prepared.size() + position.committed.size());
            reply.integer(position.group);
            reply.integer(position.index);
            reply.integer(position.prepared.size());
            position.prepared.forEach(reply::integer);
            position.committed.forEach(reply::integer);
        }
    }

    /** Parses the reply of another node. */
    static List<Position> read(byte[] bytes) {
        RespReply reply = RespReply.parse(bytes);
        if (!(reply instanceof RespReply.Array(List<RespReply> items))) {
            throw new IllegalStateException(
                    "a node cannot pause writes, probably because it runs another release: " + reply);
        }
        return items.stream()
                .map(item -> {
                    List<Long> all = ((RespReply.Array) item)
                            .items().stream()
                                    .map(n -> ((RespReply.Int) n).value())
                                    .toList();
                    int settledAt = 3 + all.get(2).intValue();
                    return new Position(
                            all.get(0).intValue(),
                            all.get(1),
                            Set.copyOf(all.subList(3, settledAt)),
                            Set.copyOf(all.subList(settledAt, all.size())));
                })
                .toList();
    }

    /**
     * Pauses writes for this duration, or resumes them if it is 0.
     *
     * @param settlementsOnly true to keep only cross-group commits paused
     */
    CompletableFuture<List<Position>> hold(long millis, boolean settlementsOnly) {
        long mine = number.incrementAndGet();
        boolean pauses = millis > 0 && !settlementsOnly;
        List<CompletableFuture<Position>> positions = new ArrayList<>();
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
            positions.add(quiet.thenCompose(_ -> group.commitIndex())
                    .thenCompose(index -> group.between(now -> new Position(
                            group.id(),
                            index,
                            now.transactions().preparedTerms().keySet(),
                            Set.copyOf(now.transactions().committed().keySet())))));
        }
        CompletableFuture<List<Position>> all = CompletableFuture.allOf(positions.toArray(CompletableFuture[]::new))
                .thenApply(_ -> positions.stream().map(CompletableFuture::join).toList());
        if (millis == 0) {
            return all.whenComplete((_, _) -> end(mine));
        }
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS).execute(() -> end(mine));
        return all;
    }

    /** Ends the pause unless a later one has started. Also covers groups whose leadership has moved. */
    private void end(long ofHold) {
        for (Replica group : List.copyOf(held)) {
            if (number.get() == ofHold && held.remove(group)) {
                group.pauseCommits(false);
                group.resumeWrites();
            }
        }
    }
}
