package dev.balsa.proxy.route;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.backend.Request.Refusal;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What is needed to retry a request, and to keep it in order with the retries of earlier requests. Owned by the
 * request's event loop.
 */
public final class RetryState {
    private final KeySlots keySlots = new KeySlots();
    private boolean reservesSlots;
    /** The arguments of a refused request, or of a read that can be {@linkplain #repeat repeated}. */
    private @Nullable Args args;

    private @Nullable Refusal refusal;
    /** If not 0, the reply is discarded, and the request is retried with this timeout. */
    private long repeatNanos;

    private long firstRefusalNanos;
    private long timeoutNanos;

    /** Empty unless the submitter has recorded them. */
    public KeySlots keySlots() {
        return keySlots;
    }

    /** True if no later request of the connection can use the slots of this read before it. */
    public boolean reservesSlots() {
        return reservesSlots;
    }

    public void reservesSlots(boolean value) {
        reservesSlots = value;
    }

    // -- refusals -----------------------------------------------------------------------------------------------

    void refused(Refusal why, Args request) {
        refusal = why;
        args = RequestBytes.copy(request);
    }

    /** Returns the reason for which the request is waiting for its retry. */
    public Refusal refusal() {
        if (refusal == null) {
            throw new IllegalStateException("the request is not refused");
        }
        return refusal;
    }

    /** Returns the arguments of a request that was refused, or is being repeated. */
    public Args args() {
        if (args == null) {
            throw new IllegalStateException("the request is not stored");
        }
        return args;
    }

    /** Forgets the refusal, and returns the arguments for the next attempt. */
    Args takeArgs() {
        Args taken = args();
        args = null;
        refusal = null;
        repeatNanos = 0;
        return taken;
    }

    // -- reads that must run again ------------------------------------------------------------------------------

    /** Stores a read that is about to be submitted, so that {@link #repeat} can take effect. */
    public void keepRead(Args read) {
        args = RequestBytes.copy(read);
    }

    /** Turns the future reply of a stored read into a refusal. */
    public void repeat(long nanos) {
        repeatNanos = args == null ? 0 : Math.max(1, nanos);
    }

    public boolean isRepeated() {
        return repeatNanos != 0;
    }

    /** Starts the timeout of a repeated read, whose reply has been discarded. */
    void beginRepetition() {
        firstRefusalNanos = System.nanoTime() | 1;
        timeoutNanos = repeatNanos | 1;
    }

    // -- the timeout --------------------------------------------------------------------------------------------

    boolean wasRefused() {
        return firstRefusalNanos != 0;
    }

    /** Sets how long after its first refusal the request is retried, unless it has such a timeout already. */
    void limit(long millis) {
        if (timeoutNanos == 0) {
            timeoutNanos = TimeUnit.MILLISECONDS.toNanos(millis) | 1;
        }
    }

    /** Records a refusal. The default timeout applies until {@link #limit} sets one. */
    boolean mayRetry(long defaultMillis) {
        long now = System.nanoTime() | 1;
        if (!wasRefused()) {
            firstRefusalNanos = now;
        }
        return now - firstRefusalNanos
                < (timeoutNanos == 0 ? TimeUnit.MILLISECONDS.toNanos(defaultMillis) : timeoutNanos);
    }

    void restartTimeout() {
        firstRefusalNanos = 0;
        timeoutNanos = 0;
    }
}
