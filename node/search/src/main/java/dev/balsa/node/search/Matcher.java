package dev.balsa.node.search;

import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.GeoPoint;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the documents that satisfy a condition, one term at a time. The methods only schedule the work, so a set that
 * one of them returns is complete for the steps that are scheduled afterwards. Used for one query.
 */
final class Matcher {
    /** The terms of about 150 words. */
    private static final int READ_AHEAD_BYTES = 1_024;

    private final View view;
    private final Index index;
    private final Scans scans;
    private final Synonyms synonyms;
    private final Agenda agenda;
    private final String language;
    private final HeapBudget budget;
    private final Shape.Limit comparisons = new Shape.Limit();
    /** The matches of the conjunctions among their candidates, which scores and phrases need again. */
    private final IdentityHashMap<Condition.And, DocumentSet> conjunctions = new IdentityHashMap<>();

    private final IdentityHashMap<Condition, Set<String>> expansions = new IdentityHashMap<>();
    /** The numbers of the terms of each word, in ascending order. */
    private final IdentityHashMap<Condition, int[]> numbers = new IdentityHashMap<>();

    private final Map<String, Map<Integer, Double>> distances = new TreeMap<>();

    Matcher(View view, Scans scans, Agenda agenda, HeapBudget budget, String language) {
        this.view = view;
        this.index = view.index();
        this.scans = scans;
        this.synonyms = index.synonyms();
        this.budget = budget;
        this.agenda = agenda;
        this.language = language;
    }

    /** Returns the distances that VECTOR_RANGE has yielded, by the names of their fields. */
    Map<String, Map<Integer, Double>> distances() {
        return distances;
    }

    /** Returns the matching documents. The caller must not change the set. */
    DocumentSet match(Condition condition) {
        return match(condition, view.documents());
    }

    /** Returns the matches of a conjunction that is a part of a condition which has been matched. */
    DocumentSet matched(Condition.And and) {
        return Objects.requireNonNull(conjunctions.get(and));
    }

    private DocumentSet match(Condition condition, DocumentSet among) {
        // The cost is derived from the count of documents, because their numbers differ between replicas.
        budget.spend(view.documents().count() / Byte.SIZE);
        if (condition instanceof Condition.And and) {
            return intersect(and, among);
        }
        DocumentSet found = among.none();
        add(condition, among, found);
        return found;
    }

    private void add(Condition condition, DocumentSet among, DocumentSet to) {
        switch (condition) {
            case Condition.All _ -> addDifference(among, among.none(), to);
            case Condition.Optional(Condition wanted) -> {
                DocumentSet _ = match(wanted, among);
                add(Condition.ALL, among, to);
            }
            case Condition.Weighted weighted -> add(weighted.inner(), among, to);
            case Condition.Or(List<Condition> parts) -> parts.forEach(part -> add(part, among, to));
            case Condition.And and -> {
                DocumentSet found = match(and, among);
                agenda.then(() -> to.addAll(found));
            }
            case Condition.Not(Condition negated) -> addDifference(among, match(negated, among), to);
            case Condition.Missing(int field) -> {
                DocumentSet present = among.none();
                scans.tagged(Term.PRESENT + field, "", among, present);
                addDifference(among, present, to);
            }
            case Condition.Word word -> agenda.each(expand(word), term -> scans.having(word.fields(), term, among, to));
            case Condition.Tag tag ->
                agenda.each(
                        expand(List.of(tag.field()), tag.pattern(), false),
                        term -> scans.tagged(tag.field(), term, among, to));
            case Condition.Range range ->
                scans.between(range.field(), range.least(), range.most(), _ -> true, among, to);
            case Condition.Circle circle -> addCircle(circle, among, to);
            case Condition.Region region -> addRegion(region, among, to);
            case Condition.Ball ball -> addBall(ball, among, to);
            case Condition.Neighbors _ -> throw new IllegalArgumentException("a KNN clause is the root of a query");
        }
    }

    private void addDifference(DocumentSet all, DocumentSet except, DocumentSet to) {
        agenda.then(() -> {
            scans.spend(view.documents().count() / Long.SIZE);
            to.addDifference(all, except);
        });
    }

    /** Each part is matched among the matches of the earlier ones, so that a frequent word is not read as a whole. */
    private DocumentSet intersect(Condition.And and, DocumentSet among) {
        DocumentSet left = among;
        for (Condition part : and.parts().stream()
                .sorted(Comparator.comparingLong(this::cost))
                .toList()) {
            left = match(part, left);
        }
        DocumentSet all = left;
        DocumentSet found = among.none();
        conjunctions.put(and, found);
        if (and.slop() < 0 && !and.inOrder()) {
            agenda.then(() -> found.addAll(all));
            return found;
        }
        Documents.ReadAhead records = index.documents().new ReadAhead(all, READ_AHEAD_BYTES);
        agenda.each(all, document -> {
            records.reach(document);
            if (Proximity.holds(positionsOfParts(and, document), and.slop(), and.inOrder())) {
                found.add(document);
            }
        });
        return found;
    }

    /** Estimates what a condition saves when it has few candidates. */
    private long cost(Condition condition) {
        return switch (condition) {
            case Condition.Word word
            when word.pattern().kind() == TermPattern.Kind.EXACT ->
                expand(word).stream()
                        .mapToLong(term -> scans.postingsOf(word.fields(), term))
                        .sum();
            case Condition.Tag _, Condition.Range _, Condition.Circle _, Condition.Missing _, Condition.Ball _ -> 0;
            case Condition.Weighted weighted -> cost(weighted.inner());
            default -> Long.MAX_VALUE;
        };
    }

    /** Returns the positions of the words of each part that has some in a document. */
    List<int[]> positionsOfParts(Condition.And and, int document) {
        Sections sections = index.documents().sections(document);
        List<int[]> all = new ArrayList<>();
        for (Condition part : and.parts()) {
            Positions positions = new Positions();
            addPositions(part, document, sections, positions);
            if (positions.size > 0) {
                all.add(positions.distinct());
            }
        }
        return all;
    }

    /** The positions of a part of a phrase in a document. */
    private static final class Positions {
        int[] values = new int[4];
        int size;

        void add(int position) {
            values = size < values.length ? values : Arrays.copyOf(values, 2 * size);
            values[size++] = position;
        }

        int[] distinct() {
            Arrays.sort(values, 0, size);
            int kept = 1;
            for (int i = 1; i < size; i++) {
                values[kept] = values[i];
                kept += values[i] == values[kept - 1] ? 0 : 1;
            }
            return Arrays.copyOf(values, kept);
        }
    }

    private void addPositions(Condition condition, int document, Sections sections, Positions to) {
        switch (condition) {
            case Condition.Word word -> {
                scans.spendOnText(sections.termCount());
                int[] terms = numbers.computeIfAbsent(word, _ -> numbersOf(word));
                sections.forEachPosition(terms, to::add);
            }
            case Condition.Or or -> or.parts().forEach(part -> addPositions(part, document, sections, to));
            case Condition.And and
            when matched(and).has(document) -> and.parts().forEach(part -> addPositions(part, document, sections, to));
            case Condition.Weighted weighted -> addPositions(weighted.inner(), document, sections, to);
            default -> {}
        }
    }

    private int[] numbersOf(Condition.Word word) {
        return expand(word).stream()
                .flatMapToInt(term -> word.fields().stream().mapToInt(field -> scans.find(field, term)))
                .filter(number -> number >= 0)
                .sorted()
                .toArray();
    }

    private void addCircle(Condition.Circle circle, DocumentSet among, DocumentSet to) {
        double degrees = Math.toDegrees(circle.meters() / GeoPoint.EARTH_RADIUS_METERS) + 1e-9;
        scans.between(
                circle.field(),
                circle.center().latitude() - degrees,
                circle.center().latitude() + degrees,
                key -> new GeoPoint(
                                        Term.number(key, Term.FIELD_BYTES + Double.BYTES),
                                        Term.number(key, Term.FIELD_BYTES))
                                .metersTo(circle.center())
                        <= circle.meters(),
                among,
                to);
    }

    /** The index has only bounding boxes, so the shapes of the candidates are read from their keys. */
    private void addRegion(Condition.Region region, DocumentSet among, DocumentSet to) {
        Shape shape = region.shape();
        Shape.Relation relation = region.relation();
        Predicate<byte[]> needsTest = entry -> shape.needsTest(relation, entry);
        DocumentSet candidates = among.none();
        double least = relation == Shape.Relation.WITHIN ? shape.left() : Double.NEGATIVE_INFINITY;
        scans.between(region.field(), least, shape.right(), needsTest, among, candidates);
        if (relation == Shape.Relation.DISJOINT) {
            scans.between(region.field(), least, Double.POSITIVE_INFINITY, needsTest.negate(), among, to);
        }
        Shape.Comparison comparison = shape.new Comparison(comparisons);
        budget.spend(comparison.heapBytes());
        Field field = index.definition().fields().get(region.field());
        Source.Paths paths = new Source.Paths(budget::require);
        agenda.each(candidates, document -> {
            Source source = view.open(index.documents().key(document), paths);
            // A value can have expired by the clock but not by the log time.
            Value text = source == null ? Value.NIL : source.load(field.identifier(), false);
            if (!text.isNil() && comparison.holds(relation, Shape.of(text.text(), index.isExact(field)))) {
                to.add(document);
            }
        });
    }

    /** A document that another part of the query matches also gets its distance, so all documents are compared. */
    private void addBall(Condition.Ball ball, DocumentSet among, DocumentSet to) {
        scans.spend((long) view.documents().count() * Math.ceilDiv(ball.center().elements().length, 128));
        Map<Integer, Double> within = new HashMap<>();
        index.vectors(ball.field()).within(ball.center(), ball.radius(), view, agenda, (document, distance) -> {
            if (among.has(document)) {
                to.add(document);
            }
            if (!ball.alias().isEmpty()) {
                budget.spend(within.containsKey(document) ? 0 : 64);
                within.merge(document, distance, Math::min);
            }
        });
        if (!ball.alias().isEmpty()) {
            distances.put(ball.alias(), within);
        }
    }

    /** Returns the terms that a word stands for. */
    Set<String> expand(Condition.Word word) {
        return expansions.computeIfAbsent(word, _ -> {
            Set<String> terms = expand(word.fields(), word.pattern(), true);
            String text = word.pattern().text();
            if (word.stems() && anyField(word, field -> !field.has(Field.Flag.NOSTEM))) {
                String stem = index.analyzer().stem(text, language);
                terms.addAll(List.of(stem, Term.STEM + stem));
            }
            if (word.stems()) {
                List<String> similar = synonyms.of(text);
                budget.spend(64L * similar.size());
                terms.addAll(similar);
            }
            if (word.sounds() && anyField(word, field -> !field.phonetic().isEmpty())) {
                terms.add(Term.SOUND + index.analyzer().sound(text));
            }
            return terms;
        });
    }

    private boolean anyField(Condition.Word word, Predicate<Field> condition) {
        return word.fields().stream().map(index.definition().fields()::get).anyMatch(condition);
    }

    private Set<String> expand(List<Integer> fields, TermPattern pattern, boolean areWords) {
        Set<String> terms = new TreeSet<>();
        if (pattern.kind() == TermPattern.Kind.EXACT) {
            terms.add(pattern.text());
            return terms;
        }
        agenda.each(
                fields,
                field -> scans.terms(field, pattern.prefix(), term -> {
                    scans.spend(10L + term.length());
                    if (!(areWords && Term.isDerived(term)) && pattern.matches(term) && terms.add(term)) {
                        budget.spend(100L + term.length());
                    }
                }));
        return terms;
    }
}
