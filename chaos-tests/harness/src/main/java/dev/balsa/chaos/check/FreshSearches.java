package dev.balsa.chaos.check;

import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks the search workload. {@code raise} returns {@code [pair level]}, the new level of the documents {@code 2 pair}
 * and {@code 2 pair + 1}. {@code search} returns {@code [least [[document level] ...]]}, which must have each document
 * once that had reached the least level before the search began, with at least that level. Stateless.
 */
public final class FreshSearches implements Checker {
    @Override
    public Verdict check(History history) {
        List<Pair> done = history.pairs().stream().filter(Pair::ok).toList();
        List<Pair> searches = done.stream()
                .filter(op -> op.f().equals("search"))
                .sorted(Comparator.comparingLong(Pair::startNanos))
                .toList();
        ArrayDeque<Pair> raises = done.stream()
                .filter(op -> op.f().equals("raise"))
                .sorted(Comparator.comparingLong(Pair::endNanos))
                .collect(Collectors.toCollection(ArrayDeque::new));
        String summary = raises.size() + " transactions, " + searches.size() + " searches";
        Map<Long, Long> levels = new TreeMap<>();
        List<Verdict.Anomaly> anomalies = new ArrayList<>();
        for (Pair search : searches) {
            while (!raises.isEmpty() && raises.element().endNanos() < search.startNanos()) {
                List<Value> raise = raises.remove().value().asList();
                levels.merge(2 * raise.getFirst().asLong(), raise.getLast().asLong(), Math::max);
                levels.merge(2 * raise.getFirst().asLong() + 1, raise.getLast().asLong(), Math::max);
            }
            check(search, levels, anomalies);
        }
        return Verdict.of(summary, anomalies);
    }

    private static void check(Pair search, Map<Long, Long> levels, List<Verdict.Anomaly> anomalies) {
        long least = search.value().asList().getFirst().asLong();
        Map<Long, Long> found = new TreeMap<>();
        for (Value match : search.value().asList().getLast().asList()) {
            long document = match.asList().getFirst().asLong();
            if (found.put(document, match.asList().getLast().asLong()) != null) {
                anomalies.add(
                        new Verdict.Anomaly("duplicate", "document " + document + " appears twice", List.of(search)));
            }
        }
        levels.forEach((document, level) -> {
            if (level >= least && found.getOrDefault(document, 0L) < level) {
                anomalies.add(new Verdict.Anomaly(
                        "stale search",
                        "document " + document + " had reached level " + level + " before the search began",
                        List.of(search)));
            }
        });
    }
}
