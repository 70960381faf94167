package dev.balsa.proxy.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proxy.task.FreeHeap;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FreeHeapTest {
    private static final int BLOCK_BYTES = 64 << 10;

    @Test
    void old_garbage_takes_no_space_and_what_is_in_use_does() {
        long most = Runtime.getRuntime().maxMemory();
        List<byte[]> used = new ArrayList<>();
        for (long bytes = 0; bytes < most / 2; bytes += BLOCK_BYTES) {
            used.add(new byte[BLOCK_BYTES]);
        }
        // Promotes all of it to the old generation.
        System.gc();
        assertThat(FreeHeap.has(most / 16)).isFalse();
        assertThat(used).isNotEmpty();
        used.clear();
        assertThat(FreeHeap.has(most / 16)).isTrue();
    }
}
