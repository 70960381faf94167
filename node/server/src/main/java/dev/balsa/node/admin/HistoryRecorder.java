package dev.balsa.node.admin;

import dev.balsa.node.metrics.EventLog;
import dev.balsa.node.metrics.NodeHistory;
import dev.balsa.node.metrics.NodeSample;
import dev.balsa.node.metrics.Sampler;
import dev.balsa.node.metrics.SlowRequests;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.task.BackgroundFailures;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Records the data for BALSA HISTORY, BALSA EVENTS and BALSA SLOW. Thread-safe. */
final class HistoryRecorder implements AutoCloseable {
    private static final long HOUR_SECONDS = 3_600;
    private static final long EVENTS_DEFAULT = 32;
    private static final long SLOW_DEFAULT = 10;

    private final Supplier<NodeSample> readings;
    private final Sampler sampler;
    private final SlowRequests slow;
    private final NodeHistory history = new NodeHistory();
    private final EventLog events = new EventLog();
    private @Nullable ScheduledFuture<?> timer;
    /** @param sampler receives each sample that this recorder takes */
    HistoryRecorder(Supplier<NodeSample> readings, Sampler sampler, SlowRequests slow) {
        this.readings = readings;
        this.sampler = sampler;
        this.slow = slow;
    }

    /** Called when the node's frontend has been created. */
    synchronized void start(ScheduledExecutorService thread) {
        timer = thread.scheduleAtFixedRate(
                BackgroundFailures.guarded("metrics history", this::tick), 0, 1, TimeUnit.SECONDS);
    }

    private void tick() {
        NodeSample now = readings.get();
        sampler.sample(now);
        events.detectEvents(now);
        slow.notifyListeners();
        history.sample(now);
    }

    List<AdminRow> table() {
        return List.of(
                new AdminRow(InternalCommand.EVENTS, this::events),
                new AdminRow(InternalCommand.HISTORY, this::history),
                new AdminRow(InternalCommand.SLOW, this::slow));
    }

    // BALSA SLOW [count]
    private void slow(AdminCall call) {
        Long count = call.onlyNumber(SLOW_DEFAULT);
        if (count != null) {
            slow.write(call.reply(), count);
        }
    }

    // BALSA HISTORY [seconds]
    private void history(AdminCall call) {
        Long seconds = call.onlyNumber(HOUR_SECONDS);
        if (seconds != null) {
            history.write(call.reply(), seconds);
        }
    }

    // BALSA EVENTS [count]: the time (milliseconds since the epoch), kind and description of each event.
    private void events(AdminCall call) {
        Long count = call.onlyNumber(EVENTS_DEFAULT);
        if (count == null) {
            return;
        }
        List<EventLog.Event> newest = events.newest(count);
        RespWriter reply = call.reply();
        reply.array(newest.size());
        for (EventLog.Event event : newest) {
            reply.array(3);
            reply.integer(event.millis());
            reply.bulk(event.kind());
            reply.bulk(event.text());
        }
    }

    @Override
    public synchronized void close() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
