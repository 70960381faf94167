package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.proto.search.Field;
import java.util.Arrays;

/** The inverted index of the text fields: a {@link Lexicon} and its {@link Postings}. Owned by the engine thread. */
final class TextIndex {
    private final Lexicon lexicon;
    private final Postings postings;
    private final Analyzer analyzer;
    /** The language of the stems that the lexicon remembers. */
    private final String usualLanguage;

    TextIndex(ValueSpace space, Analyzer analyzer, String usualLanguage) {
        lexicon = new Lexicon(space);
        postings = new Postings(space);
        this.analyzer = analyzer;
        this.usualLanguage = usualLanguage;
    }

    Lexicon lexicon() {
        return lexicon;
    }

    Postings postings() {
        return postings;
    }

    long memoryBytes() {
        return lexicon.memoryBytes() + postings.memoryBytes();
    }

    int free(int limit) {
        return lexicon.free(limit) + postings.free(limit);
    }

    /** Adds the terms of {@link Analyzer#forEachTerm} to a text, which must then be passed to {@link #replace}. */
    void addTerms(Token token, int number, Field field, String language, Text.Builder text, int position) {
        int word = lexicon.intern(number, token.word());
        text.add(word, position);
        addUnlessAbsent(intern(number, token.bigram()), text, position);
        int stem = language.equals(usualLanguage) ? lexicon.stem(word) : Lexicon.UNKNOWN;
        if (stem == Lexicon.UNKNOWN) {
            stem = intern(number, analyzer.stemTerm(token.word(), field, language));
            if (language.equals(usualLanguage)) {
                lexicon.stem(word, stem);
            }
        }
        addUnlessAbsent(stem, text, position);
        addUnlessAbsent(intern(number, analyzer.soundTerm(token.word(), field)), text, position);
    }

    private int intern(int field, String term) {
        return term.isEmpty() ? OrderedMap.ABSENT : lexicon.intern(field, term);
    }

    private static void addUnlessAbsent(int term, Text.Builder text, int position) {
        if (term != OrderedMap.ABSENT) {
            text.add(term, position);
        }
    }

    /** Updates the postings of a document whose field had another text before. */
    void replace(int document, Text before, Text after) {
        int[] old = before.terms();
        int[] now = after.terms();
        Arrays.sort(old);
        Arrays.sort(now);
        postings.prefetch(now);
        for (int i = 0, j = 0, has; j < now.length; j += has) {
            int term = now[j];
            while (i < old.length && old[i] < term) {
                i++;
            }
            has = occurrences(now, j, term);
            if (has != occurrences(old, i, term) && postings.put(term, document, has)) {
                lexicon.retain(term);
            }
        }
        // Removals come last, because a word may hold the only reference to a stem that the new text has.
        for (int i = 0; i < old.length; i += occurrences(old, i, old[i])) {
            if (Arrays.binarySearch(now, old[i]) < 0 && postings.remove(old[i], document)) {
                lexicon.release(old[i]);
            }
        }
    }

    private static int occurrences(int[] sorted, int from, int term) {
        int end = from;
        while (end < sorted.length && sorted[end] == term) {
            end++;
        }
        return end - from;
    }
}
