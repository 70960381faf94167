package dev.balsa.node.metrics;

import dev.balsa.proxy.frontend.FrontendStats;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Samples the counters periodically, for INFO's instantaneous rates and the memory peak. A rate is the mean since the
 * older of two samples, so it covers the last 1 to 2 s (Redis: 1.6 s); two timestamped samples are as good as a ring of
 * many. Written by the sampling thread, read by any.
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

    /** Call this about once per second. */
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
        // A reset decreases a counter; do not report a negative rate.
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

    /** Returns the peak size in bytes of keys, values and tables, sampled every second. */
    long peakBytes() {
        return peakBytes;
    }
}
