package dev.balsa.node.controller;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Reconciles the actual state of the cluster with the desired state, one idempotent step at a time. A controller keeps
 * nothing that its successor on another node would need. It has no thread and no clock: {@link ControllerLoop} calls
 * it, and its steps wait through a {@link Scheduler}, so it runs unchanged in a simulation.
 */
public interface Controller {
    /**
     * Returns the steps that are due. This method must not block.
     *
     * @param nowMillis from a monotonic clock
     */
    List<Step> reconcile(long nowMillis);

    default long intervalMillis() {
        return 1_000;
    }

    /** Returns the longest delay before a failed step is retried; with 0 it is retried in the next round. */
    default long backoffMaxMillis() {
        return 0;
    }

    /** @param name appears in the log; a step is skipped while another of the same name runs */
    record Step(String name, Supplier<CompletableFuture<?>> action) {}
}
