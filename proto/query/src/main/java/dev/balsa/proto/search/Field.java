package dev.balsa.proto.search;

import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.Feature;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A field of an index. Immutable.
 *
 * @param identifier the name in a hash, or a JSON path
 * @param name the name in queries
 * @param separator divides the value of a tag field; empty for none
 * @param phonetic the matcher of a text field, such as {@code dm:en}; empty for none
 */
public record Field(
        String identifier,
        String name,
        Type type,
        Set<Flag> flags,
        double weight,
        String separator,
        String phonetic,
        Coordinates coordinates,
        Vectors vectors) {
    /** The types of fields. */
    public enum Type {
        TEXT,
        TAG,
        NUMERIC,
        GEO,
        GEOSHAPE,
        VECTOR
    }

    /** The coordinate systems of shapes. */
    public enum Coordinates {
        SPHERICAL,
        FLAT
    }

    /** The options without a value, in the order of FT.INFO. */
    public enum Flag {
        CASESENSITIVE,
        SORTABLE,
        UNF,
        NOSTEM,
        NOINDEX,
        WITHSUFFIXTRIE,
        INDEXEMPTY,
        INDEXMISSING
    }

    /** The types of the elements of a vector. */
    public enum Element {
        FLOAT32,
        FLOAT64,
        FLOAT16,
        BFLOAT16,
        INT8,
        UINT8
    }

    /** The distances of vectors. */
    public enum Distance {
        L2,
        IP,
        COSINE;

        /** Maps a distance to a number that is 1 for equal unit vectors, and falls towards 0. */
        public double similarity(double distance) {
            return this == L2 ? 1 / (1 + distance) : 1 - distance / 2;
        }
    }

    /** The settings of a vector field. */
    public record Vectors(
            boolean hnsw,
            Element element,
            int dimensions,
            Distance distance,
            int m,
            int efConstruction,
            int efRuntime) {
        static final Vectors NONE = new Vectors(false, Element.FLOAT32, 0, Distance.L2, 0, 0, 0);
        public static final int EF_MAX = 1_000_000;
        private static final int DIMENSIONS_MAX = 65_536;
        private static final int M_MAX = 4_096;

        /** SVS-VAMANA is another proximity graph, so its options are translated to those of HNSW. */
        static Vectors parse(Words words, ClusterVersion version) {
            String algorithm = words.keyword("vector similarity algorithm");
            boolean vamana = algorithm.equals("SVS-VAMANA");
            SearchException.requireSupport(
                    !vamana || version.supports(Feature.SEARCH_EXTENSIONS), "the algorithm SVS-VAMANA");
            SearchException.require(
                    algorithm.equals("HNSW") || algorithm.equals("FLAT") || vamana,
                    "Bad arguments for vector similarity algorithm: use FLAT or HNSW");
            Words options = new Words(words.counted("vector similarity number of parameters"), 0);
            Element element = null;
            Distance distance = null;
            int dimensions = 0;
            int m = 16;
            int efConstruction = 200;
            int efRuntime = 10;
            while (options.hasNext()) {
                String option = options.keyword("VECTOR");
                switch (option) {
                    case "TYPE" -> element = constant(Element.values(), options.keyword(option), option);
                    case "DISTANCE_METRIC" -> distance = constant(Distance.values(), options.keyword(option), option);
                    case "DIM" -> dimensions = (int) options.integer(option, 1, DIMENSIONS_MAX);
                    case "M" -> m = (int) options.integer(option, 2, M_MAX);
                    case "EF_CONSTRUCTION" -> efConstruction = (int) options.integer(option, 1, EF_MAX);
                    case "EF_RUNTIME" -> efRuntime = (int) options.integer(option, 1, EF_MAX);
                    case "INITIAL_CAP", "BLOCK_SIZE", "EPSILON" -> {
                        double _ = options.real(option);
                    }
                    case String name
                    when vamana && name.equals("GRAPH_MAX_DEGREE") -> m = (int) options.integer(option, 4, M_MAX) / 2;
                    case String name
                    when vamana && name.equals("CONSTRUCTION_WINDOW_SIZE") ->
                        efConstruction = (int) options.integer(option, 1, EF_MAX);
                    case String name
                    when vamana && name.equals("SEARCH_WINDOW_SIZE") ->
                        efRuntime = (int) options.integer(option, 1, EF_MAX);
                    case String name
                    when vamana
                            && List.of("COMPRESSION", "TRAINING_THRESHOLD", "REDUCE")
                                    .contains(name) -> {
                        String _ = options.next(option);
                    }
                    default -> throw Words.bad("algorithm " + algorithm, SearchException.shown(option));
                }
            }
            if (element == null || distance == null || dimensions == 0) {
                throw new SearchException("Missing mandatory parameter: cannot create " + algorithm
                        + " index without specifying "
                        + (element == null ? "TYPE" : dimensions == 0 ? "DIM" : "DISTANCE_METRIC") + " argument");
            }
            return new Vectors(!algorithm.equals("FLAT"), element, dimensions, distance, m, efConstruction, efRuntime);
        }
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    static Field parse(Words words, boolean ofJson, ClusterVersion version) {
        String identifier = words.next("SCHEMA");
        String name = words.take("AS") ? words.next("AS") : identifier;
        SearchException.require(words.hasNext(), "Field `" + SearchException.shown(name) + "` does not have a type");
        Type type = find(Type.values(), words.keyword("SCHEMA"));
        if (type == null) {
            throw new SearchException("Invalid field type for field `" + SearchException.shown(name) + "`");
        }
        SearchException.requireSupport(
                type != Type.GEOSHAPE || version.supports(Feature.SEARCH_EXTENSIONS), "the field type GEOSHAPE");
        Coordinates coordinates = type == Type.GEOSHAPE && !words.take("SPHERICAL") && words.take("FLAT")
                ? Coordinates.FLAT
                : Coordinates.SPHERICAL;
        Vectors vectors = type == Type.VECTOR ? Vectors.parse(words, version) : Vectors.NONE;
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        double weight = 1;
        String separator = ofJson ? "" : ",";
        String phonetic = "";
        while (true) {
            Flag flag = find(Flag.values(), words.peek());
            if (flag != null && words.take(flag.name())) {
                flags.add(flag);
            } else if (type == Type.TEXT && words.take("WEIGHT")) {
                weight = words.real("WEIGHT");
                SearchException.require(weight >= 0 && Double.isFinite(weight), "Bad arguments for WEIGHT");
            } else if (type == Type.TAG && words.take("SEPARATOR")) {
                separator = words.next("SEPARATOR");
                SearchException.require(separator.length() == 1, "Tag separator must be a single character");
            } else if (type == Type.TEXT && words.take("PHONETIC")) {
                SearchException.requireSupport(version.supports(Feature.TEXT_ANALYSIS), "PHONETIC");
                phonetic = words.next("PHONETIC");
                SearchException.require(
                        List.of("dm:en", "dm:fr", "dm:pt", "dm:es").contains(phonetic),
                        "Matcher Format: use dm:en, dm:fr, dm:pt or dm:es");
            } else {
                return new Field(identifier, name, type, flags, weight, separator, phonetic, coordinates, vectors);
            }
        }
    }

    private static <T extends Enum<T>> @Nullable T find(T[] constants, String name) {
        return Arrays.stream(constants)
                .filter(constant -> constant.name().equals(name))
                .findAny()
                .orElse(null);
    }

    private static <T extends Enum<T>> T constant(T[] constants, String name, String option) {
        T constant = find(constants, name);
        if (constant == null) {
            throw Words.bad("vector similarity " + option, "use one of " + Arrays.toString(constants));
        }
        return constant;
    }
}
