package dev.balsa.node.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProximityTest {
    @ParameterizedTest
    @CsvSource({
        "abc, 0, true, true",
        "axbc, 0, true, false",
        "axbxc, 1, true, false",
        "axbxc, 2, true, true",
        "axxbabc, 0, true, true",
        "cba, 0, false, true",
        "cba, -1, true, false",
        "cxxbaxc, 1, false, true",
        "cxxbaxc, 0, false, false"
    })
    void the_closest_occurrences_of_a_b_and_c_decide(String text, int slop, boolean inOrder, boolean expected) {
        List<int[]> words = "abc"
                .chars()
                .mapToObj(word -> IntStream.range(0, text.length())
                        .filter(i -> text.charAt(i) == word)
                        .toArray())
                .toList();
        assertThat(Proximity.holds(words, slop, inOrder)).isEqualTo(expected);
    }
}
