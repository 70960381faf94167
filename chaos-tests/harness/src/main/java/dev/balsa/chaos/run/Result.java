package dev.balsa.chaos.run;

import dev.balsa.chaos.check.Availability;
import dev.balsa.chaos.check.Verdict;
import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.Value;
import dev.balsa.chaos.nemesis.Fault;
import dev.balsa.node.aof.ContentDigest;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run. Immutable.
 *
 * @param digests a one-line description if the replicas' final states differ, otherwise empty
 * @param incidents the events that the harness did not cause
 * @param troubles the errors that occurred while injecting or healing faults
 * @param injected how often each fault hit a target
 * @param recoveryPoints the results of the backup check
 * @param tier null if the run had no disk tier
 */
public record Result(
        Plan plan,
        List<Part> parts,
        String digests,
        List<Incident> incidents,
        List<String> troubles,
        Map<String, Integer> injected,
        List<RecoveryPoint> recoveryPoints,
        @Nullable TierUse tier) {
    /** The result of one workload. */
    public record Part(
            String workload,
            String promise,
            History history,
            Verdict verdict,
            Verdict service,
            Availability.Stats figures) {}

    /**
     * A restore that was compared with the cluster.
     *
     * @param digest of the cluster at that time
     * @param problem empty if the restored data is equal
     */
    public record RecoveryPoint(Instant time, ContentDigest digest, String problem) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "Recovery point %s, %d keys, digest %016x: %s",
                    time,
                    digest.keys(),
                    digest.high(),
                    problem.isEmpty() ? "the restore is equal" : problem);
        }
    }

    /** The number of values, and of parts of lists and streams, that all nodes have moved to disk and read back. */
    public record TierUse(long moved, long read) {
        /** Returns whether the run has tested the tier. */
        public boolean isSufficient() {
            return moved > 0 && read > 0;
        }

        @Override
        public String toString() {
            return "Disk tier: " + moved + " values moved to disk, " + read + " read back"
                    + (isSufficient() ? "" : ", so the tier was not tested");
        }
    }

    public Result {
        recoveryPoints = List.copyOf(recoveryPoints);
        parts = List.copyOf(parts);
        incidents = List.copyOf(incidents);
        troubles = List.copyOf(troubles);
        injected = Collections.unmodifiableMap(new TreeMap<>(injected));
    }

    /** Returns the names of the planned faults that never hit a target. */
    public List<String> notInjected() {
        return plan.faults().stream()
                .map(Fault::name)
                .filter(name -> !injected.containsKey(name))
                .toList();
    }

    /** Returns a map from the name of each workload to {@code :valid}, {@code :invalid} or {@code :undecided}. */
    Value verdicts() {
        Map<Value, Value> verdicts = new LinkedHashMap<>();
        parts.forEach(part -> verdicts.put(
                Value.text(part.workload),
                Value.word(part.verdict.outcome().name().toLowerCase(Locale.ROOT))));
        return new Value.Table(verdicts);
    }

    /** Returns whether no anomaly was found, no check is undecided, and the cluster recovered. */
    public boolean good() {
        return digests.isEmpty()
                && (plan.travel() == null || troubles.isEmpty())
                && (!plan.everyFault() || notInjected().isEmpty())
                && recoveryPoints.size() == plan.backupPoints()
                && !backupDiffers()
                && (tier == null || tier.isSufficient())
                && incidents.stream().allMatch(Incident::excused)
                && parts.stream().allMatch(part -> part.verdict.valid() && part.service.valid());
    }

    /** Returns whether a data checker found an anomaly. */
    public boolean caught() {
        return backupDiffers() || parts.stream().anyMatch(part -> part.verdict.outcome() == Verdict.Outcome.INVALID);
    }

    private boolean backupDiffers() {
        return recoveryPoints.stream().anyMatch(point -> !point.problem().isEmpty());
    }
}
