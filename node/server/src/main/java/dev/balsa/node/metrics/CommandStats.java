package dev.balsa.node.metrics;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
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
 * How long each command runs once its turn has come, without its way through the log: INFO latencystats, LATENCY
 * HISTOGRAM, and the way into the slow log. Thread-safe; noting a command costs one lookup and two atomic additions,
 * and allocates nothing.
 */
public final class CommandStats {
    /** The figures of one command. */
    public static final class Cell {
        final String name;
        public final LatencyBuckets latencies = new LatencyBuckets();

        Cell(String name) {
            this.name = name;
        }
    }

    private static final int NEAR = 256;

    private final Map<String, Cell> cells = new ConcurrentHashMap<>();
    /** Found by the name's hash; a race or a collision costs a look-up in {@link #cells}. */
    private volatile @Nullable Cell[] near = new @Nullable Cell[NEAR];
    private final LongAdder total = new LongAdder();
    private volatile boolean tracking = true;
    private volatile List<String> percentiles = List.of();
    private final SlowLog slowLog;
    private final LatencyEvents events;

    public CommandStats(SlowLog slowLog, LatencyEvents events) {
        this.slowLog = slowLog;
        this.events = events;
    }

    /** Whether times are kept at all ({@code latency-tracking}). */
    public void tracking(boolean on) {
        tracking = on;
    }

    boolean isTracking() {
        return tracking;
    }

    /** The percentiles that INFO shows, as they are named there. */
    public void percentiles(List<String> shown) {
        percentiles = shown;
    }

    public List<String> percentiles() {
        return percentiles;
    }

    /**
     * A command of a client was executed here.
     *
     * @param nanos how long it ran
     */
    public void ran(Request request, Args args, long nanos) {
        ran(request.spec(), request.clientId(), args, nanos);
    }

    /** As above, when the request may have been answered already and so be in use for another one. */
    public void ran(CommandSpec spec, long clientId, Args args, long nanos) {
        total.increment();
        if (Transaction.isOne(spec)) {
            track("exec", nanos);
            transaction(clientId, args, nanos);
        } else {
            one(spec, clientId, args, nanos);
        }
    }

    /** Its commands by their own names. Their time is known only as a whole: each has the same part of it. */
    private void transaction(long clientId, Args args, long nanos) {
        Transaction queue = new Transaction();
        Args words = new Args();
        boolean open = queue.open(args, Integer.MAX_VALUE);
        while (open && queue.next(words)) {
            Command command = Commands.TABLE.find(words);
            if (command != null) {
                one(command.spec(), clientId, words, nanos / queue.commands());
            }
        }
    }

    private void one(CommandSpec spec, long clientId, Args args, long nanos) {
        track(FrontendStats.shownAs(spec.name()), nanos);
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
        // The name's hash is kept in the String; hashing the spec itself would read all of it.
        @Nullable Cell[] table = near;
        int at = name.hashCode() & (NEAR - 1);
        Cell cell = table[at];
        if (cell == null || !cell.name.equals(name)) {
            cell = cells.computeIfAbsent(name, Cell::new);
            table[at] = cell;
        }
        return cell;
    }

    /** Commands run since the start, whatever was reset. */
    public long total() {
        return total.sum();
    }

    /** By command name, in order. */
    public SortedMap<String, Cell> cells() {
        return new TreeMap<>(cells);
    }

    /** CONFIG RESETSTAT. */
    public void reset() {
        cells.clear();
        near = new @Nullable Cell[NEAR];
    }
}
