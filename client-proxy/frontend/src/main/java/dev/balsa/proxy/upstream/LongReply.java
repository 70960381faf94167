package dev.balsa.proxy.upstream;

import dev.balsa.proxy.backend.Request;

/**
 * A reply that is streamed through a link in parts, at the pace of its client. A very long reply, or one with a slow
 * client, gets exclusive use of the link, so that it does not delay other replies. Owned by the link's event loop.
 */
final class LongReply implements Request.Rest {
    /** The size up to which other replies may wait behind this one. */
    private static final int SHORT_MAX_BYTES = 1 << 20;

    private final Runnable onWanted;
    private final Runnable onCancelled;
    private long bytes;
    private boolean wanted = true;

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

    void end() {
        bytes = 0;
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
