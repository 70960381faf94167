package dev.balsa.chaos.check;

import dev.balsa.chaos.history.Edn;
import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import java.util.List;

/**
 * Checks the reads of data whose content never changes. The client compares each reply, and records
 * {@code read [what positions]} with the positions of the items that are wrong, missing or surplus. Stateless.
 */
public final class KnownContent implements Checker {
    public static final String READ = "read";

    /** The maximum number of reads to report. */
    private static final int TOLD_MAX = 10;

    @Override
    public Verdict check(History history) {
        List<Pair> reads = history.pairs().stream()
                .filter(pair -> pair.ok() && pair.f().equals(READ))
                .toList();
        List<Verdict.Anomaly> anomalies = reads.stream()
                .filter(read -> !read.value().asList().getLast().asList().isEmpty())
                .limit(TOLD_MAX)
                .map(read -> new Verdict.Anomaly(
                        "wrong content",
                        "the reply for " + Edn.write(read.value().asList().getFirst()) + " differs at the positions "
                                + Edn.write(read.value().asList().getLast()),
                        List.of(read)))
                .toList();
        return Verdict.of(reads.size() + " reads", anomalies);
    }
}
