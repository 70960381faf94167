package dev.balsa.proxy.recovery;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.SessionMessages.Recovered;
import dev.balsa.proto.internal.SessionMessages.Verb;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.ReplyChannel;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.task.LoopClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the writes that were in flight when a link failed (Raft thesis, section 6.3). The group's leader reports
 * which of them ran, with their replies, and the others are retried. Ordered requests to the group wait until the
 * recovery ends. One thread owns the instance.
 */
public final class SessionRecovery {
    private static final int POLL_MAX_MILLIS = 10;

    /** The first polls are frequent, because the successor of a crashed leader is elected within milliseconds. */
    private static final int POLLS_PER_MILLI = 16;

    private final LoopClock clock;
    private final LeaderSource leaders;
    private final Links links;
    private final Map<Integer, Integer> running = new HashMap<>();
    private boolean closed;

    /** The connections to the nodes. */
    public interface Links {
        /** Sends a message to a cluster address. The future completes on the owner's thread. */
        CompletableFuture<byte[]> ask(String address, Args message);

        /** Adds to the number of the group's sessions that are open or in recovery. */
        void countSessions(int group, int more);

        /** Returns how long a recovery may take. */
        long timeoutMillis();
    }

    public SessionRecovery(LoopClock clock, LeaderSource leaders, Links links) {
        this.clock = clock;
        this.leaders = leaders;
        this.links = links;
    }

    public boolean isRunning(int group) {
        return !running.isEmpty() && running.containsKey(group);
    }

    /**
     * Prepares the recovery of a lost link.
     *
     * @param session 0 if the link had none
     * @param answered the number of requests that have their reply
     */
    public Recovery of(int group, long session, long answered, String reason) {
        return new Recovery(group, session, answered, reason);
    }

    public void countSessions(int group, int more) {
        links.countSessions(group, more);
    }

    /** Allows the group to drop the replies up to a sequence number. If this fails, it only keeps them longer. */
    public void acknowledge(String leader, int group, long session, long number) {
        var _ = links.ask(leader, InternalCommand.GROUP.args(group, Verb.ACKNOWLEDGE.encode(session, number)));
    }

    public void close() {
        closed = true;
    }

    private record Write(ReplyChannel channel, long number, Args args) {}

    /** The unanswered writes of one session. */
    public final class Recovery {
        private final int group;
        private final long session;
        private final String reason;
        private final List<Write> writes = new ArrayList<>();
        private final long deadlineNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(links.timeoutMillis());
        private long number;
        private String asked = "";
        private int polls;
        private boolean done;

        private Recovery(int group, long session, long answered, String reason) {
            this.group = group;
            this.number = answered;
            this.session = session;
            this.reason = reason;
        }

        /** Counts the next unanswered request, and returns whether the caller must {@link #add} it. */
        public boolean tryAccept(boolean mayHaveWritten) {
            number++;
            return mayHaveWritten && session != 0;
        }

        public void add(ReplyChannel channel, Args args) {
            writes.add(new Write(channel, number, RequestBytes.copy(args)));
        }

        /** Starts the recovery after all writes have been added. */
        public void begin() {
            if (!writes.isEmpty()) {
                running.merge(group, 1, Integer::sum);
                countSessions(group, 1);
                poll();
            }
        }

        /** Asks the leader as soon as one is known, and its successor if the leader changes. */
        private void poll() {
            if (done) {
                return;
            }
            if (closed || clock.nanos() - deadlineNanos >= 0) {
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
            clock.schedule(Math.min(POLL_MAX_MILLIS, 2 + polls++ / POLLS_PER_MILLI), this::poll);
        }

        private void ask(String leader) {
            Args message = InternalCommand.GROUP.args(group, Verb.RECOVER.encode(session, writes.getFirst().number));
            var _ = links.ask(leader, message).whenComplete((bytes, failure) -> {
                if (done) {
                    return;
                }
                if (failure == null && bytes[0] == '*') {
                    end(Recovered.decode(bytes));
                } else {
                    leaders.suspect(group, leader);
                    asked = asked.equals(leader) ? "" : asked;
                }
            });
        }

        private void end(@Nullable Recovered recovered) {
            done = true;
            writes.forEach(write -> complete(write, recovered));
            running.merge(group, -1, (a, b) -> a + b == 0 ? null : a + b);
            countSessions(group, -1);
        }

        private void complete(Write write, @Nullable Recovered recovered) {
            byte[] reply = recovered == null
                    ? null
                    : recovered
                            .replies()
                            .getOrDefault(write.number, Optional.empty())
                            .orElse(null);
            if (reply != null) {
                write.channel.reply(reply, 0, reply.length);
            } else if (recovered != null
                    && write.number > recovered.forgotten()
                    && !recovered.replies().containsKey(write.number)) {
                write.channel.restartTimeout();
                write.channel.notExecuted(new Request.Refusal.NotLeader(""), write.args);
            } else {
                write.channel.outcomeUnknown(reason + ", and the reply could not be recovered");
            }
        }
    }
}
