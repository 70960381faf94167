package dev.balsa.node.search;

import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.IndexDefinition;
import dev.balsa.proto.search.Letters;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.commons.codec.language.DoubleMetaphone;
import org.tartarus.snowball.SnowballStemmer;

/** Splits text into words, and finds their stems and sounds. Owned by the engine thread. */
final class Analyzer {
    private static final String SEPARATORS = ",./(){}[]:;~!@#$%^&*-=+|'`\"<>?";
    private static final int STEMMED_LENGTH_MIN = 4;

    private static final int SOUNDED_LENGTH_MIN = 3;

    private final Map<String, SnowballStemmer> stemmers = new LinkedHashMap<>();
    private final DoubleMetaphone metaphone = new DoubleMetaphone();
    private boolean knowsUnicode;

    /** Whether a text has been analyzed without the rules of Unicode, although they apply to it. */
    private boolean metUnicode;

    /** Applies the rules of Unicode from now on. Returns true, once, if earlier texts would have had other words. */
    boolean useUnicode() {
        boolean outdated = metUnicode && !knowsUnicode;
        knowsUnicode = true;
        return outdated;
    }

    boolean knowsUnicode() {
        return knowsUnicode;
    }

    static boolean isSeparator(char c) {
        return c <= ' ' || c < 'A' ? c < '0' || c > '9' : c > 'Z' && SEPARATORS.indexOf(c) >= 0 || c == Byte.MAX_VALUE;
    }

    /** Visits the words of a text. A backslash makes the ASCII separator after it a part of the word. */
    void forEachToken(String text, Consumer<Token> visitor) {
        StringBuilder word = new StringBuilder();
        int start = 0;
        for (int i = 0; i <= text.length(); i++) {
            char c = i == text.length() ? ' ' : text.charAt(i);
            if (c == '\\') {
                word.append(i + 1 < text.length() && text.charAt(i + 1) >= ' ' ? text.substring(++i, i + 1) : "");
            } else if (!isSeparator(c)) {
                word.append(c);
            } else {
                if (!word.isEmpty()) {
                    split(word.toString(), start, i, visitor);
                    word.setLength(0);
                }
                start = i + 1;
            }
        }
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

    private boolean isUnicode(String text) {
        boolean applies =
                !Letters.isAscii(text) && Letters.encode(Letters.decode(text)).equals(text);
        metUnicode |= applies;
        return applies && knowsUnicode;
    }

    /** Visits the terms under which a word is found. A short word is its own stem. */
    void forEachTerm(Token token, Field field, String language, Consumer<String> visitor) {
        String word = token.word();
        visitor.accept(word);
        if (!token.bigram().isEmpty()) {
            visitor.accept(token.bigram());
        }
        String stem = field.has(Field.Flag.NOSTEM) || word.length() < STEMMED_LENGTH_MIN ? word : stem(word, language);
        if (!stem.equals(word)) {
            visitor.accept(Term.STEM + stem);
        }
        String sound = field.phonetic().isEmpty() ? "" : sound(word);
        if (!sound.isEmpty()) {
            visitor.accept(Term.SOUND + sound);
        }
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

    private static SnowballStemmer stemmer(String language) {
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
