package dev.balsa.proto.search;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Named sets of terms: the spelling dictionaries, or the synonym groups of an index. Immutable. */
public record Vocabulary(SortedMap<String, SortedSet<String>> sets) {
    public static final Vocabulary EMPTY = new Vocabulary(Collections.emptySortedMap());

    /** Returns an empty set for an unknown name. */
    public SortedSet<String> get(String name) {
        return sets.getOrDefault(name, Collections.emptySortedSet());
    }

    public Vocabulary plus(String name, Collection<String> terms) {
        SortedSet<String> changed = new TreeSet<>(get(name));
        changed.addAll(terms);
        return with(name, changed);
    }

    public Vocabulary minus(String name, Collection<String> terms) {
        TreeSet<String> changed = new TreeSet<>(get(name));
        terms.forEach(changed::remove);
        return with(name, changed);
    }

    private Vocabulary with(String name, SortedSet<String> terms) {
        SortedMap<String, SortedSet<String>> changed = new TreeMap<>(sets);
        if (terms.isEmpty()) {
            changed.remove(name);
        } else {
            changed.put(name, terms);
        }
        return new Vocabulary(changed);
    }

    /** Returns the names of the sets that have each term. */
    public Vocabulary inverse() {
        SortedMap<String, SortedSet<String>> names = new TreeMap<>();
        sets.forEach((name, terms) -> terms.forEach(
                term -> names.computeIfAbsent(term, _ -> new TreeSet<>()).add(name)));
        return new Vocabulary(names);
    }
}
