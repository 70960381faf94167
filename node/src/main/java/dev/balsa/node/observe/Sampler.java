package dev.balsa.node.observe;

import dev.balsa.proxy.front.FrontStats;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Looks at the counters now and then for INFO's instantaneous figures, and for the peak of the memory. A figure is the
 * mean since the older one of two looks, so of the last 1 to 2 s (Redis: 1.6 s): two looks and a clock say that as well
 * as a ring of many. Written by the thread that looks, read by all.
 */
public final class Sampler {
    private record Look(long nanos, long commands, long inputBytes, long outputBytes) {}

    private record Looks(Look older, Look newer) {}

    private final NodeState node;
    private final LongSupplier nanos;
    private volatile Looks looks;
    private volatile long peakBytes;

    public Sampler(NodeState node) {
        this(node, System::nanoTime);
    }

    Sampler(NodeState node, LongSupplier nanos) {
        this.node = node;
        this.nanos = nanos;
        Look start = new Look(nanos.getAsLong(), 0, 0, 0);
        this.looks = new Looks(start, start);
    }

    /** To be called about each second. */
    void look(Reading now) {
        looks = new Looks(looks.newer, look());
        peakBytes = Math.max(peakBytes, now.usedBytes());
    }

    private Look look() {
        FrontStats stats = node.front().stats();
        return new Look(nanos.getAsLong(), stats.commandsProcessed(), stats.netInputBytes(), stats.netOutputBytes());
    }

    private long perSecond(ToLongFunction<Look> counter) {
        Look from = looks.older;
        Look now = look();
        long elapsed = Math.max(1, now.nanos - from.nanos);
        // A reset makes a counter jump back; that is no rate.
        long counted = Math.max(0, counter.applyAsLong(now) - counter.applyAsLong(from));
        return (long) (counted * 1e9 / elapsed);
    }

    long commandsPerSecond() {
        return perSecond(Look::commands);
    }

    long inputBytesPerSecond() {
        return perSecond(Look::inputBytes);
    }

    long outputBytesPerSecond() {
        return perSecond(Look::outputBytes);
    }

    /** The most bytes that keys, values and tables took, as seen every second. */
    long peakBytes() {
        return peakBytes;
    }
}
