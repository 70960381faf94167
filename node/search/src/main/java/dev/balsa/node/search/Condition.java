package dev.balsa.node.search;

import dev.balsa.proto.search.GeoPoint;
import java.util.List;
import java.util.function.UnaryOperator;

/** A node of a parsed query. Fields are given by their numbers. Immutable. */
sealed interface Condition {
    Condition ALL = new All();
    Condition NOTHING = new Or(List.of());

    /** Returns how many of the first fields of the index the condition needs. */
    static int fieldsNeeded(Condition condition) {
        return switch (condition) {
            case All _ -> 0;
            case And and ->
                and.parts().stream().mapToInt(Condition::fieldsNeeded).max().orElse(0);
            case Or or ->
                or.parts().stream().mapToInt(Condition::fieldsNeeded).max().orElse(0);
            case Not not -> fieldsNeeded(not.negated());
            case Optional optional -> fieldsNeeded(optional.wanted());
            case Weighted weighted -> fieldsNeeded(weighted.inner());
            case Word word ->
                word.fields().stream().mapToInt(field -> field + 1).max().orElse(0);
            case Tag tag -> tag.field() + 1;
            case Range range -> range.field() + 1;
            case Circle circle -> circle.field() + 1;
            case Region region -> region.field() + 1;
            case Missing missing -> missing.field() + 1;
            case Ball ball -> ball.field() + 1;
            case Neighbors neighbors -> Math.max(neighbors.field() + 1, fieldsNeeded(neighbors.filter()));
        };
    }

    /** Returns a condition in which each word has been replaced. */
    static Condition withWords(Condition condition, UnaryOperator<Word> change) {
        UnaryOperator<Condition> inner = part -> withWords(part, change);
        return switch (condition) {
            case And and -> new And(and.parts().stream().map(inner).toList(), and.slop(), and.inOrder());
            case Or or -> new Or(or.parts().stream().map(inner).toList());
            case Not not -> new Not(inner.apply(not.negated()));
            case Optional optional -> new Optional(inner.apply(optional.wanted()));
            case Weighted weighted -> new Weighted(inner.apply(weighted.inner()), weighted.weight());
            case Word word -> change.apply(word);
            case All _, Tag _, Range _, Circle _, Region _, Missing _, Ball _, Neighbors _ -> condition;
        };
    }

    record All() implements Condition {}

    /** @param slop the most other words between the matches of the parts; negative for any number */
    record And(List<Condition> parts, int slop, boolean inOrder) implements Condition {}

    record Or(List<Condition> parts) implements Condition {}

    record Not(Condition negated) implements Condition {}

    /** Matches all documents, and adds to the scores of some. */
    record Optional(Condition wanted) implements Condition {}

    record Weighted(Condition inner, double weight) implements Condition {}

    /**
     * @param stems whether a word also matches those with the same stem
     * @param sounds whether it also matches those with the same sound, in phonetic fields
     */
    record Word(List<Integer> fields, TermPattern pattern, boolean stems, boolean sounds) implements Condition {
        Word(List<Integer> fields, TermPattern pattern, boolean stems) {
            this(fields, pattern, stems, stems);
        }
    }

    record Tag(int field, TermPattern pattern) implements Condition {}

    /** Both bounds are inclusive. */
    record Range(int field, double least, double most) implements Condition {}

    record Circle(int field, GeoPoint center, double meters) implements Condition {}

    record Region(int field, Shape.Relation relation, Shape shape) implements Condition {}

    record Missing(int field) implements Condition {}

    /** @param alias the field that receives the distance; empty for none */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Ball(int field, FieldVector center, double radius, String alias) implements Condition {}

    /**
     * The root of a KNN query.
     *
     * @param ef the effort of a graph search; 0 for the default
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Neighbors(Condition filter, int field, FieldVector center, int k, int ef, String alias)
            implements Condition {}
}
