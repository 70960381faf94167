package dev.balsa.proxy.http;

import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.metrics.FrontendMetrics;
import dev.balsa.proxy.metrics.Metric;
import dev.balsa.proxy.metrics.MetricsText;
import dev.balsa.proxy.tls.Tls;
import io.netty.channel.Channel;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Maps paths to responses. Owned by the port's event loop, except for {@link #serve} and {@link #leave}. */
public final class Pages {
    static final Answer USERS_UNCONFIRMED = Answer.of(503, "this node has not confirmed the ACL users yet");
    private static final Answer PROTECTED = Answer.of(
            403, "protected mode admits only local clients while the default user has no password: set requirepass");
    private static final Answer ALIVE = Answer.of(200, "alive");
    private static final Answer READY = Answer.of(200, "ready");

    /** The metrics of the process that only the HTTP port reports. */
    public static final List<Metric<Pages>> OWN = List.of(
            Metric.histogram(
                    "balsa_loop_delay_seconds",
                    "Queueing delay of a task in an event loop, sampled every second.",
                    pages -> pages.loops.delays()),
            Metric.gauge(
                    "balsa_certificate_expiry_timestamp_seconds",
                    "Expiry time of the TLS certificate, in Unix seconds.",
                    Pages::certificateExpirySeconds));

    /**
     * The sender of a request.
     *
     * @param authorization the header, or null
     * @param foreignHost the error response if it is a browser that uses a host name that is not allowed
     */
    record Visitor(
            @Nullable String authorization,
            String address,
            Channel channel,
            @Nullable Answer foreignHost) {
        /** Completes with the error response, or with none if the sender may read metrics. */
        CompletableFuture<Optional<Answer>> refusal(Frontend frontend) {
            if (foreignHost != null) {
                return CompletableFuture.completedFuture(Optional.of(foreignHost));
            }
            if (frontend.keepsOut(channel)) {
                return CompletableFuture.completedFuture(Optional.of(PROTECTED));
            }
            CompletableFuture<Boolean> current = authorization == null
                    ? CompletableFuture.completedFuture(true)
                    : frontend.userReads().request().doneOrOverdue();
            return current.thenApply(_ -> Optional.ofNullable(MetricsAccess.refusal(frontend, authorization, address)));
        }
    }

    /** The data sources, available once the process serves clients. */
    private record Served(MetricsSource figures, Frontend frontend) {}

    private final LoopWatch loops;
    private final Tls certificates;
    private final SharedAnswer readiness;
    private final SharedAnswer readinessForReads;
    private final SharedAnswer metrics;
    private volatile @Nullable Served served;
    private volatile String absent = "this process is starting";

    /** @param maker a single thread that may block */
    Pages(LoopWatch loops, Tls certificates, Executor maker) {
        this.loops = loops;
        this.certificates = certificates;
        this.readiness = new SharedAnswer(() -> ready(true), maker);
        this.readinessForReads = new SharedAnswer(() -> ready(false), maker);
        this.metrics = new SharedAnswer(this::metrics, maker);
    }

    /** Called when the process starts to serve clients and metrics become available. */
    void serve(MetricsSource figures, Frontend frontend) {
        served = new Served(figures, frontend);
    }

    /** Called when the process begins to shut down; readiness checks fail from then on. */
    void leave() {
        absent = "this process is stopping";
        served = null;
    }

    /** The frontend, or null while the process does not serve clients. */
    @Nullable
    Frontend frontend() {
        Served now = served;
        return now == null ? null : now.frontend;
    }

    /** Returns the response to a GET. */
    CompletableFuture<Answer> get(String path, String query, Visitor visitor) {
        return switch (path) {
            case "/livez" -> CompletableFuture.completedFuture(alive());
            case "/readyz" ->
                (query.equals("exclude=disk") ? readinessForReads : readiness)
                        .get()
                        .thenCompose(answer -> redactedFor(answer, visitor));
            case "/metrics" -> metrics(visitor);
            default ->
                CompletableFuture.completedFuture(Answer.of(404, "not found: try /, /livez, /readyz or /metrics"));
        };
    }

    private Answer alive() {
        String stuck = loops.stuck();
        return stuck == null ? ALIVE : Answer.of(503, stuck);
    }

    private Answer ready(boolean needsDiskSpace) {
        Served now = served;
        String why = now == null ? absent : now.figures.unready(needsDiskSpace);
        if (why == null && now != null && !now.frontend.users().areConfirmed()) {
            return USERS_UNCONFIRMED;
        }
        return why == null ? READY : Answer.of(503, why);
    }

    /** Probes need no password, but the reason for a failure is protected like the metrics. */
    private CompletableFuture<Answer> redactedFor(Answer answer, Visitor visitor) {
        Served now = served;
        return answer.status() == 200 || now == null
                ? CompletableFuture.completedFuture(answer)
                : visitor.refusal(now.frontend)
                        .thenApply(refusal -> refusal.isEmpty()
                                ? answer
                                : Answer.of(
                                        answer.status(),
                                        "not ready: log in as a user that may run INFO to see the reason"));
    }

    private CompletableFuture<Answer> metrics(Visitor visitor) {
        Served now = served;
        return now == null
                ? CompletableFuture.completedFuture(Answer.of(503, absent))
                : visitor.refusal(now.frontend)
                        .thenCompose(refusal ->
                                refusal.map(CompletableFuture::completedFuture).orElseGet(metrics::get));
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
