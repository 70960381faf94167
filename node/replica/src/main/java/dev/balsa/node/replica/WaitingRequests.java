package dev.balsa.node.replica;

import dev.balsa.node.command.call.ReadyKeys;
import dev.balsa.node.state.Waiters;
import dev.balsa.node.state.Waiters.Waiter;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.Request;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local requests whose commands are blocked. Every replica serves a blocked command, but only this one replies.
 * Owned by the group's loop.
 */
final class WaitingRequests implements ReadyKeys.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingRequests.class);

    private final Map<Long, Waiting> requests = new HashMap<>();
    private final IdentityHashMap<Request, Long> ids = new IdentityHashMap<>();

    private final Ends ends;
    private final IntSupplier unreadMaxBytes;

    /**
     * A blocked request.
     *
     * @param words the command as the client sent it
     * @param nanos its execution time before it blocked
     */
    record Waiting(Request request, Args words, long nanos) {}

    /** Listener that is called for each unblocked request, before the reply is sent. */
    interface Ends {
        /** @param served whether the command was executed again */
        void answered(Waiting waiting, boolean served);
    }

    /** @param unreadMaxBytes the limit for the reply to a client of another replica */
    WaitingRequests(Ends ends, IntSupplier unreadMaxBytes) {
        this.ends = ends;
        this.unreadMaxBytes = unreadMaxBytes;
    }

    /** Registers the request of a waiter. */
    void add(long id, Waiting waiting) {
        requests.put(id, waiting);
        ids.put(waiting.request(), id);
    }

    /** Returns the waiter ID of a request, or null if it is not blocked. */
    @Nullable
    Long id(Request request) {
        return ids.get(request);
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    @Override
    public int protocol(long id) {
        Waiting waiting = requests.get(id);
        return waiting == null ? 2 : waiting.request().protocol();
    }

    /** A blocked command runs on every replica, so its reply is limited to protect each replica's heap. */
    @Override
    public void begins(long id, RespWriter reply) {
        reply.limit(requests.containsKey(id) ? HeapLimits.REPLY_BYTES : unreadMaxBytes.getAsInt());
    }

    @Override
    public void served(Waiter waiter, Args args, RespWriter reply) {
        answer(waiter, true, reply);
    }

    @Override
    public void ended(Waiter waiter, Waiters.End how, RespWriter reply) {
        Waiting waiting = requests.get(waiter.id());
        // If the request has a client session, the frontend blocks it again on the next leader.
        if (waiting == null
                || how != Waiters.End.MOVED
                        && (how != Waiters.End.TERM || waiting.request().sessionId() == 0)) {
            answer(waiter, false, reply);
            return;
        }
        requests.remove(waiter.id());
        ids.remove(waiting.request());
        waiting.request().restartTimeout();
        byte[] key = waiter.keys().getFirst().copy();
        waiting.request()
                .notExecuted(
                        how == Waiters.End.TERM
                                ? new Request.Refusal.NotLeader("")
                                : new Request.Refusal.Migrating(Slots.slot(key, 0, key.length)),
                        waiting.words());
    }

    private void answer(Waiter waiter, boolean served, RespWriter reply) {
        Waiting waiting = requests.remove(waiter.id());
        if (waiting != null) {
            Request request = waiting.request();
            ids.remove(request);
            ends.answered(waiting, served);
            if (reply.isLost()) {
                request.replyTooLong();
                return;
            }
            try {
                request.reply(reply.array(), 0, reply.length());
            } catch (RuntimeException bug) {
                // Only this replica replies, so a failure here must not affect the replicated execution.
                LOG.error("failed to reply to a blocked client", bug);
                request.outcomeUnknown("the reply failed");
            }
        }
    }

    /** Fails all requests with an unknown outcome. */
    void giveUp(String reason) {
        List<Waiting> all = List.copyOf(requests.values());
        requests.clear();
        ids.clear();
        all.forEach(waiting -> waiting.request().outcomeUnknown(reason));
    }
}
