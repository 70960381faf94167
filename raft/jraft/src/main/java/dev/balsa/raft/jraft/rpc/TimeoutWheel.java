package dev.balsa.raft.jraft.rpc;

import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A hashed timing wheel for the call timeouts of one event loop. Owned by that loop.
 *
 * <p>A call is linked into the bucket of its deadline's tick. Adding and removing update a few pointers, and nearly
 * every call is removed long before it is due. A deadline more than one revolution away stays in its bucket for several
 * revolutions. The loop is woken only for the first non-empty bucket, not for every tick. Since calls of one kind share
 * a timeout, that is about once per timeout, and never while no call is pending.
 */
final class TimeoutWheel {
    static final int TICK_MILLIS = 10;
    private static final int BUCKETS = 1024;
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS);

    private final EventLoop loop;
    private final @Nullable RpcCall[] buckets = new RpcCall[BUCKETS];
    private final long startNanos = System.nanoTime();
    private long lastTick = -1;
    private int size;
    /** The tick that the loop will be woken for, or {@link Long#MAX_VALUE}. */
    private long wakeTick = Long.MAX_VALUE;

    TimeoutWheel(EventLoop loop) {
        this.loop = loop;
    }

    /** Starts the call's timer; {@link RpcCall#timeOut} is called once its deadline has passed. */
    void add(RpcCall call) {
        long tick = Math.max((call.deadlineNanos - startNanos) / TICK_NANOS, lastTick + 1);
        int index = (int) (tick & (BUCKETS - 1));
        call.bucket = index;
        RpcCall head = buckets[index];
        call.later = head;
        if (head != null) {
            head.earlier = call;
        }
        buckets[index] = call;
        size++;
        if (tick < wakeTick) {
            wakeAt(tick, System.nanoTime());
        }
    }

    /** Cancels the call's timer. Does nothing if the call is not in the wheel. */
    void remove(RpcCall call) {
        int index = call.bucket;
        if (index < 0) {
            return;
        }
        RpcCall before = call.earlier;
        RpcCall after = call.later;
        if (before == null) {
            buckets[index] = after;
        } else {
            before.later = after;
        }
        if (after != null) {
            after.earlier = before;
        }
        call.earlier = null;
        call.later = null;
        call.bucket = -1;
        size--;
    }

    private void wakeAt(long tick, long nowNanos) {
        wakeTick = tick;
        long delayNanos = startNanos + (tick + 1) * TICK_NANOS - nowNanos;
        var _ = loop.schedule(() -> wake(tick), Math.max(delayNanos, 0), TimeUnit.NANOSECONDS);
    }

    private void wake(long tick) {
        if (tick != wakeTick) {
            // An earlier wakeup has superseded this one.
            return;
        }
        wakeTick = Long.MAX_VALUE;
        long nowNanos = System.nanoTime();
        long nowTick = (nowNanos - startNanos) / TICK_NANOS;
        // Process only elapsed ticks: the calls in their buckets are due, or belong to a later revolution.
        long from = Math.max(lastTick + 1, nowTick - BUCKETS);
        lastTick = nowTick - 1;
        for (long each = from; each < nowTick; each++) {
            expire((int) (each & (BUCKETS - 1)), nowNanos);
        }
        for (long next = nowTick; size > 0 && next < wakeTick && next < nowTick + BUCKETS; next++) {
            if (buckets[(int) (next & (BUCKETS - 1))] != null) {
                wakeAt(next, nowNanos);
            }
        }
    }

    private void expire(int index, long nowNanos) {
        // A callback may add or remove calls in this bucket, so restart after each one. Few calls are not due.
        RpcCall call = buckets[index];
        while (call != null) {
            RpcCall after = call.later;
            if (call.deadlineNanos - nowNanos <= 0) {
                remove(call);
                call.timeOut();
                after = buckets[index];
            }
            call = after;
        }
    }
}
