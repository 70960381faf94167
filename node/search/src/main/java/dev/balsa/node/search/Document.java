package dev.balsa.node.search;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What an index has recorded for a key.
 *
 * @param length the number of words, each multiplied by the weight of its field
 * @param terms in the order of their positions
 */
record Document(String key, double score, long length, List<Term> terms) {
    /** Returns how often each term occurs. The positions in the result are 0. */
    Map<Term, Integer> frequencies() {
        Map<Term, Integer> frequencies = new LinkedHashMap<>();
        terms.forEach(term -> frequencies.merge(new Term(term.field(), term.text(), 0), 1, Integer::sum));
        return frequencies;
    }
}
