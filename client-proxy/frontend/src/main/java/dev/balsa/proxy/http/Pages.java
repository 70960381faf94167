package dev.balsa.proxy.http;

import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.metrics.FrontendMetrics;
import dev.balsa.proxy.metrics.Metric;
import dev.balsa.proxy.metrics.MetricsText;
import dev.balsa.proxy.tls.Tls;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** What stands at which path. Owned by the port's loop, but for {@link #serve} and {@link #leave}. */
final class Pages {
    private static final Answer ALIVE = Answer.of(200, "alive");
    private static final Answer READY = Answer.of(200, "ready");

    private static final List<Metric<Pages>> OWN = List.of(
            Metric.histogram("balsa_loop_delay_seconds",
                    "How long a task waits for its turn in an event loop, looked at every second.",
                    pages -> pages.loops.delays()),
            Metric.gauge("balsa_certificate_expiry_timestamp_seconds", "When the certificate for TLS ends.",
                    Pages::certificateExpirySeconds));

    /** Who is asked, once the process has somebody. */
    private record Served(MetricsSource figures, Frontend frontend) {}

    private final LoopWatch loops;
    private final Tls certificates;
    private final SharedAnswer readiness;
    private final SharedAnswer metrics;
    private volatile @Nullable Served served;
    private volatile String absent = "this process is starting";

    /** @param maker one thread that may wait */
    Pages(LoopWatch loops, Tls certificates, Executor maker) {
        this.loops = loops;
        this.certificates = certificates;
        this.readiness = new SharedAnswer(this::ready, maker);
        this.metrics = new SharedAnswer(this::metrics, maker);
    }

    /** From now on clients are served, and there are figures. */
    void serve(MetricsSource figures, Frontend frontend) {
        served = new Served(figures, frontend);
    }

    /** From now on clients are better sent elsewhere. */
    void leave() {
        absent = "this process is stopping";
        served = null;
    }

    /** Who serves clients; null: nobody does now. */
    @Nullable Frontend frontend() {
        Served now = served;
        return now == null ? null : now.frontend;
    }

    /**
     * The answer to a GET.
     *
     * @param authorization the header, null: none
     * @param client its address
     */
    CompletableFuture<Answer> get(String path, @Nullable String authorization, String client) {
        return switch (path) {
            case "/livez" -> CompletableFuture.completedFuture(alive());
            case "/readyz" -> readiness.get().thenApply(answer -> redactedFor(answer, authorization, client));
            case "/metrics" -> metrics(authorization, client);
            default -> CompletableFuture.completedFuture(
                    Answer.of(404, "there is nothing here: try /, /livez, /readyz or /metrics"));
        };
    }

    private Answer alive() {
        String stuck = loops.stuck();
        return stuck == null ? ALIVE : Answer.of(503, stuck);
    }

    private Answer ready() {
        Served now = served;
        String why = now == null ? absent : now.figures.unready();
        return why == null ? READY : Answer.of(503, why);
    }

    /** Probes need no password, but the reason is a figure like others. */
    private Answer redactedFor(Answer answer, @Nullable String authorization, String client) {
        Served now = served;
        boolean told = answer.status() == 200 || now == null
                || MetricsAccess.refusal(now.frontend, authorization, client) == null;
        return told ? answer : Answer.of(answer.status(), "not ready: whoever may run INFO is told why");
    }

    private CompletableFuture<Answer> metrics(@Nullable String authorization, String client) {
        Served now = served;
        Answer refusal = now == null ? Answer.of(503, absent)
                : MetricsAccess.refusal(now.frontend, authorization, client);
        return refusal != null ? CompletableFuture.completedFuture(refusal) : metrics.get();
    }

    private Answer metrics() {
        Served now = served;
        if (now == null) {
            return Answer.of(503, absent);
        }
        MetricsText text = new MetricsText();
        text.all(FrontendMetrics.ALL, now.frontend);
        now.figures.write(text);
        text.all(OWN, this);
        return Answer.of(text);
    }

    private @Nullable Long certificateExpirySeconds() {
        Instant until = certificates.validUntil();
        return until == null ? null : until.getEpochSecond();
    }
}
