package dev.balsa.node.config;

import dev.balsa.proto.search.EditDistance;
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
            int changes = EditDistance.between(name.toLowerCase(Locale.ROOT), candidate, changesMax);
            if (changes < fewest) {
                fewest = changes;
                nearest = candidate;
            }
        }
        return nearest;
    }
}
