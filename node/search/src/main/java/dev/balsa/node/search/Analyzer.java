package dev.balsa.node.search;

import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.IndexDefinition;
import dev.balsa.proto.search.Letters;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.codec.language.DoubleMetaphone;
import org.tartarus.snowball.SnowballStemmer;

/** Splits text into words, and finds their stems and sounds. Owned by the engine thread. */
final class Analyzer {
    /** The ASCII characters other than letters, digits, the underscore and the backslash. */
    private static final boolean[] SEPARATES = new boolean[Byte.MAX_VALUE + 1];

    static {
        for (char c = 0; c < SEPARATES.length; c++) {
            SEPARATES[c] = !Character.isLetterOrDigit(c) && c != '_' && c != '\\';
        }
    }

    private static final int STEMMED_LENGTH_MIN = 4;

    private static final int SOUNDED_LENGTH_MIN = 3;

    private final Map<String, SnowballStemmer> stemmers = new LinkedHashMap<>();
    private final DoubleMetaphone metaphone = new DoubleMetaphone();
    private boolean knowsUnicode;

    /** Whether a text has been analyzed without the rules of Unicode, although they apply to it. */
    private boolean metUnicode;

    private boolean knowsAllCases;
    /** Whether a tag has kept a capital letter that {@link Letters#lower} does not know. */
    private boolean metOtherCase;

    /** Applies the rules of Unicode from now on. Returns true, once, if earlier texts would have had other words. */
    boolean useUnicode() {
        boolean outdated = metUnicode && !knowsUnicode;
        knowsUnicode = true;
        return outdated;
    }

    /** Folds the tags of all scripts from now on. Returns true, once, if an earlier tag would have been another. */
    boolean useAllCases() {
        boolean outdated = metOtherCase && !knowsAllCases;
        knowsAllCases = true;
        return outdated;
    }

    boolean knowsUnicode() {
        return knowsUnicode;
    }

    static boolean isSeparator(char c) {
        return c < SEPARATES.length && SEPARATES[c];
    }

    /** Visits the words of a text. A backslash makes the ASCII separator after it a part of the word. */
    void forEachToken(String text, Consumer<Token> visitor) {
        for (int start = 0, end; start < text.length(); start = end + 1) {
            boolean hasEscapes = false;
            for (end = start; end < text.length() && !isSeparator(text.charAt(end)); end++) {
                if (text.charAt(end) == '\\') {
                    hasEscapes = true;
                    end += escapes(text, end) ? 1 : 0;
                }
            }
            String word = hasEscapes ? unescape(text.substring(start, end)) : text.substring(start, end);
            if (!word.isEmpty()) {
                split(word, start, end, visitor);
            }
        }
    }

    private static boolean escapes(String text, int backslash) {
        return backslash + 1 < text.length() && text.charAt(backslash + 1) >= ' ';
    }

    private static String unescape(String word) {
        StringBuilder plain = new StringBuilder();
        for (int i = 0; i < word.length(); i++) {
            if (word.charAt(i) != '\\') {
                plain.append(word.charAt(i));
            } else if (escapes(word, i)) {
                plain.append(word.charAt(++i));
            }
        }
        return plain.toString();
    }

    /**
     * Visits the words of a text whose ASCII characters all belong to words.
     *
     * @param start the offset of the text, which has had escapes if it is shorter than its range
     */
    void split(String text, int start, int end, Consumer<Token> visitor) {
        if (!isUnicode(text)) {
            visitor.accept(new Token(Letters.lower(text), start, end, ""));
            return;
        }
        int escapes = end - start - text.length();
        UnicodeWords.forEach(
                text,
                token -> visitor.accept(
                        escapes == 0
                                ? new Token(token.word(), start + token.start(), start + token.end(), token.bigram())
                                : new Token(token.word(), start, end, token.bigram())));
    }

    /** Folds the case of a word or a pattern. */
    String fold(String word) {
        return isUnicode(word) ? UnicodeWords.fold(word) : Letters.lower(word);
    }

    /** Puts a tag or a sort key in lower case. Unlike a word, it is not normalized. */
    String lower(String text) {
        String common = Letters.lower(text);
        String all = isBeyondAscii(text) ? UnicodeWords.lower(common) : common;
        metOtherCase |= !all.equals(common);
        return knowsAllCases ? all : common;
    }

    private static boolean isBeyondAscii(String text) {
        return !Letters.isAscii(text) && Letters.encode(Letters.decode(text)).equals(text);
    }

    private boolean isUnicode(String text) {
        boolean applies = isBeyondAscii(text);
        metUnicode |= applies;
        return applies && knowsUnicode;
    }

    /** Visits the terms under which a word is found. */
    void forEachTerm(Token token, Field field, String language, Consumer<String> visitor) {
        String word = token.word();
        Stream.of(word, token.bigram(), stemTerm(word, field, language), soundTerm(word, field))
                .filter(term -> !term.isEmpty())
                .forEach(visitor);
    }

    /** Returns an empty text if the word is its own stem, as a short one is. */
    String stemTerm(String word, Field field, String language) {
        String stem = field.has(Field.Flag.NOSTEM) || word.length() < STEMMED_LENGTH_MIN ? word : stem(word, language);
        return stem.equals(word) ? "" : Term.STEM + stem;
    }

    /** Returns an empty text if the word is not found by its sound. */
    String soundTerm(String word, Field field) {
        String sound = field.phonetic().isEmpty() ? "" : sound(word);
        return sound.isEmpty() ? "" : Term.SOUND + sound;
    }

    /** Returns the Double Metaphone code of a word in Latin-1, whose case every JDK maps alike; otherwise empty. */
    String sound(String word) {
        String letters = Letters.decode(word);
        return letters.length() < SOUNDED_LENGTH_MIN || letters.chars().anyMatch(c -> c > 0xff)
                ? ""
                : Objects.requireNonNullElse(metaphone.doubleMetaphone(letters), "");
    }

    String stem(String word, String language) {
        var stemmer = stemmers.computeIfAbsent(
                language.equals(IndexDefinition.CHINESE) ? "english" : language, Analyzer::stemmer);
        stemmer.setCurrent(Letters.decode(word));
        stemmer.stem();
        return Letters.encode(stemmer.getCurrent());
    }

    static SnowballStemmer stemmer(String language) {
        String name = "org.tartarus.snowball.ext." + Character.toUpperCase(language.charAt(0)) + language.substring(1)
                + "Stemmer";
        try {
            return Class.forName(name)
                    .asSubclass(SnowballStemmer.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the stemmer for " + language + " is missing", e);
        }
    }
}
