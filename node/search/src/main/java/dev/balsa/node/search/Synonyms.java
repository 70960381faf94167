package dev.balsa.node.search;

import dev.balsa.proto.search.Vocabulary;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The synonym groups of an index, with folded words. They expand queries, so a change needs no scan. Immutable. */
final class Synonyms {
    private final Vocabulary given;
    private final Vocabulary groups;
    private final Vocabulary groupsOfWords;

    Synonyms(Vocabulary given, Analyzer analyzer) {
        this.given = given;
        SortedMap<String, SortedSet<String>> folded = new TreeMap<>();
        given.sets()
                .forEach((group, words) -> folded.put(
                        group, new TreeSet<>(words.stream().map(analyzer::fold).toList())));
        groups = new Vocabulary(folded);
        groupsOfWords = groups.inverse();
    }

    @SuppressWarnings("ReferenceEquality") // a catalog keeps the instances that have not changed
    boolean areFrom(Vocabulary other) {
        return given == other;
    }

    List<String> of(String word) {
        return groupsOfWords.get(word).stream()
                .flatMap(group -> groups.get(group).stream())
                .toList();
    }
}
