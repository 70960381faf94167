package dev.balsa.node.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Seed;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TermPatternTest {
    private final Random random = new Random(Seed.of(TermPatternTest.class));

    private String word(String letters) {
        return random.ints(random.nextInt(6), 0, letters.length())
                .mapToObj(i -> letters.substring(i, i + 1))
                .collect(Collectors.joining());
    }

    @Test
    void a_wildcard_matches_like_its_regular_expression_and_only_within_its_prefix() {
        for (int i = 0; i < 5_000; i++) {
            TermPattern pattern = new TermPattern(TermPattern.Kind.WILDCARD, word("ab*?"), 0);
            String term = word("ab");
            assertThat(term.startsWith(pattern.prefix()) && pattern.matches(term))
                    .as("%s, %s", pattern, term)
                    .isEqualTo(term.matches(pattern.text().replace('?', '.').replace("*", ".*")));
        }
    }

    @Test
    void a_fuzzy_word_matches_up_to_its_levenshtein_distance() {
        for (int i = 0; i < 2_000; i++) {
            TermPattern pattern = new TermPattern(TermPattern.Kind.FUZZY, word("abc"), random.nextInt(1, 4));
            String term = word("abc");
            assertThat(pattern.matches(term))
                    .as("%s, %s", pattern, term)
                    .isEqualTo(distance(pattern.text(), term) <= pattern.edits());
        }
    }

    private static int distance(String a, String b) {
        if (a.isEmpty() || b.isEmpty()) {
            return a.length() + b.length();
        }
        int replaced = distance(a.substring(1), b.substring(1)) + (a.charAt(0) == b.charAt(0) ? 0 : 1);
        return Math.min(replaced, 1 + Math.min(distance(a.substring(1), b), distance(a, b.substring(1))));
    }
}
