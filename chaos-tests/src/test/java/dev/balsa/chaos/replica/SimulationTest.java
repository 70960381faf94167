package dev.balsa.chaos.replica;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.balsa.chaos.check.Linearizability;
import dev.balsa.chaos.check.Model;
import dev.balsa.chaos.check.Verdict;
import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.simulation.SimulatedClient.Unknown;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import dev.balsa.testkit.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** {@code -Dbalsa.seeds=N} sets the number of seeds; {@code -Dbalsa.seed=N} runs a single seed. */
class SimulationTest {
    private static final int SEEDS = Integer.getInteger("balsa.seeds", 500);
    /** Each of these runs takes as long as twenty of the others. */
    private static final int SEEDS_OF_MOVES = Integer.getInteger("balsa.seeds", 75);

    /** The seed to replay alone, or null. */
    private static final Long ONLY = Long.getLong("balsa.seed");
    private static final long FIRST = ONLY != null ? ONLY
            : "new".equals(System.getProperty("balsa.seed")) ? Seed.of(SimulationTest.class) : 1;

    @TempDir
    Path directory;

    private final ExecutorService background = Executors.newSingleThreadExecutor();

    @BeforeEach
    void say_little() {
        // Thousands of elections would flood the log.
        node().setLevel(Level.ERROR);
    }

    private static Logger node() {
        return (Logger) LoggerFactory.getLogger("dev.balsa.node");
    }

    @AfterEach
    void end() {
        node().setLevel(null);
        background.shutdownNow();
    }

    @Test
    void every_seed_is_linearizable() {
        int seeds = ONLY == null ? SEEDS : 1;
        long start = System.nanoTime();
        long succeeded = 0;
        for (long seed = FIRST; seed < FIRST + seeds; seed++) {
            History history = Simulation.run(seed, directory, background, Unknown.STAYS);
            Verdict verdict = judge(history);
            assertThat(verdict.outcome()).as("again with -Dbalsa.seed=%d: %s", seed, verdict)
                    .isEqualTo(Verdict.Outcome.VALID);
            succeeded += history.ops().stream().filter(op -> op.type() == Op.Type.OK).count();
        }
        System.out.println(seeds + " seeds, " + succeeded + " operations that succeeded, "
                + (System.nanoTime() - start) / 1_000_000 + " ms");
        assertThat(succeeded).isGreaterThan(20L * seeds);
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
        // Outcomes remain unknown only if the leader crashed or was isolated for long.
        assertThat(unknown).isLessThan(unknownWithout * 3 / 4);
    }

    private static long unanswered(History history) {
        return history.ops().stream().filter(op -> op.type() == Op.Type.INFO).count();
    }

    /** Writes in a client session always get a reply, and none is applied twice. */
    @Test
    void session_writes_have_an_outcome_whatever_happens_to_their_leader() {
        for (long seed = FIRST; seed < FIRST + (ONLY == null ? SEEDS : 1); seed++) {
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

    @Test
    void slots_move_between_groups_that_are_disturbed_and_each_seed_ends_whole() {
        long start = System.nanoTime();
        int seeds = ONLY == null ? SEEDS_OF_MOVES : 1;
        int handovers = 0;
        int behind = 0;
        for (long seed = FIRST; seed < FIRST + seeds; seed++) {
            Random random = new Random(seed);
            try (SimulatedGroup one = group(random); SimulatedGroup other = group(random);
                    SimulatedGroup third = group(random);
                    SimulatedMoves moves = new SimulatedMoves(random, List.of(one, other, third))) {
                Verdict verdict = judge(new Simulation(random, List.of(one, other, third), moves, Unknown.STAYS).run());
                assertThat(verdict.outcome()).as(verdict.toString()).isEqualTo(Verdict.Outcome.VALID);
                moves.assertWhole();
                handovers += moves.handovers();
                behind += moves.commandsBehind();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("again with -Dbalsa.seed=" + seed + ": " + e.getMessage(), e);
            }
        }
        System.out.println(seeds + " seeds, " + handovers + " handovers, " + behind
                + " with commands behind large values, " + (System.nanoTime() - start) / 1_000_000 + " ms");
        assertThat(handovers).isGreaterThanOrEqualTo(2 * (seeds - 1));
        assertThat(behind).isGreaterThanOrEqualTo(seeds / 20);
    }

    @Test
    void entries_that_wait_when_a_replica_is_closed_are_not_applied_to_its_freed_memory() {
        try (SimulatedGroup group = group(new Random(1))) {
            SimulatedReplica replica = group.replicas().getFirst();
            for (int index = 1; index <= 2; index++) {
                EntryWriter entry = new EntryWriter();
                entry.append(Args.of("INCR", "n"), 0);
                replica.machine().apply(index, 1, entry.finish(1, 1), null);
                if (index == 2) {
                    replica.close();
                }
                replica.millisecond();
            }
            assertThat(replica.group().runner().appliedIndex()).isEqualTo(1);
        }
    }

    private SimulatedGroup group(Random random) {
        return new SimulatedGroup(random, directory, background, random.nextInt(6));
    }

    private static Verdict judge(History history) {
        return Linearizability.of(Model.COUNTER).check(history);
    }
}
