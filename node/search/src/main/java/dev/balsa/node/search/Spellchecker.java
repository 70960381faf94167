package dev.balsa.node.search;

import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.IndexInfo;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.Spelling;
import dev.balsa.proto.search.Vocabulary;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Schedules one group's part of FT.SPELLCHECK, whose counts {@link Spelling} describes. Used once. */
final class Spellchecker {
    private final View view;
    private final Agenda agenda;
    private final Scans scans;
    private final Matcher matcher;
    private final HeapBudget budget;
    private final Map<String, Double> counts = new TreeMap<>();

    Spellchecker(View view, Agenda agenda, HeapBudget limit) {
        this.view = view;
        this.agenda = agenda;
        scans = new Scans(view.index(), agenda);
        matcher = new Matcher(
                view, scans, agenda, limit.another(), view.index().definition().language());
        budget = limit.another();
    }

    /** Returns counts that are complete when the steps have run. */
    Partial.Counts check(Spelling request, Condition query, Vocabulary dictionaries) {
        Set<String> correct = termsOf(request.excluded(), dictionaries);
        Set<String> offered = termsOf(request.included(), dictionaries);
        Map<String, List<Integer>> words = new LinkedHashMap<>();
        Condition _ = Condition.withWords(query instanceof Condition.Neighbors knn ? knn.filter() : query, word -> {
            if (word.pattern().kind() == TermPattern.Kind.EXACT
                    && !correct.contains(word.pattern().text())) {
                words.putIfAbsent(word.pattern().text(), word.fields());
            }
            return word;
        });
        counts.put(IndexInfo.DOCUMENTS, (double) view.documents().count());
        agenda.each(words.entrySet(), word -> {
            String own = Spelling.nameOf(word.getKey(), "");
            scans.countDocuments(word.getValue(), word.getKey(), view, count -> counts.put(own, (double) count));
            agenda.then(() -> {
                if (counts.getOrDefault(own, 0.0) == 0) {
                    suggest(
                            new TermPattern(TermPattern.Kind.FUZZY, word.getKey(), request.distance()),
                            word.getValue(),
                            offered);
                }
            });
        });
        return new Partial.Counts(counts, new ArrayList<>(words.keySet()));
    }

    private Set<String> termsOf(List<String> names, Vocabulary dictionaries) {
        Set<String> terms = new TreeSet<>();
        for (String name : names) {
            SearchException.require(
                    !dictionaries.get(name).isEmpty(), "Dict does not exist: " + SearchException.shown(name));
            dictionaries
                    .get(name)
                    .forEach(term -> terms.add(view.index().analyzer().fold(term)));
        }
        return terms;
    }

    private void suggest(TermPattern similar, List<Integer> fields, Set<String> offered) {
        agenda.each(offered, term -> {
            scans.spend(10L + term.length());
            if (!term.isEmpty() && similar.matches(term)) {
                put(similar.text(), term, 0);
            }
        });
        agenda.each(
                matcher.expand(new Condition.Word(fields, similar, false)),
                term -> scans.countDocuments(fields, term, view, count -> {
                    if (count > 0 && !term.isEmpty()) {
                        put(similar.text(), term, count);
                    }
                }));
    }

    private void put(String term, String suggestion, double count) {
        budget.spend(100L + term.length() + suggestion.length());
        counts.put(Spelling.nameOf(term, suggestion), count);
    }
}
