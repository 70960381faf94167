package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.error.ConnectionFailureException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.util.collection.LongObjectHashMap;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An endpoint that this process sends requests to, over one connection that all groups share. Owned by one event loop.
 * Methods marked "any thread" only read volatile fields or submit a task to the loop.
 *
 * <pre>
 *          ask                welcome
 *   IDLE ───────→ CONNECTING ─────────→ UP
 *    ↑ unused        ↑    │ refused      │ closed, idle timeout
 *    │               │    ↓              ↓
 *    └───────────── WAITING ←────────────┘
 * </pre>
 *
 * <p>Requests are written in submission order, as JRaft's pipelining requires. Only a heartbeat overtakes requests that
 * wait for a congested socket, so that a long backlog does not look like a failure. Requests are queued during a first
 * connection attempt. They fail immediately in WAITING, or when too many bytes or replies are outstanding; JRaft treats
 * that as a lost message and retries as needed.
 */
final class RpcPeer {
    private static final Logger LOG = LoggerFactory.getLogger(RpcPeer.class);
    private static final long STARTUP_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** An endpoint that is unused for this long is not reconnected. */
    private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The frame limit of releases that do not split long commands into parts. */
    private static final int OLD_FRAME_MAX_BYTES = 64 << 20;
    /** A batch of this size is sent without waiting for more. */
    private static final int GATHERED_BYTES_MAX = 256 << 10;

    /** The delay after the loss of a connection, in which a process that has ended also closes its port. */
    private static final int FIRST_RECONNECT_MILLIS = 1;

    /** The loss of the connection, and two attempts. Later refusals are no news. */
    private static final int FAILURES_OF_A_CRASH = 3;

    private static final int OVERDUE_MAX = 64;

    private enum State {
        IDLE,
        CONNECTING,
        UP,
        WAITING,
        CLOSED
    }

    private final RaftRpc rpc;
    private final Endpoint endpoint;
    private final EventLoop loop;
    private final TimeoutWheel wheel;
    private final FrameQueue outbox = new FrameQueue();
    private final AtomicInteger outstanding = new AtomicInteger();
    private final Runnable drain = this::drain;
    /** Measured on heartbeats. */
    private final RoundTrip roundTrip = new RoundTrip();

    private volatile State state = State.IDLE;
    /** True if a connection attempt is expected to succeed: none has failed since the connection was last up. */
    private volatile boolean expectsToConnect = true;

    private volatile long askedNanos = System.nanoTime();
    private volatile @Nullable Channel channel;

    private @Nullable FrameWriter writer;
    private final LongObjectHashMap<RpcCall> pending = new LongObjectHashMap<>();
    /** Calls that have timed out on this connection. Their replies show how long the next ones must wait. */
    private final LongObjectHashMap<RpcCall> overdue = new LongObjectHashMap<>();
    /** Calls that wait for the connection, or for space in its socket. */
    private final ArrayDeque<RpcCall> held = new ArrayDeque<>();

    private long lastCallId;
    private int failures;
    private final long createdNanos = System.nanoTime();
    private boolean everUp;
    /** Whether the current outage has been logged. */
    private boolean warned;
    /** The last unanswered request on this connection that exceeds the frame limit of older releases. */
    private @Nullable RpcCall large;
    /**
     * Set, with the time, when a connection is lost after such a request. Requests of that size are then refused for a
     * while, because each lost connection also loses the messages of all other groups.
     */
    private volatile boolean tooLarge;

    private volatile long tooLargeNanos;

    RpcPeer(RaftRpc rpc, Endpoint endpoint, EventLoop loop) {
        this.rpc = rpc;
        this.endpoint = endpoint;
        this.loop = loop;
        this.wheel = rpc.wheelOf(loop);
    }

    Endpoint endpoint() {
        return endpoint;
    }

    EventLoop loop() {
        return loop;
    }

    Lanes lanes() {
        return rpc.lanes();
    }

    /** Any thread: see {@link RoundTrip}. */
    long roundTripNanos() {
        return roundTrip.nanos();
    }

    /** Any thread: the bytes of the requests that have not been written yet. */
    long backlogBytes() {
        return outbox.waitingBytes();
    }

    /** Any thread: returns whether the peer is connected and can accept another request. */
    boolean isReady() {
        return state == State.UP && !isFull();
    }

    /**
     * Any thread: returns whether a request is worth sending, because the peer is ready or a first connection attempt
     * is in progress. In that case the request is queued until the attempt succeeds or fails. Starts an attempt if
     * there is no connection. Never blocks.
     */
    boolean ask() {
        askedNanos = System.nanoTime();
        return switch (state) {
            case UP -> !isFull();
            case CONNECTING -> expectsToConnect && !isFull();
            case IDLE -> {
                loop.execute(this::connect);
                yield expectsToConnect;
            }
            case WAITING, CLOSED -> false;
        };
    }

    /**
     * Any thread: sends a request.
     *
     * @throws RemotingException if it was refused; its callback does not run then
     */
    void send(RpcCall call) throws RemotingException {
        send(call, 0);
    }

    /** @param gatherNanos the maximum batching delay, which an urgent request cuts short; see {@link SpareFollowers} */
    void send(RpcCall call, long gatherNanos) throws RemotingException {
        askedNanos = System.nanoTime();
        if (call.frameBytes() - Frames.LENGTH_BYTES > frameMaxBytes()) {
            throw new RemotingException(
                    "request of " + call.frameBytes() + " bytes is larger than frameMaxBytes, " + frameMaxBytes());
        }
        if (state == State.CLOSED) {
            throw new ConnectionFailureException("closed");
        }
        if (isFull()) {
            rpc.stats().refused.increment();
            throw new RemotingException(
                    "connection to " + endpoint + " is busy: too many outstanding requests or bytes");
        }
        outstanding.incrementAndGet();
        boolean first = outbox.add(call);
        try {
            if (gatherNanos == 0 || outbox.waitingBytes() > GATHERED_BYTES_MAX) {
                outbox.announce(loop, drain);
            } else if (first) {
                var _ = loop.schedule(drain, gatherNanos, TimeUnit.NANOSECONDS);
            }
        } catch (RejectedExecutionException e) {
            dropAfter(call);
            throw new ConnectionFailureException("closed", e);
        }
    }

    private int frameMaxBytes() {
        int max = rpc.config().limits().frameMaxBytes();
        return tooLarge && System.nanoTime() - tooLargeNanos < FORGET_NANOS ? Math.min(max, OLD_FRAME_MAX_BYTES) : max;
    }

    /** Fails the queued calls when the loop has stopped after the state check; they may rely on this wakeup. */
    private void dropAfter(RpcCall refused) {
        for (Outgoing next = outbox.takeAll(); next != null; next = next.next) {
            RpcCall call = (RpcCall) next;
            if (call != refused) {
                call.complete(null, new ConnectionFailureException("closed"));
            }
        }
    }

    private boolean isFull() {
        Channel current = channel;
        RpcLimits limits = rpc.config().limits();
        return outbox.waitingBytes() > limits.outgoingMaxBytes()
                || outstanding.get() >= limits.pendingRequestsMax()
                || (current != null && !current.isWritable());
    }

    /** Sends the requests that other threads have queued, in one flush. */
    private void drain() {
        Outgoing next = outbox.takeAll();
        if (state == State.IDLE && next != null) {
            connect();
        }
        FrameWriter out = state == State.UP ? writer : null;
        while (next != null) {
            RpcCall call = (RpcCall) next;
            next = call.next;
            call.next = null;
            accept(call, out);
        }
        if (out != null) {
            flush(out);
        }
    }

    /** Writes the held calls that fit in the socket, and continues when it has drained. */
    private void flush(FrameWriter out) {
        while (!held.isEmpty() && !out.isCongested()) {
            write(held.removeFirst(), out);
        }
        out.flush();
        if (!held.isEmpty()) {
            out.whenDrained(drain);
        }
    }

    private void accept(RpcCall call, @Nullable FrameWriter out) {
        if (out != null && (call.overtakes || held.isEmpty() && !out.isCongested())) {
            wheel.add(call);
            write(call, out);
        } else if (out != null || state == State.CONNECTING) {
            held.add(call);
            wheel.add(call);
        } else {
            outbox.left(call.frameBytes());
            outstanding.decrementAndGet();
            call.complete(null, new ConnectionFailureException("no connection to " + endpoint));
        }
    }

    private void write(RpcCall call, FrameWriter out) {
        call.callId = ++lastCallId;
        call.sentNanos = call.overtakes ? System.nanoTime() : 0;
        pending.put(call.callId, call);
        int bytes = call.frameBytes();
        if (bytes > OLD_FRAME_MAX_BYTES) {
            large = call;
        }
        try {
            out.add(call);
            call.forgetBody();
            rpc.stats().requests.increment();
        } catch (RuntimeException e) {
            finish(call);
            call.complete(null, new RemotingException("cannot serialize a request to " + endpoint, e));
        } finally {
            outbox.left(bytes);
        }
    }

    /** On the loop: the call has timed out. */
    void forget(RpcCall call) {
        rpc.stats().timeouts.increment();
        if (call.callId == 0) {
            held.remove(call);
            outbox.left(call.frameBytes());
            outstanding.decrementAndGet();
        } else {
            finish(call);
            if (call.replies != null && overdue.size() < OVERDUE_MAX) {
                overdue.put(call.callId, call);
            }
        }
    }

    private void finish(RpcCall call) {
        pending.remove(call.callId);
        wheel.remove(call);
        outstanding.decrementAndGet();
    }

    private void connect() {
        if (state != State.IDLE && state != State.WAITING) {
            return;
        }
        state = State.CONNECTING;
        rpc.connector().connect(this);
    }

    /** On the loop: the connection is established and the peer is authenticated. */
    void onUp(Channel newChannel) {
        if (state != State.CONNECTING) {
            var _ = newChannel.close();
            return;
        }
        FrameWriter out = new FrameWriter(newChannel);
        channel = newChannel;
        writer = out;
        failures = 0;
        everUp = true;
        warned = false;
        expectsToConnect = true;
        state = State.UP;
        rpc.stats().connects.increment();
        LOG.info("raft connection to {} is up", endpoint);
        flush(out);
        rpc.connected(endpoint);
    }

    /**
     * On the loop: the connection attempt has failed, or the connection is lost.
     *
     * @param closed the connection, or null if none was established
     */
    void onDown(@Nullable Channel closed, @Nullable Throwable cause) {
        boolean wasUp = state == State.UP;
        if (wasUp ? !Objects.equals(closed, channel) : state != State.CONNECTING) {
            return;
        }
        if (large != null && wasUp) {
            LOG.error(
                    "raft connection to {} lost after a message of more than 64 MB: a log entry is too large for"
                            + " that node, which runs an older release or has too little memory",
                    endpoint);
            tooLargeNanos = System.nanoTime();
            tooLarge = true;
        }
        large = null;
        expectsToConnect = false;
        failures++;
        state = State.WAITING;
        // A peer that has never been up refuses connections, or is slow to answer, while it starts.
        boolean starting =
                !everUp && cause instanceof ConnectException && System.nanoTime() - createdNanos < STARTUP_NANOS;
        if (!starting && (wasUp || !warned)) {
            warned = true;
            LOG.warn("raft connection to {} {}: {}", endpoint, wasUp ? "lost" : "failed", reason(cause));
        }
        failAll();
        if (everUp && failures <= FAILURES_OF_A_CRASH && isRefusal(cause)) {
            rpc.ended(endpoint);
        }
        RpcTimes times = rpc.config().times();
        int delays = everUp ? failures - 2 : failures - 1;
        long pause = wasUp ? FIRST_RECONNECT_MILLIS : (long) times.reconnectMinMillis() << Math.clamp(delays, 0, 20);
        var _ = loop.schedule(this::reconnect, Math.min(pause, times.reconnectMaxMillis()), TimeUnit.MILLISECONDS);
    }

    /** Returns whether the host has answered that nothing listens on the port. Timeouts have the same exception type. */
    private static boolean isRefusal(@Nullable Throwable cause) {
        return cause instanceof ConnectException
                && String.valueOf(cause.getMessage()).contains("refused");
    }

    private void reconnect() {
        if (state != State.WAITING) {
            return;
        }
        if (System.nanoTime() - askedNanos > FORGET_NANOS) {
            state = State.IDLE;
        } else {
            connect();
        }
    }

    /** Any thread: closes the connection; the next request opens a new one. */
    void disconnect() {
        loop.execute(() -> close(State.IDLE));
    }

    /** On the loop: closes the connection, permanently or until the next request. */
    private void close(State after) {
        if (state == State.CLOSED) {
            return;
        }
        state = after;
        expectsToConnect = true;
        failures = 0;
        warned = false;
        failAll();
    }

    /** Any thread: closes the peer permanently and fails the pending calls. */
    void shutdown() {
        loop.execute(() -> {
            close(State.CLOSED);
            drain();
        });
    }

    private void failAll() {
        Channel old = channel;
        channel = null;
        writer = null;
        if (old != null) {
            var _ = old.close();
        }
        List<RpcCall> failed = new ArrayList<>(pending.values());
        pending.clear();
        overdue.clear();
        for (RpcCall call : held) {
            outbox.left(call.frameBytes());
            failed.add(call);
        }
        held.clear();
        outstanding.addAndGet(-failed.size());
        failed.forEach(wheel::remove);
        for (RpcCall call : failed) {
            call.complete(null, new RemotingException("connection to " + endpoint + " lost"));
        }
    }

    /** On the loop: a reply or an error has arrived. The reply of a call that has timed out is only measured. */
    void onReply(byte kind, long callId, int typeCode, ByteBuf in, int bodyBytes) {
        RpcCall call = pending.get(callId);
        RpcCall answered = call == null ? overdue.remove(callId) : call;
        long now = System.nanoTime();
        if (answered != null && answered.replies != null) {
            answered.replies.record(now - answered.startNanos, now);
        }
        if (call == null) {
            return;
        }
        if (call == large) {
            large = null;
        }
        if (kind == Frames.ERROR) {
            String text = in.readCharSequence(bodyBytes, StandardCharsets.UTF_8).toString();
            finish(call);
            call.complete(null, new RemotingException(endpoint + " replied with an error: " + text));
            return;
        }
        MessageType type = MessageType.ofCode(typeCode);
        if (type == null) {
            throw new CorruptedFrameException("reply of unknown type " + typeCode);
        }
        Message reply;
        try {
            reply = type.parse(in, bodyBytes);
        } catch (InvalidProtocolBufferException e) {
            throw new CorruptedFrameException("malformed " + type, e);
        }
        finish(call);
        if (call.overtakes) {
            roundTrip.record(call.sentNanos, now);
        }
        call.complete(reply, null);
    }

    /** On the loop: the reply to a confirmation request or a lease request has arrived. */
    void onResult(long callId, Object result) {
        RpcCall call = pending.get(callId);
        if (call != null) {
            finish(call);
            call.complete(result, null);
        }
    }

    static String reason(@Nullable Throwable cause) {
        return cause == null ? "closed by peer" : String.valueOf(cause.getMessage());
    }
}
