package dev.balsa.chaos.check;

import dev.balsa.chaos.history.Edn;
import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks a grow-only set with {@code add x}, once per value, and {@code read}, which returns all members. A read must
 * contain every member that an add or a read confirmed before it began. It must contain no duplicates and no member
 * whose add failed or never happened. Stateless.
 */
public final class SetMembers implements Checker {
    @Override
    public Verdict check(History history) {
        List<Pair> pairs = history.pairs();
        Map<Value, Pair> adds = new HashMap<>();
        List<Pair> reads = new ArrayList<>();
        for (Pair pair : pairs) {
            if (pair.f().equals("add")) {
                adds.put(pair.invoke().value(), pair);
            } else if (pair.ok()) {
                reads.add(pair);
            }
        }
        List<Verdict.Anomaly> anomalies = new ArrayList<>();
        for (Pair read : reads) {
            strangers(read, adds, anomalies);
        }
        missing(adds, reads, anomalies);
        return Verdict.of(adds.size() + " added, " + reads.size() + " reads", anomalies);
    }

    private static void strangers(Pair read, Map<Value, Pair> adds, List<Verdict.Anomaly> anomalies) {
        Set<Value> seen = new HashSet<>();
        for (Value member : read.value().asList()) {
            Pair add = adds.get(member);
            if (!seen.add(member)) {
                anomalies.add(new Verdict.Anomaly(
                        "twice",
                        Edn.write(member) + " is there more than once",
                        add == null ? List.of(read) : List.of(add, read)));
            } else if (add == null) {
                anomalies.add(new Verdict.Anomaly("unexpected", Edn.write(member) + " was never added", List.of(read)));
            } else if (add.failed()) {
                anomalies.add(new Verdict.Anomaly(
                        "unexpected", Edn.write(member) + " is there, but its add failed", List.of(add, read)));
            }
        }
    }

    /** Walks through the history, tracking the members that are definitely present, and reports reads that lack one. */
    private static void missing(Map<Value, Pair> adds, List<Pair> reads, List<Verdict.Anomaly> anomalies) {
        record Fact(long index, Value member, Pair proof) {}
        List<Fact> facts = new ArrayList<>();
        adds.forEach((member, add) -> {
            if (add.ok()) {
                facts.add(new Fact(add.endIndex(), member, add));
            }
        });
        for (Pair read : reads) {
            for (Value member : read.value().asList()) {
                facts.add(new Fact(read.endIndex(), member, read));
            }
        }
        facts.sort(Comparator.comparingLong(Fact::index));
        List<Pair> inOrder = new ArrayList<>(reads);
        inOrder.sort(Comparator.comparingLong(Pair::startIndex));
        Map<Value, Pair> certain = new HashMap<>();
        Set<Value> reported = new HashSet<>();
        int next = 0;
        for (Pair read : inOrder) {
            for (; next < facts.size() && facts.get(next).index < read.startIndex(); next++) {
                certain.putIfAbsent(facts.get(next).member, facts.get(next).proof);
            }
            Set<Value> members = new HashSet<>(read.value().asList());
            if (members.containsAll(certain.keySet())) {
                continue;
            }
            certain.forEach((member, proof) -> {
                if (!members.contains(member) && reported.add(member)) {
                    anomalies.add(new Verdict.Anomaly(
                            proof.f().equals("add") ? "lost" : "vanished",
                            Edn.write(member) + " was there after " + proof.f() + " (index " + proof.endIndex()
                                    + "), and is missing in a read that began later (index " + read.startIndex() + ")",
                            List.of(proof, read)));
                }
            });
        }
    }
}
