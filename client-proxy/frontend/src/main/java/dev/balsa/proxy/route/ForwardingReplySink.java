package dev.balsa.proxy.route;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request.Refusal;

/** A forwarding {@link ReplySink}; override {@link #replied} to inspect each reply. */
public abstract class ForwardingReplySink implements ReplySink {
    private final ReplySink to;

    protected ForwardingReplySink(ReplySink to) {
        this.to = to;
    }

    @Override
    public void replied(Pending pending, byte[] bytes, int offset, int length) {
        to.replied(pending, bytes, offset, length);
    }

    @Override
    public final void refused(Pending pending, Refusal refusal, Args args) {
        to.refused(pending, refusal, args);
    }

    @Override
    public final void unknown(Pending pending, String reason) {
        to.unknown(pending, reason);
    }
}
