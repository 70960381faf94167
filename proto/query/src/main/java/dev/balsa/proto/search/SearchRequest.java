package dev.balsa.proto.search;

import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The arguments of FT.SEARCH or FT.AGGREGATE. Immutable after parsing. */
public final class SearchRequest {
    /** The limit of the offset plus the count of LIMIT, and of the neighbors of KNN. */
    public static final int RESULTS_MAX = 1_000_000;

    static final int DIALECT_MAX = 4;
    private static final long CURSOR_IDLE_MAX_MILLIS = 300_000;

    private final List<String> words;
    private final ClusterVersion version;
    private final String index;
    private final String query;
    private final @Nullable Aggregation aggregation;
    private final Map<String, String> parameters = new LinkedHashMap<>();
    /** The query syntax of the conditions that FILTER and GEOFILTER add. */
    private final List<String> conditions = new ArrayList<>();

    private final List<Load> loads = new ArrayList<>();
    private final Set<Flag> flags = EnumSet.noneOf(Flag.class);
    private boolean loadsAll;
    private @Nullable List<String> inKeys;
    private @Nullable List<String> inFields;
    private @Nullable String sortBy;
    private @Nullable String language;
    private String payload = "";
    private Scorer scorer = Scorer.BM25STD;
    private @Nullable Highlight highlight;
    private @Nullable Summary summary;
    private boolean descending;
    private int dialect = 1;
    private int slop = -1;
    private int offset;
    private int count = 10;
    private long timeoutMillis;
    private int cursorCount = 1_000;
    private long cursorIdleMillis = CURSOR_IDLE_MAX_MILLIS;

    /** The options without a value. */
    public enum Flag {
        NOCONTENT,
        VERBATIM,
        NOSTOPWORDS,
        WITHSCORES,
        WITHSORTKEYS,
        INORDER,
        ADDSCORES,
        WITHCURSOR,
        WITHPAYLOADS,
        /** A query of FT.HYBRID: its values have their types, and the score of a neighbor is its similarity. */
        FUSED
    }

    /** The scoring functions. */
    public enum Scorer {
        BM25STD,
        BM25STD_TANH,
        BM25STD_NORM,
        BM25,
        TFIDF,
        TFIDF_DOCNORM,
        DISMAX,
        DOCSCORE,
        HAMMING
    }

    /** @param identifier a field of the index, a field of a hash, or a JSON path */
    public record Load(String identifier, String alias) {}

    /** @param fields empty for all */
    public record Highlight(List<String> fields, String open, String close) {}

    /**
     * @param fields empty for all
     * @param words the length of a fragment
     */
    public record Summary(List<String> fields, int fragments, int words, String separator) {}

    /** @param words the whole command */
    public SearchRequest(List<String> words) {
        this(words, ClusterVersion.NEWEST);
    }

    /** Refuses the options that a cluster version lacks. */
    public SearchRequest(List<String> words, ClusterVersion version) {
        this.version = version;
        this.words = words;
        Words in = new Words(words, 1);
        index = in.next("the index");
        query = in.next("the query");
        aggregation = words.getFirst().equalsIgnoreCase("FT.AGGREGATE") ? new Aggregation() : null;
        loadsAll = aggregation == null;
        while (in.hasNext()) {
            String option = in.keyword("the command");
            if (!tryCommon(option, in)
                    && !(aggregation == null ? trySearch(option, in) : tryAggregate(aggregation, option, in))) {
                throw in.unknown();
            }
        }
    }

    private boolean tryCommon(String option, Words in) {
        switch (option) {
            case "VERBATIM", "NOSTOPWORDS", "INORDER" -> flags.add(Flag.valueOf(option));
            case "WITHCOUNT", "WITHOUTCOUNT" -> {} // The count is always exact.
            case "DIALECT" -> dialect = (int) in.integer(option, 1, DIALECT_MAX);
            case "SLOP" -> slop = (int) in.integer(option, -1, Integer.MAX_VALUE);
            case "TIMEOUT" -> timeoutMillis = in.integer(option, 0, Integer.MAX_VALUE);
            case "LANGUAGE" -> language = IndexDefinition.language(in.next(option), version);
            case "SCORER" -> scorer = scorer(in.next(option));
            case "PARAMS" -> {
                Words pairs = new Words(in.counted(option), 0);
                while (pairs.hasNext()) {
                    String name = pairs.next(option);
                    SearchException.require(pairs.hasNext(), "Parameters must be specified in PARAM VALUE pairs");
                    SearchException.require(
                            parameters.put(name, pairs.next(option)) == null,
                            "Duplicate parameter `" + SearchException.shown(name) + "`");
                }
            }
            case "HIGHLIGHT", "SUMMARIZE" -> {
                SearchException.requireSupport(aggregation == null && supports(Feature.TEXT_ANALYSIS), option);
                List<String> fields = in.take("FIELDS") ? in.counted("FIELDS") : List.of();
                if (option.equals("SUMMARIZE")) {
                    summary = readSummary(fields, in);
                } else {
                    highlight = in.take("TAGS")
                            ? new Highlight(fields, in.next("TAGS"), in.next("TAGS"))
                            : new Highlight(fields, "<b>", "</b>");
                }
            }
            case "EXPANDER" -> {
                SearchException.requireSupport(supports(Feature.SEARCH_EXTENSIONS), option);
                String name = in.keyword(option);
                SearchException.requireSupport(
                        List.of("DEFAULT", "SYNONYM", "SBSTEM", "PHONETIC").contains(name),
                        "the expander " + SearchException.shown(name));
            }
            case "PAYLOAD" -> {
                SearchException.requireSupport(supports(Feature.SEARCH_EXTENSIONS), option);
                payload = in.next(option);
            }
            case "WITHPAYLOADS" -> {
                SearchException.requireSupport(aggregation == null && supports(Feature.SEARCH_EXTENSIONS), option);
                flags.add(Flag.WITHPAYLOADS);
            }
            // FT.HYBRID may return its rows in any order then, and so also in that of their scores.
            case "NOSORT" ->
                SearchException.requireSupport(aggregation != null && supports(Feature.SEARCH_EXTENSIONS), option);
            case "EXPLAINSCORE", "FORMAT" -> throw SearchException.unsupported(option);
            default -> {
                return false;
            }
        }
        return true;
    }

    private static Summary readSummary(List<String> fields, Words in) {
        int fragments = 3;
        int length = 20;
        String separator = "... ";
        while (List.of("FRAGS", "LEN", "SEPARATOR").contains(in.peek())) {
            switch (in.keyword("SUMMARIZE")) {
                case "FRAGS" -> fragments = (int) in.integer("FRAGS", 1, RESULTS_MAX);
                case "LEN" -> length = (int) in.integer("LEN", 1, RESULTS_MAX);
                default -> separator = in.next("SEPARATOR");
            }
        }
        return new Summary(fields, fragments, length, separator);
    }

    private Scorer scorer(String name) {
        if ((name.equals("HAMMING") || name.equals("BM25STD.NORM")) && !supports(Feature.SEARCH_EXTENSIONS)) {
            throw SearchException.unsupported("the scorer " + name);
        }
        return Arrays.stream(Scorer.values())
                .filter(scorer -> scorer.name().replace('_', '.').equals(name))
                .findAny()
                .orElseThrow(() -> new SearchException("No such scorer " + SearchException.shown(name)));
    }

    private boolean trySearch(String option, Words in) {
        switch (option) {
            case "NOCONTENT", "WITHSCORES", "WITHSORTKEYS" -> flags.add(Flag.valueOf(option));
            case String name
            when name.equals(Flag.FUSED.name()) && supports(Feature.SEARCH_EXTENSIONS) -> flags.add(Flag.FUSED);
            case "INKEYS" -> inKeys = in.counted(option);
            case "INFIELDS" -> inFields = in.counted(option);
            case "FILTER", "GEOFILTER" -> {
                StringBuilder condition = new StringBuilder("@");
                in.next(option).chars().forEach(c -> condition.append('\\').append((char) c));
                condition.append(":[");
                for (int i = option.equals("FILTER") ? 2 : 4; i > 0; i--) {
                    condition.append(' ').append(in.next(option));
                }
                conditions.add(condition + "]");
            }
            case "RETURN" -> {
                loadsAll = false;
                readLoads(in.counted(option));
                flags.addAll(loads.isEmpty() ? List.of(Flag.NOCONTENT) : List.of());
            }
            case "SORTBY" -> {
                sortBy = Aggregation.fieldName(in.next(option));
                descending = !in.take("ASC") && in.take("DESC");
            }
            case "LIMIT" -> {
                offset = (int) in.integer(option, 0, RESULTS_MAX);
                count = (int) in.integer(option, 0, RESULTS_MAX - offset);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean tryAggregate(Aggregation steps, String option, Words in) {
        switch (option) {
            case "ADDSCORES" -> flags.add(Flag.ADDSCORES);
            case "WITHSCHEMA" -> throw SearchException.unsupported(option);
            case "LOAD" -> {
                SearchException.require(!steps.isGrouped(), "ERR LOAD must precede GROUPBY");
                if (in.take("*")) {
                    loadsAll = true;
                } else {
                    readLoads(in.counted(option));
                }
            }
            case "WITHCURSOR" -> {
                flags.add(Flag.WITHCURSOR);
                while (in.peek().equals("COUNT") || in.peek().equals("MAXIDLE")) {
                    if (in.keyword(option).equals("COUNT")) {
                        cursorCount = (int) in.integer("COUNT", 1, Integer.MAX_VALUE);
                    } else {
                        cursorIdleMillis = Math.min(in.integer("MAXIDLE", 1, Long.MAX_VALUE), CURSOR_IDLE_MAX_MILLIS);
                    }
                }
            }
            default -> {
                return steps.tryParse(option, in);
            }
        }
        return true;
    }

    private void readLoads(List<String> words) {
        for (Words in = new Words(words, 0); in.hasNext(); ) {
            String identifier = aggregation == null ? in.next("RETURN") : Aggregation.fieldName(in.next("LOAD"));
            loads.add(new Load(identifier, in.take("AS") ? in.next("AS") : identifier));
        }
    }

    /** Returns the order of the documents of FT.SEARCH: by SORTBY, or else by distance and score; and then by key. */
    public Comparator<ResultRow> order() {
        Comparator<ResultRow> first = sortBy != null
                ? (a, b) -> Value.compare(a.sortKey(), b.sortKey(), descending)
                : Comparator.comparingDouble(ResultRow::distance).thenComparingDouble(row -> -row.score());
        return first.thenComparing(ResultRow::key, keyOrder());
    }

    /** Returns the order in which nearest neighbors are selected. */
    public Comparator<ResultRow> distanceOrder() {
        return Comparator.comparingDouble(ResultRow::distance).thenComparing(ResultRow::key, keyOrder());
    }

    private Comparator<String> keyOrder() {
        return has(Flag.FUSED) ? ResultRow.SHORTEST_FIRST : Comparator.naturalOrder();
    }

    /** Returns whether the {@link #order} of a KNN query, whose distance has this name, is that of the distances. */
    public boolean ordersByDistance(String name) {
        return aggregation == null
                && (sortBy == null
                        ? !has(Flag.WITHSCORES)
                        : sortBy.equals(name)
                                && !descending
                                && loads().stream()
                                        .noneMatch(load -> load.alias().equals(name)
                                                && !load.identifier().equals(name)));
    }

    /** Returns whether the reply depends on the scores of the documents. */
    public boolean needsScores() {
        return aggregation != null ? has(Flag.ADDSCORES) : has(Flag.WITHSCORES) || sortBy == null && count > 0;
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    public boolean supports(Feature feature) {
        return version.supports(feature);
    }

    public @Nullable Highlight highlight() {
        return highlight;
    }

    public @Nullable Summary summary() {
        return summary;
    }

    public List<String> words() {
        return words;
    }

    public String index() {
        return index;
    }

    public String query() {
        return query;
    }

    /** Returns the steps of FT.AGGREGATE, or null for FT.SEARCH. */
    public @Nullable Aggregation aggregation() {
        return aggregation;
    }

    public Map<String, String> parameters() {
        return parameters;
    }

    public List<String> conditions() {
        return conditions;
    }

    public List<Load> loads() {
        return loads;
    }

    public boolean loadsAll() {
        return loadsAll;
    }

    public @Nullable List<String> inKeys() {
        return inKeys;
    }

    public @Nullable List<String> inFields() {
        return inFields;
    }

    public @Nullable String sortBy() {
        return sortBy;
    }

    public @Nullable String language() {
        return language;
    }

    /** Returns what the scorer HAMMING compares with the payloads of the documents. */
    public String payload() {
        return payload;
    }

    public Scorer scorer() {
        return scorer;
    }

    public int dialect() {
        return dialect;
    }

    /** Returns the most words between the words of the query, or -1 for any number. */
    public int slop() {
        return slop;
    }

    public int offset() {
        return offset;
    }

    public int count() {
        return count;
    }

    /** Returns 0 if the request sets no timeout. */
    public long timeoutMillis() {
        return timeoutMillis;
    }

    public int cursorCount() {
        return cursorCount;
    }

    public long cursorIdleMillis() {
        return cursorIdleMillis;
    }
}
