package dev.balsa.chaos.simulation.watch;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.node.state.TransactionTable;
import dev.balsa.node.state.TransactionTable.Outcome;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks that a coordinator group never commits a cross-group transaction that it has reported as aborted. */
public final class CommitWatch {
    private final Set<Abort> aborts = new HashSet<>();

    private record Abort(TransactionTable coordinator, long id) {}

    private static CommitWatch current() {
        return SimulatedProcess.current().local(CommitWatch.class, CommitWatch::new);
    }

    /** The substitute for {@link TransactionTable#outcome}. */
    public static @Nullable Outcome outcome(TransactionTable coordinator, long id, long nowMillis) {
        Outcome outcome = coordinator.outcome(id, nowMillis);
        if (outcome == null) {
            current().aborts.add(new Abort(coordinator, id));
        }
        return outcome;
    }

    /** The substitute for {@link TransactionTable#commit}. */
    public static void commit(TransactionTable coordinator, long id, Outcome outcome) {
        if (current().aborts.contains(new Abort(coordinator, id))) {
            Violation.report("transaction " + id + " commits after it was reported as aborted");
        }
        coordinator.commit(id, outcome);
    }
}
