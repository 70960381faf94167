package dev.balsa.node.controller;

import dev.balsa.proxy.task.BackgroundFailures;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Runs the {@link Controller}s of a node: their schedule, one step of a name at a time, backoff, and logging. */
public final class ControllerLoop implements AutoCloseable {
    /** How often {@link #tick} must be called. */
    public static final int TICK_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(ControllerLoop.class);
    private static final long FIRST_BACKOFF_MILLIS = 500;

    /** A failed step that is not retried within this time is no longer needed, or has been running since. */
    private static final long RETRY_SLACK_MILLIS = 10_000;

    private final Map<Controller, Long> dueMillis = new LinkedHashMap<>();
    private final Map<String, Progress> steps = new ConcurrentHashMap<>();
    private volatile long nowMillis;
    private volatile boolean closed;

    /** The state of a step that is running or has failed. */
    private record Progress(
            boolean running,
            String failure,
            boolean logged,
            long backoffMillis,
            long retryMillis,
            long firstFailureMillis) {

        static final Progress NONE = new Progress(false, "", false, 0, Long.MIN_VALUE, 0);
    }

    /** Adds a controller before the first tick. */
    public ControllerLoop add(Controller controller) {
        dueMillis.put(controller, Long.MIN_VALUE);
        return this;
    }

    /** Starts the steps that are due. One thread calls this method. */
    public void tick(long now) {
        nowMillis = now;
        dueMillis.replaceAll((controller, due) -> {
            if (now < due) {
                return due;
            }
            BackgroundFailures.guarded(
                            controller.getClass().getSimpleName(),
                            () -> controller.reconcile(now).forEach(step -> start(step, controller.backoffMaxMillis())))
                    .run();
            return now + controller.intervalMillis();
        });
    }

    private void start(Controller.Step step, long backoffMax) {
        Progress before = steps.getOrDefault(step.name(), Progress.NONE);
        if (before.running || nowMillis < before.retryMillis) {
            return;
        }
        long started = nowMillis;
        CompletableFuture<?> done = step.action().get();
        steps.put(
                step.name(),
                new Progress(
                        true,
                        before.failure,
                        before.logged,
                        before.backoffMillis,
                        nowMillis,
                        before.firstFailureMillis));
        var _ = done.whenComplete((_, failure) -> steps.compute(
                step.name(), (name, _) -> failure == null ? null : failed(name, before, started, failure, backoffMax)));
    }

    /** A single failure is routine during an election, so only its repetition is a warning. */
    private Progress failed(String name, Progress before, long startedMillis, Throwable failure, long backoffMax) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof Error) {
            BackgroundFailures.record(name, cause);
        }
        String reason = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        boolean repeated = reason.equals(before.failure);
        LOG.atLevel(repeated && !before.logged && !closed ? Level.WARN : Level.DEBUG)
                .log("{} failed, will retry: {}", name, reason);
        long backoff = Math.min(backoffMax, Math.max(FIRST_BACKOFF_MILLIS, before.backoffMillis * 2));
        return new Progress(
                false,
                reason,
                repeated,
                backoff,
                nowMillis + backoff,
                isCurrent(before, startedMillis) ? before.firstFailureMillis : nowMillis);
    }

    /** Returns why the latest run of a step failed, or an empty string. May be called on any thread. */
    public String failure(String step) {
        return steps.getOrDefault(step, Progress.NONE).failure;
    }

    /** Describes the steps that have failed at every attempt for at least this long. May be called on any thread. */
    public List<String> failingFor(long millis) {
        long now = nowMillis;
        return steps.entrySet().stream()
                .filter(step -> isCurrent(step.getValue(), now) && now - step.getValue().firstFailureMillis >= millis)
                .map(step -> step.getKey() + " keeps failing: " + step.getValue().failure)
                .sorted()
                .toList();
    }

    private static boolean isCurrent(Progress step, long now) {
        return !step.failure.isEmpty() && now < step.retryMillis + RETRY_SLACK_MILLIS;
    }

    /** Suppresses the warnings about the steps that a shutdown interrupts. */
    @Override
    public void close() {
        closed = true;
    }
}
