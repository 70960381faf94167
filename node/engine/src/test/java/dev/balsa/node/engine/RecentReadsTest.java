package dev.balsa.node.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentReadsTest {
    private static final int COLD_KEYS = 1_200_000;

    private final RecentReads reads = new RecentReads();

    private boolean isRepeated(int key) {
        return reads.isRepeated(("key:" + key).getBytes(US_ASCII), COLD_KEYS);
    }

    @Test
    void all_keys_of_a_cycle_are_admitted_even_if_they_outnumber_the_places() {
        List<Integer> cold = new ArrayList<>(IntStream.range(0, 100_000).boxed().toList());

        for (int pass = 0; pass < 20; pass++) {
            cold.removeIf(this::isRepeated);
        }

        assertThat(cold.size()).isZero();
    }

    @Test
    void few_uniform_reads_count_as_repeated() {
        long repeated = new Random(1)
                .ints(COLD_KEYS, 0, COLD_KEYS)
                .filter(this::isRepeated)
                .count();

        assertThat(repeated).isLessThan(COLD_KEYS / 25);
    }
}
