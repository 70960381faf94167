package dev.balsa.chaos.check;

import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * No client is told an error, loses its connection or waits in vain. Immutable.
 *
 * @param effects judges what was done besides
 */
public record NoErrors(Checker effects) implements Checker {
    /** The first ones say it all. */
    private static final int TOLD_MAX = 5;

    @Override
    public Verdict check(History history) {
        Verdict verdict = effects.check(history);
        List<Op> errors =
                history.ops().stream().filter(op -> op.process() != Op.NEMESIS && !op.error().isEmpty()).toList();
        List<Verdict.Anomaly> anomalies = new ArrayList<>(verdict.anomalies());
        errors.stream().limit(TOLD_MAX).forEach(op -> anomalies.add(new Verdict.Anomaly("error",
                String.format(Locale.ROOT, "%s at %.1f s: %s", op.f(), op.nanos() / 1e9, op.error()),
                List.of(new Pair(op, null)))));
        String summary = verdict.summary() + ", " + errors.size() + " errors";
        return errors.isEmpty() ? new Verdict(verdict.outcome(), summary, anomalies) : Verdict.of(summary, anomalies);
    }
}
