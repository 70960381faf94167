package dev.balsa.chaos.check;

import dev.balsa.chaos.history.History.Pair;
import java.util.List;

/**
 * The result of a check. Immutable.
 *
 * @param summary a one-line description of what was checked
 * @param anomalies the violations of the guarantee
 */
public record Verdict(Outcome outcome, String summary, List<Anomaly> anomalies) {
    /** The overall outcome. */
    public enum Outcome {
        VALID,
        INVALID,
        /** The check exceeded its memory limit. */
        UNDECIDED
    }

    /**
     * A violation of a guarantee.
     *
     * @param name the standard name of the anomaly
     * @param explanation a readable explanation, which may have several lines
     * @param ops the operations that prove the violation
     */
    public record Anomaly(String name, String explanation, List<Pair> ops) {
        public Anomaly {
            ops = List.copyOf(ops);
        }
    }

    public Verdict {
        anomalies = List.copyOf(anomalies);
    }

    /** Returns a verdict that is invalid if there is any anomaly. */
    static Verdict of(String summary, List<Anomaly> anomalies) {
        return new Verdict(anomalies.isEmpty() ? Outcome.VALID : Outcome.INVALID, summary, anomalies);
    }

    public boolean valid() {
        return outcome == Outcome.VALID;
    }
}
