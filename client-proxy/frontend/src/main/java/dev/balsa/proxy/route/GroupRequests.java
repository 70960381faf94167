package dev.balsa.proxy.route;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.SlotMap;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Requests to several groups that answer one request of a client: submits them, tries refused ones again, and calls
 * {@link #complete} when all are answered. A part whose outcome is unknown makes the whole unknown. Owned by an event
 * loop.
 */
public abstract class GroupRequests implements ReplySink {
    private final Router router;
    private final Pending whole;
    private byte[][] replies = {};
    private Pending[] parts = {};
    private int unanswered;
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
            Pending part = new Pending().begin(this, whole.loop(), entry);
            part.session(whole.database(), whole.protocol(), whole.clientId()).target(groups[i], SlotMap.NONE);
            parts[i] = part;
        }
        // All parts must exist before the first one is answered, which may happen at once.
        Pending[] submitted = parts;
        for (Pending part : submitted) {
            router.submitPart(part, request);
        }
    }

    @Override
    public final void replied(Pending part, byte[] bytes, int offset, int length) {
        part.keepReply(bytes, offset, 0);
        for (int i = 0; i < parts.length; i++) {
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
            whole.outcomeUnknown("a part of " + whole.entry().name() + " has no known outcome");
            return;
        }
        for (byte[] reply : replies) {
            if (isFailure(reply)) {
                whole.reply(reply, 0, reply.length);
                return;
            }
        }
        complete(replies);
    }

    @Override
    public void refused(Pending part, Refusal refusal, Args args) {
        long delay = refusal instanceof Refusal.Unavailable ? -1 : router.delayMillis(part, refusal);
        if (delay < 0) {
            router.fail(part, refusal.errorLine());
            return;
        }
        part.keepRefused(refusal, args);
        if (refusal instanceof Refusal.Migrating) {
            var _ = whole.loop()
                    .schedule(() -> router.submitPart(part.target(reroute(part), SlotMap.NONE), part.resubmit()),
                    delay, TimeUnit.MILLISECONDS);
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

    /** Where a part goes that its group does not serve any more. */
    protected int reroute(Pending part) {
        return part.group();
    }

    /** Whether a part's reply is the reply of the whole, whatever the others are. */
    protected boolean isFailure(byte[] reply) {
        return reply[0] == '-';
    }

    /** All parts are answered, none with a failure; answers the whole. */
    protected abstract void complete(byte[][] replies);
}
