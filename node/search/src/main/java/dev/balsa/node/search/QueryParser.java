package dev.balsa.node.search;

import dev.balsa.proto.log.Feature;
import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.IndexDefinition;
import dev.balsa.proto.search.Letters;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.SearchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/*
 *     dialect 2     a b | c d  =  (a b) | (c d)       @f:a b  =  (@f:a) b       -a b  =  (-a) b
 *     dialect 1     adjacent words are one operand, and | binds more tightly than the space between other operands
 *
 * A stop word is left out, as if it were not in the query. The methods then return null.
 */

/** A recursive descent parser for queries. Used once. */
final class QueryParser {
    private static final int DEPTH_MAX = 128;
    private static final int OPERANDS_MAX = 100_000;
    private static final int EDITS_MAX = 3;

    private final Index contents;
    private final IndexDefinition index;
    private final SearchRequest request;
    private final QueryText text;
    private final FieldParser fieldParser;
    private int depth;
    private int operands;

    private QueryParser(Index contents, SearchRequest request, String query) {
        this.contents = contents;
        this.index = contents.definition();
        this.request = request;
        this.text = new QueryText(query, request.parameters(), request.dialect());
        this.fieldParser = new FieldParser(text, contents, request, new Shape.Limit());
    }

    static Condition parse(Index index, SearchRequest request) {
        Condition query = new QueryParser(index, request, request.query()).query();
        if (request.conditions().isEmpty()) {
            return query;
        }
        List<Condition> all = new ArrayList<>(List.of(query instanceof Condition.Neighbors knn ? knn.filter() : query));
        request.conditions().forEach(condition -> all.add(new QueryParser(index, request, condition).query()));
        Condition filtered = new Condition.And(all, -1, false);
        return query instanceof Condition.Neighbors knn
                ? new Condition.Neighbors(filtered, knn.field(), knn.center(), knn.k(), knn.ef(), knn.alias())
                : filtered;
    }

    private Condition query() {
        List<String> only = request.inFields();
        List<Integer> fields = IntStream.range(0, index.fields().size())
                .boxed()
                .filter(field -> index.fields().get(field).type() == Field.Type.TEXT
                        && (only == null
                                || only.contains(index.fields().get(field).name())))
                .toList();
        Condition query = text.peekOperand() == 0 ? null : expression(fields);
        query = Objects.requireNonNullElse(query, Condition.NOTHING);
        if (text.take("=>")) {
            text.expect("[");
            query = attributes(fieldParser.neighbors(query));
        }
        text.require(text.peekOperand() == 0);
        return Objects.requireNonNull(query);
    }

    private @Nullable Condition expression(List<Integer> fields) {
        return request.dialect() == 1
                ? sequence(() -> alternatives(() -> unary(fields)))
                : alternatives(() -> sequence(() -> unary(fields)));
    }

    private @Nullable Condition alternatives(Supplier<@Nullable Condition> operand) {
        List<Condition> parts = new ArrayList<>();
        do {
            add(parts, operand.get());
        } while (text.peekOperand() == '|' && text.take("|"));
        return parts.isEmpty() ? null : parts.size() == 1 ? parts.getFirst() : new Condition.Or(parts);
    }

    private @Nullable Condition sequence(Supplier<@Nullable Condition> operand) {
        List<Condition> parts = new ArrayList<>();
        do {
            add(parts, operand.get());
        } while (text.peekOperand() != 0 && "|)=".indexOf(text.current()) < 0);
        return all(parts);
    }

    private @Nullable Condition all(List<Condition> parts) {
        return parts.isEmpty()
                ? null
                : parts.size() == 1
                        ? parts.getFirst()
                        : new Condition.And(parts, request.slop(), request.has(SearchRequest.Flag.INORDER));
    }

    private static void add(List<Condition> parts, @Nullable Condition part) {
        if (part != null) {
            parts.add(part);
        }
    }

    private @Nullable Condition unary(List<Integer> fields) {
        SearchException.requireWithin(++depth <= DEPTH_MAX, "ERR a query can be nested " + DEPTH_MAX + " levels deep");
        SearchException.requireWithin(++operands <= OPERANDS_MAX, "ERR a query can have " + OPERANDS_MAX + " operands");
        char first = text.peekOperand();
        Condition condition;
        if (text.takeAdjacent('-') || text.takeAdjacent('~')) {
            Condition inner = unary(fields);
            condition = inner == null ? null : first == '-' ? new Condition.Not(inner) : new Condition.Optional(inner);
        } else {
            condition = attributes(operand(fields));
        }
        depth--;
        return condition;
    }

    private @Nullable Condition operand(List<Integer> fields) {
        if (text.take("(")) {
            Condition inner = expression(fields);
            text.require(text.peekOperand() == ')' && text.take(")"));
            return inner;
        }
        if (text.take("@")) {
            return field();
        }
        if (text.take("ismissing(")) {
            text.expect("@");
            int field = number(text.name());
            if (field >= 0 && !index.fields().get(field).has(Field.Flag.INDEXMISSING)) {
                throw text.error("'ismissing' requires field to be defined with 'INDEXMISSING'");
            }
            text.expect(")");
            return field < 0 ? Condition.NOTHING : new Condition.Missing(field);
        }
        if (text.current() == '"' || text.current() == '\'') {
            return phrase(fields);
        }
        List<Condition> words = new ArrayList<>();
        do {
            add(words, word(fields));
        } while (request.dialect() == 1 && text.peekOperand() != 0 && text.atWord());
        return all(words);
    }

    /** Returns the number of a field. Dialect 1 accepts an unknown field, which is -1 and matches nothing. */
    private int number(String name) {
        if (index.numberOf(name) < 0 && request.dialect() > 1) {
            text.position(Math.max(0, text.position() - name.length() - 1));
            throw text.error("Unknown field");
        }
        return index.numberOf(name);
    }

    private @Nullable Condition field() {
        List<Integer> fields = new ArrayList<>();
        do {
            fields.add(number(text.name()));
        } while (text.takeAdjacent('|'));
        int field = fields.getFirst();
        if (fieldParser.seesComparison()) {
            if (field < 0 || index.fields().get(field).type() != Field.Type.NUMERIC) {
                throw text.error("Expected a NUMERIC field");
            }
            return fieldParser.comparison(field);
        }
        text.expect(":");
        boolean braces = text.take("{");
        if (braces || text.take("[")) {
            if (field < 0) {
                text.require(text.upTo(braces ? "}" : "]") != null && text.take(braces ? "}" : "]"));
                return Condition.NOTHING;
            }
            return braces ? fieldParser.tags(field) : fieldParser.brackets(field);
        }
        if (fields.removeIf(each -> each < 0 || index.fields().get(each).type() != Field.Type.TEXT)
                && request.dialect() > 1) {
            throw text.error("Expected a TEXT field");
        }
        return request.dialect() == 1 ? alternatives(() -> unary(fields)) : unary(fields);
    }

    private @Nullable Condition phrase(List<Integer> fields) {
        String quoted = text.quoted();
        if (quoted.isEmpty()) {
            if (fields.stream().noneMatch(field -> index.fields().get(field).has(Field.Flag.INDEXEMPTY))) {
                throw text.error(FieldParser.NOT_FOR_EMPTY);
            }
            return new Condition.Word(fields, new TermPattern(TermPattern.Kind.EXACT, "", 0), false);
        }
        List<Token> tokens = new ArrayList<>();
        contents.analyzer().forEachToken(quoted, token -> collect(token, tokens));
        return adjacent(terms(tokens).stream()
                .<Condition>map(
                        term -> new Condition.Word(fields, new TermPattern(TermPattern.Kind.EXACT, term, 0), false))
                .toList());
    }

    private @Nullable Condition adjacent(List<Condition> words) {
        operands += words.size();
        return words.size() < 2 ? all(words) : new Condition.And(words, 0, true);
    }

    private void collect(Token token, List<Token> tokens) {
        SearchException.requireWithin(
                tokens.size() < OPERANDS_MAX || !contents.supports(Feature.TEXT_ANALYSIS),
                "ERR a query can have " + OPERANDS_MAX + " operands");
        if (!isStopWord(token.word())) {
            tokens.add(token);
        }
    }

    /** Returns the rarest term of each word. The last character is left out if the bigram before it has it. */
    private static List<String> terms(List<Token> tokens) {
        boolean isCovered =
                tokens.size() > 1 && !tokens.get(tokens.size() - 2).bigram().isEmpty();
        return tokens.subList(0, tokens.size() - (isCovered ? 1 : 0)).stream()
                .map(token -> token.bigram().isEmpty() ? token.word() : token.bigram())
                .toList();
    }

    private boolean isStopWord(String word) {
        return !request.has(SearchRequest.Flag.NOSTOPWORDS) && contents.isStopWord(word);
    }

    private @Nullable Condition word(List<Integer> fields) {
        SearchException.requireWithin(++operands <= OPERANDS_MAX, "ERR a query can have " + OPERANDS_MAX + " operands");
        if (text.sees("w'") && text.take("w")) {
            return new Condition.Word(
                    fields,
                    new TermPattern(
                            TermPattern.Kind.WILDCARD, contents.analyzer().fold(text.quoted()), 0),
                    false);
        }
        int edits = 0;
        while (edits < EDITS_MAX && text.takeAdjacent('%')) {
            edits++;
        }
        boolean leading = edits == 0 && text.takeAdjacent('*');
        if (leading && !text.atWord()) {
            return Condition.ALL;
        }
        String given = text.word();
        for (int i = 0; i < edits; i++) {
            text.require(text.takeAdjacent('%'));
        }
        if (edits > 0) {
            return word(
                    fields,
                    new TermPattern(TermPattern.Kind.FUZZY, contents.analyzer().fold(given), edits));
        }
        boolean trailing = text.takeAdjacent('*');
        // What the query's syntax takes for one word may be several, which must then be adjacent.
        List<Token> tokens = new ArrayList<>();
        contents.analyzer().split(given, 0, given.length(), token -> {
            if (leading || trailing) {
                tokens.add(token);
            } else {
                collect(token, tokens);
            }
            SearchException.requireWithin(
                    tokens.size() <= OPERANDS_MAX, "ERR a query can have " + OPERANDS_MAX + " operands");
        });
        List<String> terms = terms(tokens);
        List<Condition> words = IntStream.range(0, terms.size())
                .mapToObj(i -> word(
                        fields,
                        new TermPattern(
                                FieldParser.kind(leading && i == 0, trailing && i == terms.size() - 1),
                                terms.get(i),
                                0)))
                .toList();
        return words.size() == 1 ? words.getFirst() : adjacent(words);
    }

    private Condition word(List<Integer> fields, TermPattern pattern) {
        return new Condition.Word(
                fields, pattern, pattern.kind() == TermPattern.Kind.EXACT && !request.has(SearchRequest.Flag.VERBATIM));
    }

    /** Reads {@code =>{$name: value; ...}}, if that follows. */
    private @Nullable Condition attributes(@Nullable Condition operand) {
        int start = text.position();
        if (!text.take("=>") || !text.take("{")) {
            text.position(start);
            return operand;
        }
        Condition condition = Objects.requireNonNullElse(operand, Condition.NOTHING);
        double weight = 1;
        while (!text.take("}")) {
            text.expect("$");
            String name = Letters.lower(text.name());
            text.expect(":");
            if (name.equals("weight") && !(condition instanceof Condition.Neighbors)) {
                weight = text.number();
                text.require(weight >= 0 && Double.isFinite(weight));
            } else {
                condition = attribute(condition, name);
            }
            text.require(text.take(";") || text.sees("}"));
        }
        return operand == null ? null : weight == 1 ? condition : new Condition.Weighted(condition, weight);
    }

    private Condition.Word withSounds(Condition.Word word, boolean sounds) {
        SearchException.require(
                !sounds
                        || word.fields().stream()
                                .anyMatch(field ->
                                        !index.fields().get(field).phonetic().isEmpty()),
                "field does not support phonetics");
        return new Condition.Word(
                word.fields(),
                word.pattern(),
                word.stems(),
                sounds && word.pattern().kind() == TermPattern.Kind.EXACT);
    }

    private Condition attribute(Condition condition, String name) {
        if (condition instanceof Condition.Neighbors clause) {
            return fieldParser.option(clause, name);
        }
        switch (name) {
            case "slop" -> {
                int slop = text.integer(-1, Integer.MAX_VALUE);
                return condition instanceof Condition.And and
                        ? new Condition.And(and.parts(), slop, and.inOrder())
                        : condition;
            }
            case "inorder" -> {
                boolean inOrder = text.argument().equalsIgnoreCase("true");
                return condition instanceof Condition.And and
                        ? new Condition.And(and.parts(), and.slop(), inOrder)
                        : condition;
            }
            case "phonetic" -> {
                SearchException.requireSupport(request.supports(Feature.TEXT_ANALYSIS), "phonetic matching");
                boolean sounds = text.argument().equalsIgnoreCase("true");
                return Condition.withWords(condition, word -> withSounds(word, sounds));
            }
            default -> {
                if (!(condition instanceof Condition.Ball ball)
                        || !List.of("yield_distance_as", "epsilon").contains(name)) {
                    throw text.error("Invalid attribute " + SearchException.shown(name));
                }
                String value = text.argument();
                return name.equals("epsilon")
                        ? ball
                        : new Condition.Ball(ball.field(), ball.center(), ball.radius(), value);
            }
        }
    }
}
