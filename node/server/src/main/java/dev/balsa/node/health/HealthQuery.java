package dev.balsa.node.health;

import dev.balsa.node.status.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.RespReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Asks all nodes for their status over a node's own links, and computes the verdict. Thread-safe. */
public final class HealthQuery {

    private static final int ANSWER_MILLIS = 2_000;
    private static final long SHARED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Readiness probes share the thread of a scrape, so a node that hangs must not hold it long. */
    private static final int SCRAPE_MILLIS = 300;

    private static final long STALE_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Supplier<ClusterMap> map;
    private final Function<ClusterMap.Node, CompletableFuture<byte[]>> status;
    private @Nullable CompletableFuture<Verdict> latest;
    private long startedNanos;
    private volatile @Nullable Finished finished;

    private record Finished(Verdict verdict, long nanos) {}

    /** @param status returns a node's reply to BALSA STATUS */
    public HealthQuery(Supplier<ClusterMap> map, Function<ClusterMap.Node, CompletableFuture<byte[]>> status) {
        this.map = map;
        this.status = status;
    }

    /** Returns a current verdict. Callers that follow each other closely share one. */
    public synchronized CompletableFuture<Verdict> verdict() {
        if (latest == null || latest.isDone() && System.nanoTime() - startedNanos > SHARED_NANOS) {
            startedNanos = System.nanoTime();
            ClusterMap now = map.get();
            List<CompletableFuture<ClusterReport.Answer>> answers =
                    now.nodes().stream().map(this::ask).toList();
            latest = CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                    .thenApply(_ -> {
                        Verdict verdict = Health.of(new ClusterReport(
                                now,
                                answers.stream().map(CompletableFuture::join).toList()));
                        finished = new Finished(verdict, System.nanoTime());
                        return verdict;
                    });
        }
        return latest;
    }

    /** Waits briefly for a current verdict, and otherwise returns that of the previous scrape, or null. */
    public @Nullable Verdict recent() {
        var _ = verdict()
                .copy()
                .completeOnTimeout(null, SCRAPE_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        Finished last = finished;
        return last == null || System.nanoTime() - last.nanos > STALE_NANOS ? null : last.verdict;
    }

    private CompletableFuture<ClusterReport.Answer> ask(ClusterMap.Node node) {
        return status.apply(node)
                .orTimeout(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .handle((reply, failure) -> {
                    if (failure != null) {
                        return new ClusterReport.Answer(node, null, "it does not respond at " + node.clusterAddress());
                    }
                    return ClusterReport.Answer.of(node, RespReply.parse(reply), List.of());
                });
    }
}
