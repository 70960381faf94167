package dev.balsa.node.search;

import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Writes a parsed query as the indented lines of FT.EXPLAIN. Used once. */
final class Explanation {
    private final Index index;
    private final Matcher matcher;
    private final HeapBudget budget;
    private final List<String> lines = new ArrayList<>();
    private int depth;

    private Explanation(Index index, Matcher matcher, HeapBudget budget) {
        this.index = index;
        this.matcher = matcher;
        this.budget = budget;
    }

    static List<String> of(Condition query, Index index, Matcher matcher, HeapBudget budget) {
        Explanation explanation = new Explanation(index, matcher, budget);
        explanation.add(query);
        return explanation.lines;
    }

    private void add(Condition condition) {
        switch (condition) {
            case Condition.All _ -> line("<WILDCARD>");
            case Condition.And and ->
                block(
                        and.slop() == 0 && and.inOrder() ? "EXACT" : "INTERSECT",
                        and.parts(),
                        and.slop() == 0 && and.inOrder() || and.slop() < 0 && !and.inOrder()
                                ? ""
                                : " => { $slop: " + and.slop() + "; $inorder: " + and.inOrder() + "; }");
            case Condition.Or(List<Condition> parts) when parts.isEmpty() -> line("<EMPTY>");
            case Condition.Or(List<Condition> parts) when parts.size() == 1 -> add(parts.getFirst());
            case Condition.Or(List<Condition> parts) -> block("UNION", parts, "");
            case Condition.Not(Condition negated) -> block("NOT", List.of(negated), "");
            case Condition.Optional(Condition wanted) -> block("OPTIONAL", List.of(wanted), "");
            case Condition.Weighted(Condition inner, double weight) ->
                block("WEIGHT", List.of(inner), " => { $weight: " + Numbers.text(weight) + "; }");
            case Condition.Word word -> addWord(word);
            case Condition.Tag(int field, TermPattern pattern) ->
                line("TAG:" + name(field) + " {" + text(pattern) + "}");
            case Condition.Range(int field, double least, double most) ->
                line("NUMERIC {" + fixed(least) + operator(least, Math.nextDown(least)) + name(field)
                        + operator(most, Math.nextUp(most)) + fixed(most) + "}");
            case Condition.Circle circle ->
                line("GEO " + name(circle.field()) + ":{"
                        + fixed(circle.center().longitude()) + ","
                        + fixed(circle.center().latitude()) + " --> " + fixed(circle.meters()) + " m}");
            case Condition.Region region -> line("GEOSHAPE{" + name(region.field()) + " " + region.relation() + "}");
            case Condition.Missing(int field) -> line("ISMISSING{" + name(field) + "}");
            case Condition.Ball ball -> line("VECTOR {" + name(ball.field()) + " within " + fixed(ball.radius()) + "}");
            case Condition.Neighbors knn ->
                block(
                        "VECTOR",
                        List.of(knn.filter()),
                        " => {K=" + knn.k() + " nearest in " + name(knn.field()) + ", as " + knn.alias() + "}");
        }
    }

    private void addWord(Condition.Word word) {
        long textFields = index.definition().fields().stream()
                .filter(field -> field.type() == Field.Type.TEXT)
                .count();
        String fields = word.fields().size() == textFields
                ? ""
                : String.join("|", word.fields().stream().map(this::name).toList()) + ":";
        String own = word.pattern().text();
        Set<String> terms = word.pattern().kind() == TermPattern.Kind.EXACT ? matcher.expand(word) : null;
        if (terms == null || terms.size() == 1) {
            line(fields + text(word.pattern()));
            return;
        }
        line(fields + "UNION {");
        line("  " + fields + own);
        terms.stream()
                .filter(term -> !term.equals(own))
                .map(term -> term.replace(Term.STEM, "+").replace(Term.SOUND, "<"))
                .forEach(term -> line("  " + fields + term + "(expanded)"));
        line("}");
    }

    private static String text(TermPattern pattern) {
        String text = pattern.text();
        return switch (pattern.kind()) {
            case EXACT -> text;
            case PREFIX -> "PREFIX{" + text + "*}";
            case SUFFIX -> "SUFFIX{*" + text + "}";
            case INFIX -> "INFIX{*" + text + "*}";
            case WILDCARD -> "WILDCARD{" + text + "}";
            case FUZZY -> "FUZZY{" + text + "}";
        };
    }

    /** An excluded bound is stored as the next number inside the range. */
    private static String operator(double bound, double outside) {
        return Double.isFinite(bound) && Double.parseDouble(fixed(bound)) == outside ? " < " : " <= ";
    }

    private static String fixed(double number) {
        return Double.isFinite(number) ? String.format(Locale.ROOT, "%f", number) : Numbers.text(number);
    }

    private String name(int field) {
        return "@" + index.definition().fields().get(field).name();
    }

    private void block(String name, List<Condition> parts, String attributes) {
        line(name + " {");
        depth++;
        parts.forEach(this::add);
        depth--;
        line("}" + attributes);
    }

    private void line(String text) {
        budget.spend(64L + 2L * depth + text.length());
        lines.add("  ".repeat(depth) + text);
    }
}
