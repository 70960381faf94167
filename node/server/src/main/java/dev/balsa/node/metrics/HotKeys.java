package dev.balsa.node.metrics;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One session of HOTKEYS: the keys on which this node spends the most time and bytes. Thread-safe (synchronized). */
public final class HotKeys {
    /** Longer keys are reported by their beginning. */
    private static final int KEY_MAX_BYTES = 512;

    private static final int ALL = 0;
    private static final int SELECTED = 1;
    private static final int SAMPLED = 2;

    private final Options options;
    private final long startMillis = System.currentTimeMillis();
    private final long startNanos = System.nanoTime();
    private final ProcessStats atStart = ProcessStats.now();
    private final HeavyHitters byTime = new HeavyHitters();
    private final HeavyHitters byBytes = new HeavyHitters();

    // Totals of all commands, of those in the selected slots, and of those that were sampled.
    private final long[] nanos = new long[3];
    private final long[] bytes = new long[3];

    private volatile @Nullable End end;

    /**
     * @param seconds 0 = until it is stopped
     * @param sampleRatio one in this many commands counts for its keys
     * @param slots empty = all
     */
    public record Options(boolean cpu, boolean net, int count, long seconds, long sampleRatio, BitSet slots) {}

    private record End(long nanos, ProcessStats process) {}

    public HotKeys(Options options) {
        this.options = options;
    }

    public boolean isActive() {
        if (end == null
                && options.seconds > 0
                && System.nanoTime() - startNanos >= TimeUnit.SECONDS.toNanos(options.seconds)) {
            end = new End(TimeUnit.SECONDS.toNanos(options.seconds), ProcessStats.now());
        }
        return end == null;
    }

    /** Returns false if the session had already ended. */
    public synchronized boolean stop() {
        boolean wasActive = isActive();
        if (wasActive) {
            end = new End(System.nanoTime() - startNanos, ProcessStats.now());
        }
        return wasActive;
    }

    /** Records a command, whose cost is divided among the keys at these positions. */
    synchronized void add(Args args, List<Integer> keys, long tookNanos, long size) {
        count(ALL, tookNanos, size);
        if (keys.isEmpty() || !options.slots.isEmpty() && !options.slots.get(Slots.slot(args, keys.getFirst()))) {
            return;
        }
        count(SELECTED, tookNanos, size);
        if (ThreadLocalRandom.current().nextLong(options.sampleRatio) != 0) {
            return;
        }
        count(SAMPLED, tookNanos, size);
        for (int at : keys) {
            int length = Math.min(args.length(at), KEY_MAX_BYTES);
            String key = new String(args.array(), args.offset(at), length, StandardCharsets.ISO_8859_1);
            if (options.cpu) {
                byTime.add(key, tookNanos / keys.size());
            }
            if (options.net) {
                byBytes.add(key, size / keys.size());
            }
        }
    }

    private void count(int scope, long tookNanos, long size) {
        nanos[scope] += tookNanos;
        bytes[scope] += size;
    }

    /** Writes the reply of HOTKEYS GET. */
    public synchronized void write(RespWriter reply) {
        boolean isActive = isActive();
        End now = Objects.requireNonNullElseGet(end, () -> new End(System.nanoTime() - startNanos, ProcessStats.now()));
        Map<String, Long> totals = totals(now);
        reply.array(1);
        reply.map(3L + totals.size() + (options.cpu ? 1 : 0) + (options.net ? 1 : 0));
        reply.entry("tracking-active", isActive ? 1 : 0);
        reply.entry("sample-ratio", options.sampleRatio);
        reply.bulk("selected-slots");
        writeSlots(reply);
        totals.forEach(reply::entry);
        if (options.cpu) {
            write(reply, "by-cpu-time-us", byTime, 1_000);
        }
        if (options.net) {
            write(reply, "by-net-bytes", byBytes, 1);
        }
    }

    private Map<String, Long> totals(End now) {
        Map<String, Long> totals = new LinkedHashMap<>();
        List<String> scopes =
                List.of("all-commands-all-slots", "all-commands-selected-slots", "sampled-commands-selected-slots");
        int last = options.slots.isEmpty() ? ALL : options.sampleRatio > 1 ? SAMPLED : SELECTED;
        for (int scope = last; scope >= ALL; scope--) {
            totals.put(scopes.get(scope) + "-us", nanos[scope] / 1_000);
        }
        for (int scope = last; scope >= ALL; scope--) {
            totals.put("net-bytes-" + scopes.get(scope), bytes[scope]);
        }
        totals.put("collection-start-time-unix-ms", startMillis);
        totals.put("collection-duration-ms", TimeUnit.NANOSECONDS.toMillis(now.nanos));
        if (options.cpu) {
            totals.put("total-cpu-time-user-ms", Math.round(1e3 * (now.process.userSeconds() - atStart.userSeconds())));
            totals.put(
                    "total-cpu-time-sys-ms", Math.round(1e3 * (now.process.systemSeconds() - atStart.systemSeconds())));
        }
        if (options.net) {
            totals.put("total-net-bytes", bytes[ALL]);
        }
        return totals;
    }

    /** Writes ranges; a single slot has one number. */
    private void writeSlots(RespWriter reply) {
        BitSet slots = (BitSet) options.slots.clone();
        if (slots.isEmpty()) {
            slots.set(0, Slots.COUNT);
        }
        int mark = reply.arrayLater();
        int ranges = 0;
        for (int from = slots.nextSetBit(0); from >= 0; from = slots.nextSetBit(slots.nextClearBit(from))) {
            int to = slots.nextClearBit(from) - 1;
            reply.array(to == from ? 1 : 2);
            reply.integer(from);
            if (to != from) {
                reply.integer(to);
            }
            ranges++;
        }
        reply.arrayLength(mark, ranges);
    }

    private void write(RespWriter reply, String name, HeavyHitters keys, long unit) {
        List<Map.Entry<String, Long>> top = keys.top(options.count);
        reply.bulk(name);
        reply.array(2L * top.size());
        for (Map.Entry<String, Long> entry : top) {
            reply.bulk(entry.getKey().getBytes(StandardCharsets.ISO_8859_1));
            reply.integer(entry.getValue() / unit);
        }
    }
}
