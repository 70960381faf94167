package dev.balsa.node.type.vector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Seed;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NearestTest {
    @Test
    void it_keeps_the_smallest_distances_of_either_sign_and_breaks_ties_by_node() {
        Random random = new Random(Seed.of(NearestTest.class));
        int[] distances = random.ints(200, -20, 20).toArray();
        for (int most : List.of(0, 1, 33, 300)) {
            Nearest nearest = new Nearest();
            for (int node = distances.length - 1; node >= 0; node--) {
                nearest.offer(Nearest.match(distances[node] / 4f, node), most);
            }
            assertThat(Arrays.stream(nearest.sorted()).mapToObj(Nearest::node).toList())
                    .isEqualTo(IntStream.range(0, distances.length)
                            .boxed()
                            .sorted((a, b) -> Integer.compare(distances[a], distances[b]))
                            .limit(most)
                            .toList());
        }
    }
}
