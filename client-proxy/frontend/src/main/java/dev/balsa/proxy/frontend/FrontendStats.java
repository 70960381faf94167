package dev.balsa.proxy.frontend;

import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proxy.latency.LatencyBuckets;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The frontend's statistics for INFO. Thread-safe: it sums the counters of the event loops. */
public final class FrontendStats {
    /** The maximum number of distinct error codes, so that a client cannot create unlimited entries. */
    private static final int ERROR_CODES_MAX = 128;

    /** An upper bound on the number of commands. */
    private static final int COMMANDS_MAX = 1024;

    private final Frontend frontend;
    /** Three counters per command: calls by scripts, failed calls and rejected calls. */
    private volatile AtomicLongArray ofScripts = new AtomicLongArray(3 * COMMANDS_MAX);

    private final LongAdder received = new LongAdder();
    private final LongAdder linksReceived = new LongAdder();
    private final LongAdder rejected = new LongAdder();
    private final ConcurrentHashMap<String, LongAdder> errors = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, LongAdder> linkErrors = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Denial.Reason, LongAdder> denials = new ConcurrentHashMap<>();

    FrontendStats(Frontend frontend) {
        this.frontend = frontend;
    }

    /**
     * A line of commandstats.
     *
     * @param name as COMMAND shows it, a subcommand as {@code container|sub}
     * @param nanos time between a request's arrival and its reply, summed
     * @param rejected refused before they were tried: arity, authentication
     * @param failed answered with an error
     */
    public record CommandStat(String name, long calls, long nanos, long rejected, long failed) {}

    public long connectionsReceived() {
        return received.sum();
    }

    /** The distribution of request latency, from arrival to reply. */
    public LatencyBuckets requestTimes() {
        LatencyBuckets sum = new LatencyBuckets();
        counters(true).forEach(stats -> sum.add(stats.times()));
        return sum;
    }

    public long connectionsRejected() {
        return rejected.sum();
    }

    public long commandsProcessed() {
        return sum(stats -> stats.commands);
    }

    public long netInputBytes() {
        return sum(stats -> stats.netInputBytes);
    }

    public long netOutputBytes() {
        return sum(stats -> stats.netOutputBytes);
    }

    /** The number of reads from client sockets. */
    public long reads() {
        return sum(stats -> stats.reads);
    }

    /** The number of writes to client sockets. */
    public long writes() {
        return sum(stats -> stats.writes);
    }

    void denied(Denial.Reason reason) {
        denials.computeIfAbsent(reason, _ -> new LongAdder()).increment();
    }

    /** The number of ACL denials for this reason. */
    public long denials(Denial.Reason reason) {
        LongAdder count = denials.get(reason);
        return count == null ? 0 : count.sum();
    }

    public long protocolErrors() {
        return sum(stats -> stats.protocolErrors);
    }

    /** Connections closed because a request exceeded {@code client-query-buffer-limit}. */
    public long queryLimitDisconnections() {
        return sum(stats -> stats.requestsTooBig);
    }

    /** Connections closed because of output limits. */
    public long outputLimitDisconnections() {
        return sum(stats -> stats.connectionsCut);
    }

    /** Connections closed because all clients together used too much memory. */
    public long evictedClients() {
        return sum(stats -> stats.connectionsEvicted);
    }

    /** Commands that were called or refused at least once, in the order of the table. */
    public List<CommandStat> commandStats() {
        return commandStats(true);
    }

    /** @param withLinks whether the commands that other processes have sent are included */
    public List<CommandStat> commandStats(boolean withLinks) {
        List<LoopStats> counters = counters(withLinks);
        Map<String, long[]> all = new LinkedHashMap<>();
        for (CommandEntry entry : frontend.commands().entries()) {
            long[] sums = new long[4];
            counters.forEach(stats -> stats.addTo(entry.index(), sums));
            sums[0] += ofScripts.get(3 * entry.index());
            sums[3] += ofScripts.get(3 * entry.index() + 1);
            sums[2] += ofScripts.get(3 * entry.index() + 2);
            if (sums[0] + sums[2] > 0) {
                all.merge(shownAs(entry.name()), sums, FrontendStats::added);
            }
        }
        List<CommandStat> shown = new ArrayList<>();
        all.forEach((name, sums) -> shown.add(new CommandStat(name, sums[0], sums[1], sums[2], sums[3])));
        return shown;
    }

    private static long[] added(long[] to, long[] more) {
        Arrays.setAll(to, i -> to[i] + more[i]);
        return to;
    }

    /** Maps an internal command between frontends and groups to the name that the client used. */
    public static String shownAs(String command) {
        return switch (InternalCommand.named(command)) {
            case EXEC, EXEC_FREE, EXEC_READ -> "exec";
            case WATCH -> "watch";
            // DEBUG is the only Redis container whose subcommands are not commands of their own.
            case null, default -> command.startsWith("debug|") ? "debug" : command;
        };
    }

    /** Replies that were errors, by code, e.g. {@code ERR} or {@code WRONGTYPE}. */
    public Map<String, Long> errorStats() {
        return errorStats(true);
    }

    public Map<String, Long> errorStats(boolean withLinks) {
        Map<String, Long> sorted = new TreeMap<>();
        errors.forEach((code, count) -> sorted.put(code, count.sum()));
        if (withLinks) {
            linkErrors.forEach((code, count) -> sorted.merge(code, count.sum(), Long::sum));
        }
        return sorted;
    }

    /** CONFIG RESETSTAT. */
    public void reset() {
        received.reset();
        rejected.reset();
        linksReceived.reset();
        errors.clear();
        linkErrors.clear();
        denials.clear();
        ofScripts = new AtomicLongArray(3 * COMMANDS_MAX);
        for (LoopState loop : frontend.loops()) {
            loop.loop().execute(loop.stats()::reset);
            loop.loop().execute(loop.linkStats()::reset);
        }
    }

    private long sum(ToLongFunction<LoopStats> counter) {
        return counters(true).stream().mapToLong(counter).sum();
    }

    private List<LoopStats> counters(boolean withLinks) {
        return frontend.loops().stream()
                .flatMap(loop -> withLinks ? Stream.of(loop.stats(), loop.linkStats()) : Stream.of(loop.stats()))
                .toList();
    }

    /** The number of commands that applications have sent to this process. */
    public long applicationCommands() {
        return counters(false).stream().mapToLong(stats -> stats.commands).sum();
    }

    /** The number of connections that applications have opened to this process. */
    public long applicationConnections() {
        return Math.max(0, received.sum() - linksReceived.sum());
    }

    /** Called when a connection turns out to be the link of another process. */
    public void linkReceived() {
        linksReceived.increment();
    }

    void calledByScript(int command, boolean failed) {
        ofScripts.incrementAndGet(3 * command);
        if (failed) {
            ofScripts.incrementAndGet(3 * command + 1);
        }
    }

    void refusedToScript(int command) {
        ofScripts.incrementAndGet(3 * command + 2);
    }

    public void connectionReceived() {
        received.increment();
    }

    public void connectionRejected() {
        rejected.increment();
    }

    /** Counts an error reply that begins at {@code offset} with its minus. */
    public void error(byte[] bytes, int offset, int length, boolean onLink) {
        count(onLink ? linkErrors : errors, bytes, offset, length, 1);
    }

    /**
     * Counts an error {@code times} times. Pass -1 for an error that was counted inside a script and is about to be
     * sent as the reply.
     */
    public void errors(byte[] bytes, int offset, int length, int times) {
        count(errors, bytes, offset, length, times);
    }

    private static void count(Map<String, LongAdder> errors, byte[] bytes, int offset, int length, int times) {
        int end = offset + 1;
        while (end < offset + length && end - offset < 32 && bytes[end] > ' ') {
            end++;
        }
        String code = new String(bytes, offset + 1, end - offset - 1, StandardCharsets.ISO_8859_1);
        LongAdder count = errors.get(code);
        if (count == null) {
            if (errors.size() >= ERROR_CODES_MAX) {
                return;
            }
            count = errors.computeIfAbsent(code, _ -> new LongAdder());
        }
        count.add(times);
    }
}
