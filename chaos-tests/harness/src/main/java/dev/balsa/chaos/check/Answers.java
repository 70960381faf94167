package dev.balsa.chaos.check;

import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Op;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that every request is answered in time and never with "internal error". Immutable.
 *
 * @param effects the checker for the effects of the operations
 */
public record Answers(Checker effects) implements Checker {
    /** The prefix of the error of an operation that timed out. */
    public static final String NONE = "no answer";

    private static final String INTERNAL = "internal error";
    /** The maximum number of errors to report. */
    private static final int TOLD_MAX = 10;

    /** Returns whether an error reports an internal failure rather than a client's mistake. */
    public static boolean isInternal(String error) {
        return error.contains(INTERNAL);
    }

    @Override
    public Verdict check(History history) {
        Verdict verdict = effects.check(history);
        List<Verdict.Anomaly> anomalies = new ArrayList<>(verdict.anomalies());
        Set<String> reported = new HashSet<>();
        int answered = 0;
        for (Op op : history.ops()) {
            String name = op.error().startsWith(NONE) ? NONE : isInternal(op.error()) ? INTERNAL : "";
            if (op.type() != Op.Type.INVOKE && op.process() != Op.NEMESIS && !name.equals(NONE)) {
                answered++;
            }
            if (!name.isEmpty() && reported.size() < TOLD_MAX && reported.add(op.error())) {
                anomalies.add(new Verdict.Anomaly(name, op.f() + ": " + op.error(), List.of(new Pair(op, null))));
            }
        }
        String summary = verdict.summary() + ", " + answered + " answers";
        return anomalies.isEmpty()
                ? new Verdict(verdict.outcome(), summary, List.of())
                : Verdict.of(summary, anomalies);
    }
}
