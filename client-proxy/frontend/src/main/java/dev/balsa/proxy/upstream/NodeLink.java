package dev.balsa.proxy.upstream;

import dev.balsa.proto.resp.Args;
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
import io.netty.channel.EventLoop;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pipelined connection to a node's cluster port. Requests are kept until they are answered, so that a refused or
 * unsent one can be returned to its sender. Replies pass through as bytes; long read replies are streamed.
 *
 * <p>When the link is lost, requests that were not written to the socket were not executed. Of those that were, reads
 * are returned for a retry, and the outcome of writes is unknown. The link connects on first use.
 *
 * <p>Owned by its event loop.
 */
final class NodeLink implements LinkChannel.Listener {
    private static final Logger log = LoggerFactory.getLogger(NodeLink.class);
    /** A reply that is still incomplete at this size is forwarded in parts. */
    private static final int PART_BYTES = 64 << 10;
    /** The buffers of a link that all clients share are emptied and filled again all the time. */
    private static final int SHARED_BUFFER_BYTES = 256 << 10;

    private final LinkKey key;
    private final UpstreamSettings settings;
    private final LeaderSource leaders;
    private final EventLoop loop;
    private final LinkChannel channel;
    private final NodeErrors errors;
    private final RequestQueue requests;
    private final ByteQueue replies;
    private final RespReplyDecoder replyDecoder = new RespReplyDecoder();
    private final Runnable flush = this::flush;
    private final OutboundSession numbers;
    private final OutboundWitness witness;
    private final LongReply longReply = new LongReply(this::readOn, this::unwanted);

    /** The handshake of the current connection; null until it is connected. */
    private @Nullable Greeting greeting;

    private boolean isReady;
    private boolean flushScheduled;
    /** True if the node redirected to this link's own address, which means that the name now resolves to another host. */
    private boolean misdirected;

    private long lastUsedNanos = System.nanoTime();

    /** The last health check before which the link had received something; at first, its creation. */
    private long heardNanos = lastUsedNanos;

    private boolean hasReceived;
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
        this.key = key;
        this.settings = settings;
        this.leaders = leaders;
        this.loop = loop;
        boolean isShared = key.lane() == Lane.READS || key.lane() == Lane.WRITES;
        requests = new RequestQueue(isShared ? new ByteQueue(SHARED_BUFFER_BYTES) : new ByteQueue());
        replies = isShared ? new ByteQueue(SHARED_BUFFER_BYTES) : new ByteQueue();
        channel = new LinkChannel(key.address(), settings, loop, this);
        errors = new NodeErrors(key.address(), leaders);
        numbers = new OutboundSession(key, sessionRecovery);
        witness = new OutboundWitness(leaders, loop, (statement, args) -> append(statement, args, -1, false));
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
        return isReady && greeting != null ? greeting.clientId() : 0;
    }

    // -- requests -----------------------------------------------------------------------------------------------

    /**
     * Sends a request, or refuses it synchronously.
     *
     * @param group the command's group, which is sent to the node if {@code enveloped} is true
     */
    void submit(Request request, Args args, int group, boolean enveloped) {
        if (requests.bytes() >= settings.inFlightMaxBytes()) {
            request.notExecuted(new Refusal.Busy("Too many requests are in flight to " + key.address()), args);
            return;
        }
        if (numbers.needsReopen()) {
            if (!requests.isEmpty()) {
                request.notExecuted(new Refusal.Busy("The link is reconnecting"), args);
                return;
            }
            close("reconnecting to retry opening a session");
        }
        if (channel.current() == null && !channel.tryConnect()) {
            refuse(request, group, args);
            return;
        }
        beginRequests(group);
        append(request, args, group, enveloped);
    }

    /** Sends a run, unless the link is busy or not connected. */
    boolean trySubmit(Run run, int group) {
        if (!isReady || requests.bytes() >= settings.inFlightMaxBytes() || numbers.needsReopen()) {
            return false;
        }
        run.accept();
        beginRequests(group);
        requests.add(run, group);
        scheduleFlush();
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
        InFlightRequest entry = new InFlightRequest(request, group);
        entry.waitsAnywhere = key.lane() == Lane.BLOCKING && StreamRead.mayBeRepeated(request.spec(), args);
        boolean isLong = key.lane() == Lane.BLOCKING && LongCommands.isOne(request.spec(), args);
        requests.add(entry, args, enveloped ? group : -1, isLong);
        scheduleFlush();
    }

    private void refuse(Request request, int group, Args args) {
        if (group >= 0) {
            leaders.suspect(group, key.address());
        }
        request.notExecuted(new Refusal.NotLeader(""), args);
    }

    private void scheduleFlush() {
        if (!flushScheduled && isReady) {
            flushScheduled = true;
            loop.execute(flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        Channel open = channel.current();
        long left = requests.unsent();
        if (!isReady || open == null || left == 0 || left > RequestQueue.WRITE_BYTES && !open.isWritable()) {
            return;
        }
        ByteBuf out;
        try {
            out = requests.next(open.alloc());
        } catch (OutOfMemoryError full) {
            // Netty's direct memory is exhausted. Nothing would trigger another flush, so close the link.
            close("out of memory for a request");
            return;
        }
        var _ = open.writeAndFlush(out, open.voidPromise());
        if (requests.unsent() > 0 && open.isWritable()) {
            scheduleFlush();
        }
    }

    /** Continues to send a long request after the node has read some of it. */
    @Override
    public void writable() {
        if (requests.unsent() > 0) {
            scheduleFlush();
        }
    }

    // -- the handshake ------------------------------------------------------------------------------------------

    @Override
    public void connected() {
        Channel open = Objects.requireNonNull(channel.current());
        greeting = new Greeting(key, settings, numbers, errors);
        RespWriter hello = greeting.text();
        ByteBuf out = open.alloc().ioBuffer(hello.length()).writeBytes(hello.array(), 0, hello.length());
        var _ = open.writeAndFlush(out, open.voidPromise());
    }

    private void greeted(Greeting handshake, byte[] array, int from, int length) {
        if (handshake.awaitsSession()) {
            // The node is up. If it cannot open the session, it may be able to very soon.
            channel.resetBackoff();
        }
        String problem = handshake.check(array, from, length);
        if (problem != null) {
            close(problem);
        } else if (handshake.isComplete()) {
            isReady = true;
            channel.established();
            scheduleFlush();
        }
    }

    @Override
    public void connectTimeoutPassed() {
        if (!isReady && (greeting == null || !greeting.awaitsSession())) {
            close(channel.expireHandshake());
        }
    }

    // -- replies ------------------------------------------------------------------------------------------------

    @Override
    public void received(ByteBuf bytes) {
        hasReceived = true;
        replies.append(bytes);
        while (!replies.isEmpty() && greeting != null) {
            if (!tryAnswerRun() && !tryAnswerOne(greeting)) {
                return;
            }
        }
    }

    /** Passes on the ordinary replies to the oldest run as one range of bytes. Returns false if there are none. */
    private boolean tryAnswerRun() {
        InFlightRequest entry = requests.peek();
        if (entry == null || entry.run == null || !requests.isSent(entry)) {
            return false;
        }
        Run run = entry.run;
        byte[] array = replies.array();
        int from = replies.from();
        int first = entry.answered;
        int count = 0;
        int end = from;
        while (first + count < run.size() && end < replies.to() && array[end] != '-') {
            int length = replyDecoder.decode(array, end, replies.to());
            if (length <= 0 || length > PART_BYTES) {
                break;
            }
            numbers.answered(length);
            end += length;
            count++;
        }
        if (count == 0) {
            return false;
        }
        // The bytes stay in place, even if the link is closed while they are passed on.
        replies.consumed(end - from);
        entry.answered(count);
        if (entry.answered == run.size()) {
            requests.remove();
        }
        if (!run.tryReply(first, count, array, from, end - from)) {
            RespReplyDecoder again = new RespReplyDecoder();
            for (int i = first, at = from; at < end; i++) {
                int length = again.decode(array, at, end);
                run.request(i).reply(array, at, length);
                at += length;
            }
        }
        closeIfMisdirected();
        return true;
    }

    /** Returns false if the next reply is incomplete. */
    private boolean tryAnswerOne(Greeting handshake) {
        byte[] array = replies.array();
        int from = replies.from();
        int length = replyDecoder.decode(array, from, replies.to());
        if (length == 0) {
            passOn();
            return false;
        }
        if (length == RespReplyDecoder.ERROR) {
            close("malformed reply: " + replyDecoder.error());
        } else if (isReady && requests.isEmpty()) {
            close("unexpected reply without a request");
        } else {
            replies.consumed(length);
            if (isReady) {
                answer(requests.first(), array, from, length);
            } else {
                greeted(handshake, array, from, length);
            }
        }
        return true;
    }

    private void answer(InFlightRequest entry, byte[] bytes, int from, int length) {
        Request request = entry.request;
        boolean whole = requests.isSent(entry);
        String error = entry.begun ? "" : NodeErrors.line(bytes, from, length);
        boolean isUnknown = NodeErrors.isUnknownOutcome(error);
        if (isUnknown && numbers.count()) {
            close("the leader stepped down");
            return;
        }
        numbers.answered(length);
        release(request, whole);
        if (isUnknown) {
            requests.remove();
            request.outcomeUnknown(key.address() + " stepped down as leader");
            return;
        }
        Refusal refusal = error.isEmpty() ? null : errors.refusal(entry.group, error);
        if (refusal != null) {
            misdirected = refusal instanceof Refusal.NotLeader(String leader) && !leader.isEmpty()
                    ? leader.equals(key.address())
                    : misdirected;
            request.notExecuted(refusal, requests.giveBack());
        } else if (entry.begun && !request.takesParts()) {
            requests.remove();
            request.replyTooLong();
        } else {
            requests.remove();
            request.reply(bytes, from, length);
        }
        endLongReply();
        if (!whole) {
            close("a reply arrived before its request was fully sent");
        }
        closeIfMisdirected();
    }

    private void closeIfMisdirected() {
        if (misdirected && requests.isEmpty()) {
            close("the address resolves to another node");
        }
    }

    private void release(Request request, boolean sent) {
        if (sent && key.lane() == Lane.BLOCKING && System.nanoTime() - lastUsedNanos > TimeUnit.SECONDS.toNanos(1)) {
            request.restartTimeout();
        }
        onEmpty.accept(this, request);
    }

    // -- long replies -------------------------------------------------------------------------------------------

    /** Forwards the part of a long reply that has arrived so far, or discards it if nothing can hold it. */
    private void passOn() {
        if (replies.size() < PART_BYTES || !isReady || requests.isEmpty() || alone && longReply.isHeldUp()) {
            return;
        }
        InFlightRequest first = requests.first();
        boolean blocks = key.lane() == Lane.BLOCKING;
        boolean reads = !blocks && first.request.spec().isReadOnly();
        boolean streams = first.request.takesParts();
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
        longReply.part(first.request, array, from, length);
        if (reads && successor != null && longReply.delaysOthers() && !alone) {
            sendOthersElsewhere(successor.apply(this));
        }
        if (longReply.isHeldUp() && (alone || longReply.setsPace())) {
            channel.reads(false);
        }
    }

    /** The first request keeps this link. The others are reads and are resent on {@code other}. */
    private void sendOthersElsewhere(NodeLink other) {
        alone = true;
        InFlightRequest first = requests.first();
        requests.remove();
        owesReplies = !requests.isEmpty();
        requests.sendNoMore();
        while (!requests.isEmpty()) {
            InFlightRequest entry = requests.first();
            Args args = requests.giveBack();
            if (!OutboundWitness.isOne(entry.request)) {
                other.submit(entry.request, args, entry.group, entry.envelopeWords > 0);
            }
        }
        requests.restore(first);
    }

    /** Resumes reading after the client has accepted a part of the long reply. */
    private void readOn() {
        channel.reads(true);
    }

    /** Called when the client of the long reply has disconnected. */
    private void unwanted() {
        if (alone) {
            channel.failLater("the client has disconnected");
        } else {
            readOn();
        }
    }

    /**
     * Makes the link shared again after the first request is answered, or closes it if orphaned replies would follow.
     */
    private void endLongReply() {
        longReply.end();
        readOn();
        if (alone) {
            alone = false;
            if (owesReplies) {
                close("its remaining requests were moved to another link");
            }
        }
    }

    // -- connection loss ----------------------------------------------------------------------------------------

    @Override
    public void failed(String reason) {
        close(reason);
    }

    /** Closes the connection because its client has disconnected. The outcome of the request is unknown. */
    void abandon() {
        requests.entries().forEach(entry -> entry.group = -1);
        close("the client has disconnected");
    }

    /** Closes the connection and completes every request. */
    void close(String reason) {
        if (channel.current() == null) {
            return;
        }
        log.debug("link {} lost: {}", key, reason);
        greeting = null;
        isReady = false;
        misdirected = false;
        replies.clear();
        replyDecoder.reset();
        witness.reset();
        longReply.end();
        alone = false;
        owesReplies = false;
        channel.close();
        failRequests(key.address() + ": " + reason);
    }

    private void failRequests(String reason) {
        SessionRecovery.Recovery recovery = numbers.lost(reason);
        // Requests that the callbacks below submit must still be sent.
        long sent = requests.sendNoMore();
        for (int left = requests.count(); left > 0; left--) {
            InFlightRequest entry = requests.first();
            Request request = entry.request;
            int group = entry.group;
            // A blocking read for new entries is not retried, because it could miss entries added in between.
            boolean isUnrepeatable = !request.spec().isReadOnly()
                    || entry.begun
                    || key.lane() == Lane.BLOCKING && !(entry.waitsAnywhere && group >= 0);
            boolean unknown = entry.end <= sent && isUnrepeatable;
            release(request, entry.end <= sent);
            if (recovery.tryAccept(unknown && group >= 0 && !request.spec().isReadOnly())) {
                recovery.add(request, requests.giveBack());
            } else if (unknown) {
                requests.remove();
                if (group >= 0) {
                    leaders.suspect(group, key.address());
                }
                request.outcomeUnknown(reason);
            } else {
                refuse(request, group, requests.giveBack());
            }
        }
        recovery.begin();
    }

    /**
     * Closes a link after a leader change, unless its writes would then have an unknown outcome: they have a session,
     * whose replies the new leader knows, or they have not been sent.
     */
    void leave() {
        if (numbers.count() || !isReady) {
            close("another node leads the group");
        }
    }

    /** Lets the next request connect at once. */
    void skipBackoff() {
        channel.skipBackoff();
    }

    // -- health checks ------------------------------------------------------------------------------------------

    /**
     * Returns whether a request in flight belongs to a group with another leader, so that this node will not answer it.
     */
    boolean isLedElsewhere() {
        return requests.entries().anyMatch(entry -> entry.isLedElsewhere(leaders, key.address()));
    }

    /** Returns whether the first request was already first at the previous call, and its group has another leader. */
    boolean waitsAtFormerLeader() {
        InFlightRequest first = requests.peek();
        return first != null && first.isSeenAgain() && !first.begun && first.isLedElsewhere(leaders, key.address());
    }

    /** Triggers a leader lookup for the groups of the requests in flight. */
    void suspectLeaders() {
        for (int group : requests.entries()
                .mapToInt(entry -> entry.group)
                .filter(group -> group >= 0)
                .distinct()
                .toArray()) {
            leaders.suspect(group, key.address());
        }
    }

    /** True if the link is connected and unused. */
    boolean isFree() {
        return isReady && requests.isEmpty();
    }

    boolean isClosed() {
        return channel.current() == null && requests.isEmpty();
    }

    boolean hasInFlight() {
        return !requests.isEmpty();
    }

    LinkKey key() {
        return key;
    }

    /** Called at each health check. */
    void noteReplies(long nowNanos) {
        heardNanos = hasReceived ? nowNanos : heardNanos;
        hasReceived = false;
        InFlightRequest first = requests.peek();
        if (first != null && first.begun && !alone && requests.count() > 1) {
            longReply.noteOthersWait(nowNanos);
        }
    }

    boolean isSilentSince(long nanos) {
        return !hasReceived && heardNanos - nanos < 0;
    }

    /** Returns whether the link has been unused for long enough to be closed. */
    boolean isIdle(long nowNanos) {
        return requests.isEmpty() && nowNanos - lastUsedNanos > TimeUnit.MILLISECONDS.toNanos(settings.idleMillis());
    }
}
