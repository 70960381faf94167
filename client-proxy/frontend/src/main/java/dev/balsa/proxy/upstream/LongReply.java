package dev.balsa.proxy.upstream;

import dev.balsa.proxy.backend.Request;

/**
 * The reply that comes through a link in parts, as fast as its client takes it. One that is really long, or whose
 * client is slow, gets the link for itself, so that no others' replies stand behind it. Owned by the link's loop.
 */
final class LongReply implements Request.Rest {
    /** Up to so much others may wait behind it. */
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

    /** Whether the client is to take what it was given first. */
    boolean isHeldUp() {
        return !wanted;
    }

    /** Whether others should not wait behind it. */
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
        // Nobody will ask for the next part, and others' replies may stand behind it.
        wanted = true;
        onCancelled.run();
    }

    @Override
    public boolean isUnderWay() {
        return true;
    }
}
