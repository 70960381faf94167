package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.GeoPoint;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.SearchException;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Finds the documents that satisfy a condition, one term at a time. Used for one query. */
final class Matcher {
    /** The limit of the entries that a query reads: about a second. It is the same on every replica. */
    private static final long STEPS_MAX = 100_000_000;

    private final Index index;
    private final String language;
    private final HeapBudget budget = new HeapBudget();
    /** The matches of the conditions that scores and phrases need again. */
    private final IdentityHashMap<Condition, BitSet> matches = new IdentityHashMap<>();
    private final IdentityHashMap<Condition, Set<String>> expansions = new IdentityHashMap<>();
    private final Map<String, Map<Integer, Float>> distances = new TreeMap<>();
    private long steps;

    /** Receives the entries of a term. */
    interface Postings {
        void accept(int field, int document, int occurrences);
    }

    Matcher(Index index, String language) {
        this.index = index;
        this.language = language;
    }

    /** Returns the distances that VECTOR_RANGE has yielded, by the names of their fields. */
    Map<String, Map<Integer, Float>> distances() {
        return distances;
    }

    private void spend(long more) {
        steps += more;
        if (steps > STEPS_MAX) {
            throw new SearchException("ERR the query reads more than " + STEPS_MAX
                    + " index entries: use fewer or longer patterns");
        }
    }

    /** Returns the matching documents. The caller must not change the set. */
    BitSet match(Condition condition) {
        BitSet known = matches.get(condition);
        if (known != null) {
            return known;
        }
        BitSet found = new BitSet();
        add(condition, found);
        // The cost is derived from the count of documents, because their numbers differ between replicas.
        budget.spend(index.documents().count() / Byte.SIZE);
        matches.put(condition, found);
        return found;
    }

    private void add(Condition condition, BitSet to) {
        switch (condition) {
            case Condition.All _ -> to.or(all());
            case Condition.Optional(Condition wanted) -> {
                BitSet _ = match(wanted);
                to.or(all());
            }
            case Condition.Weighted weighted -> add(weighted.inner(), to);
            case Condition.Or(List<Condition> parts) -> parts.forEach(part -> add(part, to));
            case Condition.And and -> to.or(intersection(and));
            case Condition.Not(Condition negated) -> to.or(complement(match(negated)));
            case Condition.Missing(int field) -> {
                BitSet present = new BitSet();
                postings(List.of(Term.PRESENT + field), "", (_, document, _) -> present.set(document));
                to.or(complement(present));
            }
            case Condition.Word word -> expand(word).forEach(
                    term -> postings(word.fields(), term, (_, document, _) -> to.set(document)));
            case Condition.Tag tag -> expand(List.of(tag.field()), tag.pattern(), false).forEach(
                    term -> postings(List.of(tag.field()), term, (_, document, _) -> to.set(document)));
            case Condition.Range range -> between(range.field(), range.least(), range.most(),
                    entry -> to.set(Term.document(entry)));
            case Condition.Circle circle -> addCircle(circle, to);
            case Condition.Ball ball -> addBall(ball, to);
            case Condition.Neighbors _ -> throw new IllegalArgumentException("a KNN clause is the root of a query");
        }
    }

    private BitSet all() {
        spend(index.documents().count() / Long.SIZE);
        return index.documents().all();
    }

    private BitSet complement(BitSet documents) {
        BitSet others = (BitSet) all().clone();
        others.andNot(documents);
        return others;
    }

    private BitSet intersection(Condition.And and) {
        BitSet found = (BitSet) match(and.parts().getFirst()).clone();
        and.parts().forEach(part -> found.and(match(part)));
        if (and.slop() >= 0 || and.inOrder()) {
            for (int document = found.nextSetBit(0); document >= 0; document = found.nextSetBit(document + 1)) {
                List<Term> terms = index.documents().get(document).terms();
                found.set(document, Proximity.holds(positionsOfParts(and, document, terms), and.slop(), and.inOrder()));
            }
        }
        return found;
    }

    /** Returns the positions of the words of each part that has some in a document. */
    List<int[]> positionsOfParts(Condition.And and, int document, List<Term> terms) {
        return and.parts().stream().map(part -> positions(part, document, terms).sorted().distinct().toArray())
                .filter(positions -> positions.length > 0).toList();
    }

    private IntStream positions(Condition condition, int document, List<Term> terms) {
        return switch (condition) {
            case Condition.Word word -> {
                spend(terms.size());
                Set<String> texts = expand(word);
                yield terms.stream().filter(term -> texts.contains(term.text()) && word.fields().contains(term.field()))
                        .mapToInt(Term::position);
            }
            case Condition.Or or -> or.parts().stream().flatMapToInt(part -> positions(part, document, terms));
            case Condition.And and -> and.parts().stream().filter(_ -> match(and).get(document))
                    .flatMapToInt(part -> positions(part, document, terms));
            case Condition.Weighted weighted -> positions(weighted.inner(), document, terms);
            default -> IntStream.empty();
        };
    }

    private void addCircle(Condition.Circle circle, BitSet to) {
        double degrees = Math.toDegrees(circle.meters() / GeoPoint.EARTH_RADIUS_METERS) + 1e-9;
        between(circle.field(), circle.center().latitude() - degrees, circle.center().latitude() + degrees, entry -> {
            GeoPoint place = new GeoPoint(Term.number(entry.key(), Term.FIELD_BYTES + Double.BYTES),
                    Term.number(entry.key(), Term.FIELD_BYTES));
            if (place.metersTo(circle.center()) <= circle.meters()) {
                to.set(Term.document(entry));
            }
        });
    }

    private void addBall(Condition.Ball ball, BitSet to) {
        spend((long) index.documents().count() * Math.ceilDiv(ball.center().length, 128));
        Map<Integer, Float> within = index.vectors(ball.field()).within(ball.center(), ball.radius());
        within.keySet().forEach(to::set);
        if (!ball.alias().isEmpty()) {
            budget.spend(64L * within.size());
            distances.put(ball.alias(), within);
        }
    }

    // -- entries ----------------------------------------------------------------------------------------------------

    private void between(int field, double least, double most, Consumer<OrderedMap.Cursor> visitor) {
        byte[] prefix = Term.prefix(field, "");
        for (OrderedMap.Cursor entry = index.entries().from(Term.prefix(field, Term.ofNumber(least)));
                entry.next() && entry.startsWith(prefix) && Term.number(entry.key(), Term.FIELD_BYTES) <= most; ) {
            spend(1);
            visitor.accept(entry);
        }
    }

    void postings(List<Integer> fields, String term, Postings visitor) {
        for (int field : fields) {
            spend(100);
            byte[] prefix = Term.prefix(field, term + '\0');
            for (OrderedMap.Cursor entry = index.entries().from(prefix); entry.next() && entry.startsWith(prefix); ) {
                spend(1);
                if (Term.textLength(entry) == term.length()) {
                    visitor.accept(field, Term.document(entry), entry.value());
                }
            }
        }
    }

    /** Returns the terms that a word stands for. */
    Set<String> expand(Condition.Word word) {
        return expansions.computeIfAbsent(word, _ -> {
            Set<String> terms = expand(word.fields(), word.pattern(), true);
            if (word.stems() && word.fields().stream()
                    .anyMatch(field -> !index.definition().fields().get(field).has(Field.Flag.NOSTEM))) {
                String stem = index.analyzer().stem(word.pattern().text(), language);
                terms.addAll(List.of(stem, Term.STEM + stem));
            }
            return terms;
        });
    }

    private Set<String> expand(List<Integer> fields, TermPattern pattern, boolean areWords) {
        Set<String> terms = new TreeSet<>();
        if (pattern.kind() == TermPattern.Kind.EXACT) {
            terms.add(pattern.text());
            return terms;
        }
        for (int field : fields) {
            byte[] prefix = Term.prefix(field, pattern.prefix());
            byte[] previous = null;
            for (OrderedMap.Cursor entry = index.entries().from(prefix); entry.next() && entry.startsWith(prefix); ) {
                spend(1);
                if (previous == null || !entry.startsWith(previous) || Term.textLength(entry) != previous.length - 3) {
                    String term = Term.text(entry);
                    previous = Term.prefix(field, term + '\0');
                    spend(10L + term.length());
                    if (!(areWords && term.startsWith(Term.STEM)) && pattern.matches(term) && terms.add(term)) {
                        budget.spend(100L + term.length());
                    }
                }
            }
        }
        return terms;
    }
}
