package dev.balsa.node.admin;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/**
 * A client that waits until enough followers of every group have the writes that were acknowledged before it began.
 * Without a reply from a group's leader, it is only known that a quorum has them. Owned by the client's loop.
 */
final class ReplicaWait {
    private static final long POLL_MAX_MILLIS = 50;
    /** Even a wait that is over gives the leaders this long for their first replies. */
    private static final long FIRST_REPLY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final AdminCall call;
    private final EventLoop loop;
    private final long wanted;
    private final long timeoutNanos;
    private final FollowerCounts source;
    private final ObjLongConsumer<RespWriter> answer;
    private final long startNanos = System.nanoTime();
    private final Map<Integer, FollowerCounts.Count> counts = new HashMap<>();
    private final Set<Integer> asking = new HashSet<>();
    private long pollMillis = 1;
    private boolean ended;

    /** @param timeoutMillis 0 for none */
    ReplicaWait(
            AdminCall call,
            long wanted,
            long timeoutMillis,
            FollowerCounts source,
            ObjLongConsumer<RespWriter> answer) {
        this.call = call;
        this.loop = call.request().loop();
        this.wanted = wanted;
        this.timeoutNanos = timeoutMillis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        this.source = source;
        this.answer = answer;
    }

    void start() {
        call.later();
        poll();
    }

    private void poll() {
        if (ended) {
            return;
        }
        for (ClusterMap.Group group : source.groups()) {
            FollowerCounts.Count known = counts.get(group.id());
            if (group.members().size() > 1 && (known == null || known.followers() < wanted) && asking.add(group.id())) {
                ask(group.id(), known == null ? FollowerCounts.NEWEST : known.index());
            }
        }
        answerIfDone();
        if (!ended) {
            var _ = loop.schedule(this::poll, pollMillis, TimeUnit.MILLISECONDS);
            pollMillis = Math.min(2 * pollMillis, POLL_MAX_MILLIS);
        }
    }

    private void ask(int group, long index) {
        var _ = source.count(group, index)
                .whenCompleteAsync(
                        (count, failure) -> {
                            asking.remove(group);
                            if (failure == null) {
                                counts.put(group, count);
                            }
                            answerIfDone();
                        },
                        loop);
    }

    private void answerIfDone() {
        long replicas =
                source.groups().stream().mapToLong(this::followers).min().orElse(0);
        long nanos = System.nanoTime() - startNanos;
        boolean isInformed = counts.keySet().containsAll(asking) || nanos >= FIRST_REPLY_NANOS;
        boolean isOver = isInformed && (replicas >= wanted || nanos >= timeoutNanos);
        Request.Unblock unblocked = call.request().unblocked();
        if (ended || !isOver && unblocked == null && !loop.isShuttingDown()) {
            return;
        }
        ended = true;
        RespWriter reply = new RespWriter(64).protocol(call.request().protocol());
        if (unblocked == Request.Unblock.ERROR) {
            reply.error("UNBLOCKED client unblocked via CLIENT UNBLOCK");
        } else {
            answer.accept(reply, replicas);
        }
        call.answer(reply);
    }

    private long followers(ClusterMap.Group group) {
        FollowerCounts.Count known = counts.get(group.id());
        return known == null ? group.members().size() / 2 : known.followers();
    }
}
