package dev.balsa.proxy.connection;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.backend.KeyNames;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request.Unblock;
import dev.balsa.proxy.command.Caller;
import dev.balsa.proxy.command.Tracking;
import dev.balsa.proxy.crossgroup.CrossGroupRouter;
import dev.balsa.proxy.flow.OutputBuffer;
import dev.balsa.proxy.frontend.AccessCheck;
import dev.balsa.proxy.frontend.ClientIdentity;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.LoopMember;
import dev.balsa.proxy.frontend.LoopState;
import dev.balsa.proxy.frontend.Outbox;
import dev.balsa.proxy.frontend.Session;
import dev.balsa.proxy.frontend.Waiting;
import dev.balsa.proxy.transport.BusyPoll;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client connection: reads requests and writes the replies in request order.
 *
 * <p>This class manages the lifecycle. {@link Input} decodes requests, {@link RequestDispatcher} dispatches them, and
 * {@link ReplyQueue} collects the replies, which are flushed once per event loop iteration.
 *
 * <p>Owned by its event loop.
 */
final class Connection extends ChannelInboundHandlerAdapter implements Caller, LoopMember {
    private static final Logger log = LoggerFactory.getLogger(Connection.class);
    /** The memory of an idle connection: channel, pipeline and the objects of this package. */
    private static final long FIXED_BYTES = 4 << 10;
    /** The approximate TLS overhead per connection. */
    private static final long TLS_BYTES = 16 << 10;
    /** The granularity of memory accounting. */
    private static final long BOOKED_STEP_BYTES = 16 << 10;
    /** The time for which a closing client may remain in a blocking command. */
    private static final long BLOCKED_LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** The time for which a closing client may leave its last replies unread. Any progress restarts the timeout. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final int LAST_WORDS_SECONDS = 5;
    /** The time for which a client may stall within a large request while other clients wait for its memory. */
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Frontend frontend;
    private final LoopState loop;
    private final Session session;
    private final ClientIdentity peer;
    private final boolean tls;
    private final ReplyQueue answers;
    private final RequestDispatcher execution;
    private final Input input;
    private final UserGate userGate;
    private final StartupGate gate = new StartupGate(this);

    private long lastActiveNanos;
    /** The number of bytes that the client had read at the last sweep. */
    private long taken;

    private long bookedBytes;
    private boolean evicted;
    private long closingSinceNanos;
    private int placeInLoop;
    private boolean dirty;
    private volatile boolean closing;
    private boolean closed;
    private boolean endOfInput;
    /** True if the client kept sending after its input was no longer processed. */
    private boolean hasUnreadInput;
    /** True once all output is sent and the remaining input is only drained. */
    private boolean ended;

    private volatile @Nullable Tracking tracking;

    Connection(Frontend frontend, Mode mode, LoopState loop, ClientIdentity peer) {
        this.frontend = frontend;
        this.loop = loop;
        this.peer = peer;
        this.tls = peer.hasTls();
        this.session = new Session(mode, peer.isLocal(), frontend.users());
        this.userGate = new UserGate(this);
        CrossGroupRouter router = loop.crossGroup(mode);
        this.answers = new ReplyQueue(
                this, router, new OutputBuffer(peer.channel(), frontend.settings(), loop.stats(), session));
        this.execution = new RequestDispatcher(this, router, answers);
        this.input = new Input(this, execution, answers);
        this.lastActiveNanos = peer.openedNanos();
    }

    // -- input --------------------------------------------------------------------------------------------------

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        loop.opened(this);
        book(memoryBytes());
        frontend.clients().add(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            received(bytes);
        } finally {
            loop.commandsEnd();
            bytes.release();
        }
    }

    private void received(ByteBuf bytes) {
        loop.stats().reads++;
        loop.stats().netInputBytes += bytes.readableBytes();
        loop.commandsBegin();
        if (closing || closed) {
            hasUnreadInput = true;
            return;
        }
        lastActiveNanos = loop.turnNanos();
        // A link is always busy, and its loop has better use for the processor.
        BusyPoll.current()
                .received(
                        id(),
                        lastActiveNanos,
                        session.isFrontend() ? 0 : frontend.settings().busyPollNanos());
        input.received(bytes);
        read();
    }

    /** Enables or disables reading according to the connection's state. */
    private void read() {
        bookMemory();
        // Keep reading from a closing client and discard its input: blocked in a write, it would never read the
        // remaining replies.
        boolean wanted = closing || input.wantsMore();
        // After the end of input, Netty closes the connection if reading is enabled again.
        if (!closed
                && !endOfInput
                && peer.channel().isActive()
                && peer.channel().config().isAutoRead() != wanted) {
            peer.channel().config().setAutoRead(wanted);
        }
    }

    private void bookMemory() {
        long now = memoryBytes();
        if (Math.abs(now - bookedBytes) >= BOOKED_STEP_BYTES && !closed && !evicted) {
            book(now);
            if (frontend.clientMemory().isExceeded()) {
                loop.evictLargest(frontend.clientMemory());
            }
        }
    }

    private void book(long bytes) {
        frontend.clientMemory().add(bytes - bookedBytes);
        bookedBytes = bytes;
    }

    @Override
    public long bookedBytes() {
        return bookedBytes;
    }

    /** False with CLIENT NO-EVICT, and for a frontend, whose connection is shared by many clients. */
    @Override
    public boolean mayBeEvicted() {
        return !evicted && !session.noEvict() && !session.isFrontend();
    }

    @Override
    public void evict() {
        evicted = true;
        book(0);
        stopReading();
        kill();
    }

    // -- end of an event loop iteration -------------------------------------------------------------------------

    @Override
    public void markDirty() {
        if (!dirty) {
            dirty = true;
            loop.dirty(this);
        }
    }

    /** Resumes paused work after the client has read some output. */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (!closed && peer.channel().isWritable()) {
            markDirty();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        markDirty();
    }

    @Override
    public void endTurn() {
        dirty = false;
        if (closed) {
            return;
        }
        answers.submissions().scheduleRetry();
        if (input.waits()) {
            input.resume();
        }
        read();
        waitNoMore();
        answers.output().flush();
        answers.resume();
        answers.flow().readAhead(input.aheadBytes());
        input.giveBack();
        // If dirty is set again, the last read-ahead chunk has only just been moved to the input queue.
        boolean done = closing || (endOfInput && !dirty && input.isDone());
        if (done && answers.unanswered() == 0) {
            closeNow();
        } else {
            answers.flow().check();
        }
    }

    @Override
    public void sweep(long nowNanos) {
        long takenNow = answers.output().taken();
        if (takenNow != taken) {
            taken = takenNow;
            lastActiveNanos = Math.max(lastActiveNanos, nowNanos);
        }
        if (answers.unanswered() == 0 && nowNanos - lastActiveNanos > TimeUnit.SECONDS.toNanos(2)) {
            input.trim();
            answers.trim();
        }
        boolean stalls = nowNanos - lastActiveNanos > STALLED_NANOS && input.keepsOthersWaiting();
        if (stalls || closing && isLeft(nowNanos)) {
            var _ = peer.channel().close();
        } else if (isIdle(nowNanos)) {
            log.debug("closing idle client {}", peer);
            var _ = peer.channel().close();
        } else {
            answers.flow().check();
        }
    }

    /** Returns whether {@code timeout} closes the connection. As in Redis, clients that wait for others are exempt. */
    private boolean isIdle(long nowNanos) {
        int timeoutSeconds = frontend.settings().timeoutSeconds();
        return timeoutSeconds > 0
                && nowNanos - lastActiveNanos > TimeUnit.SECONDS.toNanos(timeoutSeconds)
                && answers.unanswered() == 0
                && !session.listens()
                && !session.monitors()
                && !session.isFrontend();
    }

    /** Returns whether a closing client has exceeded its linger timeout. */
    private boolean isLeft(long nowNanos) {
        long since = Math.max(closingSinceNanos, lastActiveNanos);
        return nowNanos - since > (answers.isBlocked() ? BLOCKED_LINGER_NANOS : LINGER_NANOS);
    }

    // -- closing ------------------------------------------------------------------------------------------------

    @Override
    public void closeWhenAnswered() {
        stopReading();
        markDirty();
    }

    /** Stops processing input. */
    void stopReading() {
        if (!closing) {
            closing = true;
            // If reading was paused, unread input may remain to be drained.
            hasUnreadInput |= !peer.channel().config().isAutoRead();
            closingSinceNanos = System.nanoTime();
        }
    }

    /** Closes the connection after the buffered output has been sent. */
    void closeNow() {
        stopReading();
        answers.output().flushAndClose(this::end);
    }

    /**
     * Called when all output is sent. If the client is still sending, only the output is shut down: closing a socket
     * with unread input resets the connection, which discards replies that the client has not read.
     */
    private void end() {
        if (hasUnreadInput && !endOfInput && !tls && peer.channel() instanceof DuplexChannel channel) {
            ended = true;
            var _ = channel.shutdownOutput();
            var _ = loop.loop().schedule(this::kill, LAST_WORDS_SECONDS, TimeUnit.SECONDS);
        } else {
            kill();
        }
    }

    @Override
    public void kill() {
        var _ = peer.channel().close();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess() && !closed) {
            CertificateLogin.attempt(this);
        }
        // The client has half-closed the connection and may still read replies.
        if (event instanceof ChannelInputShutdownEvent && !closed) {
            endOfInput = true;
            if (ended) {
                kill();
            }
            markDirty();
        }
    }

    /** Unblocks a client at the end of its input, which Redis treats as a disconnect. */
    private void waitNoMore() {
        if (endOfInput && answers.isBlocked()) {
            answers.unblock(Unblock.GONE, _ -> {});
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (closed) {
            return;
        }
        closed = true;
        book(0);
        input.close();
        execution.close();
        userGate.logOut();
        if (tracking != null) {
            tracking.end();
        }
        loop.closed(this);
        if (session.monitors()) {
            frontend.monitors().remove(this);
        }
        frontend.clients().leave();
        answers.close();
        // Last, because ClientRegistry.closeAll waits for it.
        frontend.clients().remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // The TLS handler wraps its errors.
        Throwable reason = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
        // Netty throws the unchecked one if the client disconnects while reading is being resumed.
        if (reason instanceof IOException || reason instanceof UncheckedIOException) {
            log.debug("client {} disconnected: {}", peer, reason.getMessage());
        } else {
            log.error("closing client {} after an internal error", peer, cause);
        }
        var _ = ctx.close();
    }

    // -- accessors and callbacks --------------------------------------------------------------------------------

    @Override
    public ClientIdentity peer() {
        return peer;
    }

    @Override
    public Session session() {
        return session;
    }

    @Override
    public Frontend frontend() {
        return frontend;
    }

    @Override
    public LoopState loop() {
        return loop;
    }

    @Override
    public Outbox outbox() {
        return answers;
    }

    @Override
    public String info() {
        return ClientInfo.of(this);
    }

    @Override
    public boolean closed() {
        return closed;
    }

    @Override
    public boolean leaves() {
        return closing;
    }

    /** Records that the client sends input that will not be processed. */
    void hasUnreadInput() {
        hasUnreadInput = true;
    }

    ReplyQueue answers() {
        return answers;
    }

    RequestDispatcher execution() {
        return execution;
    }

    StartupGate gate() {
        return gate;
    }

    UserGate userGate() {
        return userGate;
    }

    @Override
    public boolean tryLogIn(Account account) {
        // A login can end after the connection.
        return closed || userGate.tryLogIn(account);
    }

    Input input() {
        return input;
    }

    @Override
    public Tracking tracking() {
        Tracking made = tracking;
        if (made == null) {
            made = new Tracking(this);
            tracking = made;
        }
        return made;
    }

    @Override
    public @Nullable Tracking trackingOrNull() {
        return tracking;
    }

    @Override
    public void sessionChanged() {
        input.sessionChanged();
    }

    @Override
    public void reset() {
        execution.transactions().end();
        endMessages();
        if (tracking != null) {
            tracking.stop();
        }
        userGate.logOut();
        session.reset();
        sessionChanged();
    }

    @Override
    public void takeLeave() {
        loop.loop().execute(() -> ProcessEnd.closeIfIdle(this));
    }

    @Override
    public void userChanged(User before) {
        loop.loop().execute(() -> {
            if (closed || !gate.review()) {
                return;
            }
            boolean deleted = session.account().isDeleted();
            boolean losesMessages = AccessCheck.hasLostStream(this)
                    || execution
                            .subscriptions()
                            .loseRight(before, session.account().user());
            if (losesMessages && mayBeChangingUsers() && !session.hasLostReplication()) {
                // As in Redis, a client that revokes its own permission gets the reply.
                endMessages();
                closeWhenAnswered();
            } else if (losesMessages || deleted && answers.blocked().command() != null) {
                kill();
            } else if (deleted) {
                closeWhenAnswered();
            } else {
                waitOnlyIfAllowed();
            }
        });
    }

    private boolean mayBeChangingUsers() {
        CommandEntry last = execution.lastEntry();
        return answers.unanswered() > 0
                && (last.kind() == CommandEntry.Kind.USERS || last.name().equals("exec"));
    }

    private void endMessages() {
        session.monitors(false);
        frontend.monitors().remove(this);
        execution.subscriptions().end();
    }

    /**
     * Unblocks a client with an error if it has lost the permission for its blocking command, so that it consumes no
     * more data.
     */
    private void waitOnlyIfAllowed() {
        Waiting command = answers.blocked().command();
        String denied =
                command == null ? null : AccessCheck.denied(this, command.entry(), command.args(), session.database());
        if (denied != null) {
            answers.blocked().deny(denied);
        }
    }

    @Override
    public void readsByScript(CommandEntry entry, Args args) {
        Tracking tracks = tracking;
        if (tracks == null || !tracks.isOn()) {
            return;
        }
        List<byte[]> keys = new ArrayList<>();
        new KeyNames().addTo(keys, entry, args);
        if (loop.loop().inEventLoop()) {
            tracks.readByScript(keys);
        } else {
            loop.loop().execute(() -> tracks.readByScript(keys));
        }
    }

    @Override
    public @Nullable Waiting waiting() {
        return answers.blocked().command();
    }

    @Override
    public int watchedKeys() {
        return execution().transactions().watchedKeys();
    }

    /** Restarts the idle timer after a reply. */
    void active() {
        lastActiveNanos = loop.turnNanos();
    }

    long lastActiveNanos() {
        return lastActiveNanos;
    }

    /** The approximate memory usage of this connection. */
    long memoryBytes() {
        return FIXED_BYTES
                + (tls ? TLS_BYTES : 0)
                + input.capacity()
                + input.aheadBytes()
                + answers.output().bytes()
                + execution.transactions().queuedBytes();
    }

    String lastCommand() {
        return execution.lastEntry().name();
    }

    @Override
    public long unreadBytes() {
        return answers.flow().bookedBytes();
    }

    @Override
    public void cut(String reason) {
        answers.flow().cut(reason);
    }

    @Override
    public int placeInLoop() {
        return placeInLoop;
    }

    @Override
    public void placeInLoop(int place) {
        placeInLoop = place;
    }
}
