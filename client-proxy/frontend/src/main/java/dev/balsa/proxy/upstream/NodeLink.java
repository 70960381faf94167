package dev.balsa.proxy.upstream;

import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.resp.RespReplyDecoder;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.LongCommands;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.Run;
import dev.balsa.proxy.backend.StreamRead;
import dev.balsa.proxy.buffer.ByteQueue;
import dev.balsa.proxy.recovery.SessionRecovery;
import dev.balsa.proxy.upstream.LinkKey.Lane;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.DecoderException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A pipelined connection to a node's cluster port. Requests are kept until they are answered, so that a refused or
 * unsent one can be returned to its sender. Replies pass through as bytes; long read replies are streamed.
 *
 * <p>When the link is lost, requests that were not written to the socket were not executed. Of those that were, reads
 * are returned for a retry, and the outcome of writes is unknown. The link connects on first use, and after a failure
 * with exponential backoff.
 *
 * <p>Owned by its event loop.
 */
final class NodeLink extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(NodeLink.class);
    private static final int BACKOFF_FIRST_MILLIS = 10;
    private static final int FREE_MAX = 1024;
    /** A reply that is still incomplete at this size is forwarded in parts. */
    private static final int PART_BYTES = 64 << 10;

    private enum State {
        IDLE,
        CONNECTING,
        GREETING,
        READY
    }

    private final LinkKey key;
    private final UpstreamSettings settings;
    private final LeaderSource leaders;
    private final EventLoop loop;
    private final RequestQueue requests = new RequestQueue();
    private final ByteQueue replies = new ByteQueue();
    private final ArrayDeque<InFlightRequest> inFlight = new ArrayDeque<>();
    private final ArrayDeque<InFlightRequest> free = new ArrayDeque<>();
    private final RespReplyDecoder replyDecoder = new RespReplyDecoder();
    private final Args runArgs = new Args();
    private final Runnable flush = this::flush;
    private final OutboundSession numbers;
    private final OutboundWitness witness;
    private final LongReply longReply = new LongReply(this::readOn, this::unwanted);

    private State state = State.IDLE;
    private @Nullable Channel channel;
    private boolean flushScheduled;
    private boolean refusalLogged;
    /**
     * True if the peer redirected to this link's own address, which means that the name now resolves to another host.
     */
    private boolean misdirected;

    private int greetings;
    private int greetingsReceived;
    private int backoffMillis;
    private long notBeforeNanos = System.nanoTime();
    private long lastUsedNanos;
    private long attempt;
    private long clientId;
    private BiConsumer<NodeLink, Request> onEmpty = (link, request) -> {};
    private @Nullable UnaryOperator<NodeLink> successor;
    /** True while a long reply has exclusive use of the link. */
    private boolean alone;
    /** True if replies will arrive for requests that were moved to another link. */
    private boolean owesReplies;

    NodeLink(
            LinkKey key,
            UpstreamSettings settings,
            LeaderSource leaders,
            EventLoop loop,
            SessionRecovery sessionRecovery) {
        this.numbers = new OutboundSession(key, sessionRecovery);
        this.key = key;
        this.settings = settings;
        this.leaders = leaders;
        this.loop = loop;
        this.witness = new OutboundWitness(leaders, loop, (statement, args) -> append(statement, args, -1, false));
        this.lastUsedNanos = System.nanoTime();
    }

    /** Sets the listener of a link that carries one request at a time. It runs just before the request is answered. */
    void onEmpty(BiConsumer<NodeLink, Request> listener) {
        onEmpty = listener;
    }

    /**
     * Allows a long reply to take exclusive use of the link.
     *
     * @param other returns the link that serves all other requests from then on
     */
    void successor(UnaryOperator<NodeLink> other) {
        successor = other;
    }

    /** The node's client ID for this link, if it carries blocking requests; 0 until it is known. */
    long clientId() {
        return state == State.READY ? clientId : 0;
    }

    // -- requests -----------------------------------------------------------------------------------------------

    /**
     * Sends a request, or refuses it synchronously.
     *
     * @param group the command's group, which is sent to the node if {@code enveloped} is true
     */
    void submit(Request request, Args args, int group, boolean enveloped) {
        if (requests.size() >= settings.inFlightMaxBytes()) {
            request.notExecuted(new Refusal.Busy("Too many requests are in flight to " + key.address()), args);
            return;
        }
        if (numbers.needsReopen()) {
            if (!inFlight.isEmpty()) {
                request.notExecuted(new Refusal.Busy("The link is reconnecting"), args);
                return;
            }
            close("reconnecting to retry opening a session");
        }
        if (state == State.IDLE && !connect()) {
            refuse(request, group, args);
            return;
        }
        beginRequests(group);
        append(request, args, group, enveloped);
    }

    /** Sends a run, unless the link is busy or not connected. */
    boolean trySubmit(Run run, int group) {
        if (state != State.READY || requests.size() >= settings.inFlightMaxBytes() || numbers.needsReopen()) {
            return false;
        }
        run.accept();
        beginRequests(group);
        for (int i = 0; i < run.size(); i++) {
            append(run.request(i), run.request(i).args(runArgs), group, false);
        }
        return true;
    }

    /** Must be called after the requests have arrived, and before they are appended. */
    private void beginRequests(int group) {
        lastUsedNanos = System.nanoTime();
        if (key.lane() == Lane.READS && group >= 0) {
            witness.precede(group);
        }
    }

    private void append(Request request, Args args, int group, boolean enveloped) {
        InFlightRequest entry = free.isEmpty() ? new InFlightRequest() : free.removeLast();
        entry.request = request;
        entry.group = group;
        entry.begun = false;
        entry.seen = false;
        entry.waitsAnywhere = key.lane() == Lane.BLOCKING && StreamRead.mayBeRepeated(request.spec(), args);
        boolean isLong = key.lane() == Lane.BLOCKING && LongCommands.isOne(request.spec(), args);
        requests.add(entry, request, args, enveloped ? group : -1, isLong);
        inFlight.addLast(entry);
        scheduleFlush();
    }

    private void refuse(Request request, int group, Args args) {
        if (group >= 0) {
            leaders.suspect(group, key.address());
        }
        request.notExecuted(new Refusal.NotLeader(""), args);
    }

    private void scheduleFlush() {
        if (!flushScheduled && state == State.READY) {
            flushScheduled = true;
            loop.execute(flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        Channel open = channel;
        long left = requests.unsent();
        if (state != State.READY
                || open == null
                || left == 0
                || left > RequestQueue.WRITE_BYTES && !open.isWritable()) {
            return;
        }
        ByteBuf out;
        try {
            out = requests.next(open.alloc(), inFlight.getLast());
        } catch (OutOfMemoryError full) {
            // Netty's direct memory is exhausted. Nothing would trigger another flush, so close the link.
            lost(attempt, "out of memory for a request");
            return;
        }
        var _ = open.writeAndFlush(out, open.voidPromise());
        if (requests.unsent() > 0 && open.isWritable()) {
            scheduleFlush();
        }
    }

    /** Continues to send a long request after the node has read some of it. */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (isCurrent(ctx) && ctx.channel().isWritable() && requests.unsent() > 0) {
            scheduleFlush();
        }
    }

    // -- connecting ---------------------------------------------------------------------------------------------

    private boolean connect() {
        if (System.nanoTime() - notBeforeNanos < 0) {
            return false;
        }
        state = State.CONNECTING;
        long thisAttempt = ++attempt;
        ChannelFuture connecting;
        try {
            connecting = Loops.connect(loop, settings, this, key.address());
        } catch (RuntimeException e) {
            if (!refusalLogged) {
                refusalLogged = true;
                log.warn("cannot connect to {}: {}", key.address(), e.getMessage());
            }
            state = State.IDLE;
            pause();
            return false;
        }
        channel = connecting.channel();
        connecting.addListener(result -> {
            if (!result.isSuccess()) {
                lost(thisAttempt, "cannot connect: " + result.cause().getMessage());
            }
        });
        var _ = loop.schedule(() -> overdue(thisAttempt), settings.connectTimeoutMillis(), TimeUnit.MILLISECONDS);
        return true;
    }

    private void overdue(long ofAttempt) {
        if (attempt == ofAttempt && state != State.READY && !awaitsSession()) {
            lost(ofAttempt, "handshake timeout after " + settings.connectTimeoutMillis() + " ms");
        }
    }

    /**
     * Returns whether the only reply missing from the handshake is the one that opens the session. It waits for the log
     * as long as any write does, so a timeout would lock this process out of a busy group.
     */
    private boolean awaitsSession() {
        return state == State.GREETING && numbers.areWanted() && greetings == 1;
    }

    @Override
    public boolean isSharable() {
        return true; // The handler is reused for successive connections, never for two concurrently.
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (!isCurrent(ctx)) {
            var _ = ctx.close();
            return;
        }
        state = State.GREETING;
        Greeting greeting = new Greeting(key, settings, numbers);
        greetings = greeting.replies();
        greetingsReceived = 0;
        RespWriter hello = greeting.text();
        ByteBuf out = ctx.alloc().ioBuffer(hello.length()).writeBytes(hello.array(), 0, hello.length());
        var _ = ctx.writeAndFlush(out, ctx.voidPromise());
    }

    private boolean isCurrent(ChannelHandlerContext ctx) {
        return Objects.equals(ctx.channel(), channel);
    }

    // -- replies ------------------------------------------------------------------------------------------------

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (isCurrent(ctx)) {
                replies.append(bytes);
                deliver();
            }
        } finally {
            bytes.release();
        }
    }

    private void deliver() {
        while (!replies.isEmpty() && (state == State.READY || state == State.GREETING)) {
            int from = replies.from();
            int length = replyDecoder.decode(replies.array(), from, replies.to());
            if (length == 0) {
                passOn();
                return;
            }
            if (length == RespReplyDecoder.ERROR || (state == State.READY && inFlight.isEmpty())) {
                lost(
                        attempt,
                        length < 0 ? "malformed reply: " + replyDecoder.error() : "unexpected reply without a request");
                return;
            }
            // Consume before forwarding, because the link may be closed meanwhile; the bytes stay in place.
            byte[] array = replies.array();
            replies.consumed(length);
            if (state == State.GREETING) {
                greeted(array, from, length);
            } else {
                answer(inFlight.removeFirst(), array, from, length);
            }
        }
    }

    /** Forwards the part of a long reply that has arrived so far, or discards it if nothing can hold it. */
    private void passOn() {
        InFlightRequest first = inFlight.peekFirst();
        if (replies.size() < PART_BYTES || state != State.READY || first == null || alone && longReply.isHeldUp()) {
            return;
        }
        // The client of a write cannot be given the link for itself, so it must keep up with a streamed reply.
        boolean blocks = key.lane() == Lane.BLOCKING;
        boolean reads = !blocks && first.request().spec().isReadOnly();
        boolean streams = first.request().takesParts();
        long bufferedMax = !streams ? HeapLimits.REPLY_BYTES : reads ? 0 : HeapLimits.STREAMED_FROM_BYTES;
        if (!first.begun && replies.size() < bufferedMax) {
            return;
        }
        byte[] array = replies.array();
        int from = replies.from();
        int length = replyDecoder.passOn(replies.size());
        if (length == 0) {
            return;
        }
        replies.consumed(length);
        first.begun = true;
        if (!streams) {
            return;
        }
        alone |= blocks;
        longReply.part(first.request(), array, from, length);
        if (reads && successor != null && longReply.delaysOthers() && !alone) {
            sendOthersElsewhere(successor.apply(this));
        }
        Channel open = channel;
        if (alone && longReply.isHeldUp() && open != null) {
            open.config().setAutoRead(false);
        }
    }

    /** The first request keeps this link. The others are reads and are resent on {@code other}. */
    private void sendOthersElsewhere(NodeLink other) {
        alone = true;
        InFlightRequest first = inFlight.removeFirst();
        requests.remove(first);
        owesReplies = !inFlight.isEmpty();
        requests.sendNoMore();
        while (!inFlight.isEmpty()) {
            InFlightRequest entry = inFlight.removeFirst();
            Request request = entry.request();
            int group = entry.group;
            boolean enveloped = entry.envelopeWords > 0;
            Args args = requests.giveBack(entry);
            recycle(entry);
            if (!OutboundWitness.isOne(request)) {
                other.submit(request, args, group, enveloped);
            }
        }
        inFlight.addFirst(first);
    }

    /** Resumes reading after the client has accepted a part of the long reply. */
    private void readOn() {
        Channel open = channel;
        if (open != null && !open.config().isAutoRead()) {
            open.config().setAutoRead(true);
        }
    }

    /** Called when the client of the long reply has disconnected. */
    private void unwanted() {
        long ofAttempt = attempt;
        if (alone) {
            loop.execute(() -> lost(ofAttempt, "the client has disconnected"));
        }
    }

    /**
     * Makes the link shared again after the first request is answered, or closes it if orphaned replies would follow.
     */
    private void endLongReply() {
        longReply.end();
        if (alone) {
            alone = false;
            readOn();
            if (owesReplies) {
                lost(attempt, "its remaining requests were moved to another link");
            }
        }
    }

    private void greeted(byte[] array, int from, int length) {
        Generation generation = settings.generation();
        if (++greetingsReceived == Greeting.GENERATION_AT && generation != null) {
            greetings--;
            String refused = generation.check(key.address(), RespReply.parse(array, from, from + length));
            if (refused != null) {
                lost(attempt, refused);
            }
            return;
        }
        boolean wantsNumbers = awaitsSession();
        String error = array[from] == '-' ? errorLine(array, from, length) : "";
        boolean steppedDown = error.equals(ErrorCode.OUTCOME_UNKNOWN.line());
        if (!error.isEmpty() && (!wantsNumbers || steppedDown || refusal(key.group(), error) != null)) {
            log.atLevel(wantsNumbers ? Level.DEBUG : Level.WARN)
                    .log("{} rejected the handshake: {}", key.address(), error);
            // The node is up and may be ready very soon, so reset the backoff.
            backoffMillis = wantsNumbers ? 0 : backoffMillis;
            lost(attempt, error);
            return;
        }
        if (wantsNumbers) {
            numbers.begin(error.isEmpty());
        }
        if (array[from] == ':') {
            clientId = Long.parseLong(new String(array, from + 1, length - 3, StandardCharsets.US_ASCII));
        }
        if (--greetings == 0) {
            state = State.READY;
            refusalLogged = false;
            backoffMillis = 0;
            scheduleFlush();
        }
    }

    private void answer(InFlightRequest entry, byte[] bytes, int from, int length) {
        Request request = entry.request();
        boolean whole = requests.isSent(entry);
        String error = bytes[from] == '-' && !entry.begun ? errorLine(bytes, from, length) : "";
        if (numbers.count() && error.equals(ErrorCode.OUTCOME_UNKNOWN.line())) {
            inFlight.addFirst(entry);
            lost(attempt, "the leader stepped down");
            return;
        }
        numbers.answered(length);
        release(request, whole);
        if (error.equals(ErrorCode.OUTCOME_UNKNOWN.line())) {
            requests.remove(entry);
            recycle(entry);
            request.outcomeUnknown(key.address() + " stepped down as leader");
            return;
        }
        Refusal refusal = error.isEmpty() ? null : refusal(entry.group, error);
        if (refusal == null) {
            boolean discarded = entry.begun && !request.takesParts();
            requests.remove(entry);
            recycle(entry);
            if (discarded) {
                request.replyTooLong();
            } else {
                request.reply(bytes, from, length);
            }
        } else {
            Args args = requests.giveBack(entry);
            recycle(entry);
            request.notExecuted(refusal, args);
        }
        endLongReply();
        if (!whole) {
            lost(attempt, "a reply arrived before its request was fully sent");
        } else if (misdirected && inFlight.isEmpty()) {
            lost(attempt, "the address resolves to another node");
        }
    }

    private void release(Request request, boolean sent) {
        if (sent && key.lane() == Lane.BLOCKING && System.nanoTime() - lastUsedNanos > TimeUnit.SECONDS.toNanos(1)) {
            request.restartTimeout();
        }
        onEmpty.accept(this, request);
    }

    private static String errorLine(byte[] bytes, int from, int length) {
        return new String(bytes, from + 1, Math.min(length - 3, 256), StandardCharsets.ISO_8859_1);
    }

    /** Converts a node's error reply to a refusal, or returns null if the error is the client's reply. */
    private @Nullable Refusal refusal(int group, String line) {
        int slot = ErrorCode.migratingSlot(line);
        Refusal moving = slot < 0 ? null : new Refusal.Migrating(slot);
        if (moving != null || line.startsWith("MOVED ")) {
            leaders.slotsDiffer(key.address());
        }
        if (line.startsWith("MOVED ")) {
            String address = line.substring(line.lastIndexOf(' ') + 1);
            leaders.moved(group, address);
            misdirected = address.equals(key.address());
            return new Refusal.NotLeader(address);
        }
        if (line.startsWith("CLUSTERDOWN") || line.startsWith("LOADING")) {
            leaders.suspect(group, key.address());
            return new Refusal.NotLeader("");
        }
        return moving != null || !line.startsWith("TRYAGAIN ")
                ? moving
                : new Refusal.Busy(line.substring("TRYAGAIN ".length()));
    }

    private void recycle(InFlightRequest entry) {
        entry.request = null;
        entry.kept = null;
        if (free.size() < FREE_MAX) {
            free.addLast(entry);
        }
    }

    // -- connection loss ----------------------------------------------------------------------------------------

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (isCurrent(ctx)) {
            lost(attempt, "the node has closed the connection");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (isCurrent(ctx)) {
            if (cause instanceof DecoderException && !refusalLogged) {
                // One side has rejected the other's TLS certificate. The link retries, but logs only once.
                refusalLogged = true;
                log.warn("TLS handshake with {} failed: {}", key.address(), cause.getMessage());
            }
            lost(attempt, cause.toString());
        }
        var _ = ctx.close();
    }

    /** Closes the connection and completes every request. */
    void close(String reason) {
        lost(attempt, reason);
    }

    /** Closes the connection because its client has disconnected. The outcome of the request is unknown. */
    void abandon() {
        for (InFlightRequest entry : inFlight) {
            entry.group = -1;
        }
        lost(attempt, "the client has disconnected");
    }

    private void lost(long ofAttempt, String reason) {
        if (ofAttempt != attempt || state == State.IDLE) {
            return;
        }
        log.debug("link {} lost: {}", key, reason);
        Channel old = channel;
        channel = null;
        state = State.IDLE;
        misdirected = false;
        attempt++;
        replies.clear();
        replyDecoder.reset();
        witness.reset();
        longReply.end();
        alone = false;
        owesReplies = false;
        pause();
        if (old != null) {
            var _ = old.close();
        }
        SessionRecovery.Recovery resumption = numbers.lost(key.address() + ": " + reason);
        // Requests that the callbacks below submit must still be sent.
        long sent = requests.sendNoMore();
        for (int left = inFlight.size(); left > 0; left--) {
            InFlightRequest entry = inFlight.removeFirst();
            Request request = entry.request();
            int group = entry.group;
            // A blocking read for new entries is not retried, because it could miss entries added in between.
            boolean isUnrepeatable = !request.spec().isReadOnly()
                    || entry.begun
                    || key.lane() == Lane.BLOCKING && !(entry.waitsAnywhere && group >= 0);
            boolean unknown = entry.end <= sent && isUnrepeatable;
            release(request, entry.end <= sent);
            if (resumption.tryAccept(unknown && group >= 0 && !request.spec().isReadOnly())) {
                resumption.add(request, requests.giveBack(entry));
                recycle(entry);
            } else if (unknown) {
                requests.remove(entry);
                recycle(entry);
                if (group >= 0) {
                    leaders.suspect(group, key.address());
                }
                request.outcomeUnknown(key.address() + ": " + reason);
            } else {
                Args args = requests.giveBack(entry);
                recycle(entry);
                refuse(request, group, args);
            }
        }
        resumption.begin();
    }

    /**
     * Closes a link after a leader change, unless its writes would then have an unknown outcome: they have a session,
     * whose replies the new leader knows, or they have not been sent.
     */
    void leave() {
        if (numbers.count() || state != State.READY) {
            close("another node leads the group");
        }
    }

    /** Lets the next request connect at once. */
    void skipBackoff() {
        notBeforeNanos = System.nanoTime();
    }

    private void pause() {
        backoffMillis = Math.min(settings.backoffMaxMillis(), Math.max(BACKOFF_FIRST_MILLIS, backoffMillis * 2));
        notBeforeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoffMillis);
    }

    /**
     * Returns whether a request in flight belongs to a group with another leader, so that this node will not answer it.
     */
    boolean isLedElsewhere() {
        return inFlight.stream().anyMatch(entry -> entry.isLedElsewhere(leaders, key.address()));
    }

    /** Returns whether the first request was already first at the previous call, and its group has another leader. */
    boolean waitsAtFormerLeader() {
        InFlightRequest first = inFlight.peekFirst();
        return first != null && first.isSeenAgain() && !first.begun && first.isLedElsewhere(leaders, key.address());
    }

    /** Triggers a leader lookup for the groups of the requests in flight. */
    void suspectLeaders() {
        int last = -1;
        for (InFlightRequest entry : inFlight) {
            if (entry.group >= 0 && entry.group != last) {
                last = entry.group;
                leaders.suspect(last, key.address());
            }
        }
    }

    /** True if the link is connected and unused. */
    boolean isFree() {
        return state == State.READY && inFlight.isEmpty();
    }

    boolean isClosed() {
        return state == State.IDLE && inFlight.isEmpty();
    }

    boolean hasInFlight() {
        return !inFlight.isEmpty();
    }

    LinkKey key() {
        return key;
    }

    /** Returns whether the link has been unused for long enough to be closed. */
    boolean isIdle(long nowNanos) {
        return inFlight.isEmpty() && nowNanos - lastUsedNanos > TimeUnit.MILLISECONDS.toNanos(settings.idleMillis());
    }
}
