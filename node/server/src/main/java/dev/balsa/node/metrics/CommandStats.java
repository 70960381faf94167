package dev.balsa.node.metrics;

import dev.balsa.node.command.call.Transaction;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import dev.balsa.proxy.frontend.FrontendStats;
import dev.balsa.proxy.latency.LatencyBuckets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Records the execution time of each command, excluding replication, for INFO latencystats, LATENCY HISTOGRAM and the
 * slow log. Thread-safe. Recording costs one lookup and two atomic additions, and does not allocate.
 */
public final class CommandStats {
    public static final class Cell {
        public final LatencyBuckets latencies = new LatencyBuckets();

        private Cell() {}
    }

    /** The cell of a command, which may be shown under another name. */
    private record Cached(String command, Cell cell) {}

    private static final int NEAR = 256;

    private final Map<String, Cell> cells = new ConcurrentHashMap<>();
    /** A direct-mapped cache, indexed by the name's hash. A race or a collision costs a lookup in {@link #cells}. */
    private volatile @Nullable Cached[] near = new @Nullable Cached[NEAR];

    private final LongAdder total = new LongAdder();
    private volatile boolean tracking = true;
    private volatile List<String> percentiles = List.of();
    private final SlowLog slowLog;
    private final LatencyEvents events;

    public CommandStats(SlowLog slowLog, LatencyEvents events) {
        this.slowLog = slowLog;
        this.events = events;
    }

    /** Enables or disables the recording of latencies ({@code latency-tracking}). */
    public void tracking(boolean on) {
        tracking = on;
    }

    boolean isTracking() {
        return tracking;
    }

    /** Sets the percentiles that INFO shows, spelled as they appear there. */
    public void percentiles(List<String> shown) {
        percentiles = shown;
    }

    public List<String> percentiles() {
        return percentiles;
    }

    /**
     * Records a client's command that was executed on this node.
     *
     * @param nanos the execution time
     */
    public void ran(Request request, Args args, long nanos) {
        ran(request.spec(), request.clientId(), args, nanos);
    }

    /** Like the other overload, for when the request may already have been answered. */
    public void ran(CommandSpec spec, long clientId, Args args, long nanos) {
        total.increment();
        if (Transaction.isOne(spec)) {
            track("exec", nanos);
            TransactionCommands.forEach(args, (inner, words, count) -> one(inner, clientId, words, nanos / count));
        } else {
            one(spec, clientId, args, nanos);
        }
    }

    /** Records the first commands of a run, which are flagged FAST, unless they belong in the slow log. */
    boolean tryRecord(Run run, int count, long nanosEach) {
        if (slowLog.isSlow(nanosEach)) {
            return false;
        }
        total.add(count);
        events.took(LatencyEvents.FAST_COMMAND, nanosEach);
        for (int from = 0, to = 0; from < count && tracking; from = to) {
            String name = run.request(from).spec().name();
            while (to < count && run.request(to).spec().name().equals(name)) {
                to++;
            }
            cell(name).latencies.record(nanosEach, to - from);
        }
        return true;
    }

    private void one(CommandSpec spec, long clientId, Args args, long nanos) {
        track(spec.name(), nanos);
        events.took(spec.has(CommandFlag.FAST) ? LatencyEvents.FAST_COMMAND : LatencyEvents.COMMAND, nanos);
        if (slowLog.isSlow(nanos) && !spec.has(CommandFlag.SKIP_SLOWLOG)) {
            slowLog.record(nanos / 1000, args, clientId);
        }
    }

    private void track(String name, long nanos) {
        if (tracking) {
            cell(name).latencies.record(nanos);
        }
    }

    private Cell cell(String name) {
        // A String caches its hash, whereas hashing the spec would read all its fields.
        @Nullable Cached[] table = near;
        int at = name.hashCode() & (NEAR - 1);
        Cached cached = table[at];
        if (cached == null || !cached.command.equals(name)) {
            cached = new Cached(name, cells.computeIfAbsent(FrontendStats.shownAs(name), _ -> new Cell()));
            table[at] = cached;
        }
        return cached.cell;
    }

    /** Returns the number of commands executed since startup, regardless of resets. */
    public long total() {
        return total.sum();
    }

    /** Returns the statistics, sorted by command name. */
    public SortedMap<String, Cell> cells() {
        return new TreeMap<>(cells);
    }

    /** CONFIG RESETSTAT. */
    public void reset() {
        cells.clear();
        near = new @Nullable Cached[NEAR];
    }
}
