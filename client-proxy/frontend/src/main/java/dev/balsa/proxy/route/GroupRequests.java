package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.HeapLimits;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.SlotMap;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * A fan-out to several groups for one client request: submits the parts, retries refused ones, and calls
 * {@link #complete} when all are answered. If the outcome of a part is unknown, so is that of the whole. Owned by an
 * event loop.
 */
public abstract class GroupRequests implements ReplySink {
    private static final byte[] NO_REPLY = {};

    private final Router router;
    private final Pending whole;
    private byte[][] replies = {};
    private Pending[] parts = {};
    private int unanswered;
    private long replyBytes;
    private boolean failed;

    protected GroupRequests(Router router, Pending whole) {
        this.router = router;
        this.whole = whole;
    }

    /** Submits a request to each of these groups; at least one. */
    public final void submit(CommandEntry entry, int[] groups, Args request) {
        replies = new byte[groups.length][];
        parts = new Pending[groups.length];
        unanswered = groups.length;
        for (int i = 0; i < groups.length; i++) {
            Sender sender = Sender.internal(whole.loop(), whole.database(), whole.protocol(), whole.clientId());
            parts[i] = new Pending(this, sender, entry).target(groups[i], SlotMap.NONE);
        }
        // All parts must exist before the first one is answered, which may happen synchronously.
        Pending[] submitted = parts;
        for (Pending part : submitted) {
            router.submitPart(part, request);
        }
    }

    @Override
    public final void replied(Pending part, byte[] bytes, int offset, int length) {
        part.keepReply(bytes, offset, 0);
        replyBytes += length;
        for (int i = 0; i < parts.length && replyBytes <= HeapLimits.WORKING_BYTES; i++) {
            if (parts[i] == part) {
                replies[i] = Arrays.copyOfRange(bytes, offset, offset + length);
            }
        }
        oneLess();
    }

    private void oneLess() {
        if (--unanswered > 0) {
            return;
        }
        if (failed) {
            whole.outcomeUnknown("the outcome of a part of " + whole.entry().name() + " is unknown");
            return;
        }
        if (replyBytes > HeapLimits.WORKING_BYTES) {
            whole.replyTooLong();
            return;
        }
        byte[][] given = Arrays.stream(replies).filter(Objects::nonNull).toArray(byte[][]::new);
        for (byte[] reply : given) {
            if (isFailure(reply)) {
                whole.reply(reply, 0, reply.length);
                return;
            }
        }
        if (given.length == parts.length) {
            complete(given);
        } else {
            completeWithoutRemoved(given);
        }
    }

    @Override
    public void refused(Pending part, Refusal refusal, Args args) {
        if (refusal instanceof Refusal.Migrating && router.isRemoved(reroute(part))) {
            part.keepReply(NO_REPLY, 0, 0);
            oneLess();
            return;
        }
        long delay = refusal instanceof Refusal.Unavailable ? -1 : router.delayMillis(part, refusal);
        if (delay < 0) {
            router.fail(part, refusal.errorLine());
            return;
        }
        part.keepRefused(refusal, args);
        if (refusal instanceof Refusal.Migrating) {
            var _ = whole.loop()
                    .schedule(
                            () -> router.submitPart(part.target(reroute(part), SlotMap.NONE), part.resubmit()),
                            delay,
                            TimeUnit.MILLISECONDS);
            return;
        }
        var _ = whole.loop().schedule(() -> router.submitPart(part, part.resubmit()), delay, TimeUnit.MILLISECONDS);
    }

    @Override
    public final void unknown(Pending part, String reason) {
        part.keepUnknown();
        failed = true;
        oneLess();
    }

    /** Returns the new group for a part whose slot has migrated. */
    protected int reroute(Pending part) {
        return part.group();
    }

    /** Returns whether a part's reply becomes the reply of the whole, regardless of the other parts. */
    protected boolean isFailure(byte[] reply) {
        return reply[0] == '-';
    }

    /** Replaces {@link #complete} if a resharding has removed some of the groups. Only the others have replied. */
    protected void completeWithoutRemoved(byte[][] replies) {
        if (replies.length == 0) {
            router.fail(whole, "TRYAGAIN the groups of the cluster have changed");
        } else {
            complete(replies);
        }
    }

    /** Replies to the whole request. Called when all parts are answered and none has failed. */
    protected abstract void complete(byte[][] replies);
}
