package dev.balsa.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.balsa.chaos.check.Linearizability;
import dev.balsa.chaos.check.Model;
import dev.balsa.chaos.check.Verdict;
import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.simulation.SimulatedClient.Unknown;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** A thousand seeds; {@code -Dbalsa.seed=N} runs one of them alone. */
class SimulationTest {
    private static final int SEEDS = Integer.getInteger("balsa.seeds", 1_000);

    @TempDir
    Path directory;

    private final ExecutorService background = Executors.newSingleThreadExecutor();

    @BeforeEach
    void say_little() {
        // Thousands of elections.
        replication().setLevel(Level.WARN);
    }

    private static Logger replication() {
        return (Logger) LoggerFactory.getLogger("dev.balsa.node.replication");
    }

    @AfterEach
    void end() {
        replication().setLevel(null);
        background.shutdownNow();
    }

    @Test
    void every_seed_is_linearizable() {
        Long only = Long.getLong("balsa.seed");
        long first = only == null ? 1 : only;
        long last = only == null ? SEEDS : only;
        long start = System.nanoTime();
        long succeeded = 0;
        for (long seed = first; seed <= last; seed++) {
            History history = Simulation.run(seed, directory, background, Unknown.STAYS);
            Verdict verdict = judge(history);
            assertThat(verdict.outcome()).as("again with -Dbalsa.seed=%d: %s", seed, verdict)
                    .isEqualTo(Verdict.Outcome.VALID);
            succeeded += history.ops().stream().filter(op -> op.type() == Op.Type.OK).count();
        }
        System.out.println(last - first + 1 + " seeds, " + succeeded + " operations that succeeded, "
                + (System.nanoTime() - start) / 1_000_000 + " ms");
        assertThat(succeeded).isGreaterThan(20 * (last - first + 1));
    }

    @Test
    void the_same_seed_is_the_same_run() {
        for (long seed = 1; seed <= 20; seed++) {
            assertThat(Simulation.run(seed, directory, background, Unknown.STAYS))
                    .isEqualTo(Simulation.run(seed, directory, background, Unknown.STAYS));
        }
    }

    @Test
    void a_write_that_is_sent_again_without_its_id_is_caught() {
        int caught = 0;
        for (long seed = 1; seed <= 200; seed++) {
            Verdict verdict = judge(Simulation.run(seed, directory, background, Unknown.SENT_AGAIN));
            caught += verdict.outcome() == Verdict.Outcome.INVALID ? 1 : 0;
        }
        System.out.println(caught + " of 200 seeds caught a write that was done twice");
        assertThat(caught).isPositive();
    }

    @Test
    void a_deposed_leader_finds_out_what_became_of_its_last_entries() {
        long unknown = 0;
        long unknownWithout = 0;
        for (long seed = 1; seed <= SEEDS / 4; seed++) {
            History history = Simulation.run(seed, directory, background, Unknown.AWAITED);
            Verdict verdict = judge(history);
            assertThat(verdict.outcome()).as("seed %d: %s", seed, verdict).isEqualTo(Verdict.Outcome.VALID);
            unknown += unanswered(history);
            unknownWithout += unanswered(Simulation.run(seed, directory, background, Unknown.STAYS));
        }
        System.out.println(unknown + " outcomes stayed unknown, " + unknownWithout + " without waiting");
        // Those of leaders that crashed, or were cut off for long, are left.
        assertThat(unknown).isLessThan(unknownWithout * 3 / 4);
    }

    private static long unanswered(History history) {
        return history.ops().stream().filter(op -> op.type() == Op.Type.INFO).count();
    }

    /** Clients whose writes are numbered are never left without an answer, and none is done twice. */
    @Test
    void numbered_writes_have_an_outcome_whatever_happens_to_their_leader() {
        Long only = Long.getLong("balsa.seed");
        for (long seed = only == null ? 1 : only; seed <= (only == null ? SEEDS : only); seed++) {
            History history = Simulation.run(seed, directory, background, Unknown.RESUMED);
            Verdict verdict = judge(history);
            assertThat(verdict.outcome()).as("again with -Dbalsa.seed=%d: %s", seed, verdict)
                    .isEqualTo(Verdict.Outcome.VALID);
            assertThat(unanswered(history)).as("unanswered additions of seed %d", seed).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource(value = Unknown.class, names = {"ASKED_TOO_EARLY", "MIXED_UP"})
    void a_mistake_with_numbers_is_caught(Unknown mistake) {
        int caught = 0;
        for (long seed = 1; seed <= 200; seed++) {
            Verdict verdict = judge(Simulation.run(seed, directory, background, mistake));
            caught += verdict.outcome() == Verdict.Outcome.INVALID ? 1 : 0;
        }
        System.out.println(caught + " of 200 seeds caught " + mistake);
        assertThat(caught).isPositive();
    }

    private static Verdict judge(History history) {
        return Linearizability.of(Model.COUNTER).check(history);
    }
}
