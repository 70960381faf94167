package dev.balsa.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@code balsa simulate} in a child process, because the simulation needs JVM options of its own. */
class SimulationTest {
    private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();
    private static final int SAMPLE = 20;
    /** The optimizing compiler pays off only after about a hundred seeds, and only for the hottest methods. */
    private static final List<String> SHORT = List.of("-XX:TieredStopAtLevel=1");
    private static final List<String> LONG = List.of("-XX:InlineSmallCode=600", "-XX:MaxInlineLevel=9",
            "-XX:LoopOptsCount=5", "-XX:-PartialPeelLoop", "-XX:Tier4InvocationThreshold=50000",
            "-XX:Tier4MinInvocationThreshold=6000", "-XX:Tier4CompileThreshold=150000",
            "-XX:Tier4BackEdgeThreshold=400000");

    @TempDir
    Path directory;

    private record Result(int status, String output) {}

    @Test
    @Integration
    void a_fixed_sample_passes_and_its_last_seed_replays_exactly_in_another_process() throws Exception {
        Result sample = run(SimulateCommand.class, SHORT, "--from 1 --verbose --seeds " + SAMPLE);
        assertThat(sample.status).as(sample.output).isZero();
        Matcher last = Pattern.compile("seed " + SAMPLE + " passed: (.* trace .*)").matcher(sample.output);
        assertThat(last.find()).as(sample.output).isTrue();

        assertThat(run(SimulateCommand.class, SHORT, "--seed " + SAMPLE).output).contains(last.group(1));
    }

    @Test
    void every_planted_bug_still_fits_its_source() throws IOException {
        assertThat(bugs()).hasSizeGreaterThanOrEqualTo(20).doesNotHaveDuplicates();
        for (PlantedBug bug : PlantedBug.all(CHECKOUT)) {
            assertThat(bug.plant(CHECKOUT)).contains(bug.replacements().values());
        }
    }

    @Test
    @Nightly
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void new_seeds_pass() throws Exception {
        Result result = run(SimulateCommand.class, LONG, "--seeds 1600 --from " + Seed.of(SimulationTest.class));
        assertThat(result.status).as(result.output).isZero();
    }

    @Test
    @Nightly
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void the_seeds_reach_most_branches_and_every_rare_state() throws Exception {
        Result result = run(BranchCoverage.class, LONG, "--from 1 --seeds 2000");
        System.out.println(result.output);
        assertThat(result.status).as(result.output).isZero();
        assertThat(result.output.lines().filter(line -> line.matches(" +0 .*"))).as("states never reached").isEmpty();
        Matcher branches = Pattern.compile("covered (\\d+) of (\\d+) branches").matcher(result.output);
        assertThat(branches.find()).isTrue();
        assertThat(Double.parseDouble(branches.group(1)) / Double.parseDouble(branches.group(2))).isGreaterThan(0.85);
    }

    @ParameterizedTest
    @MethodSource("bugsOfThisPart")
    @Nightly
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void a_planted_bug_is_found_within_a_thousand_seeds(String bug) throws Exception {
        Result result = run(SimulateCommand.class, LONG, "--from 1 --seeds 1000 --bug " + bug);
        System.out.println(result.output);
        assertThat(result.output).containsPattern("seed \\d+ FAILED");
        assertThat(result.status).isOne();
    }

    /** The long tier divides the bugs among several units. */
    static List<String> bugsOfThisPart() throws IOException {
        List<String> all = bugs();
        int parts = Integer.getInteger("balsa.parts", 1);
        return all.stream().filter(bug -> all.indexOf(bug) % parts + 1 == Integer.getInteger("balsa.part", 1)).toList();
    }

    private static List<String> bugs() throws IOException {
        return PlantedBug.all(CHECKOUT).stream().map(PlantedBug::name).toList();
    }

    private Result run(Class<?> main, List<String> compiler, String arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(SimulationLoader.JVM_OPTIONS);
        command.addAll(compiler);
        command.addAll(List.of("-XX:ReservedCodeCacheSize=200m", "-XX:+UseSerialGC",
                "-Xmx1g", "-Xmn128m", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
                "-Dbalsa.checkout=" + CHECKOUT, "-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments.split(" ", -1)));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            return new Result(process.waitFor(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }
}
