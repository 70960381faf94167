package dev.balsa.node.config;

import dev.balsa.proxy.config.Directive;
import java.util.Collection;
import java.util.Locale;

/** Suggests a correction for a misspelled name. Stateless. */
public final class Spelling {
    private static final int CHANGES_MAX = 3;

    private Spelling() {}

    /** Returns {@code  (did you mean 'x'?)}, or an empty string if no directive is similar. */
    static String suggestion(String name) {
        String nearest =
                nearest(name, Directives.all().stream().map(Directive::name).toList(), CHANGES_MAX);
        return nearest.isEmpty() ? "" : " (did you mean '" + nearest + "'?)";
    }

    /** Returns the first of the most similar candidates, or an empty string if all differ by more changes. */
    public static String nearest(String name, Collection<String> candidates, int changesMax) {
        String nearest = "";
        int fewest = changesMax + 1;
        for (String candidate : candidates) {
            int changes = changes(name.toLowerCase(Locale.ROOT), candidate);
            if (changes < fewest) {
                fewest = changes;
                nearest = candidate;
            }
        }
        return nearest;
    }

    /** Returns the Levenshtein distance: the number of insertions, deletions and substitutions. */
    private static int changes(String a, String b) {
        int[] above = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            above[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int[] row = new int[b.length() + 1];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = above[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(replaced, Math.min(above[j], row[j - 1]) + 1);
            }
            above = row;
        }
        return above[b.length()];
    }
}
