package dev.balsa.node.mirror;

import dev.balsa.node.observe.AdminCall;
import dev.balsa.node.replication.HostedGroup;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Has the groups that this node leads answer no writes for some milliseconds, so that all groups of a cluster stand
 * still at once. It ends by itself. Thread-safe.
 */
final class WriteHold {
    private static final long MILLIS_MAX = 1_000;

    private final List<HostedGroup> groups;
    private final AtomicLong number = new AtomicLong();

    WriteHold(List<HostedGroup> groups) {
        this.groups = groups;
    }

    // BALSA HOLD millis: id and newest index of each group led here, once its writes are held; 0 lets them go on.
    void hold(AdminCall call) {
        Long millis = call.args().count() == 3 ? call.number(2, "value is not an integer or out of range") : null;
        if (millis == null || millis < 0 || millis > MILLIS_MAX) {
            if (call.args().count() != 3 || millis != null) {
                call.reply().error("ERR a hold takes 0 to " + MILLIS_MAX + " milliseconds");
            }
            return;
        }
        call.answerWith(hold(millis), WriteHold::write);
    }

    private static void write(RespWriter reply, Map<Integer, Long> indexes) {
        reply.array(2L * indexes.size());
        indexes.forEach((group, index) -> {
            reply.integer(group);
            reply.integer(index);
        });
    }

    /** Holds writes for so long, 0: no longer; completes with the newest index of each group that is led here. */
    CompletableFuture<Map<Integer, Long>> hold(long millis) {
        long mine = number.incrementAndGet();
        List<HostedGroup> led = groups.stream().filter(group -> group.raft().leadership().isLeader()).toList();
        List<CompletableFuture<Long>> indexes = new ArrayList<>();
        for (HostedGroup group : led) {
            CompletableFuture<Void> quiet = millis == 0 ? CompletableFuture.completedFuture(null)
                    : group.pauseWrites().orTimeout(millis, TimeUnit.MILLISECONDS);
            indexes.add(quiet.thenCompose(_ -> newest(group)));
        }
        CompletableFuture<Map<Integer, Long>> all =
                CompletableFuture.allOf(indexes.toArray(CompletableFuture[]::new)).thenApply(_ -> {
                    Map<Integer, Long> found = new TreeMap<>();
                    for (int i = 0; i < led.size(); i++) {
                        found.put(led.get(i).spec().id(), indexes.get(i).join());
                    }
                    return found;
                });
        if (millis == 0) {
            return all.whenComplete((_, _) -> led.forEach(HostedGroup::resumeWrites));
        }
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS).execute(() -> {
            if (number.get() == mine) {
                led.forEach(HostedGroup::resumeWrites);
            }
        });
        return all;
    }

    /** What is committed by now: everything that anybody was told. */
    private static CompletableFuture<Long> newest(HostedGroup group) {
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
