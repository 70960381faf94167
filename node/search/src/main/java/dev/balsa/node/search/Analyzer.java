package dev.balsa.node.search;

import dev.balsa.proto.search.Letters;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.tartarus.snowball.SnowballStemmer;

/** Splits text into words and finds their stems. Owned by the engine thread. */
final class Analyzer {
    private static final String SEPARATORS = ",./(){}[]:;~!@#$%^&*-=+|'`\"<>?";
    private static final int STEMMED_LENGTH_MIN = 4;

    private final Map<String, SnowballStemmer> stemmers = new LinkedHashMap<>();

    static boolean isSeparator(char c) {
        return c <= ' ' || c < 'A' ? c < '0' || c > '9' : c > 'Z' && SEPARATORS.indexOf(c) >= 0 || c == Byte.MAX_VALUE;
    }

    /** Returns the words in lower case. A backslash makes the separator after it a part of the word. */
    static List<String> words(String text) {
        List<String> words = new ArrayList<>();
        forEachWord(text, words::add);
        return words;
    }

    static void forEachWord(String text, Consumer<String> visitor) {
        StringBuilder word = new StringBuilder();
        for (int i = 0; i <= text.length(); i++) {
            char c = i == text.length() ? ' ' : text.charAt(i);
            if (c == '\\') {
                word.append(i + 1 < text.length() && text.charAt(i + 1) >= ' ' ? text.substring(++i, i + 1) : "");
            } else if (!isSeparator(c)) {
                word.append(c);
            } else if (!word.isEmpty()) {
                visitor.accept(Letters.lower(word.toString()));
                word.setLength(0);
            }
        }
    }

    /** Returns the stem under which a word is indexed, which is the word itself if that is short. */
    String stemToIndex(String word, String language) {
        return word.length() < STEMMED_LENGTH_MIN ? word : stem(word, language);
    }

    String stem(String word, String language) {
        var stemmer = stemmers.computeIfAbsent(language, Analyzer::stemmer);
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
