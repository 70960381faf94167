package dev.balsa.node.search;

import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.SearchRequest;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the scores of a query's matches from its words: by Okapi BM25, by TF-IDF, or by their frequencies. The
 * statistics are those of all groups, so a score does not depend on the number of groups. Like {@link Matcher}, the
 * methods only schedule the work. Used for one query.
 */
final class Ranking {
    private static final String DOCUMENTS = "documents";
    private static final String LENGTH = "length";
    /** Precedes a term in the statistics. */
    private static final String TERM = ":";

    private static final double K1 = 1.2f;
    private static final double B = 0.75;
    private static final double TANH_FACTOR = 4;

    private final Index index;
    private final Agenda agenda;
    private final Matcher matcher;
    private final SearchRequest.Scorer scorer;
    private final Condition query;
    private final List<Integer> textFields;
    /** The documents of the current term. */
    private final Frequencies having;

    Ranking(Index index, Agenda agenda, Matcher matcher, SearchRequest.Scorer scorer, Condition query) {
        this.index = index;
        this.agenda = agenda;
        this.matcher = matcher;
        this.scorer = scorer;
        this.query = query;
        having = new Frequencies(index.documents().all().length());
        List<Field> fields = index.definition().fields();
        textFields = IntStream.range(0, fields.size())
                .boxed()
                .filter(i -> fields.get(i).type() == Field.Type.TEXT)
                .toList();
    }

    private static List<Condition> scoredParts(Condition condition) {
        return switch (condition) {
            case Condition.And and -> and.parts();
            case Condition.Or or -> or.parts();
            case Condition.Optional optional -> List.of(optional.wanted());
            case Condition.Weighted weighted -> List.of(weighted.inner());
            default -> List.of();
        };
    }

    /** Returns the words whose presence adds to a score. */
    static Stream<Condition.Word> words(Condition condition) {
        return condition instanceof Condition.Word word
                ? Stream.of(word)
                : scoredParts(condition).stream().flatMap(Ranking::words);
    }

    boolean needsStatistics() {
        return scorer != SearchRequest.Scorer.DOCSCORE
                && scorer != SearchRequest.Scorer.DISMAX
                && words(query).findAny().isPresent();
    }

    /** Returns this group's number of documents, their length, and the number of documents with each term. */
    Partial.Counts statistics() {
        Map<String, Double> counts = new TreeMap<>();
        counts.put(DOCUMENTS, (double) index.documents().count());
        counts.put(LENGTH, (double) index.documents().totalLength());
        words(query)
                .forEach(word -> agenda.each(matcher.expand(word), term -> {
                    if (!counts.containsKey(TERM + term)) {
                        having.clear();
                        matcher.postings(textFields, term, (_, document, _) -> having.add(document, 1));
                        agenda.then(() -> counts.put(TERM + term, (double) having.size()));
                    }
                }));
        return new Partial.Counts(counts, List.of());
    }

    /** Returns the score of each of the documents. */
    IntToDoubleFunction scores(BitSet documents, Partial.Counts statistics) {
        if (scorer == SearchRequest.Scorer.DOCSCORE || words(query).findAny().isEmpty()) {
            return index.documents()::score;
        }
        Scores scores = new Scores(statistics);
        scores.add(query, documents, 1);
        return document -> finish(document, scores.sums.get(document));
    }

    /** Adds up the scores of the terms. */
    private final class Scores {
        final Sums sums = new Sums(index.documents().all().length());
        private final Partial.Counts statistics;

        Scores(Partial.Counts statistics) {
            this.statistics = statistics;
        }

        void add(Condition condition, BitSet candidates, double weight) {
            if (condition instanceof Condition.Word word) {
                agenda.each(matcher.expand(word), term -> addTerm(word, term, candidates, weight));
                return;
            }
            agenda.then(() -> {
                BitSet matching = condition instanceof Condition.And ? (BitSet) candidates.clone() : candidates;
                if (condition instanceof Condition.And) {
                    matching.and(matcher.match(condition));
                }
                double factor = condition instanceof Condition.Weighted weighted ? weighted.weight() : 1;
                agenda.each(scoredParts(condition), part -> add(part, matching, weight * factor));
            });
        }

        private void addTerm(Condition.Word word, String term, BitSet candidates, double weight) {
            having.clear();
            matcher.postings(word.fields(), term, (field, document, occurrences) -> {
                if (candidates.get(document)) {
                    having.add(
                            document,
                            occurrences * index.definition().fields().get(field).weight());
                }
            });
            // A word that matches both itself and its stem or sound counts once.
            if (Term.isDerived(term)) {
                matcher.postings(word.fields(), word.pattern().text(), (_, document, _) -> having.remove(document));
            }
            double all = Math.max(1, statistics.get(DOCUMENTS));
            double count = Math.clamp(statistics.get(TERM + term), 1, all);
            double meanLength = Math.max(Double.MIN_NORMAL, statistics.get(LENGTH) / all);
            double roundedIdf = Math.getExponent(1 + all / count);
            double idf = StrictMath.log(1 + (all - count + 0.5) / (count + 0.5));
            agenda.count(having::size, position -> {
                int document = having.document(position);
                double f = having.frequency(position);
                sums.add(
                        document,
                        weight
                                * switch (scorer) {
                                    case BM25STD, BM25STD_TANH ->
                                        idf
                                                * f
                                                * (K1 + 1)
                                                / (f
                                                        + K1
                                                                * (1
                                                                        - B
                                                                        + B
                                                                                * index.documents()
                                                                                        .length(document)
                                                                                / meanLength));
                                    case BM25 -> roundedIdf * f / (f + K1 * (0.5 + 0.5 * meanLength));
                                    case TFIDF, TFIDF_DOCNORM -> roundedIdf * f;
                                    case DISMAX, DOCSCORE -> f;
                                });
            });
        }
    }

    private double finish(int document, double sum) {
        double score = sum * index.documents().score(document);
        return switch (scorer) {
            case BM25STD -> score;
            case BM25STD_TANH -> StrictMath.tanh(score / TANH_FACTOR);
            case DISMAX, DOCSCORE -> sum;
            case BM25 -> score / distanceOfWords(document);
            case TFIDF_DOCNORM -> score / Math.max(1, index.documents().length(document)) / distanceOfWords(document);
            case TFIDF -> score / highestFrequency(document) / distanceOfWords(document);
        };
    }

    private double highestFrequency(int document) {
        Map<String, Double> frequencies = new LinkedHashMap<>();
        index.documents()
                .sections(document)
                .terms(textFields)
                .forEach(term -> frequencies.merge(
                        term.text(),
                        index.definition().fields().get(term.field()).weight(),
                        Double::sum));
        return frequencies.values().stream().reduce(1.0, Math::max);
    }

    /** Returns the root of the sum of the squared distances between neighboring words of the query; at least 1. */
    private double distanceOfWords(int document) {
        if (!(query instanceof Condition.And and)) {
            return 1;
        }
        List<int[]> words =
                matcher.positionsOfParts(and, document, index.documents().sections(document));
        double squares = 0;
        for (int i = 1; i < words.size(); i++) {
            double distance = Proximity.span(words.subList(i - 1, i + 1));
            squares += distance * distance;
        }
        return Math.max(1, Math.floor(Math.sqrt(squares)));
    }
}
