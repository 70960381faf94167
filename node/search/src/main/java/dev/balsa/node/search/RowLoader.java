package dev.balsa.node.search;

import dev.balsa.proto.log.Feature;
import dev.balsa.proto.search.Aggregation;
import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.ResultRow;
import dev.balsa.proto.search.SearchException;
import dev.balsa.proto.search.SearchRequest;
import dev.balsa.proto.search.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the values of a query's rows from their keys. Used for one query. */
final class RowLoader {
    private static final String KEY = "__key";
    private static final String SCORE = "__score";

    private final View view;
    private final Index index;
    private final SearchRequest request;
    private final Source.Paths paths;
    /** The distances of the documents, by the names of their fields. */
    private final Map<String, Map<Integer, Double>> distances;
    /** The fields that the steps of an aggregation read, and that LOAD does not name. */
    private final List<String> implied = new ArrayList<>();

    private final boolean asArrays;
    private final boolean exact;

    RowLoader(View view, SearchRequest request, Map<String, Map<Integer, Double>> distances, HeapBudget limit) {
        this.paths = new Source.Paths(limit::require);
        this.view = view;
        this.index = view.index();
        this.request = request;
        this.distances = distances;
        this.asArrays = request.dialect() > 2 && index.definition().isOfJson();
        this.exact = index.supports(Feature.EXACT_SEARCH);
        Aggregation aggregation = request.aggregation();
        String sortBy = request.sortBy();
        for (String name :
                aggregation != null ? aggregation.inputs() : sortBy != null ? List.of(sortBy) : List.<String>of()) {
            boolean loaded =
                    request.loads().stream().anyMatch(load -> load.alias().equals(name));
            SearchException.require(
                    loaded
                            || index.definition().field(name) != null
                            || distances.containsKey(name)
                            || name.equals(KEY)
                            || exact && isPath(name)
                            || aggregation != null
                                    && (request.loadsAll() || name.equals(SCORE) && request.needsScores()),
                    "Property `" + SearchException.shown(name) + "` not loaded nor in schema");
            if (!loaded && aggregation != null && !name.equals(SCORE)) {
                implied.add(name);
            }
        }
        request.loads().stream()
                .map(SearchRequest.Load::identifier)
                .filter(this::isPath)
                .forEach(paths::get);
    }

    private boolean isPath(String name) {
        return index.definition().isOfJson() && name.startsWith("$");
    }

    /** Returns the value that FT.SEARCH sorts a document by. Text is compared without its case. */
    Value sortKey(int document, String key) {
        String name = request.sortBy();
        if (name == null) {
            return Value.NIL;
        }
        String identifier = request.loads().stream()
                .filter(load -> load.alias().equals(name))
                .map(SearchRequest.Load::identifier)
                .findAny()
                .orElse(name);
        Value value = load(document, key, view.open(key, paths), identifier, true, false)
                .computed();
        Field field = index.definition().field(identifier);
        boolean folds = field != null && !field.has(Field.Flag.UNF) && !field.has(Field.Flag.CASESENSITIVE);
        return folds && value instanceof Value.Text(String text)
                ? Value.of(index.analyzer().lower(text))
                : value;
    }

    /** Adds the fields that the request asks for to a row. */
    void fill(int document, ResultRow row) {
        fill(document, row, _ -> true, true);
        if (request.has(SearchRequest.Flag.WITHPAYLOADS)) {
            put(row.fields(), ResultRow.PAYLOAD, index.payloadOf(view.open(row.key(), paths)));
        }
    }

    private void fill(int document, ResultRow row, Predicate<String> isWanted, boolean whole) {
        if (request.has(SearchRequest.Flag.NOCONTENT)) {
            return;
        }
        boolean aggregates = request.aggregation() != null;
        boolean typed = aggregates || request.has(SearchRequest.Flag.FUSED);
        Source source = view.open(row.key(), paths);
        Map<String, Value> fields = row.fields();
        if (request.has(SearchRequest.Flag.ADDSCORES)) {
            fields.put(SCORE, Value.of(row.score()));
        }
        if (aggregates || request.loadsAll() && !typed) {
            distances.keySet().forEach(name -> put(fields, name, load(document, row.key(), source, name, true, false)));
        }
        String sortBy = request.sortBy();
        if (request.loadsAll() && sortBy != null) {
            put(fields, sortBy, load(document, row.key(), source, sortBy, false, asArrays));
        }
        for (SearchRequest.Load load : request.loads()) {
            if (isWanted.test(load.alias())) {
                put(fields, load.alias(), load(document, row.key(), source, load.identifier(), typed, asArrays));
            }
        }
        implied.forEach(name -> put(fields, name, load(document, row.key(), source, name, true, false)));
        if (request.loadsAll() && source != null && whole) {
            source.loadAll(fields, asArrays);
            if (!index.definition().payloadField().isEmpty()) {
                fields.remove(index.definition().payloadField());
            }
        } else if (request.loadsAll() && source != null && !index.definition().isOfJson()) {
            // LOAD * supplies a field of the hash that has the name of a missing input.
            Objects.requireNonNull(request.aggregation()).inputs().stream()
                    .filter(name -> !fields.containsKey(name))
                    .forEach(name -> put(fields, name, source.load(name, false)));
        }
    }

    /** Adds at least the fields that the steps of an aggregation read, with the values that {@link #fill} gives them. */
    void fillInputs(int document, ResultRow row) {
        Set<String> inputs = Objects.requireNonNull(request.aggregation()).inputs();
        if (!inputs.isEmpty()) {
            fill(document, row, inputs::contains, inputs.contains("$"));
        }
    }

    private static void put(Map<String, Value> fields, String name, Value value) {
        if (!value.isNil()) {
            fields.put(name, value);
        }
    }

    /** @param typed whether the value of a numeric field becomes a number */
    private Value load(int document, String key, @Nullable Source source, String name, boolean typed, boolean all) {
        Map<Integer, Double> yielded = distances.get(name);
        if (yielded != null) {
            Double distance = yielded.get(document);
            return distance == null ? Value.NIL : Value.of(distance);
        }
        if (name.equals(KEY) || source == null) {
            return name.equals(KEY) ? Value.of(key) : Value.NIL;
        }
        Field field = index.definition().field(name);
        String identifier = field == null ? name : field.identifier();
        Value value = exact && source instanceof Source.Json json
                ? json.loadShown(identifier, all)
                : source.load(identifier, all);
        boolean numeric = typed && field != null && field.type() == Field.Type.NUMERIC && !Double.isNaN(value.number());
        return numeric ? Value.of(value.number()) : value;
    }
}
