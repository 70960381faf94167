package dev.balsa.node.replica;

import dev.balsa.node.command.call.ReadyKeys;
import dev.balsa.node.state.Waiters;
import dev.balsa.node.state.Waiters.Waiter;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Request;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests of this process whose commands wait: they are answered when every replica finds that they are served, and by
 * this one alone. Owned by the group's loop.
 */
final class WaitingRequests implements ReadyKeys.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingRequests.class);

    private final Map<Long, Waiting> requests = new HashMap<>();
    private final IdentityHashMap<Request, Long> ids = new IdentityHashMap<>();

    private final Ends ends;

    /**
     * One who waits.
     *
     * @param words the command as it was sent
     * @param nanos that it has run before it began to wait
     */
    record Waiting(Request request, Args words, long nanos) {}

    /** Hears of each that waits no longer, before it is answered. */
    interface Ends {
        /** @param served whether its command has run again */
        void answered(Waiting waiting, boolean served);
    }

    WaitingRequests(Ends ends) {
        this.ends = ends;
    }

    /** Keeps the request of the waiter. */
    void add(long id, Waiting waiting) {
        requests.put(id, waiting);
        ids.put(waiting.request(), id);
    }

    /** The id of a request among those who wait, null if it is not among them. */
    @Nullable Long id(Request request) {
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

    /** What waits runs on every replica, and none may need the memory for an answer that no heap holds. */
    @Override
    public void begins(long id, RespWriter reply) {
        reply.limit(requests.containsKey(id) ? EntryRunner.READ_MAX_BYTES : EntryRunner.UNREAD_MAX_BYTES);
    }

    @Override
    public void served(Waiter waiter, Args args, RespWriter reply) {
        answer(waiter, true, reply);
    }

    @Override
    public void ended(Waiter waiter, Waiters.End how, RespWriter reply) {
        Waiting waiting = requests.get(waiter.id());
        // The frontend behind a link that numbers its writes has it wait at the next leader.
        if (waiting == null
                || how != Waiters.End.MOVED && (how != Waiters.End.TERM || waiting.request().sessionId() == 0)) {
            answer(waiter, false, reply);
            return;
        }
        requests.remove(waiter.id());
        ids.remove(waiting.request());
        waiting.request().restartTimeout();
        byte[] key = waiter.keys().getFirst().copy();
        waiting.request().notExecuted(how == Waiters.End.TERM ? new Request.Refusal.NotLeader("")
                : new Request.Refusal.Migrating(Slots.slot(key, 0, key.length)), waiting.words());
    }

    private void answer(Waiter waiter, boolean served, RespWriter reply) {
        Waiting waiting = requests.remove(waiter.id());
        if (waiting != null) {
            Request request = waiting.request();
            ids.remove(request);
            ends.answered(waiting, served);
            if (reply.isLost()) {
                request.outcomeUnknown("there is no memory for its reply");
                return;
            }
            try {
                request.reply(reply.array(), 0, reply.length());
            } catch (RuntimeException bug) {
                // Nobody else answers: what has run must not depend on it.
                LOG.error("a reply to one who waited failed", bug);
                request.outcomeUnknown("the reply failed");
            }
        }
    }

    /** Nobody here will ever know what became of them. */
    void giveUp(String reason) {
        List<Waiting> all = List.copyOf(requests.values());
        requests.clear();
        ids.clear();
        all.forEach(waiting -> waiting.request().outcomeUnknown(reason));
    }
}
