package dev.balsa.node.search;

import dev.balsa.proto.search.EditDistance;
import dev.balsa.proto.search.Letters;

/**
 * A word or a tag in a query, or a pattern for several. Immutable.
 *
 * @param edits the Levenshtein distance of a fuzzy word
 */
record TermPattern(Kind kind, String text, int edits) {
    enum Kind {
        EXACT,
        PREFIX,
        SUFFIX,
        INFIX,
        WILDCARD,
        FUZZY
    }

    /** Returns the text that all matches begin with. */
    String prefix() {
        return switch (kind) {
            case EXACT, PREFIX -> text;
            case SUFFIX, INFIX, FUZZY -> "";
            case WILDCARD ->
                text.substring(0, (int)
                        text.chars().takeWhile(c -> "*?\\".indexOf(c) < 0).count());
        };
    }

    boolean matches(String term) {
        return switch (kind) {
            case EXACT -> term.equals(text);
            case PREFIX -> term.startsWith(text);
            case SUFFIX -> term.endsWith(text);
            case INFIX -> term.contains(text);
            case WILDCARD -> matchesWildcard(Letters.decode(text), Letters.decode(term));
            case FUZZY -> EditDistance.between(Letters.decode(text), Letters.decode(term), edits) <= edits;
        };
    }

    /** Matches greedily, and returns to the last star after a mismatch. */
    private static boolean matchesWildcard(String pattern, String term) {
        int at = 0;
        int afterStar = -1;
        int resumed = 0;
        for (int i = 0; i < term.length(); ) {
            boolean escaped = at + 1 < pattern.length() && pattern.charAt(at) == '\\';
            if (pattern.startsWith("*", at)) {
                afterStar = ++at;
                resumed = i;
            } else if (pattern.startsWith("?", at)
                    || at < pattern.length() && pattern.charAt(escaped ? at + 1 : at) == term.charAt(i)) {
                at += escaped ? 2 : 1;
                i++;
            } else if (afterStar < 0) {
                return false;
            } else {
                at = afterStar;
                i = ++resumed;
            }
        }
        return pattern.substring(at).chars().allMatch(c -> c == '*');
    }
}
