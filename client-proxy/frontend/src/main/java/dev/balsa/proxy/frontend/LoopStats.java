package dev.balsa.proxy.frontend;

import dev.balsa.proxy.latency.LatencyBuckets;
import java.util.Arrays;

/** The counters of one event loop, which is their only writer. Other threads may read slightly stale values. */
public final class LoopStats {
    long commands;
    public long reads;
    public long writes;
    public long netInputBytes;
    public long netOutputBytes;
    public long protocolErrors;
    public long requestsTooBig;
    public long connectionsCut;
    long connectionsEvicted;
    private final LatencyBuckets times = new LatencyBuckets();
    private long[] calls = {};
    private long[] nanos = {};
    private long[] rejected = {};
    private long[] failed = {};

    public void called(int command, long duration, boolean error) {
        if (command >= calls.length) {
            grow(command);
        }
        commands++;
        calls[command]++;
        nanos[command] += duration;
        times.recordAlone(duration);
        if (error) {
            failed[command]++;
        }
    }

    public void rejected(int command) {
        if (command >= calls.length) {
            grow(command);
        }
        rejected[command]++;
    }

    private void grow(int command) {
        int size = command + 64;
        rejected = Arrays.copyOf(rejected, size);
        failed = Arrays.copyOf(failed, size);
        nanos = Arrays.copyOf(nanos, size);
        calls = Arrays.copyOf(calls, size);
    }

    void reset() {
        commands = 0;
        reads = 0;
        writes = 0;
        netInputBytes = 0;
        netOutputBytes = 0;
        protocolErrors = 0;
        requestsTooBig = 0;
        connectionsCut = 0;
        connectionsEvicted = 0;
        times.clear();
        calls = new long[0];
        nanos = new long[0];
        rejected = new long[0];
        failed = new long[0];
    }

    /** The latency of all requests, from arrival to reply. */
    LatencyBuckets times() {
        return times;
    }

    /** Adds this loop's counters for one command to {@code sums}: calls, nanoseconds, rejected, failed. */
    void addTo(int command, long[] sums) {
        sums[0] += at(calls, command);
        sums[1] += at(nanos, command);
        sums[2] += at(rejected, command);
        sums[3] += at(failed, command);
    }

    private static long at(long[] counters, int command) {
        return command < counters.length ? counters[command] : 0;
    }
}
