package dev.balsa.node.type.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AttributeFilterTest {
    private static final byte[] FILM = "{\"year\":1984,\"genre\":\"drama\"}".getBytes(StandardCharsets.US_ASCII);

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "1 + 2 * 3 == 7; true",
                "2 * 3 ** 2 == 18; true",
                "8 - 4 - 2 == 2; true",
                "1 or 1 and 0; true",
                "(1 or 1) and 0; false",
                ".year > 1984; false",
                ".genre in [\"war\", \"drama\"]; true",
                ".missing != 1; false"
            })
    void operators_have_their_precedence_and_a_missing_member_never_matches(String filter, boolean expected) {
        assertThat(AttributeFilter.parse(filter).matches(FILM)).isEqualTo(expected);
    }
}
