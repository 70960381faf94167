package dev.balsa.proxy.upstream;

import dev.balsa.proxy.backend.Request;
import java.util.concurrent.TimeUnit;

/**
 * A reply that is streamed through a link in parts, at the pace of its client. The reply to a read gets exclusive use
 * of the link if it is very long or has a slow client, so that it does not delay other replies. Writes cannot be resent
 * on another link, so the reply to a write sets the pace only until others have waited for {@link #PATIENCE_NANOS}.
 * After that it is buffered, within the client's limits. Owned by the link's event loop.
 */
final class LongReply implements Request.Rest {
    /** The size up to which other replies may wait behind this one. */
    private static final int SHORT_MAX_BYTES = 1 << 20;

    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Runnable onWanted;
    private final Runnable onCancelled;
    private long bytes;
    private boolean wanted = true;
    private boolean othersWait;
    private long othersWaitSinceNanos;
    private boolean setsPace = true;

    LongReply(Runnable onWanted, Runnable onCancelled) {
        this.onWanted = onWanted;
        this.onCancelled = onCancelled;
    }

    void part(Request request, byte[] array, int offset, int length) {
        bytes += length;
        wanted = false;
        request.replyPart(array, offset, length, this);
    }

    /** True while the client has yet to read the previous part. */
    boolean isHeldUp() {
        return !wanted;
    }

    /** True if other replies should not wait behind this one. */
    boolean delaysOthers() {
        return !wanted || bytes > SHORT_MAX_BYTES;
    }

    /** True if the link may stop reading for the client, although it is shared. */
    boolean setsPace() {
        return setsPace;
    }

    /** Records that other replies are waiting behind this one. */
    void noteOthersWait(long nowNanos) {
        if (!othersWait) {
            othersWait = true;
            othersWaitSinceNanos = nowNanos;
        } else if (setsPace && nowNanos - othersWaitSinceNanos >= PATIENCE_NANOS) {
            setsPace = false;
            onWanted.run();
        }
    }

    void end() {
        bytes = 0;
        othersWait = false;
        setsPace = true;
        wanted = true;
    }

    @Override
    public void next() {
        if (!wanted) {
            wanted = true;
            onWanted.run();
        }
    }

    @Override
    public void cancel() {
        // The next part will never be requested, and other replies may be queued behind it.
        wanted = true;
        onCancelled.run();
    }

    @Override
    public boolean isInProgress() {
        return true;
    }
}
