package dev.balsa.node.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProgressTest {
    @Test
    void progress_has_a_percentage_and_the_time_left_once_the_total_is_known() {
        Progress progress = new Progress();
        assertThat(progress.of(250, 1_000, "bytes")).matches("250 of 1000 bytes [(]25 %[)], [0-9]+ s left");
        assertThat(progress.of(250, -1, "bytes")).isEqualTo("250 bytes");
        assertThat(progress.of(0, 1_000, "keys")).isEqualTo("0 keys");
    }
}
