package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.proto.error.UserError;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryLimitTest {
    @Test
    void keys_and_values_get_what_a_container_leaves_them() {
        assertThat(MemoryLimit.directives(0, 1024)).isEmpty();
        assertThat(MemoryLimit.directives(512, 128))
                .singleElement()
                .satisfies(line -> assertThat(line.values()).isEqualTo(List.of("168mb")));
    }

    @Test
    void a_maxmemory_that_does_not_fit_is_named() {
        assertThat(MemoryLimit.tooMuch(100 << 20, 512, 128)).isEmpty();
        assertThat(MemoryLimit.tooMuch(0, 0, 128)).isEmpty();
        assertThat(MemoryLimit.tooMuch(400 << 20, 512, 128)).contains("maxmemory 400mb", "192 MB", "512 MB");
        assertThat(MemoryLimit.tooMuch(0, 512, 128)).contains("maxmemory 0 (no limit)");
    }

    @Test
    void a_container_that_is_too_small_learns_how_much_is_needed() {
        assertThatThrownBy(() -> MemoryLimit.directives(256, 64))
                .isInstanceOf(UserError.class)
                .hasMessageContainingAll("256 MB", "needs", "--memory");
    }
}
