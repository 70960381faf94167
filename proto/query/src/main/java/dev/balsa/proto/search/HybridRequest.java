package dev.balsa.proto.search;

import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/*
 *     FT.SEARCH for the text ────┐
 *                                ├─► reciprocal rank fusion, or a weighted sum ─► the steps of an aggregation
 *     FT.SEARCH for the vector ──┘
 */

/** The arguments of FT.HYBRID, and the fusion of its two queries. Immutable after parsing. */
public final class HybridRequest {
    private static final String KEY = "__key";
    private static final String SCORE = "__score";
    private static final String VECTOR = "__hybrid_vector";
    private static final List<String> DEFAULT_LIMIT = List.of("LIMIT", "0", "10");

    private final String index;
    private final String text;
    private final List<String> textOptions = new ArrayList<>();
    private final String field;
    private final String vector;
    /** The steps and the common options, as those of an aggregation. */
    private final SearchRequest rest;

    private String filter = "*";
    private String effort = "";
    private long k = 10;
    private double radius = Double.NaN;
    private boolean isLinear;
    private double constant = 60;
    private double alpha = 0.3;
    private double beta = 0.7;
    private long window = 20;
    private String textAlias = "";
    private String vectorAlias = "";
    private String alias = "";

    /** @param words the whole command */
    public HybridRequest(List<String> words) {
        Words in = new Words(words, 1);
        index = in.next("the index");
        SearchException.require(in.take("SEARCH"), "ERR the name of the index must be followed by SEARCH");
        text = in.next("SEARCH");
        while (!in.take("VSIM")) {
            SearchException.require(in.hasNext(), "ERR FT.HYBRID needs VSIM");
            switch (in.keyword("SEARCH")) {
                case "SCORER" -> textOptions.addAll(List.of("SCORER", in.next("SCORER")));
                case "YIELD_SCORE_AS" -> textAlias = in.next("YIELD_SCORE_AS");
                default -> throw in.unknown();
            }
        }
        field = Aggregation.fieldName(in.next("VSIM"));
        vector = in.next("VSIM");
        while (tryVectorOption(in)) {
            // The options may have any order.
        }
        if (in.take("COMBINE")) {
            readCombination(in);
        }
        rest = readRest(words.subList(in.position(), words.size()));
    }

    private boolean tryVectorOption(Words in) {
        if (in.take("FILTER")) {
            readFilter(in);
        } else if (in.take("YIELD_SCORE_AS")) {
            vectorAlias = in.next("YIELD_SCORE_AS");
        } else if (in.peek().equals("KNN") || in.peek().equals("RANGE")) {
            String method = in.keyword("VSIM");
            for (Words options = new Words(in.counted(method), 0); options.hasNext(); ) {
                readMethodOption(options);
            }
            SearchException.require(
                    method.equals("KNN") == Double.isNaN(radius), "ERR RANGE, and only it, needs RADIUS");
        } else {
            return false;
        }
        return true;
    }

    /** The query may be the first of some counted words, whose others choose a plan. */
    private void readFilter(Words in) {
        List<String> given = in.peek().matches("[135]") ? in.counted("FILTER") : List.of(in.next("FILTER"));
        filter = given.getFirst();
    }

    private void readMethodOption(Words in) {
        String option = in.keyword("VSIM");
        switch (option) {
            case "K" -> k = in.integer(option, 1, SearchRequest.RESULTS_MAX);
            case "RADIUS" -> radius = in.real(option);
            case "EF_RUNTIME", "SEARCH_WINDOW_SIZE" ->
                effort = " EF_RUNTIME " + in.integer(option, 1, Field.Vectors.EF_MAX);
            case "EPSILON", "SHARD_K_RATIO" -> {
                double _ = in.real(option);
            }
            case "YIELD_SCORE_AS" -> vectorAlias = in.next(option);
            default -> throw in.unknown();
        }
    }

    private void readCombination(Words in) {
        isLinear = in.take("LINEAR");
        SearchException.require(isLinear || in.take("RRF"), "Bad arguments for COMBINE: use RRF or LINEAR");
        Words options = new Words(in.peek().matches("\\d+") ? in.counted("COMBINE") : List.of(), 0);
        while (options.hasNext()) {
            String option = options.keyword("COMBINE");
            switch (option) {
                case "WINDOW" -> window = options.integer(option, 1, SearchRequest.RESULTS_MAX);
                case "YIELD_SCORE_AS" -> alias = options.next(option);
                case String name when name.equals("CONSTANT") && !isLinear -> constant = weight(options, option);
                case String name when name.equals("ALPHA") && isLinear -> alpha = weight(options, option);
                case String name when name.equals("BETA") && isLinear -> beta = weight(options, option);
                default -> throw options.unknown();
            }
        }
        alias = in.take("YIELD_SCORE_AS") ? in.next("YIELD_SCORE_AS") : alias;
    }

    private static double weight(Words in, String option) {
        double weight = in.real(option);
        if (weight < 0 || !Double.isFinite(weight)) {
            throw Words.bad(option, "use a number that is not negative");
        }
        return weight;
    }

    private SearchRequest readRest(List<String> given) {
        List<String> words = new ArrayList<>(List.of("FT.AGGREGATE", index, "*"));
        words.addAll(given);
        SearchRequest request = new SearchRequest(words);
        SearchException.requireSupport(!request.has(SearchRequest.Flag.WITHCURSOR), "WITHCURSOR in FT.HYBRID");
        if (Objects.requireNonNull(request.aggregation()).isLimited()) {
            return request;
        }
        words.addAll(DEFAULT_LIMIT);
        return new SearchRequest(words);
    }

    // -- the queries ------------------------------------------------------------------------------------------------

    public SearchRequest textQuery() {
        return query(text, window, textOptions);
    }

    /** A range is searched as the nearest vectors of a window, of which the fusion ignores the distant ones. */
    public SearchRequest vectorQuery() {
        long nearest = Double.isNaN(radius) ? Math.min(k, window) : window;
        String escaped = field.replaceAll("(?s).", "\\\\$0");
        String value = isParameter() ? rest.parameters().get(vector.substring(1)) : vector;
        SearchException.require(value != null, "No such parameter `" + SearchException.shown(vector) + "`");
        return query(
                "(" + filter + ")=>[KNN " + nearest + " @" + escaped + " $" + VECTOR + effort + "]",
                nearest,
                List.of("PARAMS", "2", VECTOR, Objects.requireNonNull(value)));
    }

    private boolean isParameter() {
        return vector.matches("\\$\\w+");
    }

    private SearchRequest query(String query, long count, List<String> options) {
        List<String> words = new ArrayList<>(List.of("FT.SEARCH", index, query, SearchRequest.Flag.FUSED.name()));
        words.addAll(List.of("LIMIT", "0", Long.toString(count), "TIMEOUT", Long.toString(rest.timeoutMillis())));
        words.addAll(List.of("DIALECT", Integer.toString(Math.max(2, rest.dialect()))));
        words.addAll(options);
        rest.parameters().forEach((name, value) -> words.addAll(List.of("PARAMS", "2", name, value)));
        if (!rest.loadsAll()) {
            List<String> returned = loads().stream()
                    .flatMap(load -> Stream.of(load.identifier(), "AS", load.alias()))
                    .toList();
            words.addAll(List.of("RETURN", Integer.toString(returned.size())));
            words.addAll(returned);
        }
        return new SearchRequest(words);
    }

    /** Returns the fields that LOAD names, and the others that the steps read. */
    private List<SearchRequest.Load> loads() {
        Set<String> implied = new LinkedHashSet<>(steps().inputs());
        List.of(KEY, SCORE, textAlias, vectorAlias, alias).forEach(implied::remove);
        rest.loads().forEach(load -> implied.remove(load.alias()));
        return Stream.concat(rest.loads().stream(), implied.stream().map(name -> new SearchRequest.Load(name, name)))
                .filter(load -> !load.identifier().equals(SCORE))
                .toList();
    }

    private Aggregation steps() {
        return Objects.requireNonNull(rest.aggregation());
    }

    // -- the fusion -------------------------------------------------------------------------------------------------

    /** Combines the results of the two queries. */
    public SearchResult fuse(SearchResult texts, SearchResult vectors, HeapBudget limit) {
        Map<String, ResultRow> fused = new LinkedHashMap<>();
        add(texts.rows(), alpha, textAlias, fused);
        add(
                vectors.rows().stream()
                        .filter(row -> Double.isNaN(radius) || row.distance() <= (float) radius)
                        .toList(),
                beta,
                vectorAlias,
                fused);
        List<ResultRow> rows = fused.values().stream()
                .sorted(Comparator.<ResultRow>comparingDouble(row -> -row.score())
                        .thenComparing(ResultRow::key, ResultRow.SHORTEST_FIRST))
                .toList();
        rows.forEach(this::addOwnFields);
        Aggregation.Result result = steps().run(rows, 0, limit);
        if (!steps().isGrouped()) {
            result.rows().forEach(this::removeOwnFields);
        }
        return new SearchResult(rest, result.total(), result.rows());
    }

    private void add(List<ResultRow> ranked, double weight, String name, Map<String, ResultRow> fused) {
        for (int i = 0; i < ranked.size(); i++) {
            ResultRow row = ranked.get(i);
            ResultRow earlier = fused.get(row.key());
            Map<String, Value> fields = earlier == null ? new LinkedHashMap<>(row.fields()) : earlier.fields();
            if (!name.isEmpty()) {
                fields.put(name, Value.of(row.score()));
            }
            double score = isLinear ? weight * row.score() : 1 / (constant + i + 1);
            fused.put(
                    row.key(),
                    new ResultRow(row.key(), earlier == null ? score : earlier.score() + score, 0, Value.NIL, fields));
        }
    }

    private void addOwnFields(ResultRow row) {
        row.fields().put(KEY, Value.of(row.key()));
        Stream.concat(
                        Stream.of(SCORE, alias).filter(name -> !name.isEmpty()),
                        rest.loads().stream()
                                .filter(load -> load.identifier().equals(SCORE))
                                .map(SearchRequest.Load::alias))
                .forEach(name -> row.fields().put(name, Value.of(row.score())));
    }

    /** Without LOAD, a row has its key and its score. */
    private void removeOwnFields(ResultRow row) {
        boolean hasLoad = rest.loadsAll() || !rest.loads().isEmpty();
        for (String name : List.of(KEY, SCORE)) {
            boolean isLoaded =
                    rest.loads().stream().anyMatch(load -> load.alias().equals(name));
            if (!isLoaded && (hasLoad || name.equals(SCORE) && !alias.isEmpty())) {
                row.fields().remove(name);
            }
        }
    }

    public static void reply(SearchResult result, double millis, RespWriter out) {
        out.map(4);
        out.simple("total_results");
        out.integer(result.total());
        out.simple("results");
        out.array(result.rows().size());
        result.rows().forEach(row -> SearchResult.replyFields(row.fields(), out));
        out.simple("warnings");
        out.array(0);
        out.simple("execution_time");
        out.real(millis);
    }
}
