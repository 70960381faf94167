package dev.balsa.node.metrics;

import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proxy.frontend.Secrets;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The recent slow or large commands, for SLOWLOG and COMMANDLOG. The threshold check costs one volatile read; a lock
 * guards the entries.
 */
public final class SlowLog {
    /** The same limits as in Redis. */
    private static final int ARGUMENTS_MAX = 32;

    private static final int ARGUMENT_MAX_BYTES = 128;
    private static final int RIGHTS_WORDS = 4;

    /**
     * @param startSeconds the Unix time
     * @param cost microseconds or bytes
     */
    public record Entry(long id, long startSeconds, long cost, List<byte[]> arguments, String address, String name) {}

    private final LongSupplier wallMillis;
    private final LongFunction<NodeState.@Nullable Client> clients;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long nextId;
    private volatile long thresholdNanos = 10_000_000;
    private volatile int lengthMax = 128;

    /** @param clients finds a connection's address and name */
    public SlowLog(LongSupplier wallMillis, LongFunction<NodeState.@Nullable Client> clients) {
        this.wallMillis = wallMillis;
        this.clients = clients;
    }

    /** @param micros commands that take longer are logged; 0 = every one, negative = none */
    public void thresholdMicros(long micros) {
        thresholdNanos = micros < 0 ? Long.MAX_VALUE : micros > Long.MAX_VALUE / 1000 ? Long.MAX_VALUE : micros * 1000;
    }

    /** Sets the maximum number of entries; the oldest are dropped first. */
    public void lengthMax(int max) {
        lengthMax = max;
        synchronized (entries) {
            trim();
        }
    }

    /** Returns whether an execution time reaches the threshold. */
    public boolean isSlow(long nanos) {
        return nanos >= thresholdNanos && thresholdNanos != Long.MAX_VALUE;
    }

    /** Records a command. Copies the arguments. */
    public void record(long cost, Args args, long clientId) {
        NodeState.Client client = clients.apply(clientId);
        List<byte[]> arguments = bounded(args);
        long seconds = wallMillis.getAsLong() / 1000;
        synchronized (entries) {
            entries.addFirst(new Entry(
                    nextId++,
                    seconds,
                    cost,
                    arguments,
                    client == null ? "?:0" : client.address(),
                    client == null ? "" : client.name()));
            trim();
        }
    }

    /** The newest {@code count} entries, newest first; -1 = all. */
    public List<Entry> newest(long count) {
        synchronized (entries) {
            return entries.stream().limit(count < 0 ? Long.MAX_VALUE : count).toList();
        }
    }

    public int length() {
        synchronized (entries) {
            return entries.size();
        }
    }

    public void clear() {
        synchronized (entries) {
            entries.clear();
        }
    }

    private void trim() {
        while (entries.size() > lengthMax) {
            entries.removeLast();
        }
    }

    /** Returns the length of the {@code BALSA AS user rights} prefix on a restricted user's script, or 0. */
    private static int first(Args args) {
        boolean along = args.count() > RIGHTS_WORDS
                && (InternalCommand.AS_USER.is(args) || InternalCommand.AS_USER_READ.is(args));
        return along ? RIGHTS_WORDS : 0;
    }

    /** Returns the arguments to record: truncated as in Redis, and with secrets redacted. */
    static List<byte[]> bounded(Args all) {
        Args args = first(all) == 0 ? all : RequestBytes.tail(all, first(all));
        int shown = args.count() > ARGUMENTS_MAX ? ARGUMENTS_MAX - 1 : args.count();
        List<byte[]> arguments = new ArrayList<>(shown + 1);
        for (int i = 0; i < shown; i++) {
            if (Secrets.isOne(args, i)) {
                arguments.add(Secrets.SHOWN.getBytes(StandardCharsets.US_ASCII));
                continue;
            }
            int length = args.length(i);
            if (length <= ARGUMENT_MAX_BYTES) {
                arguments.add(args.copy(i));
                continue;
            }
            byte[] tail =
                    ("... (" + (length - ARGUMENT_MAX_BYTES) + " more bytes)").getBytes(StandardCharsets.US_ASCII);
            byte[] text = new byte[ARGUMENT_MAX_BYTES + tail.length];
            System.arraycopy(args.array(), args.offset(i), text, 0, ARGUMENT_MAX_BYTES);
            System.arraycopy(tail, 0, text, ARGUMENT_MAX_BYTES, tail.length);
            arguments.add(text);
        }
        if (shown < args.count()) {
            arguments.add(("... (" + (args.count() - shown) + " more arguments)").getBytes(StandardCharsets.US_ASCII));
        }
        return arguments;
    }
}
