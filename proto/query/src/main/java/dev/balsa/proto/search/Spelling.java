package dev.balsa.proto.search;

import dev.balsa.proto.resp.RespWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/*
 * A group answers with counts, whose words are the terms of the query:
 *
 *     documents          all documents
 *     term 0             the documents with a term; any makes it correct
 *     term 0 other       the documents with a similar term, which is 0 for one from a dictionary
 */

/**
 * The arguments of FT.SPELLCHECK, and its reply. Immutable.
 *
 * @param included the dictionaries that supply suggestions
 * @param excluded the dictionaries whose terms count as correct
 */
public record Spelling(SearchRequest query, int distance, List<String> included, List<String> excluded) {
    private static final int DISTANCE_MAX = 4;
    private static final char SEPARATOR = '\0';

    /** @param words the whole command */
    public static Spelling parse(List<String> words) {
        List<String> query = new ArrayList<>(words.subList(0, 3));
        List<String> included = new ArrayList<>();
        List<String> excluded = new ArrayList<>();
        int distance = 1;
        for (Words in = new Words(words, 3); in.hasNext(); ) {
            String option = in.keyword("FT.SPELLCHECK");
            switch (option) {
                case "DISTANCE" -> distance = (int) in.integer(option, 1, DISTANCE_MAX);
                case "DIALECT" -> {
                    SearchException.require(
                            in.peek().matches("0*[1-" + SearchRequest.DIALECT_MAX + "]"),
                            "DIALECT requires a non negative integer >=1 and <= " + SearchRequest.DIALECT_MAX);
                    query.addAll(List.of(option, in.next(option)));
                }
                case "FULLSCOREINFO" -> throw SearchException.unsupported(option);
                case "TERMS" -> {
                    boolean includes = in.take("INCLUDE");
                    SearchException.require(
                            includes || in.take("EXCLUDE"), "Bad arguments for TERMS: use INCLUDE or EXCLUDE");
                    (includes ? included : excluded).add(in.next(option));
                }
                default -> throw in.unknown();
            }
        }
        return new Spelling(new SearchRequest(query), distance, included, excluded);
    }

    /** Returns the name of a count. The suggestion is empty for the term itself. */
    public static String nameOf(String term, String suggestion) {
        return term + SEPARATOR + suggestion;
    }

    /** The score of a suggestion is the share of the documents that have it. */
    public static void reply(Partial.Counts sums, RespWriter out) {
        TreeMap<String, Double> counts = new TreeMap<>(sums.counts());
        double documents = Math.max(1, sums.get(IndexInfo.DOCUMENTS));
        Map<String, List<Map.Entry<String, Double>>> wrong = new LinkedHashMap<>();
        for (String term : sums.words()) {
            String own = nameOf(term, "");
            if (sums.get(own) == 0) {
                wrong.put(
                        term,
                        counts.subMap(own, false, term + (char) (SEPARATOR + 1), false).entrySet().stream()
                                .map(count ->
                                        Map.entry(count.getKey().substring(own.length()), count.getValue() / documents))
                                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                                .toList());
            }
        }
        if (out.protocol() == 3) {
            replyAsMap(wrong, out);
            return;
        }
        out.array(wrong.size());
        wrong.forEach((term, suggestions) -> {
            out.array(3);
            out.bulk("TERM");
            out.bulk(Letters.bytes(term));
            out.array(suggestions.size());
            suggestions.forEach(suggestion -> {
                out.array(2);
                out.real(suggestion.getValue());
                out.bulk(Letters.bytes(suggestion.getKey()));
            });
        });
    }

    private static void replyAsMap(Map<String, List<Map.Entry<String, Double>>> wrong, RespWriter out) {
        out.map(1);
        out.simple("results");
        out.map(wrong.size());
        wrong.forEach((term, suggestions) -> {
            out.bulk(Letters.bytes(term));
            out.array(suggestions.size());
            suggestions.forEach(suggestion -> {
                out.map(1);
                out.bulk(Letters.bytes(suggestion.getKey()));
                out.real(suggestion.getValue());
            });
        });
    }
}
