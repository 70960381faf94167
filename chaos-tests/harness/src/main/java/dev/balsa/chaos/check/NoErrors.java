package dev.balsa.chaos.check;

import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Checks that no client gets an error, loses its connection or times out. Immutable.
 *
 * @param effects the checker for the effects of the operations
 */
public record NoErrors(Checker effects) implements Checker {
    /** The maximum number of errors to report. */
    private static final int TOLD_MAX = 5;

    @Override
    public Verdict check(History history) {
        Verdict verdict = effects.check(history);
        List<Op> errors = history.ops().stream()
                .filter(op -> op.process() != Op.NEMESIS && !op.error().isEmpty())
                .toList();
        List<Verdict.Anomaly> anomalies = new ArrayList<>(verdict.anomalies());
        errors.stream()
                .limit(TOLD_MAX)
                .forEach(op -> anomalies.add(new Verdict.Anomaly(
                        "error",
                        String.format(Locale.ROOT, "%s at %.1f s: %s", op.f(), op.nanos() / 1e9, op.error()),
                        List.of(new Pair(op, null)))));
        String summary = verdict.summary() + ", " + errors.size() + " errors";
        return errors.isEmpty() ? new Verdict(verdict.outcome(), summary, anomalies) : Verdict.of(summary, anomalies);
    }
}
