package dev.balsa.node.metrics;

import dev.balsa.proxy.latency.LatencyBuckets;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import javax.management.ListenerNotFoundException;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;
import org.jspecify.annotations.Nullable;

/**
 * The latency monitor, as in Redis. For each kind of event it keeps the newest 160 samples that reach
 * {@code latency-monitor-threshold}, one per second with that second's maximum. Thread-safe.
 */
public final class LatencyEvents implements AutoCloseable {
    /** A command without the FAST flag, whose time may grow with the data. */
    public static final String COMMAND = "command";

    /** A command with the FAST flag, whose time complexity is low. */
    public static final String FAST_COMMAND = "fast-command";

    /** A pause of the Java garbage collector. */
    public static final String GC_PAUSE = "gc-pause";

    private static final int SAMPLES_MAX = 160;
    private static final String GC_NOTIFICATION = "com.sun.management.gc.notification";

    /** @param seconds the Unix time */
    public record Sample(long seconds, long millis) {}

    /**
     * The samples of an event, oldest first.
     *
     * @param maxMillis the all-time maximum, including discarded samples
     */
    public record History(String event, long maxMillis, List<Sample> samples) {
        public Sample latest() {
            return samples.getLast();
        }
    }

    private static final class Series {
        final ArrayDeque<Sample> samples = new ArrayDeque<>();
        long maxMillis;
    }

    private final LongSupplier wallMillis;
    private final TreeMap<String, Series> events = new TreeMap<>();
    private final List<NotificationEmitter> collectors = new ArrayList<>();
    private final NotificationListener pauses = (notification, _) -> {
        if (notification.getType().equals(GC_NOTIFICATION)) {
            paused((CompositeData) notification.getUserData());
        }
    };
    private final LatencyBuckets gcPauses = new LatencyBuckets();
    private volatile long thresholdMillis;

    public LatencyEvents(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            // The cycles of a concurrent collector do not pause the application; another bean reports its pauses.
            if (collector instanceof NotificationEmitter emitter
                    && !collector.getName().endsWith("Cycles")) {
                emitter.addNotificationListener(pauses, null, null);
                collectors.add(emitter);
            }
        }
    }

    /** @param millis events that take at least as long are kept; 0 = none */
    public void thresholdMillis(long millis) {
        thresholdMillis = millis;
    }

    public long thresholdMillis() {
        return thresholdMillis;
    }

    /** Returns all collector pauses, regardless of the threshold. */
    LatencyBuckets gcPauses() {
        return gcPauses;
    }

    /** Records an event's duration. Costs one volatile read if it is below the threshold. */
    void took(String event, long nanos) {
        long threshold = thresholdMillis;
        if (threshold > 0 && nanos >= threshold * 1_000_000) {
            add(event, nanos / 1_000_000);
        }
    }

    private void paused(CompositeData data) {
        CompositeData info = (CompositeData) data.get("gcInfo");
        long nanos = (Long) info.get("duration") * 1_000_000;
        gcPauses.record(nanos);
        took(GC_PAUSE, nanos);
    }

    private synchronized void add(String event, long millis) {
        Series series = events.computeIfAbsent(event, _ -> new Series());
        series.maxMillis = Math.max(series.maxMillis, millis);
        long seconds = wallMillis.getAsLong() / 1000;
        @Nullable Sample last = series.samples.peekLast();
        if (last != null && last.seconds == seconds) {
            series.samples.removeLast();
            series.samples.add(new Sample(seconds, Math.max(last.millis, millis)));
            return;
        }
        series.samples.add(new Sample(seconds, millis));
        if (series.samples.size() > SAMPLES_MAX) {
            series.samples.removeFirst();
        }
    }

    /** Returns the histories of all recorded events, sorted by name. */
    public synchronized List<History> all() {
        List<History> all = new ArrayList<>();
        events.forEach((event, series) -> all.add(new History(event, series.maxMillis, List.copyOf(series.samples))));
        return all;
    }

    /** Returns the history of an event, or null if it never occurred. */
    public synchronized @Nullable History history(String event) {
        Series series = events.get(event);
        return series == null ? null : new History(event, series.maxMillis, List.copyOf(series.samples));
    }

    /** Deletes the named events, or all if no name is given, and returns the number deleted. */
    public synchronized int reset(Collection<String> names) {
        int before = events.size();
        if (names.isEmpty()) {
            events.clear();
        } else {
            events.keySet().removeAll(List.copyOf(names));
        }
        return before - events.size();
    }

    @Override
    public void close() {
        for (NotificationEmitter collector : collectors) {
            try {
                collector.removeNotificationListener(pauses);
            } catch (ListenerNotFoundException _) {
                // The listener was not registered.
            }
        }
    }
}
