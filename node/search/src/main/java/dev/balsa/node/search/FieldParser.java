package dev.balsa.node.search;

import dev.balsa.proto.log.Feature;
import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.GeoPoint;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.SearchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Parses what follows the name of a field that is not a text field, and the KNN clause. Used once. */
record FieldParser(QueryText text, Index contents, SearchRequest request, Shape.Limit shapes) {
    static final String NOT_FOR_EMPTY =
            "Use `INDEXEMPTY` in field creation in order to index and query for empty strings";
    private static final Map<String, Double> METERS = Map.of("m", 1.0, "km", 1_000.0, "ft", 0.3048, "mi", 1_609.34);
    private static final List<String> COMPARISONS = List.of("==", "!=", "<=", ">=", "<", ">");

    boolean seesComparison() {
        return COMPARISONS.stream().anyMatch(text::sees);
    }

    Condition comparison(int field) {
        String operator = COMPARISONS.stream().filter(text::take).findFirst().orElseThrow();
        double value = text.number();
        Condition below = range(field, Double.NEGATIVE_INFINITY, false, value, !operator.equals("<="));
        Condition above = range(field, value, !operator.equals(">="), Double.POSITIVE_INFINITY, false);
        return switch (operator) {
            case "==" -> range(field, value, false, value, false);
            case "!=" -> new Condition.Or(List.of(below, above));
            case "<", "<=" -> below;
            default -> above;
        };
    }

    private static Condition range(int field, double least, boolean above, double most, boolean below) {
        return above && least == Double.POSITIVE_INFINITY || below && most == Double.NEGATIVE_INFINITY
                ? Condition.NOTHING
                : new Condition.Range(field, above ? Math.nextUp(least) : least, below ? Math.nextDown(most) : most);
    }

    /** Parses what follows an opening bracket. */
    Condition brackets(int field) {
        Condition condition = switch (contents.definition().fields().get(field).type()) {
            case NUMERIC -> range(field);
            case GEO -> circle(field);
            case GEOSHAPE -> region(field);
            case VECTOR -> {
                text.expect("VECTOR_RANGE");
                double radius = text.number();
                yield new Condition.Ball(field, vector(field), radius, "");
            }
            case TEXT, TAG -> throw text.error("Expected a NUMERIC, GEO or VECTOR field");
        };
        text.expect("]");
        return condition;
    }

    private Condition range(int field) {
        boolean above = text.take("(");
        double least = text.number();
        if (!above && text.sees("]")) {
            return range(field, least, false, least, false);
        }
        boolean _ = text.take(",");
        boolean below = text.take("(");
        return range(field, least, above, text.number(), below);
    }

    private Condition circle(int field) {
        GeoPoint center = GeoPoint.of(text.number(), text.number());
        double radius = text.number();
        Double unit = METERS.get(Letters.lower(text.argument()));
        if (center == null || unit == null || radius < 0) {
            throw text.error(
                    center == null
                            ? "Invalid GeoFilter lat/lon"
                            : unit == null ? "Invalid GeoFilter unit" : "Invalid GeoFilter radius");
        }
        return new Condition.Circle(field, center, radius * unit);
    }

    private Condition region(int field) {
        String name = text.argument();
        Shape.Relation relation = Stream.of(Shape.Relation.values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findAny()
                .orElseThrow(() -> text.error("Expected WITHIN, CONTAINS, INTERSECTS or DISJOINT"));
        text.require(text.peek() == '$');
        return new Condition.Region(
                field,
                relation,
                contents.shape(text.word(), contents.definition().fields().get(field), shapes));
    }

    private FieldVector vector(int field) {
        text.require(text.peek() == '$');
        String bytes = text.word();
        Field settings = contents.definition().fields().get(field);
        Field.Vectors vectors = settings.vectors();
        SearchException.require(
                bytes.length() == FieldVector.size(vectors),
                "Error parsing vector similarity query: query vector blob size (" + bytes.length()
                        + ") does not match index's expected size (" + FieldVector.size(vectors) + ").");
        FieldVector vector = FieldVector.read(bytes, vectors, contents.isExact(settings));
        SearchException.require(vector.isFinite(), "ERR an element of the query vector is not finite");
        return vector;
    }

    /** Parses what follows an opening brace. */
    Condition tags(int field) {
        if (contents.definition().fields().get(field).type() != Field.Type.TAG) {
            throw text.error("Expected a TAG field");
        }
        List<Condition> tags = new ArrayList<>();
        do {
            TermPattern pattern = tag();
            Field settings = contents.definition().fields().get(field);
            if (pattern.text().isEmpty() && !settings.has(Field.Flag.INDEXEMPTY)) {
                throw text.error(NOT_FOR_EMPTY);
            }
            tags.add(new Condition.Tag(
                    field,
                    settings.has(Field.Flag.CASESENSITIVE)
                            ? pattern
                            : new TermPattern(
                                    pattern.kind(), contents.analyzer().lower(pattern.text()), 0)));
        } while (text.take("|"));
        text.expect("}");
        return new Condition.Or(tags);
    }

    private TermPattern tag() {
        if (text.sees("w'") && text.take("w")) {
            return new TermPattern(TermPattern.Kind.WILDCARD, text.quoted(), 0);
        }
        boolean leading = text.take("*");
        boolean trailing;
        String tag;
        if (text.peek() == '$' || text.peek() == '"' || text.peek() == '\'') {
            tag = text.peek() == '$' ? text.word() : QueryText.unescape(text.quoted());
            trailing = text.takeAdjacent('*');
        } else {
            String escaped = text.upTo("|}*");
            trailing = text.takeAdjacent('*');
            String trimmed = escaped.stripTrailing();
            tag = QueryText.unescape(escaped.substring(
                    0, Math.min(escaped.length(), trimmed.length() + (endsWithEscape(trimmed) ? 1 : 0))));
            text.require(!tag.isEmpty());
        }
        return new TermPattern(kind(leading, trailing), tag, 0);
    }

    private static boolean endsWithEscape(String escaped) {
        int backslashes = 0;
        while (backslashes < escaped.length() && escaped.charAt(escaped.length() - 1 - backslashes) == '\\') {
            backslashes++;
        }
        return backslashes % 2 == 1;
    }

    static TermPattern.Kind kind(boolean leadingStar, boolean trailingStar) {
        return leadingStar
                ? trailingStar ? TermPattern.Kind.INFIX : TermPattern.Kind.SUFFIX
                : trailingStar ? TermPattern.Kind.PREFIX : TermPattern.Kind.EXACT;
    }

    /** Parses what follows {@code =>[}. */
    Condition.Neighbors neighbors(Condition filter) {
        text.expect("KNN");
        int k = text.integer(0, SearchRequest.RESULTS_MAX);
        text.expect("@");
        String name = text.name();
        int field = contents.definition().numberOf(name);
        if (field < 0 || contents.definition().fields().get(field).type() != Field.Type.VECTOR) {
            throw text.error("Expected a VECTOR field");
        }
        Condition.Neighbors clause =
                new Condition.Neighbors(filter, field, vector(field), k, 0, "__" + name + "_score");
        while (!text.take("]")) {
            text.require(text.peek() != 0);
            clause = option(clause, text.name());
        }
        return clause;
    }

    /** Reads the value of an option or an attribute of the KNN clause. */
    Condition.Neighbors option(Condition.Neighbors clause, String name) {
        int ef = clause.ef();
        String alias = clause.alias();
        switch (name.toUpperCase(Locale.ROOT)) {
            case "AS", "YIELD_DISTANCE_AS" -> alias = text.argument();
            case "EF_RUNTIME" -> ef = text.integer(1, Field.Vectors.EF_MAX);
            case String option
            when isOfVamana(option) && option.equals("SEARCH_WINDOW_SIZE") ->
                ef = text.integer(1, Field.Vectors.EF_MAX);
            case "HYBRID_POLICY", "BATCH_SIZE", "EPSILON", "SHARD_K_RATIO" -> {
                String _ = text.argument(); // The plan is chosen automatically.
            }
            case String option
            when isOfVamana(option) -> {
                String _ = text.argument();
            }
            default -> throw text.error("Invalid option of a vector query");
        }
        return new Condition.Neighbors(clause.filter(), clause.field(), clause.center(), clause.k(), ef, alias);
    }

    private boolean isOfVamana(String option) {
        return List.of("SEARCH_WINDOW_SIZE", "USE_SEARCH_HISTORY", "SEARCH_BUFFER_CAPACITY")
                        .contains(option)
                && request.supports(Feature.SEARCH_EXTENSIONS);
    }
}
