package dev.balsa.chaos.simulation.trial;

import dev.balsa.chaos.simulation.network.Network;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import java.util.concurrent.TimeUnit;

/**
 * The hardware of a run.
 *
 * @param windowBytes the bytes that a connection buffers in each direction
 * @param preemptionInterval see {@link Scheduler#preempt}
 * @param leasesLapse whether some reads find no lease, as if it had been renewed a moment too late
 */
public record Environment(
        long latencyNanos,
        long syncNanos,
        int windowBytes,
        boolean drifts,
        int preemptionInterval,
        long preemptionNanos,
        boolean leasesLapse) {
    public static Environment choose(Choices choices) {
        int interval = choices.pick(Integer.MAX_VALUE, 1_000, 100);
        int latencyNanos = choices.pick(50_000, 500_000, 2_000_000, 8_000_000);
        return new Environment(
                latencyNanos,
                choices.pick(50_000, 1_000_000, 8_000_000),
                Math.max(choices.pick(4 << 10, 64 << 10, 1 << 20), 2 * latencyNanos / Network.NANOS_PER_BYTE_MAX),
                choices.random.nextBoolean(),
                interval,
                choices.pick(100_000, 3_000_000, Math.min(interval, 1_000) * 100_000),
                choices.oneIn(4));
    }

    @Override
    public String toString() {
        return "latency " + TimeUnit.NANOSECONDS.toMicros(latencyNanos) + " us, fsync "
                + TimeUnit.NANOSECONDS.toMicros(syncNanos) + " us" + (drifts ? ", drifting clocks" : "")
                + (preemptionInterval == Integer.MAX_VALUE ? "" : ", preempted threads")
                + (leasesLapse ? ", lapsing leases" : "");
    }
}
