package dev.balsa.proxy.upstream;

import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReplyDecoder;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.LongCommands;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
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
 * unsent one can be given back; replies pass through as bytes, those of long reads as they come.
 *
 * <p>When the link is lost, what was not handed to the socket was not executed; of what was, reads are given back (they
 * may be tried again), and the outcome of writes is unknown. Connects when it is first used; after a failure not before
 * a pause, which doubles.
 *
 * <p>Owned by its event loop.
 */
final class NodeLink extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(NodeLink.class);
    private static final int BACKOFF_FIRST_MILLIS = 10;
    private static final int FREE_MAX = 1024;
    /** A reply that is not complete with so much is passed on in parts. */
    private static final int PART_BYTES = 64 << 10;

    private enum State { IDLE, CONNECTING, GREETING, READY }

    private final LinkKey key;
    private final UpstreamSettings settings;
    private final LeaderSource leaders;
    private final EventLoop loop;
    private final RequestQueue requests = new RequestQueue();
    private final ByteQueue replies = new ByteQueue();
    private final ArrayDeque<InFlightRequest> inFlight = new ArrayDeque<>();
    private final ArrayDeque<InFlightRequest> free = new ArrayDeque<>();
    private final RespReplyDecoder replyDecoder = new RespReplyDecoder();
    private final Runnable flush = this::flush;
    private final OutboundSession numbers;
    private final LongReply longReply = new LongReply(this::readOn, this::unwanted);

    private State state = State.IDLE;
    private @Nullable Channel channel;
    private boolean flushScheduled;
    private boolean refusalTold;
    /** Whoever is there says that the node of this address is elsewhere: its name points to another host now. */
    private boolean astray;
    private int greetings;
    private int backoffMillis;
    private long notBeforeNanos;
    private long lastUsedNanos;
    private long attempt;
    private long clientId;
    private BiConsumer<NodeLink, Request> onEmpty = (link, request) -> {};
    private @Nullable UnaryOperator<NodeLink> successor;
    /** Whether a long reply has the link for itself. */
    private boolean alone;
    /** Whether replies will come for requests that went to another link. */
    private boolean owesReplies;

    NodeLink(LinkKey key, UpstreamSettings settings, LeaderSource leaders, EventLoop loop,
            SessionRecovery sessionRecovery) {
        this.numbers = new OutboundSession(key, sessionRecovery);
        this.key = key;
        this.settings = settings;
        this.leaders = leaders;
        this.loop = loop;
        this.lastUsedNanos = System.nanoTime();
    }

    /** Called when a request of a link that has one at a time was answered, before the request is. */
    void onEmpty(BiConsumer<NodeLink, Request> listener) {
        onEmpty = listener;
    }

    /**
     * Lets a long reply have the link for itself.
     *
     * @param other gives the link for everything else, from when it is called on
     */
    void successor(UnaryOperator<NodeLink> other) {
        successor = other;
    }

    /** The number that the node has given this client, where requests may wait; 0 until it is known. */
    long clientId() {
        return state == State.READY ? clientId : 0;
    }

    // -- requests -----------------------------------------------------------------------------------------------

    /**
     * Sends a request, or refuses it at once.
     *
     * @param group whose command it is; when {@code enveloped}, the node is told
     */
    void submit(Request request, Args args, int group, boolean enveloped) {
        if (requests.size() >= settings.inFlightMaxBytes()) {
            request.notExecuted(new Refusal.Busy("Too many requests are in flight to " + key.address()), args);
            return;
        }
        if (numbers.areToBeAskedForAgain()) {
            if (!inFlight.isEmpty()) {
                request.notExecuted(new Refusal.Busy("The link begins anew"), args);
                return;
            }
            close("the group may resume writes by now");
        }
        if (state == State.IDLE && !connect()) {
            refuse(request, group, args);
            return;
        }
        InFlightRequest entry = free.isEmpty() ? new InFlightRequest() : free.removeLast();
        entry.request = request;
        entry.group = group;
        entry.begun = false;
        entry.seen = false;
        entry.waitsAnywhere = key.lane() == Lane.BLOCKING && StreamRead.mayBeRepeated(request.spec(), args);
        boolean isLong = key.lane() == Lane.BLOCKING && LongCommands.isOne(request.spec(), args);
        requests.add(entry, request, args, enveloped ? group : -1, isLong);
        inFlight.addLast(entry);
        lastUsedNanos = System.nanoTime();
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
        if (state != State.READY || open == null || left == 0
                || left > RequestQueue.WRITE_BYTES && !open.isWritable()) {
            return;
        }
        ByteBuf out;
        try {
            out = requests.next(open.alloc(), inFlight.getLast());
        } catch (OutOfMemoryError full) {
            // Netty's memory outside the heap. Nobody would send these later.
            lost(attempt, "there is no memory for a request");
            return;
        }
        var _ = open.writeAndFlush(out, open.voidPromise());
        if (requests.unsent() > 0 && open.isWritable()) {
            scheduleFlush();
        }
    }

    /** The node has read: a long request goes on. */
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
            if (!refusalTold) {
                refusalTold = true;
                log.warn("{} cannot be connected to: {}", key.address(), e.getMessage());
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
        if (attempt == ofAttempt && state != State.READY) {
            lost(ofAttempt, "no greeting within " + settings.connectTimeoutMillis() + " ms");
        }
    }

    @Override
    public boolean isSharable() {
        return true; // One handler for one connection after another, never for two at once.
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
                lost(attempt, length < 0 ? "not a reply: " + replyDecoder.error() : "a reply that nobody asked for");
                return;
            }
            // Taken before it is passed on, because the link may be closed meanwhile; the bytes stay where they are.
            byte[] array = replies.array();
            replies.consumed(length);
            if (state == State.GREETING) {
                greeted(array, from, length);
            } else {
                answer(inFlight.removeFirst(), array, from, length);
            }
        }
    }

    /** Gives the beginning of a long reply to whom it is for, as far as it has come. */
    private void passOn() {
        InFlightRequest first = inFlight.peekFirst();
        if (replies.size() < PART_BYTES || state != State.READY || first == null || key.lane() == Lane.BLOCKING
                || !first.request().spec().isReadOnly() || !first.request().takesParts()
                || alone && longReply.isHeldUp()) {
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
        longReply.part(first.request(), array, from, length);
        if (successor != null && longReply.delaysOthers() && !alone) {
            sendOthersElsewhere(successor.apply(this));
        }
        Channel open = channel;
        if (alone && longReply.isHeldUp() && open != null) {
            open.config().setAutoRead(false);
        }
    }

    /** The first request keeps this link; the others are reads, and are asked again. */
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
            other.submit(request, args, group, enveloped);
        }
        inFlight.addFirst(first);
    }

    /** The client has taken what it was given of the long reply. */
    private void readOn() {
        Channel open = channel;
        if (open != null && !open.config().isAutoRead()) {
            open.config().setAutoRead(true);
        }
    }

    /** The client of the long reply is gone. */
    private void unwanted() {
        long ofAttempt = attempt;
        if (alone) {
            loop.execute(() -> lost(ofAttempt, "the client is gone"));
        }
    }

    /** The first request was answered: others may use the link again, if nothing comes that is for nobody. */
    private void endLongReply() {
        longReply.end();
        if (alone) {
            alone = false;
            readOn();
            if (owesReplies) {
                lost(attempt, "the rest of its replies was asked for elsewhere");
            }
        }
    }

    private void greeted(byte[] array, int from, int length) {
        boolean wantsNumbers = numbers.areWanted() && greetings == 1;
        String error = array[from] == '-' ? errorLine(array, from, length) : "";
        if (!error.isEmpty() && (!wantsNumbers || refusal(key.group(), error) != null)) {
            log.atLevel(wantsNumbers ? Level.DEBUG : Level.WARN)
                    .log("{} refuses the connection: {}", key.address(), error);
            // The node is there; what it waits for may take no time.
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
            refusalTold = false;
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
            lost(attempt, "it leads no longer");
            return;
        }
        numbers.answered(length);
        release(request, whole);
        if (error.equals(ErrorCode.OUTCOME_UNKNOWN.line())) {
            requests.remove(entry);
            recycle(entry);
            request.outcomeUnknown(key.address() + " leads no longer");
            return;
        }
        Refusal refusal = error.isEmpty() ? null : refusal(entry.group, error);
        if (refusal == null) {
            requests.remove(entry);
            recycle(entry);
            request.reply(bytes, from, length);
        } else {
            Args args = requests.giveBack(entry);
            recycle(entry);
            request.notExecuted(refusal, args);
        }
        endLongReply();
        if (!whole) {
            lost(attempt, "it was answered before it was sent");
        } else if (astray && inFlight.isEmpty()) {
            lost(attempt, "another node is there");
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

    /** What an error reply of a node means for the request, or null: it is the client's answer. */
    private @Nullable Refusal refusal(int group, String line) {
        int slot = ErrorCode.migratingSlot(line);
        Refusal moving = slot < 0 ? null : new Refusal.Migrating(slot);
        if (moving != null || line.startsWith("MOVED ")) {
            leaders.slotsDiffer(key.address());
        }
        if (line.startsWith("MOVED ")) {
            String address = line.substring(line.lastIndexOf(' ') + 1);
            leaders.moved(group, address);
            astray = address.equals(key.address());
            return new Refusal.NotLeader(address);
        }
        if (line.startsWith("CLUSTERDOWN") || line.startsWith("LOADING")) {
            leaders.suspect(group, key.address());
            return new Refusal.NotLeader("");
        }
        return moving != null || !line.startsWith("TRYAGAIN ") ? moving
                : new Refusal.Busy(line.substring("TRYAGAIN ".length()));
    }

    private void recycle(InFlightRequest entry) {
        entry.request = null;
        entry.kept = null;
        if (free.size() < FREE_MAX) {
            free.addLast(entry);
        }
    }

    // -- losing the node ----------------------------------------------------------------------------------------

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (isCurrent(ctx)) {
            lost(attempt, "the node has closed the connection");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (isCurrent(ctx)) {
            if (cause instanceof DecoderException && !refusalTold) {
                // TLS: the certificate of one side does not please the other. It is tried again, but told once.
                refusalTold = true;
                log.warn("{} cannot be spoken to by TLS: {}", key.address(), cause.getMessage());
            }
            lost(attempt, cause.toString());
        }
        var _ = ctx.close();
    }

    /** Closes the connection; every request gets its answer. */
    void close(String reason) {
        lost(attempt, reason);
    }

    /** Closes the connection because the client behind it is gone; its request's outcome is unknown. */
    void abandon() {
        for (InFlightRequest entry : inFlight) {
            entry.group = -1;
        }
        lost(attempt, "the client is gone");
    }

    private void lost(long ofAttempt, String reason) {
        if (ofAttempt != attempt || state == State.IDLE) {
            return;
        }
        log.debug("{} is lost: {}", key, reason);
        Channel old = channel;
        channel = null;
        state = State.IDLE;
        astray = false;
        attempt++;
        replies.clear();
        replyDecoder.reset();
        longReply.end();
        alone = false;
        owesReplies = false;
        pause();
        if (old != null) {
            var _ = old.close();
        }
        SessionRecovery.Recovery resumption = numbers.lost(key.address() + ": " + reason);
        // What is submitted while the others are told is still to be sent.
        long sent = requests.sendNoMore();
        for (int left = inFlight.size(); left > 0; left--) {
            InFlightRequest entry = inFlight.removeFirst();
            Request request = entry.request();
            int group = entry.group;
            // A read that waited for what is new is not asked again: that may have come in between.
            boolean lostForGood = !request.spec().isReadOnly() || entry.begun
                    || key.lane() == Lane.BLOCKING && !(entry.waitsAnywhere && group >= 0);
            boolean unknown = entry.end <= sent && lostForGood;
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

    /** Another node leads the group whose writes it numbers: that one knows what becomes of those under way. */
    void leave() {
        if (numbers.count()) {
            close("another node leads the group");
        }
    }

    private void pause() {
        backoffMillis = Math.min(settings.backoffMaxMillis(), Math.max(BACKOFF_FIRST_MILLIS, backoffMillis * 2));
        notBeforeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoffMillis);
    }

    /** Whether another node is known to lead a group whose requests wait here: this one will not answer them. */
    boolean isLedElsewhere() {
        return inFlight.stream().anyMatch(entry -> entry.isLedElsewhere(leaders, key.address()));
    }

    /** Whether the first request was the first at the last call, too, and its group has another leader. */
    boolean waitsAtFormerLeader() {
        InFlightRequest first = inFlight.peekFirst();
        return first != null && first.isSeenAgain() && !first.begun && first.isLedElsewhere(leaders, key.address());
    }

    /** Has the leaders of the groups looked for whose requests wait here. */
    void suspectLeaders() {
        int last = -1;
        for (InFlightRequest entry : inFlight) {
            if (entry.group >= 0 && entry.group != last) {
                last = entry.group;
                leaders.suspect(last, key.address());
            }
        }
    }

    /** Whether it is connected and nobody uses it. */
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

    /** Whether nobody has used it for so long that it may be given up. */
    boolean isIdle(long nowNanos) {
        return inFlight.isEmpty() && nowNanos - lastUsedNanos > TimeUnit.MILLISECONDS.toNanos(settings.idleMillis());
    }
}
