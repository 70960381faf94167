package dev.balsa.proxy.connection;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.internal.ErrorCode;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.Request.Unblock;
import dev.balsa.proxy.command.Tracking;
import dev.balsa.proxy.crossgroup.CrossGroupRouter;
import dev.balsa.proxy.flow.OutputBuffer;
import dev.balsa.proxy.flow.RepliesInOrder;
import dev.balsa.proxy.flow.ReplyFlow;
import dev.balsa.proxy.flow.ReplyRing;
import dev.balsa.proxy.flow.Submissions;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.LoopState;
import dev.balsa.proxy.frontend.LoopStats;
import dev.balsa.proxy.frontend.Outbox;
import dev.balsa.proxy.frontend.Rejections;
import dev.balsa.proxy.route.KnownScripts;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.PendingRun;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.script.ScriptReplies;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The output side of a connection: replies in request order, interleaved with push messages ({@link #push}). Unanswered
 * requests are kept in the {@link ReplyRing}; {@link RepliesInOrder} maintains the order. Owned by the connection's
 * event loop.
 */
final class ReplyQueue implements Outbox, PendingRun.Owner {
    private static final Logger log = LoggerFactory.getLogger(ReplyQueue.class);

    private final Connection client;
    private final Frontend frontend;
    private final LoopState loop;
    private final Router router;
    private final OutputBuffer output;
    private final ReplyFlow flow;
    private final ReplyRing ring = new ReplyRing();
    private final RepliesInOrder replies;
    private final Submissions submissions;
    private final BlockedRequest blocked;
    private final DeferredPushes pushes;
    /** The request that must be answered before anything else is executed. */
    private @Nullable Pending exclusive;
    /** The ring position just after the last request that is not a Pub/Sub command. */
    private long othersTo;

    ReplyQueue(Connection client, CrossGroupRouter crossGroup, OutputBuffer output) {
        this.client = client;
        this.frontend = client.frontend();
        this.loop = client.loop();
        this.router = crossGroup.router();
        this.output = output;
        this.flow = new ReplyFlow(frontend, loop, client.peer(), output);
        this.replies = new RepliesInOrder(client.peer(), ring, output, flow, this::sent);
        this.submissions = new Submissions(crossGroup, client.session(), loop.loop(), ring);
        this.blocked = new BlockedRequest(frontend.clients());
        this.pushes = new DeferredPushes(output);
    }

    /** Registers a request that awaits a reply. */
    void await(Pending pending) {
        ring.add(pending);
        if (pending.entry().kind() != CommandEntry.Kind.PUBSUB) {
            othersTo = ring.tail();
        }
    }

    /** Registers a request whose reply does not come from a group. */
    void awaitOwn(Pending pending) {
        await(pending);
        submissions.began(pending);
    }

    /** Like {@link #awaitOwn}, but nothing else is executed until the request is answered. */
    void awaitAlone(Pending pending) {
        awaitOwn(pending);
        exclusive = pending;
    }

    @Override
    public void alone(Pending pending) {
        if (!client.execution().isWithin()) {
            exclusive = pending;
        }
    }

    /** True if execution is suspended until a request is answered. */
    boolean isAlone() {
        return exclusive != null;
    }

    /** Registers a blocking request. Nothing else is executed until it is answered. */
    void mayWait(Pending pending, Args args) {
        exclusive = pending;
        blocked.begin(pending, args);
    }

    /** True if the client is in a blocking command, as far as this process knows. May be called on any thread. */
    boolean isBlocked() {
        return blocked.command() != null;
    }

    BlockedRequest blocked() {
        return blocked;
    }

    @Override
    public void unblock(Unblock how, Consumer<Boolean> callback) {
        blocked.unblock(how, callback);
    }

    @Override
    public int unanswered() {
        return ring.size();
    }

    @Override
    public long firstPlace() {
        return ring.head();
    }

    @Override
    public long lastPlace() {
        return ring.tail() - 1;
    }

    @Override
    public boolean onlyMessagesAwaited() {
        return ring.head() >= othersTo;
    }

    Submissions submissions() {
        return submissions;
    }

    ReplyFlow flow() {
        return flow;
    }

    OutputBuffer output() {
        return output;
    }

    /** True if execution must pause until a request is answered or the client reads replies. */
    boolean full() {
        return submissions.anyRefused()
                || exclusive != null
                || ring.size() >= frontend.settings().unansweredMax()
                || flow.isFull(ring.size());
    }

    // -- replies ------------------------------------------------------------------------------------------------

    @Override
    public void replied(Pending pending, byte[] bytes, int offset, int length) {
        if (blocked.is(pending) && interceptsReply(pending, bytes, offset, length)) {
            return;
        }
        boolean error = length > 0 && bytes[offset] == '-' && !pending.hasBegun();
        if (error && isOutOfMemory(pending, bytes, offset, length)) {
            loop.stats(client.session()).rejected(pending.entry().index());
        } else if (pending.entry().index() != Rejections.NO_INDEX) {
            long nanos = pending.waited() ? 0 : loop.turnNanos() - pending.startedNanos();
            loop.stats(client.session()).called(pending.entry().index(), nanos, error);
        }
        if (error) {
            frontend.stats().error(bytes, offset, length, client.session().isFrontend());
            if (pending.script() != KnownScripts.NONE && ScriptReplies.outdates(bytes, offset, length)) {
                loop.scripts().forget(pending.script());
            }
        }
        send(pending, bytes, offset, length);
    }

    /** As in Redis, a command that was refused for lack of memory counts as rejected, but a script as failed. */
    private static boolean isOutOfMemory(Pending pending, byte[] bytes, int offset, int length) {
        return pending.entry().index() != Rejections.NO_INDEX
                && pending.entry().spec().has(CommandFlag.DENYOOM)
                && !TransactionReplies.areOf(pending.entry())
                && ReplyBytes.isOutOfMemory(bytes, offset, length);
    }

    /** Handles the reply to a blocking command. Returns false if the client gets it as it is. */
    private boolean interceptsReply(Pending pending, byte[] bytes, int offset, int length) {
        boolean wasUnblocked = BlockedRequest.isUnblocked(pending, bytes, offset, length);
        String denial = blocked.denial();
        if (wasUnblocked && denial != null) {
            loop.stats(client.session()).rejected(pending.entry().index());
            byte[] line = ("-" + denial + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
            blocked.end(pending, true);
            frontend.stats().error(line, 0, line.length, client.session().isFrontend());
            send(pending, line, 0, line.length);
            return true;
        }
        // A failover is hidden from a non-cluster client.
        Args again = router.mode() == Mode.PLAIN ? blocked.argsForNextLeader(pending, bytes, offset, length) : null;
        if (again != null) {
            pending.restartTimeout();
            refused(pending, new Refusal.NotLeader(""), again);
            return true;
        }
        blocked.end(pending, wasUnblocked);
        return false;
    }

    private void send(Pending pending, byte[] bytes, int offset, int length) {
        if (answered(pending)) {
            afterReply(replies.replied(pending, bytes, offset, length));
        }
    }

    /** @param mayContinue false if the next request in line has an unknown outcome */
    private void afterReply(boolean mayContinue) {
        if (!mayContinue) {
            client.closeNow();
        }
        if (output.isLarge()) {
            flow.check();
        }
    }

    private void sent() {
        for (byte[] due = pushes.pollBefore(ring.head()); due != null; due = pushes.pollBefore(ring.head())) {
            push(due, 0, due.length);
        }
        Tracking tracking = client.trackingOrNull();
        if (tracking != null) {
            tracking.answered();
        }
    }

    @Override
    public long readNanos() {
        return loop.readNanos();
    }

    @Override
    public boolean takesParts() {
        return true;
    }

    @Override
    public void part(Pending pending, byte[] bytes, int offset, int length, Request.Rest rest) {
        if (client.closed()) {
            rest.cancel();
            return;
        }
        client.markDirty();
        replies.part(pending, bytes, offset, length, rest);
        submissions.finishBegun();
        if (output.isLarge()) {
            flow.check();
        }
    }

    /** Continues a long reply if the client has read what was already sent. */
    void resume() {
        replies.resume();
    }

    /** Records that a request was answered. Returns false if the client has disconnected. */
    private boolean answered(Pending pending) {
        submissions.answered(pending);
        if (pending == exclusive) {
            exclusive = null;
        }
        if (client.closed()) {
            pending.end();
            return false;
        }
        client.active();
        client.markDirty();
        return true;
    }

    @Override
    public void refused(Pending pending, Refusal why, Args refused) {
        boolean alone = pending == exclusive;
        Args args = blocked.is(pending) ? blocked.nextAttempt(pending, refused) : refused;
        if (blocked.is(pending) && blocked.isOverdueBy(router.limits().routeTimeoutMillis())) {
            // A slow refusal looks like the end of a wait, and restarts the time for retries.
            router.giveUp(pending, why, args);
            return;
        }
        if (why instanceof Refusal.Migrating moving && client.session().isFrontend() && !client.closed()) {
            // The other clients of that frontend must not be delayed by this request.
            router.fail(pending, moving.errorLine());
            return;
        }
        if (client.closed()
                || !router.refused(pending, why, args, client.session().isFrontend())) {
            if (answered(pending)) {
                submissions.keep(pending, why, args);
                exclusive = alone ? pending : exclusive;
            }
        }
    }

    @Override
    public void unknown(Pending pending, String reason) {
        blocked.end(pending, false);
        if (client.session().isFrontend() && !client.closed() && !pending.hasBegun()) {
            // A frontend serves many clients, so it closes only the connection of the client that sent the command.
            router.fail(pending, ErrorCode.OUTCOME_UNKNOWN.line());
            return;
        }
        if (!answered(pending)) {
            return;
        }
        log.info(
                "closing client {}: the outcome of its {} is unknown: {}",
                client.peer(),
                pending.entry().name(),
                reason);
        pending.keepUnknown();
        client.stopReading();
        if (ring.first() == pending) {
            client.closeNow();
        }
    }

    // -- runs ---------------------------------------------------------------------------------------------------

    /** Returns how many more requests can be in flight before {@link #full} becomes true. */
    int room() {
        return (int) Math.max(0, Math.min(frontend.settings().unansweredMax(), flow.unansweredMax()) - ring.size());
    }

    @Override
    public void accepted(PendingRun run) {
        submissions.accepted(run);
        othersTo = ring.tail();
    }

    @Override
    public boolean trySend(PendingRun run, int first, int count, byte[] bytes, int offset, int length) {
        // A deferred message may belong between two of the replies.
        if (!ring.isFirst(run.request(first)) || count > 1 && pushes.hasAny()) {
            return false;
        }
        LoopStats stats = loop.stats(client.session());
        long nanos = loop.turnNanos() - run.shared().startedNanos();
        for (int i = first; i < first + count; i++) {
            stats.called(run.request(i).entry().index(), nanos, false);
        }
        submissions.answered(run, first, count);
        client.active();
        client.markDirty();
        afterReply(replies.repliedFirst(count, bytes, offset, length));
        return true;
    }

    @Override
    public void expanded(Pending pending, Args args) {
        submissions.prepareRetry(pending, args);
    }

    // -- push messages ------------------------------------------------------------------------------------------

    @Override
    public void push(byte[] bytes, int offset, int length) {
        if (client.closed() || pushes.tryHold(bytes, offset, length)) {
            return;
        }
        replies.push(bytes, offset, length);
        client.markDirty();
        if (output.isLarge()) {
            flow.check();
        }
    }

    @Override
    public void pushInTurn(byte[] bytes) {
        if (ring.isEmpty() || isBlocked() || client.closed()) {
            push(bytes, 0, bytes.length);
            return;
        }
        pushes.add(lastPlace(), bytes);
        flow.check();
    }

    @Override
    public void holdPushes() {
        pushes.hold();
    }

    @Override
    public void releasePushes() {
        RespWriter later = pushes.release();
        if (later != null) {
            push(later.array(), 0, later.length());
        }
    }

    @Override
    public void pushFromAnyThread(byte[] bytes) {
        if (loop.loop().inEventLoop()) {
            push(bytes, 0, bytes.length);
        } else {
            loop.loop().execute(() -> push(bytes, 0, bytes.length));
        }
    }

    // -- flushing and closing -----------------------------------------------------------------------------------

    @Override
    public void flush() {
        output.flush();
    }

    /** Releases spare memory if no request is unanswered. */
    void trim() {
        ring.trim();
        submissions.trim();
    }

    /** Called when the connection is closed; abandons all unanswered requests. */
    void close() {
        submissions.close();
        flow.close();
        replies.close();
        // Last, because the request may be answered synchronously, and must then have left the ring.
        blocked.close();
    }
}
