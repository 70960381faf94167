package dev.balsa.proto.search;

import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The reply of FT.INFO, whose layout some clients read by position. Stateless. */
public final class IndexInfo {
    // The names of the counts that the groups report.
    public static final String DOCUMENTS = "documents";
    public static final String TERMS = "terms";
    public static final String POSTINGS = "postings";
    public static final String TERM_BYTES = "term bytes";
    public static final String DOCUMENT_BYTES = "document bytes";
    public static final String VECTOR_BYTES = "vector bytes";
    public static final String UNLINKED = "unlinked vectors";
    public static final String UNSCANNED_SLOTS = "unscanned slots";

    private static final double MEGABYTE = 1 << 20;

    private IndexInfo() {}

    /** @param cursors the number of open cursors in this process */
    public static void reply(Partial.Counts counts, long cursors, RespWriter out) {
        IndexDefinition index = new IndexDefinition(counts.words());
        Map<String, Object> info = new LinkedHashMap<>();
        info.put("index_name", index.name());
        info.put("index_options", index.options());
        info.put("index_definition", definition(index));
        info.put(
                "attributes",
                index.fields().stream()
                        .map(field -> attribute(field, out.protocol()))
                        .toList());
        info.put("num_docs", (long) counts.get(DOCUMENTS));
        info.put("max_doc_id", (long) counts.get(DOCUMENTS));
        info.put("num_terms", (long) counts.get(TERMS));
        info.put("num_records", (long) counts.get(POSTINGS));
        info.put("inverted_sz_mb", counts.get(TERM_BYTES) / MEGABYTE);
        info.put("vector_index_sz_mb", counts.get(VECTOR_BYTES) / MEGABYTE);
        putZeros(info, "total_inverted_index_blocks", "offset_vectors_sz_mb");
        info.put("doc_table_size_mb", counts.get(DOCUMENT_BYTES) / MEGABYTE);
        putZeros(
                info,
                "sortable_values_size_mb",
                "key_table_size_mb",
                "records_per_doc_avg",
                "bytes_per_record_avg",
                "offsets_per_term_avg",
                "offset_bits_per_record_avg");
        info.put("hash_indexing_failures", IndexingErrors.count(counts));
        info.put("indexing", counts.get(UNSCANNED_SLOTS) > 0 ? 1L : 0L);
        info.put("percent_indexed", Math.max(0, 1 - counts.get(UNSCANNED_SLOTS) / Slots.COUNT));
        Map<String, Object> collections = new LinkedHashMap<>();
        putZeros(
                collections,
                "bytes_collected",
                "total_ms_run",
                "total_cycles",
                "average_cycle_time_ms",
                "last_run_time_ms",
                "gc_numeric_trees_missed",
                "gc_blocks_denied");
        info.put("gc_stats", collections);
        info.put("cursor_stats", new TreeMap<>(Map.of("global_idle", cursors, "global_total", cursors)));
        if (index.hasOwnStopWords()) {
            info.put("stopwords_list", List.copyOf(index.stopWords()));
        }
        // The entries up to here have the positions at which node-redis 4 reads them.
        info.put(
                "total_index_memory_sz_mb",
                (counts.get(TERM_BYTES) + counts.get(VECTOR_BYTES) + counts.get(DOCUMENT_BYTES)) / MEGABYTE);
        info.put("unlinked_vectors", (long) counts.get(UNLINKED));
        info.put("Index Errors", IndexingErrors.describeIndex(counts));
        info.put(
                "field statistics",
                index.fields().stream()
                        .map(field -> statistics(index, field, counts))
                        .toList());
        write(info, out);
    }

    /** Adds figures of Redis' layout that clients expect, and that have no counterpart here. */
    private static void putZeros(Map<String, Object> to, String... names) {
        for (String name : names) {
            to.put(name, 0L);
        }
    }

    private static Map<String, Object> statistics(IndexDefinition index, Field field, Partial.Counts counts) {
        Map<String, Object> statistics = new LinkedHashMap<>();
        statistics.put("identifier", field.identifier());
        statistics.put("attribute", field.name());
        statistics.put("Index Errors", IndexingErrors.describeField(counts, index.numberOf(field.name())));
        return statistics;
    }

    private static Map<String, Object> definition(IndexDefinition index) {
        Map<String, Object> definition = new LinkedHashMap<>();
        definition.put("key_type", index.isOfJson() ? "JSON" : "HASH");
        definition.put("prefixes", index.prefixes());
        if (index.filter() != null) {
            definition.put("filter", index.filterText());
        }
        if (!index.language().equals(IndexDefinition.LANGUAGES.getFirst())) {
            definition.put("default_language", index.language());
        }
        if (!index.languageField().equals("__language")) {
            definition.put("language_field", index.languageField());
        }
        definition.put("default_score", index.score());
        if (!index.scoreField().equals("__score")) {
            definition.put("score_field", index.scoreField());
        }
        if (!index.payloadField().isEmpty()) {
            definition.put("payload_field", index.payloadField());
        }
        return definition;
    }

    private static Object attribute(Field field, int protocol) {
        Map<String, Object> attribute = new LinkedHashMap<>();
        attribute.put("identifier", field.identifier());
        attribute.put("attribute", field.name());
        attribute.put("type", field.type().name());
        Field.Vectors vectors = field.vectors();
        switch (field.type()) {
            case TEXT -> {
                attribute.put("WEIGHT", field.weight());
                if (!field.phonetic().isEmpty()) {
                    attribute.put("PHONETIC", field.phonetic());
                }
            }
            case TAG -> attribute.put("SEPARATOR", field.separator());
            case VECTOR -> {
                attribute.put("algorithm", vectors.hnsw() ? "HNSW" : "FLAT");
                attribute.put("data_type", vectors.element().name());
                attribute.put("dim", (long) vectors.dimensions());
                attribute.put("distance_metric", vectors.distance().name());
                if (vectors.hnsw()) {
                    attribute.put("M", (long) vectors.m());
                    attribute.put("ef_construction", (long) vectors.efConstruction());
                }
            }
            case GEOSHAPE -> attribute.put("coord_system", field.coordinates().name());
            case NUMERIC, GEO -> {}
        }
        List<String> flags = field.flags().stream().map(Field.Flag::name).toList();
        if (protocol == 3) {
            attribute.put("flags", flags);
            return attribute;
        }
        List<Object> words = new ArrayList<>();
        attribute.forEach((name, value) -> words.addAll(List.of(name, value)));
        words.addAll(flags);
        return words;
    }

    /** Writes the reply of FT.TAGVALS. */
    public static void replyTags(List<Partial.Counts> parts, RespWriter out) {
        List<String> tags = parts.stream()
                .flatMap(part -> part.words().stream())
                .sorted()
                .distinct()
                .toList();
        out.set(tags.size());
        tags.forEach(tag -> out.bulk(Letters.bytes(tag)));
    }

    /** Writes the reply of FT.SYNDUMP. */
    public static void replySynonyms(Vocabulary groups, RespWriter out) {
        Vocabulary words = groups.inverse();
        out.map(words.sets().size());
        words.sets().forEach((word, names) -> {
            out.bulk(Letters.bytes(word));
            out.array(names.size());
            names.forEach(name -> out.bulk(Letters.bytes(name)));
        });
    }

    /** Writes a number, a list, a map or a text. Clients expect a simple string where the text allows it. */
    public static void write(Object value, RespWriter out) {
        switch (value) {
            case Long number -> out.integer(number);
            case Double number -> out.real(number);
            case List<?> items -> {
                out.array(items.size());
                items.forEach(item -> write(item, out));
            }
            case Map<?, ?> entries -> {
                out.map(entries.size());
                entries.forEach((name, item) -> {
                    write(name, out);
                    write(item, out);
                });
            }
            default -> {
                String text = value.toString();
                if (text.chars().allMatch(c -> c >= ' ' && c < Byte.MAX_VALUE)) {
                    out.simple(text);
                } else {
                    out.bulk(Letters.bytes(text));
                }
            }
        }
    }
}
