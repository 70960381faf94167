package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import dev.balsa.raft.jraft.timing.RecentDelays;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request and its outcome. Created by any thread, then owned by its peer's loop. Its callback runs exactly once, and
 * never on the caller's stack, because the caller may hold locks that the callback takes.
 */
final class RpcCall extends Outgoing {
    private static final Logger LOG = LoggerFactory.getLogger(RpcCall.class);

    final long deadlineNanos;
    /** The links and bucket in the {@link TimeoutWheel}; the bucket is -1 while the call is not in a wheel. */
    @Nullable
    RpcCall earlier;

    @Nullable
    RpcCall later;

    int bucket = -1;
    /** True if the call may be sent before earlier calls that wait for the socket. */
    boolean overtakes;
    /** The time at which such a call was written. */
    long sentNanos;
    /** Receives the time from {@link #startNanos} to the reply, also after a timeout; null if it is not measured. */
    @Nullable
    RecentDelays replies;

    long startNanos;

    private final RpcPeer peer;
    private final Object what;
    private final boolean callbackOnLoop;
    private final InvokeCallback callback;
    private boolean done;

    /**
     * @param what names the request in errors
     * @param callbackOnLoop whether the callback runs on the peer's loop, whatever executor it names
     */
    RpcCall(RpcPeer peer, Object what, boolean callbackOnLoop, InvokeCallback callback, long deadlineNanos) {
        this.peer = peer;
        this.what = what;
        this.callbackOnLoop = callbackOnLoop;
        this.callback = callback;
        this.deadlineNanos = deadlineNanos;
    }

    boolean isDone() {
        return done;
    }

    void timeOut() {
        peer.forget(this);
        complete(null, new InvokeTimeoutException(what + " to " + peer.endpoint() + ": timeout waiting for the reply"));
    }

    /** Runs the callback, inline if the request's type requires it, otherwise on its executor. On the loop only. */
    void complete(@Nullable Object result, @Nullable Throwable error) {
        if (done) {
            return;
        }
        done = true;
        forgetBody();
        Executor executor = callback.executor();
        if (callbackOnLoop || executor == null) {
            run(result, error);
            return;
        }
        try {
            executor.execute(() -> run(result, error));
        } catch (RejectedExecutionException e) {
            // JRaft stops a node's executor before all its calls have completed, and a full executor must not lose a
            // callback.
            peer.lanes().runControl(() -> run(result, error));
        }
    }

    private void run(@Nullable Object result, @Nullable Throwable error) {
        try {
            callback.complete(result, error);
        } catch (Throwable e) {
            LOG.error("callback of {} to {} failed", what, peer.endpoint(), e);
        }
    }
}
