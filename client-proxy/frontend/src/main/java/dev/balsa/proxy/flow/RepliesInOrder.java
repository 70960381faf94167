package dev.balsa.proxy.flow;

import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.frontend.ClientIdentity;
import dev.balsa.proxy.route.KeptReply;
import dev.balsa.proxy.route.Pending;

/**
 * Sends replies in request order. A reply that arrives early is stored with its request. The next part of a multipart
 * reply is requested when that reply is first in line and the client has read what was sent. Push messages wait for the
 * end of a partially sent reply. Owned by the connection's event loop.
 */
public final class RepliesInOrder {
    private final ClientIdentity peer;
    private final ReplyRing ring;
    private final OutputBuffer output;
    private final ReplyFlow flow;
    private final Runnable onSent;
    /** Push messages deferred since the first reply began. */
    private RespWriter pushed = new RespWriter(0);

    /** @param onSent called after each reply, before the next one */
    public RepliesInOrder(ClientIdentity peer, ReplyRing ring, OutputBuffer output, ReplyFlow flow, Runnable onSent) {
        this.peer = peer;
        this.ring = ring;
        this.output = output;
        this.flow = flow;
        this.onSent = onSent;
    }

    /** Handles a reply or its last part. Returns false if the next request in line has an unknown outcome. */
    public boolean replied(Pending pending, byte[] bytes, int offset, int length) {
        int sent = pending.silent() ? 0 : length;
        if (!isFirst(pending)) {
            pending.keepReply(bytes, offset, sent);
            output.waiting(sent);
            return true;
        }
        sendKept(pending);
        flow.append(1, bytes, offset, sent);
        complete();
        return release();
    }

    /** Like {@link #replied}, for the commands of a run that are first in line and have not been expanded. */
    public boolean repliedFirst(int count, byte[] bytes, int offset, int length) {
        ring.dropFirst(count);
        flow.append(count, bytes, offset, length);
        onSent.run();
        return release();
    }

    /** Handles one part of a multipart reply. */
    public void part(Pending pending, byte[] bytes, int offset, int length, Request.Rest rest) {
        int sent = pending.silent() ? 0 : length;
        pending.kept().rest(rest);
        if (isFirst(pending)) {
            flow.append(1, bytes, offset, sent);
            resume();
        } else {
            pending.kept().append(bytes, offset, sent);
            output.waiting(sent);
            if (rest.isInProgress() && flow.hasCapacity()) {
                next(pending, rest);
            }
        }
    }

    /** Sends a push message, but never in the middle of a reply. */
    public void push(byte[] bytes, int offset, int length) {
        if (isInProgress()) {
            pushed.raw(bytes, offset, length);
            output.waiting(length);
        } else {
            flow.push(bytes, offset, length);
        }
    }

    private boolean isInProgress() {
        Pending first = ring.first();
        return first != null && first.hasBegun() && !first.silent();
    }

    /** Called when the first reply in line has been sent. */
    private void complete() {
        ring.remove().end();
        if (pushed.length() > 0) {
            RespWriter now = pushed;
            pushed = new RespWriter(0);
            output.waiting(-now.length());
            flow.push(now.array(), 0, now.length());
        }
        onSent.run();
    }

    /** Sends replies that were waiting for an earlier one. Returns false at a request with an unknown outcome. */
    private boolean release() {
        for (Pending first = ring.first(); first != null; first = ring.first()) {
            switch (first.state()) {
                case REPLIED -> {
                    sendKept(first);
                    complete();
                }
                case UNKNOWN -> {
                    return false;
                }
                case SUBMITTED, REFUSED, ENDED -> {
                    sendKept(first);
                    resume();
                    return true;
                }
            }
        }
        return true;
    }

    /** Requests the next part of the first reply, if there is one and the client can accept more. */
    public void resume() {
        Pending first = ring.first();
        if (first == null || !first.hasKept()) {
            return;
        }
        Request.Rest rest = first.kept().rest();
        if (rest != null && (peer.channel().isWritable() || rest.isInProgress() && flow.hasCapacity())) {
            next(first, rest);
        }
    }

    private static void next(Pending pending, Request.Rest rest) {
        pending.kept().rest(null);
        rest.next();
    }

    /** Called when the connection is closed; abandons all requests. */
    public void close() {
        pushed = new RespWriter(0);
        while (!ring.isEmpty()) {
            Pending pending = ring.remove();
            Request.Rest rest = pending.hasKept() ? pending.kept().rest() : null;
            if (rest != null) {
                pending.kept().rest(null);
                rest.cancel();
            } else if (pending.state() != Pending.State.SUBMITTED) {
                // Requests in flight end when they complete.
                pending.end();
            }
        }
    }

    private void sendKept(Pending first) {
        if (first.hasKept() && first.kept().length() > 0) {
            KeptReply kept = first.kept();
            output.waiting(-kept.length());
            flow.append(1, kept.bytes(), 0, kept.length());
            kept.clear();
        }
    }

    private boolean isFirst(Pending pending) {
        return ring.first() == pending;
    }
}
