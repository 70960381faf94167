package dev.balsa.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The check of the filler. */
class KnownContentTest {
    private static final String READ = "0 invoke read [\"key\" nil]";

    @Test
    void only_a_reply_that_differs_is_an_anomaly() {
        assertThat(Lines.found(new KnownContent(), READ, "0 ok read [\"key\" []]"))
                .isEmpty();
        assertThat(Lines.found(new KnownContent(), READ, "0 fail read [\"key\" nil]"))
                .isEmpty();
        assertThat(Lines.found(new KnownContent(), READ, "0 ok read [\"key\" [3]]"))
                .containsExactly("wrong content");
    }
}
