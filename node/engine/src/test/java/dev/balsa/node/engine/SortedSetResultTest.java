package dev.balsa.node.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SortedSetResultTest {
    private static final byte[] KEY = {'k'};

    /** Subtraction reveals any change in the order of the aggregation. */
    @ParameterizedTest
    @CsvSource({
        "100, 30, 8, listpack",
        "4096, 30, 8, listpack",
        "10000, 30, 8, listpack",
        "1000, 500, 8, skiplist",
        "10000, 6000, 8, skiplist",
        "1000, 30, 1000, skiplist"
    })
    void the_result_does_not_depend_on_whether_it_fits_the_buffer(
            int additions, int names, int width, String encoding) {
        Random random = new Random(Seed.of(SortedSetResultTest.class));
        Map<String, Double> model = new TreeMap<>();
        try (Keyspace keyspace = new Keyspace(1, 1L << 30, true)) {
            Database database = keyspace.database(0);
            SortedSets sets = new SortedSets(keyspace);
            List<Map.Entry<String, Double>> visited = new ArrayList<>();
            try (SortedSetResult result = new SortedSetResult(database, (a, b) -> b - a)) {
                for (int i = 0; i < additions; i++) {
                    String name = "x".repeat(width) + random.nextInt(names);
                    double score = random.nextInt(100);
                    model.merge(name, score, (a, b) -> b - a);
                    result.add(name.getBytes(US_ASCII), name.length(), score);
                }
                result.forEach((name, offset, length, score) ->
                        visited.add(Map.entry(new String(name, offset, length, US_ASCII), score)));
                result.store(sets, KEY, 0, 1);
            }

            assertThat(visited)
                    .isEqualTo(model.entrySet().stream()
                            .sorted(Map.Entry.comparingByValue())
                            .toList());
            sets.open(database, database.find(KEY, 0, 1));
            assertThat(sets.size()).isEqualTo(model.size());
            assertThat(database.encoding(sets.ref())).isEqualTo(encoding);

            database.remove(KEY, 0, 1);
            while (keyspace.reclaim(512)) {}
            assertThat(keyspace.slabs().usedBytes()).isZero();
            assertThat(keyspace.space().heapBytes()).isZero();
        }
    }
}
