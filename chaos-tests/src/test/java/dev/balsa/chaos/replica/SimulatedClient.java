package dev.balsa.chaos.replica;

import dev.balsa.chaos.history.Recorder;
import dev.balsa.chaos.history.Value;
import dev.balsa.node.command.Commands;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.testkit.FakeRequest;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Increments and reads counters, and routes as a frontend does: a request that was not executed is sent elsewhere, and
 * an unknown outcome stays unknown. Owned by the simulation's thread.
 */
final class SimulatedClient {
    static final int KEYS = 2;
    private static final int TIMEOUT_MILLIS = 300;
    private static final int RETRY_MILLIS = 7;
    /** After this time another leader may be known, and the link to the current one is abandoned. */
    private static final int LINK_MILLIS = 60;

    /** The handling of an increment whose outcome is unknown. */
    enum Unknown {
        /** The outcome stays unknown; the increment may have been applied. */
        STAYS,
        /** Session recovery retrieves the outcome from the group's log. */
        RESUMED,
        /** The deposed leader learns the outcome as a follower. */
        AWAITED,
        /** A planted bug: the increment is sent again. */
        SENT_AGAIN,
        /** A planted bug: the new leader answers before it has applied the entries of earlier terms. */
        ASKED_TOO_EARLY,
        /** A planted bug: the increment receives the reply of the previous one. */
        MIXED_UP;

        boolean isResumed() {
            return this == RESUMED || this == ASKED_TOO_EARLY || this == MIXED_UP;
        }
    }

    private final int step;
    private final Recorder recorder;
    private final Random random;
    private final Unknown unknown;
    /** The client session (0 = not started) and its last sequence number. */
    private long sender;
    private long number;
    private int process;
    private @Nullable Operation open;
    private int target;

    private static final class Operation {
        final String f;
        final Value value;
        final long untilMillis;
        long sendMillis;
        /** True if an attempt is in flight; its send time; and the number of attempts. */
        boolean sent;
        long sentMillis;
        int attempts;
        /** True if an attempt may have had an unknown effect. */
        boolean unsure;

        Operation(String f, Value value, long nowMillis) {
            this.f = f;
            this.value = value;
            this.sendMillis = nowMillis;
            this.untilMillis = nowMillis + TIMEOUT_MILLIS;
        }
    }

    SimulatedClient(int process, int step, Recorder recorder, Random random, Unknown unknown) {
        this.process = process;
        this.step = step;
        this.recorder = recorder;
        this.random = random;
        this.unknown = unknown;
    }

    boolean busy() {
        return open != null;
    }

    void step(long nowMillis, boolean mayBegin, List<SimulatedReplica> replicas) {
        target %= replicas.size();
        boolean up = replicas.get(target).isUp();
        if (open == null && mayBegin && random.nextInt(8) == 0) {
            Value key = Value.of(random.nextInt(KEYS));
            boolean read = random.nextInt(3) == 0;
            begin(read ? "read" : "add", Value.vector(key, read ? Value.nil() : Value.of(1 + random.nextInt(3))),
                    nowMillis);
        }
        Operation operation = open;
        if (operation == null) {
            return;
        }
        boolean linkIsLost = operation.sent && (!up || nowMillis >= operation.sentMillis + LINK_MILLIS);
        if (hasSession(operation) && linkIsLost) {
            operation.attempts++;
            operation.unsure |= sender != 0;
            elsewhere(operation, nowMillis);
        } else if (nowMillis >= operation.untilMillis && !hasSession(operation)) {
            giveUp();
        } else if (!operation.sent && nowMillis >= operation.sendMillis) {
            if (up) {
                send(operation, replicas.get(target), nowMillis);
            } else {
                elsewhere(operation, nowMillis);
            }
        }
    }

    void begin(String f, Value value, long nowMillis) {
        recorder.invoke(process, f, value);
        open = new Operation(f, value, nowMillis);
    }

    private void elsewhere(Operation operation, long nowMillis) {
        target++;
        operation.sent = false;
        operation.sendMillis = nowMillis + RETRY_MILLIS;
    }

    private void send(Operation operation, SimulatedReplica replica, long nowMillis) {
        String key = "counter:" + operation.value.asList().getFirst().asLong();
        Args args = operation.f.equals("read") ? Args.of("GET", key)
                : Args.of("INCRBY", key, Long.toString(operation.value.asList().getLast().asLong()));
        operation.sent = true;
        operation.sentMillis = nowMillis;
        if (hasSession(operation) && operation.unsure) {
            resume(operation, replica, nowMillis);
            return;
        }
        if (hasSession(operation) && sender == 0) {
            open(operation, replica, nowMillis);
            return;
        }
        number += hasSession(operation) ? 1 : 0;
        replica.group().submit(new Asked(operation, args, replica.group().loop(), nowMillis), args);
    }

    private boolean hasSession(Operation operation) {
        return unknown.isResumed() && operation.f.equals("add");
    }

    private void open(Operation operation, SimulatedReplica replica, long nowMillis) {
        long id = random.nextLong() >>> 1 | 1;
        Args args = Args.of("BALSA", "SENDER", "OPEN", Long.toString(id), "2");
        replica.group().submit(new Asked(operation, args, replica.group().loop(), nowMillis) {
            @Override
            protected void ended(String outcome) {
                if (!isAwaited()) {
                    return;
                }
                if (outcome.equals("+OK")) {
                    sender = id;
                    number = 0;
                    operation.sent = false;
                } else {
                    elsewhere(operation, nowMillis);
                }
            }

            @Override
            public void outcomeUnknown(String reason) {
                notExecuted(new Refusal.NotLeader(""), args);
            }
        }, args);
    }

    private void resume(Operation operation, SimulatedReplica replica, long nowMillis) {
        if (unknown == Unknown.ASKED_TOO_EARLY) {
            if (replica.group().leads()) {
                Map<Long, RespReply> replies = new HashMap<>();
                replica.group().state().sessions().resume(sender, 0, 0, (ran, reply) -> replies.put(ran,
                        new RespReply.Bulk(reply == null ? new byte[0] : reply)));
                resumed(operation, replies);
            } else {
                elsewhere(operation, nowMillis);
            }
            return;
        }
        Args args = Args.of("BALSA", "SENDER", "RESUME", Long.toString(sender), "0");
        replica.group().submit(new Asked(operation, args, replica.group().loop(), nowMillis) {
            @Override
            public void reply(byte[] bytes, int offset, int length) {
                if (!isAwaited()) {
                    return;
                }
                if (RespReply.parse(bytes, offset, offset + length) instanceof RespReply.Array(List<RespReply> items)) {
                    Map<Long, RespReply> replies = new HashMap<>();
                    for (int i = 1; i < items.size(); i += 2) {
                        replies.put(((RespReply.Int) items.get(i)).value(), items.get(i + 1));
                    }
                    resumed(operation, replies);
                } else {
                    elsewhere(operation, nowMillis);
                }
            }

            @Override
            public void outcomeUnknown(String reason) {
                notExecuted(new Refusal.NotLeader(""), args);
            }
        }, args);
    }

    private void resumed(Operation operation, Map<Long, RespReply> replies) {
        sender = 0;
        operation.unsure = false;
        RespReply reply = replies.get(number);
        if (unknown == Unknown.MIXED_UP && number > 1 && reply != null) {
            reply = replies.get(number - 1);
        }
        if (reply instanceof RespReply.Bulk bulk) {
            replied(operation, bulk.text().strip());
        } else {
            operation.sent = false;
        }
    }

    /** Stops waiting. A request in flight may still be applied. */
    void giveUp() {
        Operation operation = open;
        if (operation != null) {
            open = null;
            if (operation.f.equals("add") && (operation.sent || operation.unsure)) {
                recorder.info(process, operation.f, operation.value, "no answer");
                process += step;
            } else {
                recorder.fail(process, operation.f, operation.value, "no answer");
            }
        }
    }

    private void replied(Operation operation, String reply) {
        if (open != operation) {
            return;
        }
        open = null;
        Value key = operation.value.asList().getFirst();
        if (reply.startsWith("-")) {
            recorder.fail(process, operation.f, operation.value, reply);
        } else if (operation.f.equals("read")) {
            String number = reply.startsWith("$-1") ? "0" : reply.substring(reply.indexOf(' ') + 1);
            recorder.ok(process, operation.f, Value.vector(key, Value.of(Long.parseLong(number))));
        } else {
            recorder.ok(process, operation.f, Value.vector(key, Value.numbers(
                    List.of(operation.value.asList().getLast().asLong(), Long.parseLong(reply.substring(1))))));
        }
    }

    private void onUnknown(Operation operation, long nowMillis) {
        if (open != operation) {
            return;
        }
        if (hasSession(operation)) {
            operation.unsure = true;
            elsewhere(operation, nowMillis);
        } else if (unknown == Unknown.SENT_AGAIN || operation.f.equals("read")) {
            elsewhere(operation, nowMillis);
        } else {
            operation.unsure = true;
            giveUp();
        }
    }

    private class Asked extends FakeRequest {
        private final Operation operation;
        private final long nowMillis;
        private final int attempt;

        Asked(Operation operation, Args args, EventLoop loop, long nowMillis) {
            super(loop, Objects.requireNonNull(Commands.TABLE.find(args)).spec());
            this.operation = operation;
            this.nowMillis = nowMillis;
            this.attempt = ++operation.attempts;
        }

        /** Returns whether the client still waits for this attempt. */
        final boolean isAwaited() {
            return open == operation && operation.attempts == attempt;
        }

        @Override
        public long sessionId() {
            return spec().name().equals("incrby") && hasSession(operation) ? sender : 0;
        }

        @Override
        public long outcomeTimeoutMillis() {
            return unknown == Unknown.AWAITED ? TIMEOUT_MILLIS : 0;
        }

        @Override
        public long number() {
            return number;
        }

        @Override
        public boolean followerMayServe() {
            return operation.f.equals("read");
        }

        @Override
        protected void ended(String outcome) {
            if (isAwaited()) {
                replied(operation, outcome);
            }
        }

        @Override
        public void notExecuted(Refusal refusal, Args args) {
            if (isAwaited()) {
                elsewhere(operation, nowMillis + RETRY_MILLIS);
            }
        }

        @Override
        public void outcomeUnknown(String reason) {
            if (isAwaited()) {
                onUnknown(operation, nowMillis + RETRY_MILLIS);
            }
        }
    }
}
