package dev.balsa.proto.search;

import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The definition of an index, as FT.CREATE gives it. Two definitions with the same words are equal. Immutable. */
public final class IndexDefinition {
    public static final int FIELDS_MAX = 1_024;
    /** The languages, which are named like their Snowball stemmers. */
    public static final List<String> LANGUAGES = List.of(
            "english",
            "arabic",
            "armenian",
            "basque",
            "catalan",
            "danish",
            "dutch",
            "finnish",
            "french",
            "german",
            "greek",
            "hindi",
            "hungarian",
            "indonesian",
            "irish",
            "italian",
            "lithuanian",
            "nepali",
            "norwegian",
            "portuguese",
            "romanian",
            "russian",
            "serbian",
            "spanish",
            "swedish",
            "tamil",
            "turkish",
            "yiddish");

    /** Needs no stemmer. Its texts are split like those of any language, and English words in them are stemmed. */
    public static final String CHINESE = "chinese";

    private static final List<String> STOP_WORDS = List.of(("a is the an and are as at be but by for if in into it no"
                    + " not of on or such that their then there these they this to was will with")
            .split(" ", -1));

    private final List<String> words;
    private final List<Field> fields = new ArrayList<>();
    private final Map<String, Integer> numbers = new LinkedHashMap<>();
    private final List<String> options = new ArrayList<>();
    private boolean ofJson;
    private List<String> prefixes = List.of("");
    private String filterText = "";
    private @Nullable Expression filter;
    private String language = LANGUAGES.getFirst();
    private String languageField = "__language";
    private double score = 1;
    private String scoreField = "__score";
    private String payloadField = "";
    private Set<String> stopWords = new LinkedHashSet<>(STOP_WORDS);
    private boolean hasOwnStopWords;

    /** @param words the arguments of FT.CREATE, from the name of the index on */
    public IndexDefinition(List<String> words) {
        this(words, ClusterVersion.NEWEST);
    }

    /** Refuses the options that a cluster version lacks. */
    public IndexDefinition(List<String> words, ClusterVersion version) {
        this.words = List.copyOf(words);
        Words in = new Words(this.words, 1);
        while (!in.take("SCHEMA")) {
            SearchException.require(in.hasNext(), "No schema found");
            readOption(in, version);
        }
        SearchException.require(in.hasNext(), "Fields arguments are missing");
        while (in.hasNext()) {
            Field field = Field.parse(in, ofJson, version);
            SearchException.require(
                    numbers.put(field.name(), fields.size()) == null,
                    "Duplicate field in schema - " + SearchException.shown(field.name()));
            SearchException.require(fields.size() < FIELDS_MAX, "Schema is limited to " + FIELDS_MAX + " fields");
            fields.add(field);
        }
    }

    private void readOption(Words in, ClusterVersion version) {
        String option = in.keyword("FT.CREATE");
        switch (option) {
            case "ON" -> {
                ofJson = in.take("JSON");
                SearchException.require(ofJson || in.take("HASH"), "Invalid rule type: use HASH or JSON");
            }
            case "PREFIX" -> {
                List<String> given = in.counted(option);
                prefixes = given.isEmpty() ? prefixes : given;
            }
            case "FILTER" -> {
                filterText = in.next(option);
                filter = Expression.parse(filterText);
            }
            case "LANGUAGE" -> language = language(in.next(option), version);
            case "LANGUAGE_FIELD" -> languageField = in.next(option);
            case "SCORE" -> {
                score = in.real(option);
                SearchException.require(score >= 0 && score <= 1, "Invalid score: use a number from 0 to 1");
            }
            case "SCORE_FIELD" -> scoreField = in.next(option);
            case "STOPWORDS" -> {
                stopWords = in.counted(option).stream()
                        .map(Letters::lower)
                        .collect(Collectors.toCollection(LinkedHashSet::new));
                hasOwnStopWords = true;
            }
            // These options save memory in Redis, and have no effect here.
            case "NOFREQS", "NOFIELDS", "NOOFFSETS", "NOHL", "MAXTEXTFIELDS" -> options.add(option);
            case "PAYLOAD_FIELD" -> {
                SearchException.requireSupport(version.supports(Feature.SEARCH_EXTENSIONS), option);
                payloadField = in.next(option);
            }
            // The contents of an index depend only on the keys, and not on when they were written.
            case "SKIPINITIALSCAN" ->
                SearchException.requireSupport(version.supports(Feature.SEARCH_EXTENSIONS), option);
            case "TEMPORARY", "INDEXALL" -> throw SearchException.unsupported(option);
            default -> throw in.unknown();
        }
    }

    /** Returns the name of a language in {@link #LANGUAGES}, or {@link #CHINESE}. */
    static String language(String given, ClusterVersion version) {
        String name = given.toLowerCase(Locale.ROOT);
        if (name.equals(CHINESE)) {
            SearchException.requireSupport(version.supports(Feature.TEXT_ANALYSIS), "the language chinese");
            return name;
        }
        SearchException.require(LANGUAGES.contains(name), "No such language");
        return name;
    }

    /** Returns whether this definition differs from another only by additional fields, as after FT.ALTER. */
    public boolean addsFieldsTo(IndexDefinition other) {
        return fields.size() > other.fields.size()
                && fields.subList(0, other.fields.size()).equals(other.fields)
                && words.size() > other.words.size()
                && words.subList(0, other.words.size()).equals(other.words);
    }

    public List<String> words() {
        return words;
    }

    public String name() {
        return words.getFirst();
    }

    public boolean isOfJson() {
        return ofJson;
    }

    public List<String> prefixes() {
        return prefixes;
    }

    public List<Field> fields() {
        return fields;
    }

    /** Returns the position of a field in {@link #fields}, or -1. */
    public int numberOf(String name) {
        return numbers.getOrDefault(name, -1);
    }

    public @Nullable Field field(String name) {
        return numbers.containsKey(name) ? fields.get(numberOf(name)) : null;
    }

    public List<String> options() {
        return options;
    }

    public @Nullable Expression filter() {
        return filter;
    }

    public String filterText() {
        return filterText;
    }

    public String language() {
        return language;
    }

    public String languageField() {
        return languageField;
    }

    public double score() {
        return score;
    }

    public String scoreField() {
        return scoreField;
    }

    /** Returns an empty text if documents have no payloads. */
    public String payloadField() {
        return payloadField;
    }

    public Set<String> stopWords() {
        return stopWords;
    }

    public boolean hasOwnStopWords() {
        return hasOwnStopWords;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof IndexDefinition definition && words.equals(definition.words);
    }

    @Override
    public int hashCode() {
        return words.hashCode();
    }
}
