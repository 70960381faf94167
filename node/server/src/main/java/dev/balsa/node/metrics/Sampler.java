package dev.balsa.node.metrics;

import dev.balsa.proxy.frontend.FrontendStats;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Looks at the counters now and then for INFO's instantaneous figures, and for the peak of the memory. A figure is the
 * mean since the older one of two looks, so of the last 1 to 2 s (Redis: 1.6 s): two looks and a clock say that as well
 * as a ring of many. Written by the thread that looks, read by all.
 */
public final class Sampler {
    private record Sample(long nanos, long commands, long inputBytes, long outputBytes) {}

    private record Samples(Sample older, Sample newer) {}

    private final NodeState node;
    private final LongSupplier nanos;
    private volatile Samples looks;
    private volatile long peakBytes;

    public Sampler(NodeState node) {
        this(node, System::nanoTime);
    }

    Sampler(NodeState node, LongSupplier nanos) {
        this.node = node;
        this.nanos = nanos;
        Sample start = new Sample(nanos.getAsLong(), 0, 0, 0);
        this.looks = new Samples(start, start);
    }

    /** To be called about each second. */
    public void sample(NodeSample now) {
        looks = new Samples(looks.newer, sample());
        peakBytes = Math.max(peakBytes, now.usedBytes());
    }

    private Sample sample() {
        FrontendStats stats = node.frontend().stats();
        return new Sample(nanos.getAsLong(), stats.commandsProcessed(), stats.netInputBytes(), stats.netOutputBytes());
    }

    private long perSecond(ToLongFunction<Sample> counter) {
        Sample from = looks.older;
        Sample now = sample();
        long elapsed = Math.max(1, now.nanos - from.nanos);
        // A reset makes a counter jump back; that is no rate.
        long counted = Math.max(0, counter.applyAsLong(now) - counter.applyAsLong(from));
        return (long) (counted * 1e9 / elapsed);
    }

    long commandsPerSecond() {
        return perSecond(Sample::commands);
    }

    long inputBytesPerSecond() {
        return perSecond(Sample::inputBytes);
    }

    long outputBytesPerSecond() {
        return perSecond(Sample::outputBytes);
    }

    /** The most bytes that keys, values and tables took, as seen every second. */
    long peakBytes() {
        return peakBytes;
    }
}
