package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.GeoPoint;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.SearchException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds the documents that satisfy a condition, one term at a time. The methods only schedule the work, so a set that
 * one of them returns is complete for the steps that are scheduled afterwards. Used for one query.
 */
final class Matcher {
    /** The limit of the entries that a query reads: about a second. It is the same on every replica. */
    private static final long STEPS_MAX = 100_000_000;

    private static final int ENTRIES_PER_STEP = 64;

    private final Index index;
    private final Agenda agenda;
    private final String language;
    private final HeapBudget budget;
    /** The matches of the conditions that scores and phrases need again. */
    private final IdentityHashMap<Condition, BitSet> matches = new IdentityHashMap<>();

    private final IdentityHashMap<Condition, Set<String>> expansions = new IdentityHashMap<>();
    private final Map<String, Map<Integer, Float>> distances = new TreeMap<>();
    private long steps;

    /** Receives the entries of a term. */
    interface Postings {
        void accept(int field, int document, int occurrences);
    }

    Matcher(Index index, Agenda agenda, HeapBudget budget, String language) {
        this.budget = budget;
        this.index = index;
        this.agenda = agenda;
        this.language = language;
    }

    /** Returns the distances that VECTOR_RANGE has yielded, by the names of their fields. */
    Map<String, Map<Integer, Float>> distances() {
        return distances;
    }

    private void spend(long more) {
        steps += more;
        if (steps > STEPS_MAX) {
            throw new SearchException(
                    "ERR the query reads more than " + STEPS_MAX + " index entries: use fewer or longer patterns");
        }
    }

    /** Returns the matching documents. The caller must not change the set. */
    BitSet match(Condition condition) {
        BitSet known = matches.get(condition);
        if (known != null) {
            return known;
        }
        // The cost is derived from the count of documents, because their numbers differ between replicas.
        budget.spend(index.documents().count() / Byte.SIZE);
        BitSet found = new BitSet();
        if (condition instanceof Condition.And and) {
            intersect(and, found);
        } else {
            add(condition, found);
        }
        matches.put(condition, found);
        return found;
    }

    private void add(Condition condition, BitSet to) {
        switch (condition) {
            case Condition.All _ -> agenda.then(() -> to.or(all()));
            case Condition.Optional(Condition wanted) -> {
                BitSet _ = match(wanted);
                add(Condition.ALL, to);
            }
            case Condition.Weighted weighted -> add(weighted.inner(), to);
            case Condition.Or(List<Condition> parts) -> parts.forEach(part -> add(part, to));
            case Condition.And and -> {
                BitSet found = match(and);
                agenda.then(() -> to.or(found));
            }
            case Condition.Not(Condition negated) -> addComplement(match(negated), to);
            case Condition.Missing(int field) -> {
                BitSet present = new BitSet();
                postings(List.of(Term.PRESENT + field), "", (_, document, _) -> present.set(document));
                addComplement(present, to);
            }
            case Condition.Word word ->
                agenda.each(expand(word), term -> postings(word.fields(), term, (_, document, _) -> to.set(document)));
            case Condition.Tag tag ->
                agenda.each(
                        expand(List.of(tag.field()), tag.pattern(), false),
                        term -> postings(List.of(tag.field()), term, (_, document, _) -> to.set(document)));
            case Condition.Range range ->
                between(range.field(), range.least(), range.most(), entry -> to.set(Term.document(entry)));
            case Condition.Circle circle -> addCircle(circle, to);
            case Condition.Ball ball -> addBall(ball, to);
            case Condition.Neighbors _ -> throw new IllegalArgumentException("a KNN clause is the root of a query");
        }
    }

    private BitSet all() {
        spend(index.documents().count() / Long.SIZE);
        return index.documents().all();
    }

    private void addComplement(BitSet documents, BitSet to) {
        agenda.then(() -> {
            BitSet others = (BitSet) all().clone();
            others.andNot(documents);
            to.or(others);
        });
    }

    private void intersect(Condition.And and, BitSet found) {
        List<BitSet> parts = and.parts().stream().map(this::match).toList();
        agenda.then(() -> found.or(parts.getFirst()));
        agenda.each(parts, found::and);
        if (and.slop() >= 0 || and.inOrder()) {
            agenda.each(
                    found,
                    document -> found.set(
                            document,
                            Proximity.holds(
                                    positionsOfParts(
                                            and, document, index.documents().sections(document)),
                                    and.slop(),
                                    and.inOrder())));
        }
    }

    /** Returns the positions of the words of each part that has some in a document. */
    List<int[]> positionsOfParts(Condition.And and, int document, Sections sections) {
        return and.parts().stream()
                .map(part ->
                        positions(part, document, sections).sorted().distinct().toArray())
                .filter(positions -> positions.length > 0)
                .toList();
    }

    private IntStream positions(Condition condition, int document, Sections sections) {
        return switch (condition) {
            case Condition.Word word -> {
                spend(sections.termCount());
                Set<String> texts = expand(word);
                yield sections.terms(word.fields())
                        .filter(term -> texts.contains(term.text()))
                        .mapToInt(Term::position);
            }
            case Condition.Or or -> or.parts().stream().flatMapToInt(part -> positions(part, document, sections));
            case Condition.And and ->
                and.parts().stream()
                        .filter(_ -> match(and).get(document))
                        .flatMapToInt(part -> positions(part, document, sections));
            case Condition.Weighted weighted -> positions(weighted.inner(), document, sections);
            default -> IntStream.empty();
        };
    }

    private void addCircle(Condition.Circle circle, BitSet to) {
        double degrees = Math.toDegrees(circle.meters() / GeoPoint.EARTH_RADIUS_METERS) + 1e-9;
        between(
                circle.field(),
                circle.center().latitude() - degrees,
                circle.center().latitude() + degrees,
                entry -> {
                    GeoPoint place = new GeoPoint(
                            Term.number(entry.key(), Term.FIELD_BYTES + Double.BYTES),
                            Term.number(entry.key(), Term.FIELD_BYTES));
                    if (place.metersTo(circle.center()) <= circle.meters()) {
                        to.set(Term.document(entry));
                    }
                });
    }

    private void addBall(Condition.Ball ball, BitSet to) {
        spend((long) index.documents().count() * Math.ceilDiv(ball.center().length, 128));
        Map<Integer, Float> within = new HashMap<>();
        index.vectors(ball.field()).within(ball.center(), ball.radius(), agenda, (document, distance) -> {
            to.set(document);
            if (!ball.alias().isEmpty()) {
                budget.spend(within.containsKey(document) ? 0 : 64);
                within.merge(document, distance, Math::min);
            }
        });
        if (!ball.alias().isEmpty()) {
            distances.put(ball.alias(), within);
        }
    }

    // -- entries ----------------------------------------------------------------------------------------------------

    /** Visits the entries from a key on, as long as they satisfy a condition. */
    private void scan(byte[] from, Predicate<OrderedMap.Cursor> within, Consumer<OrderedMap.Cursor> visitor) {
        agenda.then(() -> {
            OrderedMap.Cursor entry = index.entries().from(from);
            agenda.repeat(() -> {
                for (int i = 0; i < ENTRIES_PER_STEP; i++) {
                    if (!entry.next() || !within.test(entry)) {
                        return false;
                    }
                    spend(1);
                    visitor.accept(entry);
                }
                return true;
            });
        });
    }

    private void between(int field, double least, double most, Consumer<OrderedMap.Cursor> visitor) {
        byte[] prefix = Term.prefix(field, "");
        scan(
                Term.prefix(field, Term.ofNumber(least)),
                entry -> entry.startsWith(prefix) && Term.number(entry.key(), Term.FIELD_BYTES) <= most,
                visitor);
    }

    void postings(List<Integer> fields, String term, Postings visitor) {
        for (int field : fields) {
            spend(100);
            byte[] prefix = Term.prefix(field, term + '\0');
            scan(prefix, entry -> entry.startsWith(prefix), entry -> {
                if (Term.textLength(entry) == term.length()) {
                    visitor.accept(field, Term.document(entry), entry.value());
                }
            });
        }
    }

    /** Returns the terms that a word stands for. */
    Set<String> expand(Condition.Word word) {
        return expansions.computeIfAbsent(word, _ -> {
            Set<String> terms = expand(word.fields(), word.pattern(), true);
            if (word.stems()
                    && word.fields().stream()
                            .anyMatch(field ->
                                    !index.definition().fields().get(field).has(Field.Flag.NOSTEM))) {
                String stem = index.analyzer().stem(word.pattern().text(), language);
                terms.addAll(List.of(stem, Term.STEM + stem));
            }
            if (word.sounds()
                    && word.fields().stream()
                            .anyMatch(field -> !index.definition()
                                    .fields()
                                    .get(field)
                                    .phonetic()
                                    .isEmpty())) {
                terms.add(Term.SOUND + index.analyzer().sound(word.pattern().text()));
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
        agenda.each(
                fields,
                field -> distinctTerms(field, pattern.prefix(), term -> {
                    spend(10L + term.length());
                    if (!(areWords && Term.isDerived(term)) && pattern.matches(term) && terms.add(term)) {
                        budget.spend(100L + term.length());
                    }
                }));
        return terms;
    }

    /** Visits each term of a field that begins with a text. */
    void distinctTerms(int field, String beginning, Consumer<String> visitor) {
        byte[] prefix = Term.prefix(field, beginning);
        byte[][] previous = {{}};
        scan(prefix, entry -> entry.startsWith(prefix), entry -> {
            if (Term.textLength(entry) != previous[0].length - 3 || !entry.startsWith(previous[0])) {
                String term = Term.text(entry);
                previous[0] = Term.prefix(field, term + '\0');
                visitor.accept(term);
            }
        });
    }
}
