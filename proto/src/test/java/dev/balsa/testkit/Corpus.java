package dev.balsa.testkit;

import java.util.List;
import java.util.Random;
import java.util.StringJoiner;

/** Generates text that resembles English: stop words, endings, and a million roots that follow Zipf's law. */
public final class Corpus {
    private static final int ROOTS = 1_000_000;
    private static final List<String> STOP_WORDS = List.of("the", "of", "and", "to", "a", "in", "is", "that");
    private static final List<String> ENDINGS = List.of("", "", "", "", "", "", "s", "s", "ed", "ing");
    private static final String CONSONANTS = "bcdfghjklmnprstvwz";
    private static final String VOWELS = "aeiou";

    private final Random random;

    public Corpus(Random random) {
        this.random = random;
    }

    /** Returns sentences in which a quarter of the words are stop words. */
    public String text(int words) {
        StringJoiner text = new StringJoiner(" ");
        for (int i = 0; i < words; i++) {
            String word = random.nextInt(4) == 0 ? STOP_WORDS.get(random.nextInt(STOP_WORDS.size())) : word(10, ROOTS);
            text.add(i % 15 == 14 ? word + "." : word);
        }
        return text.toString();
    }

    /** Returns a word whose root has a rank in a range. The ranks below 10 are those of the stop words. */
    public String word(int least, int most) {
        int rank = (int) (least * Math.pow((double) most / least, random.nextDouble()));
        StringBuilder word = new StringBuilder();
        for (int left = rank; left > 0; left /= CONSONANTS.length() * VOWELS.length()) {
            word.append(CONSONANTS.charAt(left % CONSONANTS.length()));
            word.append(VOWELS.charAt(left / CONSONANTS.length() % VOWELS.length()));
        }
        return word.append("rk")
                .append(ENDINGS.get(random.nextInt(ENDINGS.size())))
                .toString();
    }
}
