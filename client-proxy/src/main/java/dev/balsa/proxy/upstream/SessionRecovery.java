package dev.balsa.proxy.upstream;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.RequestBytes;
import dev.balsa.proxy.upstream.LinkKey.Lane;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the writes that were in flight when a link failed (Raft thesis, section 6.3). The group's leader reports
 * which of them ran, with their replies, and the others are retried. Ordered requests to the group wait until the
 * recovery ends. Owned by an event loop.
 */
final class SessionRecovery {
    private static final int LOOK_MILLIS = 10;

    private final EventLoop loop;
    private final Upstreams upstreams;
    private final LeaderSource leaders;
    private final LoopLinks links;
    private final Map<Integer, Integer> underWay = new HashMap<>();
    private boolean closed;

    SessionRecovery(EventLoop loop, Upstreams upstreams, LeaderSource leaders, LoopLinks links) {
        this.loop = loop;
        this.upstreams = upstreams;
        this.leaders = leaders;
        this.links = links;
    }

    /** Whether the group has not yet said what became of some writes. */
    boolean areUnderWay(int group) {
        return !underWay.isEmpty() && underWay.containsKey(group);
    }

    /**
     * A link is lost.
     *
     * @param sender 0: its writes have no numbers
     * @param answered how many requests have their reply
     */
    Recovery of(int group, long sender, long answered, String reason) {
        return new Recovery(group, sender, answered, reason);
    }

    /** So many more links number writes of a group, or ask what became of them. */
    void held(int group, int more) {
        upstreams.held(group, more);
    }

    /** Tells a group that it need not keep a link's replies up to a number; if that fails, it keeps them longer. */
    void acknowledge(String leader, int group, long sender, long number) {
        var _ = links.ask(leader, words(group, "HEARD", sender, number), 2, Lane.RESUMING);
    }

    private static Args words(int group, String verb, long sender, long number) {
        return Args.of("BALSA", "GROUP", Integer.toString(group), "BALSA", "SENDER", verb, Long.toString(sender),
                Long.toString(number));
    }

    /** Nobody is asked any more. */
    void close() {
        closed = true;
    }

    private record Write(Request request, long number, Args args) {}

    /** The writes of one link. */
    final class Recovery {
        private final int group;
        private final long sender;
        private final String reason;
        private final List<Write> writes = new ArrayList<>();
        private final long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(upstreams.resumeMillis());
        private long number;
        private String asked = "";
        private boolean done;

        private Recovery(int group, long sender, long answered, String reason) {
            this.group = group;
            this.number = answered;
            this.sender = sender;
            this.reason = reason;
        }

        /**
         * The next request without a reply: whether it is to be added.
         *
         * @param unknown whether it may have had an effect
         */
        boolean tryAccept(Request request, boolean unknown) {
            number++;
            return unknown && sender != 0 && !request.spec().isReadOnly();
        }

        /** @param args copied */
        void add(Request request, Args args) {
            writes.add(new Write(request, number, RequestBytes.copy(args)));
        }

        /** All have been added. */
        void begin() {
            if (!writes.isEmpty()) {
                underWay.merge(group, 1, Integer::sum);
                held(group, 1);
                tick();
            }
        }

        /** Asks whoever leads the group, as soon as somebody does, and the next one if that changes meanwhile. */
        private void tick() {
            if (done) {
                return;
            }
            if (closed || System.nanoTime() - deadline >= 0) {
                end(null);
                return;
            }
            String leader = leaders.leaderAddress(group);
            if (leader.isEmpty()) {
                leaders.suspect(group, "");
            } else if (!leader.equals(asked)) {
                asked = leader;
                ask(leader);
            }
            var _ = loop.schedule(this::tick, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }

        private void ask(String leader) {
            Args question = words(group, "RESUME", sender, writes.getFirst().number);
            var _ = links.ask(leader, question, 2, Lane.RESUMING).whenComplete((bytes, failure) -> {
                if (done) {
                    return;
                }
                if (failure == null && bytes[0] == '*') {
                    end(bytes);
                } else {
                    // Who does not lead has said so, or is gone.
                    leaders.suspect(group, leader);
                    asked = asked.equals(leader) ? "" : asked;
                }
            });
        }

        /** @param answer null: there was none */
        private void end(byte @Nullable [] answer) {
            done = true;
            Known known = answer == null ? null : Known.of(answer);
            for (Write write : writes) {
                complete(write, known);
            }
            underWay.merge(group, -1, (a, b) -> a + b == 0 ? null : a + b);
            held(group, -1);
        }

        private void complete(Write write, @Nullable Known known) {
            Request request = write.request;
            if (known != null && known.replies.get(write.number) instanceof RespReply.Bulk(byte[] reply)) {
                request.reply(reply, 0, reply.length);
            } else if (known != null && write.number > known.forgotten && !known.replies.containsKey(write.number)) {
                request.hadLeader();
                request.notExecuted(new Refusal.NotLeader(""), write.args);
            } else {
                request.outcomeUnknown(reason + ", and what it was answered is not known");
            }
        }
    }

    /**
     * What a group knows of a sender.
     *
     * @param forgotten of numbers up to this one it may know less than has happened
     * @param replies by number; what is no text was not kept
     */
    private record Known(long forgotten, Map<Long, RespReply> replies) {
        /** Null: it knows of no such sender. */
        static @Nullable Known of(byte[] answer) {
            if (!(RespReply.parse(answer) instanceof RespReply.Array(List<RespReply> items)) || items.isEmpty()
                    || !(items.getFirst() instanceof RespReply.Int(long forgotten))) {
                return null;
            }
            Map<Long, RespReply> replies = new HashMap<>();
            for (int i = 1; i + 1 < items.size(); i += 2) {
                if (items.get(i) instanceof RespReply.Int(long number)) {
                    replies.put(number, items.get(i + 1));
                }
            }
            return new Known(forgotten, replies);
        }
    }
}
