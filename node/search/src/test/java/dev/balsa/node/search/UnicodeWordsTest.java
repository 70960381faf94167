package dev.balsa.node.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proto.search.Letters;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

class UnicodeWordsTest {
    /** Other words need a new cluster version, because replicas of two releases must find the same documents. */
    @Test
    void an_upgrade_of_icu_changes_no_character() {
        CRC32 checksum = new CRC32();
        for (int c = 0; c <= Character.MAX_CODE_POINT; c++) {
            if (c < Character.MIN_SURROGATE || c > Character.MAX_SURROGATE) {
                checksum.update(UnicodeWords.kindOf(c).ordinal());
                checksum.update(Letters.bytes(UnicodeWords.fold(Letters.encode(Character.toString(c)))));
            }
        }
        assertThat(checksum.getValue()).isEqualTo(1_851_408_504L);
    }

    @Test
    void an_upgrade_of_icu_changes_no_tag() {
        CRC32 checksum = new CRC32();
        for (int c = 0; c <= Character.MAX_CODE_POINT; c++) {
            if (c < Character.MIN_SURROGATE || c > Character.MAX_SURROGATE) {
                checksum.update(Letters.bytes(UnicodeWords.lower(Letters.encode(Character.toString(c)))));
            }
        }
        assertThat(checksum.getValue()).isEqualTo(3_479_414_251L);
    }
}
