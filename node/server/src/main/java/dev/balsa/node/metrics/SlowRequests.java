package dev.balsa.node.metrics;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Transaction;
import dev.balsa.node.replica.CommandObserver;
import dev.balsa.node.replica.GroupTimes;
import dev.balsa.proto.command.CommandFlag;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records requests that were slow from arrival to reply, with the time of each step. Requests that are slow at the same
 * time usually share a cause, so only the first is kept, with a count of the others. The threshold check costs a
 * volatile read and a subtraction; a lock guards the rest.
 */
public final class SlowRequests implements CommandObserver {
    private static final int KEPT_MAX = 128;
    private static final int NAMES_MAX = 16;

    /** A slow request. Its reply time is filled in later. */
    static final class Entry {
        final long millis;
        final long arrivedNanos;
        final GroupTimes.Steps steps;
        final long runNanos;
        final List<byte[]> arguments;
        final NodeState.@Nullable Client client;
        /** The number of other requests that were slow at the same time. */
        long others;

        volatile long repliedNanos;

        Entry(
                long millis,
                long arrivedNanos,
                long now,
                GroupTimes.Steps steps,
                long runNanos,
                List<byte[]> arguments,
                NodeState.@Nullable Client client) {
            this.millis = millis;
            this.arrivedNanos = arrivedNanos;
            this.steps = steps;
            this.runNanos = runNanos;
            this.arguments = arguments;
            this.client = client;
            this.repliedNanos = now;
        }

        long nanos() {
            return repliedNanos - arrivedNanos;
        }

        public void write(RespWriter reply) {
            long replied = nanos();
            long before = steps.queue() + steps.log() + steps.sync() + steps.majority() + steps.apply() + runNanos;
            reply.array(7);
            reply.integer(millis);
            reply.integer(replied / 1_000);
            reply.map(7);
            step(reply, "queue", steps.queue());
            step(reply, "log", steps.log());
            step(reply, "sync", steps.sync());
            step(reply, "majority", steps.majority());
            step(reply, "apply", steps.apply());
            step(reply, "run", runNanos);
            step(reply, "reply", Math.max(0, replied - before));
            reply.array(arguments.size());
            arguments.forEach(reply::bulk);
            reply.bulk(client == null ? "?:0" : client.address());
            reply.bulk(client == null ? "" : client.name());
            reply.integer(others);
        }

        private static void step(RespWriter reply, String name, long nanos) {
            reply.bulk(name);
            reply.integer(nanos / 1_000);
        }
    }

    private final CommandStats stats;
    private final Traffic traffic;
    private final LongSupplier wallMillis;
    private final LongFunction<NodeState.@Nullable Client> clients;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long lastNanos;
    private @Nullable SpanExport spans;
    private volatile long thresholdNanos = Long.MAX_VALUE;

    /**
     * @param log the log of slow commands
     * @param events the latency monitor
     * @param clients finds a connection's address and name
     */
    public SlowRequests(
            SlowLog log,
            LatencyEvents events,
            LongSupplier wallMillis,
            LongFunction<NodeState.@Nullable Client> clients) {
        this.stats = new CommandStats(log, events);
        this.traffic = new Traffic(new SlowLog(wallMillis, clients), new SlowLog(wallMillis, clients));
        this.wallMillis = wallMillis;
        this.clients = clients;
    }

    /** @param millis requests that take at least this long are kept; 0 = none */
    public void thresholdMillis(long millis) {
        thresholdNanos = millis == 0 ? Long.MAX_VALUE : millis * 1_000_000;
    }

    public CommandStats stats() {
        return stats;
    }

    public Traffic traffic() {
        return traffic;
    }

    /** Sets the exporter that also receives the slow requests. */
    public synchronized void spans(SpanExport export) {
        spans = export;
    }

    /** Flushes the pending spans, if there is an exporter. */
    public synchronized void notifyListeners() {
        if (spans != null) {
            spans.send();
        }
    }

    @Override
    public void ran(Request request, Args args, long nanos) {
        stats.ran(request, args, nanos);
    }

    @Override
    public void ran(Request request, Args args, long nanos, long now, GroupTimes times) {
        stats.ran(request, args, nanos);
        long arrived = request.startedNanos();
        if (now - arrived >= thresholdNanos && arrived != 0) {
            note(request, args, nanos, now, times.steps(arrived, now - nanos));
        }
    }

    @Override
    public boolean tryRecord(Run run, int count, long nanosEach, long now) {
        return now - run.request(0).startedNanos() < thresholdNanos && stats.tryRecord(run, count, nanosEach);
    }

    @Override
    public boolean observesTraffic(long requestBytes, long replyBytes) {
        return traffic.observes(requestBytes, replyBytes);
    }

    @Override
    public void replied(Request request, Args args, long nanos, long replyBytes) {
        traffic.record(request, args, nanos, replyBytes);
    }

    private synchronized void note(Request request, Args args, long nanos, long now, GroupTimes.Steps steps) {
        Entry last = entries.peekFirst();
        if (last != null && now - lastNanos < thresholdNanos) {
            last.others++;
            return;
        }
        if (request.spec().has(CommandFlag.SKIP_SLOWLOG)) {
            return;
        }
        lastNanos = now;
        long arrived = request.startedNanos();
        Entry entry = new Entry(
                wallMillis.getAsLong() - (now - arrived) / 1_000_000,
                arrived,
                now,
                steps,
                nanos,
                Transaction.isOne(request.spec()) ? names(args) : SlowLog.bounded(args),
                clients.apply(request.clientId()));
        request.whenSent(() -> entry.repliedNanos = System.nanoTime());
        entries.addFirst(entry);
        if (spans != null) {
            spans.add(entry);
        }
        if (entries.size() > KEPT_MAX) {
            entries.removeLast();
        }
    }

    /** Returns EXEC followed by the names of a transaction's commands. */
    private static List<byte[]> names(Args args) {
        List<byte[]> names = new ArrayList<>(List.of("EXEC".getBytes(StandardCharsets.US_ASCII)));
        Transaction queue = new Transaction();
        Args words = new Args();
        boolean open = queue.open(args, Integer.MAX_VALUE);
        while (open && names.size() < NAMES_MAX && queue.next(words)) {
            Command command = Commands.TABLE.find(words);
            names.add((command == null ? "?" : command.spec().name()).getBytes(StandardCharsets.ISO_8859_1));
        }
        return names;
    }

    /** Writes up to {@code count} entries, newest first. */
    public synchronized void write(RespWriter reply, long count) {
        List<Entry> newest = entries.stream().limit(Math.max(0, count)).toList();
        reply.array(newest.size());
        newest.forEach(entry -> entry.write(reply));
    }
}
