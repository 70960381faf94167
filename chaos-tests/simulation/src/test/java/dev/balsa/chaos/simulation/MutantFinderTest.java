package dev.balsa.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.bug.PlantedBug;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongBinaryOperator;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each mutant of a schema makes the change that its description names, and no other. */
class MutantFinderTest {
    private static final String SOURCE = """
            public class Sample implements java.util.function.LongBinaryOperator {
                private long calls;

                public long applyAsLong(long a, long b) {
                    calls = 100;
                    if (a + 1 < b && b != 7) {
                        return calls;
                    }
                    return 0;
                }
            }
            """;

    @Test
    void a_mutant_changes_the_result_only_while_it_is_active(@TempDir Path directory) throws Exception {
        List<Mutant> mutants = MutantFinder.find(List.of(Files.writeString(directory.resolve("Sample.java"), SOURCE)));
        LongBinaryOperator sample = load(Objects.requireNonNull(
                PlantedBug.compile(Mutant.schema(mutants)).get("Sample")));
        Supplier<List<Long>> results = () -> List.of(
                sample.applyAsLong(1, 3), sample.applyAsLong(1, 2), sample.applyAsLong(1, 1), sample.applyAsLong(1, 7));
        Map<String, List<Long>> byMutant = new LinkedHashMap<>();
        for (int number = 0; number < mutants.size(); number++) {
            BitSet active = new BitSet();
            active.set(number);
            var _ = MutantSwitch.activate(active);
            byMutant.put(mutants.get(number).name().replace("Sample.applyAsLong: ", ""), results.get());
        }
        BitSet effective = MutantSwitch.activate(new BitSet());

        assertThat(results.get()).containsExactly(100L, 0L, 0L, 0L);
        assertThat(effective.cardinality()).isEqualTo(mutants.size());
        assertThat(byMutant)
                .isEqualTo(Map.of(
                        "drop calls = 100;", List.of(0L, 0L, 0L, 0L),
                        "always a + 1 < b && b != 7", List.of(100L, 100L, 100L, 100L),
                        "never a + 1 < b && b != 7", List.of(0L, 0L, 0L, 0L),
                        "always a + 1 < b", List.of(100L, 100L, 100L, 0L),
                        "always b != 7", List.of(100L, 0L, 0L, 100L),
                        "invert at equality a + 1 < b", List.of(100L, 100L, 0L, 0L),
                        "drop the 1 of a + 1", List.of(100L, 100L, 0L, 0L)));
    }

    @Test
    @Integration
    void all_mutants_of_the_listed_sources_compile_into_one_build() throws IOException {
        List<Mutant> all = MutantSample.candidates();
        assertThat(all).hasSizeGreaterThan(1_000);
        assertThat(PlantedBug.compile(Mutant.schema(all))).containsKey("dev.balsa.raft.log.SegmentLog");
    }

    @Test
    void every_verdict_names_a_mutant() throws IOException {
        assertThat(MutantSample.candidates())
                .map(Mutant::name)
                .containsAll(Survivors.read().verdicts().keySet());
    }

    private static LongBinaryOperator load(byte[] bytes) throws ReflectiveOperationException {
        var loader = new ClassLoader(MutantFinderTest.class.getClassLoader()) {
            Class<?> define() {
                return defineClass("Sample", bytes, 0, bytes.length);
            }
        };
        return (LongBinaryOperator) loader.define().getConstructor().newInstance();
    }
}
