package dev.balsa.proto.search;

import java.util.stream.IntStream;

/**
 * The Levenshtein distance between a pattern and a text that grows, by the algorithm of Wagner and Fischer. Owned by
 * one thread.
 */
public final class EditDistance {
    private final int[] pattern;
    private final int[] row;

    public EditDistance(int[] pattern) {
        this.pattern = pattern;
        row = IntStream.rangeClosed(0, pattern.length).toArray();
    }

    /** Returns the distance between two texts, or a greater number than {@code most} if it exceeds that. */
    public static int between(String a, String b, int most) {
        if (Math.abs(a.length() - b.length()) > most) {
            return most + 1;
        }
        EditDistance distance = new EditDistance(b.chars().toArray());
        for (int i = 0; i < a.length(); i++) {
            if (distance.append(a.charAt(i)) > most) {
                return most + 1;
            }
        }
        return distance.current();
    }

    /** Appends a character to the text, and returns the least distance that any continuation can have. */
    public int append(int character) {
        int diagonal = row[0]++;
        int least = row[0];
        for (int j = 1; j <= pattern.length; j++) {
            int above = row[j];
            row[j] = Math.min(diagonal + (character == pattern[j - 1] ? 0 : 1), Math.min(above, row[j - 1]) + 1);
            diagonal = above;
            least = Math.min(least, row[j]);
        }
        return least;
    }

    public int current() {
        return row[pattern.length];
    }
}
