package dev.balsa.node.metrics;

import dev.balsa.node.client.Json;
import dev.balsa.node.replica.GroupTimes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports slow requests to an OpenTelemetry collector as JSON over HTTP: one span per request, with a child span per
 * step. Arguments are never exported. Spans are sent in batches, and dropped if the collector cannot keep up.
 * Thread-safe.
 */
public final class SpanExport {
    private static final Logger LOG = LoggerFactory.getLogger(SpanExport.class);
    private static final int WAITING_MAX = 512;

    private final OtlpClient client;
    private final String nodeId;
    private final BlockingQueue<SlowRequests.Entry> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
    private final AtomicBoolean sending = new AtomicBoolean();
    private final AtomicLong dropped = new AtomicLong();
    private volatile boolean failed;

    public SpanExport(OtlpTarget target, String nodeId) {
        this.client = new OtlpClient(target, Thread::sleep);
        this.nodeId = nodeId;
    }

    void add(SlowRequests.Entry entry) {
        if (!waiting.offer(entry)) {
            dropped.incrementAndGet();
        }
    }

    /** Sends the pending spans unless a batch is still in flight. Call it about once per second; it does not block. */
    void send() {
        if (!waiting.isEmpty() && sending.compareAndSet(false, true)) {
            List<SlowRequests.Entry> batch = new ArrayList<>();
            waiting.drainTo(batch);
            Thread.ofVirtual().name("traces").start(() -> {
                try {
                    report(client.post(json(batch).getBytes(StandardCharsets.UTF_8)), batch.size());
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                } finally {
                    sending.set(false);
                }
            });
        }
    }

    /** Logs the beginning of an outage, and the loss at its end. */
    private void report(String problem, int traces) {
        if (!problem.isEmpty()) {
            dropped.addAndGet(traces);
            if (!failed) {
                LOG.warn("cannot send traces to {}: {}", client.target(), problem);
            }
        } else if (dropped.get() > 0) {
            LOG.warn("{} accepts traces again; up to {} were dropped", client.target(), dropped.getAndSet(0));
        }
        failed = !problem.isEmpty();
    }

    String json(List<SlowRequests.Entry> batch) {
        List<Object> spans = new ArrayList<>();
        batch.forEach(entry -> request(spans, entry));
        List<Object> service = List.of(
                text("service.name", "balsa"),
                text("service.version", Versions.BALSA),
                text("service.instance.id", nodeId));
        return Json.line(Json.object(
                "resourceSpans",
                List.of(Json.object(
                        "resource",
                        Json.object("attributes", service),
                        "scopeSpans",
                        List.of(Json.object("scope", Json.object("name", "balsa"), "spans", spans))))));
    }

    private static void request(List<Object> spans, SlowRequests.Entry entry) {
        String trace = id(16);
        String request = id(8);
        long from = entry.millis * 1_000_000;
        String name = new String(entry.arguments.getFirst(), StandardCharsets.US_ASCII)
                .toUpperCase(Locale.ROOT)
                .replaceAll("[^A-Z0-9._-]", "_");
        String client = entry.client == null ? "" : entry.client.address().replaceAll("[^\\w.:\\[\\]-]", "_");
        List<Object> attributes = List.of(
                text("db.system.name", "redis"),
                text("db.operation.name", name),
                text("network.peer.address", client.replaceAll(":\\d+$", "")));
        span(spans, trace, request, "", name, 2, from, entry.nanos(), attributes);
        GroupTimes.Steps steps = entry.steps;
        long at = step(spans, trace, request, "queue", from, steps.queue());
        at = step(spans, trace, request, "log", at, steps.log());
        at = step(spans, trace, request, "sync", at, steps.sync());
        at = step(spans, trace, request, "majority", at, steps.majority());
        at = step(spans, trace, request, "apply", at, steps.apply());
        at = step(spans, trace, request, "run", at, entry.runNanos);
        var _ = step(spans, trace, request, "reply", at, from + entry.nanos() - at);
    }

    /** Adds the span of a step, and returns its end time. */
    private static long step(List<Object> spans, String trace, String parent, String name, long from, long nanos) {
        if (nanos > 0) {
            span(spans, trace, id(8), parent, name, 1, from, nanos, List.of());
        }
        return from + Math.max(0, nanos);
    }

    /** @param kind the OTLP span kind: 1 = internal, 2 = server */
    private static void span(
            List<Object> spans,
            String trace,
            String id,
            String parent,
            String name,
            int kind,
            long from,
            long nanos,
            List<Object> attributes) {
        spans.add(Json.object(
                "traceId",
                trace,
                "spanId",
                id,
                "parentSpanId",
                parent,
                "name",
                name,
                "kind",
                kind,
                "startTimeUnixNano",
                Long.toString(from),
                "endTimeUnixNano",
                Long.toString(from + nanos),
                "attributes",
                attributes));
    }

    private static Object text(String key, String value) {
        return Json.object("key", key, "value", Json.object("stringValue", value));
    }

    private static String id(int bytes) {
        byte[] random = new byte[bytes];
        ThreadLocalRandom.current().nextBytes(random);
        random[0] |= 1; // An all-zero id is invalid.
        return HexFormat.of().formatHex(random);
    }
}
