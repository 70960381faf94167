package dev.balsa.node.search;

import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.Partial;
import dev.balsa.proto.search.SearchRequest;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.DoubleConsumer;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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

    private static final String HIGHEST = "highest ";
    private static final int CHEAP_PER_STEP = 256;

    private static final double K1 = 1.2f;
    private static final double B = 0.75;
    private static final double TANH_FACTOR = 4;

    private final View view;
    private final Index index;
    private final Scans scans;
    private final Agenda agenda;
    private final Matcher matcher;
    private final SearchRequest request;
    private final SearchRequest.Scorer scorer;
    private final Source.Paths paths;
    private final Condition query;
    private final List<Integer> textFields;
    private @Nullable Scores summed;

    Ranking(
            View view,
            Scans scans,
            Agenda agenda,
            Matcher matcher,
            SearchRequest request,
            Condition query,
            HeapBudget limit) {
        this.request = request;
        this.paths = new Source.Paths(limit::require);
        this.view = view;
        this.index = view.index();
        this.scans = scans;
        this.agenda = agenda;
        this.matcher = matcher;
        this.scorer = request.scorer();
        this.query = query;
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
        return switch (scorer) {
            case DOCSCORE, DISMAX, HAMMING -> false;
            case BM25STD_NORM -> true;
            case BM25STD, BM25STD_TANH, BM25, TFIDF, TFIDF_DOCNORM ->
                words(query).findAny().isPresent();
        };
    }

    /** Returns for how many documents one step computes the score: one, if that needs its text or its payload. */
    int scoresPerStep() {
        return switch (scorer) {
            case BM25, TFIDF, TFIDF_DOCNORM, HAMMING -> 1;
            case BM25STD, BM25STD_TANH, BM25STD_NORM, DISMAX, DOCSCORE -> CHEAP_PER_STEP;
        };
    }

    /** Returns this group's number of documents, their length, and the number of documents with each term. */
    Partial.Counts statistics() {
        Map<String, Double> counts = new TreeMap<>();
        counts.put(DOCUMENTS, (double) view.documents().count());
        counts.put(LENGTH, (double) view.totalLength());
        words(query)
                .forEach(word -> agenda.each(matcher.expand(word), term -> {
                    if (!counts.containsKey(TERM + term)) {
                        scans.countDocuments(textFields, term, view, count -> counts.put(TERM + term, (double) count));
                    }
                }));
        return new Partial.Counts(counts, List.of());
    }

    /** Returns the score of each of the matches. */
    IntToDoubleFunction scores(DocumentSet matches, Partial.Counts statistics) {
        if (scorer != SearchRequest.Scorer.BM25STD_NORM) {
            return rawScores(matches, statistics);
        }
        IntToDoubleFunction raw = rawScores(matches, statistics);
        double[] highest = {highest(statistics)};
        if (lacksHighest(statistics)) {
            findHighest(matches, raw, found -> highest[0] = found);
        }
        return document -> highest[0] > 0 ? raw.applyAsDouble(document) / highest[0] : 0;
    }

    /** Returns whether scores are divided by the highest one of all groups, which the statistics do not have yet. */
    boolean lacksHighest(Partial.Counts statistics) {
        return scorer == SearchRequest.Scorer.BM25STD_NORM && highest(statistics) < 0;
    }

    /** Returns this group's highest score as statistics. It is in a name, because the counts of groups are added up. */
    Partial.Counts highest(DocumentSet matches, Partial.Counts statistics) {
        Map<String, Double> counts = new TreeMap<>();
        findHighest(
                matches, rawScores(matches, statistics), found -> counts.put(HIGHEST + Double.toHexString(found), 1.0));
        return new Partial.Counts(counts, List.of());
    }

    private static double highest(Partial.Counts statistics) {
        return statistics.counts().keySet().stream()
                .filter(name -> name.startsWith(HIGHEST))
                .mapToDouble(name -> Double.parseDouble(name.substring(HIGHEST.length())))
                .max()
                .orElse(-1);
    }

    private void findHighest(DocumentSet matches, IntToDoubleFunction scores, DoubleConsumer result) {
        double[] highest = {0};
        agenda.each(matches, CHEAP_PER_STEP, document -> {
            double score = scores.applyAsDouble(document);
            highest[0] = score > highest[0] ? score : highest[0];
        });
        agenda.then(() -> result.accept(highest[0]));
    }

    private IntToDoubleFunction rawScores(DocumentSet matches, Partial.Counts statistics) {
        if (scorer == SearchRequest.Scorer.HAMMING) {
            return this::similarityOfPayloads;
        }
        if (scorer == SearchRequest.Scorer.DOCSCORE || words(query).findAny().isEmpty()) {
            boolean isFused = request.has(SearchRequest.Flag.FUSED) && scorer != SearchRequest.Scorer.DOCSCORE;
            return isFused ? _ -> 0 : index.documents()::score;
        }
        agenda.then(() -> {
            summed = new Scores(matches, statistics);
            summed.add(query, matches, 1);
        });
        return document -> finish(document, Objects.requireNonNull(summed).sum(document));
    }

    /** Returns the first match from a number on whose score may not be below a bound, or -1. */
    int nextReaching(DocumentSet matches, int from, double bound) {
        int document = matches.next(from);
        return document < 0 || summed == null || scorer != SearchRequest.Scorer.BM25STD
                ? document
                : summed.nextReaching(document, index.documents().commonScore(), bound);
    }

    /** Adds up the scores of the terms, one term at a time. Its arrays are indexed by the ranks of the matches. */
    private final class Scores {
        private final Partial.Counts statistics;
        private final DocumentSet.Ranks ranks;
        private final double[] sums;
        /** The frequencies of the current term in the fields that have been read. */
        private double[] frequencies = {};

        Scores(DocumentSet matches, Partial.Counts statistics) {
            this.statistics = statistics;
            ranks = matches.new Ranks();
            sums = new double[matches.count()];
        }

        double sum(int document) {
            return sums[ranks.of(document)];
        }

        int nextReaching(int document, double factor, double bound) {
            int first = ranks.of(document);
            int rank = first;
            while (rank < sums.length && sums[rank] * factor < bound) {
                rank++;
            }
            return rank == first ? document : rank == sums.length ? -1 : ranks.document(rank);
        }

        void add(Condition condition, DocumentSet candidates, double weight) {
            if (condition instanceof Condition.Word word) {
                agenda.each(matcher.expand(word), term -> addTerm(word, term, candidates, weight));
                return;
            }
            agenda.then(() -> {
                DocumentSet matching =
                        condition instanceof Condition.And and ? candidates.and(matcher.matched(and)) : candidates;
                double factor = condition instanceof Condition.Weighted weighted ? weighted.weight() : 1;
                agenda.each(scoredParts(condition), part -> add(part, matching, weight * factor));
            });
        }

        private void addTerm(Condition.Word word, String term, DocumentSet candidates, double weight) {
            int[] numbers = scans.findForReading(word.fields(), term);
            int[] own = Term.isDerived(term)
                    ? scans.findForReading(word.fields(), word.pattern().text())
                    : new int[0];
            if (Arrays.stream(numbers).allMatch(number -> scans.count(number) == 0)) {
                return;
            }
            TermScore score = new TermScore(term, weight, statistics);
            if (Arrays.stream(own).allMatch(number -> scans.count(number) == 0)) {
                addFields(word.fields(), numbers, candidates, score);
                return;
            }
            // A word that matches both itself and its stem or sound counts once.
            DocumentSet others = candidates.copy();
            for (int number : own) {
                scans.postings(number, candidates, (postings, count) -> {
                    for (int i = 0; i < count; i++) {
                        others.remove(Postings.document(postings[i]));
                    }
                });
            }
            agenda.then(() -> addFields(word.fields(), numbers, others, score));
        }

        /** The frequencies in several fields are added up by a first pass, and taken by a second one. */
        private void addFields(List<Integer> fields, int[] numbers, DocumentSet candidates, TermScore score) {
            boolean several = Arrays.stream(numbers)
                            .filter(number -> scans.count(number) > 0)
                            .count()
                    > 1;
            frequencies = several && frequencies.length == 0 ? new double[sums.length] : frequencies;
            for (int i = 0; i < numbers.length; i++) {
                int term = numbers[i];
                double weight = index.definition().fields().get(fields.get(i)).weight();
                scans.postings(
                        term,
                        candidates,
                        several
                                ? (postings, count) -> addFrequencies(term, weight, postings, count)
                                : (postings, count) -> addScores(term, weight, postings, count, score));
            }
            for (int i = 0; several && i < numbers.length; i++) {
                scans.postings(numbers[i], candidates, (postings, count) -> takeFrequencies(postings, count, score));
            }
        }

        private void addScores(int term, double weight, int[] postings, int count, TermScore score) {
            Postings lists = index.texts().postings();
            for (int i = 0; i < count; i++) {
                int document = Postings.document(postings[i]);
                sums[ranks.of(document)] += score.of(document, lists.occurrences(term, postings[i]) * weight);
            }
        }

        private void addFrequencies(int term, double weight, int[] postings, int count) {
            Postings lists = index.texts().postings();
            for (int i = 0; i < count; i++) {
                frequencies[ranks.of(Postings.document(postings[i]))] += lists.occurrences(term, postings[i]) * weight;
            }
        }

        private void takeFrequencies(int[] postings, int count, TermScore score) {
            for (int i = 0; i < count; i++) {
                int document = Postings.document(postings[i]);
                int rank = ranks.of(document);
                sums[rank] += frequencies[rank] == 0 ? 0 : score.of(document, frequencies[rank]);
                frequencies[rank] = 0;
            }
        }
    }

    /** What one term adds to the score of a document. */
    private final class TermScore {
        private final Documents documents = index.documents();
        private final double weight;
        private final double meanLength;
        private final double roundedIdf;
        private final double idf;

        TermScore(String term, double weight, Partial.Counts statistics) {
            double all = Math.max(1, statistics.get(DOCUMENTS));
            double count = Math.clamp(statistics.get(TERM + term), 1, all);
            this.weight = weight;
            meanLength = Math.max(Double.MIN_NORMAL, statistics.get(LENGTH) / all);
            roundedIdf = Math.getExponent(1 + all / count);
            idf = StrictMath.log(1 + (all - count + 0.5) / (count + 0.5));
        }

        /** @param f the weighted frequency */
        double of(int document, double f) {
            return weight
                    * switch (scorer) {
                        case BM25STD, BM25STD_TANH, BM25STD_NORM ->
                            idf * f * (K1 + 1) / (f + K1 * (1 - B + B * documents.length(document) / meanLength));
                        case BM25 -> roundedIdf * f / (f + K1 * (0.5 + 0.5 * meanLength));
                        case TFIDF, TFIDF_DOCNORM -> roundedIdf * f;
                        case DISMAX, DOCSCORE, HAMMING -> f;
                    };
        }
    }

    private double finish(int document, double sum) {
        double score = sum * index.documents().score(document);
        return switch (scorer) {
            case BM25STD, BM25STD_NORM -> score;
            case BM25STD_TANH -> StrictMath.tanh(score / TANH_FACTOR);
            case DISMAX, DOCSCORE, HAMMING -> sum;
            case BM25 -> score / distanceOfWords(document);
            case TFIDF_DOCNORM -> score / Math.max(1, index.documents().length(document)) / distanceOfWords(document);
            case TFIDF -> score / highestFrequency(document) / distanceOfWords(document);
        };
    }

    /** Returns the inverse of one plus the Hamming distance, or 0 if the payloads have different lengths. */
    private double similarityOfPayloads(int document) {
        String wanted = request.payload();
        String own = index.payloadOf(view.open(index.documents().key(document), paths))
                .text();
        if (wanted.isEmpty() || own.length() != wanted.length()) {
            return 0;
        }
        return 1.0
                / (1
                        + IntStream.range(0, own.length())
                                .mapToLong(i -> Integer.bitCount(own.charAt(i) ^ wanted.charAt(i)))
                                .sum());
    }

    private double highestFrequency(int document) {
        Map<String, Double> frequencies = new LinkedHashMap<>();
        for (Section section : index.documents().sections(document).all()) {
            for (int term : section.text().terms()) {
                double weight = index.definition().fields().get(section.field()).weight();
                frequencies.merge(index.texts().lexicon().text(term), weight, Double::sum);
            }
        }
        return frequencies.values().stream().reduce(1.0, Math::max);
    }

    /** Returns the root of the sum of the squared distances between neighboring words of the query; at least 1. */
    private double distanceOfWords(int document) {
        if (!(query instanceof Condition.And and)) {
            return 1;
        }
        List<int[]> words = matcher.positionsOfParts(and, document);
        double squares = 0;
        for (int i = 1; i < words.size(); i++) {
            double distance = Proximity.span(words.subList(i - 1, i + 1));
            squares += distance * distance;
        }
        return Math.max(1, Math.floor(Math.sqrt(squares)));
    }
}
