package dev.balsa.node.search;

import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.SearchRequest;
import dev.balsa.proto.search.Value;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Applies HIGHLIGHT and SUMMARIZE to the text fields of rows. Used for one query. */
final class Highlighter {
    private final View view;
    private final Index index;
    private final SearchRequest request;
    private final Matcher matcher;
    private final Condition query;
    private final HeapBudget limit;

    /** The terms of the query in each field. */
    private final Map<Field, Set<String>> terms = new LinkedHashMap<>();

    Highlighter(View view, SearchRequest request, Matcher matcher, Condition query, HeapBudget limit) {
        this.view = view;
        this.index = view.index();
        this.request = request;
        this.matcher = matcher;
        this.query = query;
        this.limit = limit;
        SearchRequest.Highlight highlight = request.highlight();
        SearchRequest.Summary summary = request.summary();
        SearchException.require(
                highlight == null && summary == null
                        || Collections.disjoint(index.definition().options(), List.of("NOHL", "NOOFFSETS")),
                "Cannot use highlight/summarize because NOHL or NOOFFSETS was specified at index level");
        Stream.concat(
                        highlight == null ? Stream.empty() : highlight.fields().stream(),
                        summary == null ? Stream.empty() : summary.fields().stream())
                .forEach(name -> SearchException.require(
                        index.definition().field(name) != null,
                        "Property `" + SearchException.shown(name) + "` is not in schema"));
    }

    /** Must be called after the query's patterns have been expanded. */
    void apply(ResultRow row) {
        if (request.highlight() == null && request.summary() == null) {
            return;
        }
        Source source = view.open(row.key(), new Source.Paths(limit::require));
        String language = source == null ? index.definition().language() : index.languageOf(source);
        row.fields().replaceAll((name, value) -> {
            String identifier = request.loads().stream()
                    .filter(load -> load.alias().equals(name))
                    .map(SearchRequest.Load::identifier)
                    .findAny()
                    .orElse(name);
            return index.definition().fields().stream()
                    .filter(field -> field.type() == Field.Type.TEXT && value instanceof Value.Text)
                    .filter(field -> field.name().equals(identifier)
                            || field.identifier().equals(identifier))
                    .findAny()
                    .map(field -> Value.of(apply(value.text(), field, language)))
                    .orElse(value);
        });
    }

    private String apply(String text, Field field, String language) {
        SearchRequest.Highlight highlight = request.highlight();
        SearchRequest.Summary summary = request.summary();
        highlight = highlight != null && covers(highlight.fields(), field) ? highlight : null;
        summary = summary != null && covers(summary.fields(), field) ? summary : null;
        if (highlight == null && summary == null) {
            return text;
        }
        Set<String> wanted = terms.computeIfAbsent(field, this::termsIn);
        Passages passages = new Passages(text, limit.another());
        index.analyzer().forEachToken(text, token -> {
            passages.addWord(token.start(), token.end());
            if (!index.isStopWord(token.word())) {
                index.analyzer().forEachTerm(token, field, language, term -> {
                    if (wanted.contains(term)) {
                        passages.markLast(term.equals(token.bigram()));
                    }
                });
            }
        });
        return summary == null ? passages.whole(highlight) : passages.best(summary, highlight);
    }

    private static boolean covers(List<String> names, Field field) {
        return names.isEmpty() || names.contains(field.name());
    }

    private Set<String> termsIn(Field field) {
        int number = index.definition().numberOf(field.name());
        Set<String> all = new LinkedHashSet<>();
        Ranking.words(query)
                .filter(word -> word.fields().contains(number))
                .forEach(word -> all.addAll(matcher.expand(word)));
        return Collections.unmodifiableSet(all);
    }
}
