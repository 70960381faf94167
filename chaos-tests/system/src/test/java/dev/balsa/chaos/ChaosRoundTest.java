package dev.balsa.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.cluster.BlockDisk;
import dev.balsa.chaos.cluster.Clocks;
import dev.balsa.chaos.cluster.Namespaces;
import dev.balsa.chaos.nemesis.Fault;
import dev.balsa.chaos.nemesis.Faults;
import dev.balsa.chaos.run.Incident;
import dev.balsa.chaos.run.Plan;
import dev.balsa.chaos.run.Result;
import dev.balsa.chaos.run.Runner;
import dev.balsa.chaos.workload.Workloads;
import dev.balsa.testkit.Chaos;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Prerequisites;
import dev.balsa.testkit.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A short run of all workloads and faults, as in {@code balsa chaos}, and planted bugs that such runs must detect. The
 * seed determines the operations and faults, but not the scheduling of the processes. Use {@code -Dbalsa.chaos.seconds}
 * for a longer run.
 */
@Chaos
class ChaosRoundTest {
    private static final long SEED = Seed.of(ChaosRoundTest.class) & 0xffffffffL;
    private static final int DEFAULT_SECONDS = 45;
    private static final int SECONDS = Integer.getInteger("balsa.chaos.seconds", DEFAULT_SECONDS);
    private static final int SECONDS_PER_RECOVERY_POINT = 120;
    private static final int SECONDS_PER_FAULT_MAX = 30;
    private static final int BUG_SECONDS = 25;
    private static final int BUG_RUNS_MAX = 3;
    private static final int CLOCK_SECONDS = 15;
    private static final int HOSTILE_SECONDS = 30;
    private static final int TIER_SECONDS = 10;
    private static final List<String> TIER_WORKLOADS = List.of("register", "append-groups", "queue", "stream");
    /** Workloads that saturate the machine and would starve the others. */
    private static final List<String> HEAVY = List.of("commands", "scripts", "large");
    /** Faults that wait for several starts, and that only a longer run injects. */
    private static final List<String> SLOW = List.of("rolling-restart", "kill-majority", "kill-all");

    private static final String LEASE_FAULTS = "pause,partition,transfer,kill-leader,slow-link";

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    /** The number of runs that have missed a planted bug. */
    private int misses;

    @Test
    void all_workloads_hold_through_the_faults() throws Exception {
        Prerequisites.require(Namespaces.available() && BlockDisk.available(), "root, iproute2 and iptables");
        // Wrong clocks weaken the checks of expiry times, so they get a run of their own.
        List<Fault> faults = Faults.all().stream()
                .filter(fault -> !fault.bendsTime() && !fault.needsTier())
                .filter(fault -> SECONDS > DEFAULT_SECONDS || !SLOW.contains(fault.name()))
                .toList();
        assertHoldsThroughEach(light(), faults, Math.ceilDiv(SECONDS, SECONDS_PER_RECOVERY_POINT), SECONDS);
    }

    @Test
    void wrong_clocks_harm_nothing_but_time() throws Exception {
        Prerequisites.require(Clocks.available(), "libfaketime");
        Stream<Fault> clocks = Faults.all().stream().filter(Fault::bendsTime);
        assertHoldsThroughEach(
                light(),
                Stream.concat(clocks, Faults.named(List.of("kill-leader")).stream())
                        .toList(),
                0,
                CLOCK_SECONDS);
    }

    @Test
    void cold_values_survive_the_faults_of_the_tier() throws Exception {
        assertHoldsWithTier(TIER_WORKLOADS, Faults.named(List.of("tier")), 0, TIER_SECONDS);
    }

    @Nightly
    @Test
    void cold_values_survive_all_faults() throws Exception {
        List<Fault> faults =
                Faults.all().stream().filter(fault -> !fault.bendsTime()).toList();
        assertHoldsWithTier(light(), faults, Math.ceilDiv(SECONDS, SECONDS_PER_RECOVERY_POINT), SECONDS);
    }

    private void assertHoldsWithTier(List<String> workloads, List<Fault> faults, int backupPoints, int seconds)
            throws Exception {
        Prerequisites.require(Namespaces.available() && BlockDisk.available(), "root, iproute2 and iptables");
        Plan plan = new Plan(
                3,
                2,
                seconds,
                workloads,
                faults,
                true,
                backupPoints,
                5,
                12,
                1,
                seed(),
                "",
                out(),
                List.of(),
                true,
                null,
                null);
        System.out.println(plan.command());
        Result result = new Runner(plan, System.out::println).run();
        System.out.println(result.tier());
        assertHolds(result);
        assertThat(result.notInjected()).as(plan.command()).isEmpty();
        assertThat(result.tier()).as(plan.command()).matches(Result.TierUse::isSufficient);
        assertThat(result.incidents())
                .as(plan.command())
                .noneMatch(incident -> incident.name().equals(Incident.ENDED));
    }

    @Nightly
    @Test
    void hostile_clients_and_broken_disks_end_no_node() throws Exception {
        Result result = run(HEAVY, Faults.named(List.of("disk", "kill-leader")), HOSTILE_SECONDS, "");
        assertHolds(result);
        assertThat(result.incidents())
                .as(result.plan().command())
                .noneMatch(incident -> incident.name().equals(Incident.ENDED) && !incident.excused());
    }

    private static List<String> light() {
        return Workloads.names().stream().filter(name -> !HEAVY.contains(name)).toList();
    }

    private void assertHoldsThroughEach(List<String> workloads, List<Fault> faults, int backupPoints, int seconds)
            throws Exception {
        Result result = run(workloads, faults, true, backupPoints, seconds, "");
        assertThat(result.injected())
                .as(result.plan().command())
                .containsOnlyKeys(faults.stream().map(Fault::name).toList());
        assertHolds(result);
    }

    private static void assertHolds(Result result) {
        System.out.println("faults injected: " + result.injected());
        assertThat(result.injected().values().stream()
                        .mapToInt(Integer::intValue)
                        .sum())
                .as("faults, of which an overloaded machine injects too few")
                .isGreaterThanOrEqualTo(result.plan().seconds() / SECONDS_PER_FAULT_MAX);
        result.parts()
                .forEach(part -> assertThat(part.verdict().valid())
                        .as(
                                "%s, again with %s: %s",
                                part.workload(), result.plan().command(), part.verdict())
                        .isTrue());
        assertThat(result.recoveryPoints())
                .as(result.plan().command())
                .hasSize(result.plan().backupPoints())
                .allMatch(point -> point.problem().isEmpty());
        assertThat(result.digests()).as(result.plan().command()).isEmpty();
    }

    /** The random faults of a short run can all miss the bug, so a miss is followed by a run with the next seed. */
    private Result assertCaught(Callable<Result> run) throws Exception {
        Result result = run.call();
        while (!result.caught() && ++misses < BUG_RUNS_MAX) {
            System.out.println("missed by " + result.plan().command());
            result = run.call();
        }
        assertThat(result.caught()).as(result.plan().command()).isTrue();
        return result;
    }

    private long seed() {
        return SEED + misses;
    }

    private Path out() {
        return directory.resolve(Long.toString(seed()));
    }

    @Test
    void unconfirmed_reads_are_caught() throws Exception {
        Result result = assertCaught(
                () -> run(List.of("register"), Faults.named(List.of("pause")), BUG_SECONDS, "stale-reads"));
        assertThat(result.plan().out().resolve("verdicts.edn")).hasContent("{\"register\" :invalid}");
    }

    @Nightly
    @Test
    void writes_that_wait_for_no_disk_are_caught() throws Exception {
        Prerequisites.require(BlockDisk.available(), "root, for disks that lose power");
        assertCaught(
                () -> run(List.of("set", "register"), Faults.named(List.of("power-all")), BUG_SECONDS, "no-fsync"));
    }

    @Nightly
    @Test
    void writes_that_are_missing_in_the_backup_are_caught() throws Exception {
        Result result = run(List.of("counter"), List.of(), false, 1, BUG_SECONDS, "drops-changes");
        assertThat(result.recoveryPoints())
                .singleElement()
                .satisfies(point -> assertThat(point.problem()).contains("differs", "counter"));
        assertThat(result.good()).isFalse();
    }

    @Nightly
    @Test
    void searches_in_a_stale_index_are_caught() throws Exception {
        assertCaught(() -> run(List.of("search"), Faults.named(List.of("kill-leader")), BUG_SECONDS, "stale-index"));
    }

    @Nightly
    @Test
    void gaps_that_subscribers_cannot_see_are_caught() throws Exception {
        Prerequisites.require(Namespaces.available(), "root, iproute2 and iptables");
        // Enough clients that some subscribe on a node: a partition does not affect the proxy.
        Result result = assertCaught(() -> new Runner(
                        new Plan(
                                3,
                                2,
                                2 * BUG_SECONDS,
                                List.of("pubsub"),
                                Faults.named(List.of("partition-leader")),
                                false,
                                0,
                                18,
                                12,
                                1,
                                seed(),
                                "hides-gaps",
                                out(),
                                List.of(),
                                false,
                                null,
                                null),
                        System.out::println)
                .run());
        System.out.println(result.parts().getFirst().verdict().summary());
    }

    @Nightly
    @Test
    void leader_leases_return_no_stale_read() throws Exception {
        assertHolds(runWithLeases("leader-lease", light(), LEASE_FAULTS, SECONDS, ""));
    }

    @Nightly
    @Test
    void replica_leases_return_no_stale_read() throws Exception {
        assertHolds(runWithLeases("replica-lease", light(), LEASE_FAULTS, SECONDS, ""));
    }

    @Nightly
    @ParameterizedTest
    @CsvSource({"early-commit, loss", "stale-lease, partition-halves"})
    void broken_leases_are_caught(String bug, String fault) throws Exception {
        // A replica drops even a broken lease at its election timeout.
        assertCaught(() -> runWithLeases(
                "replica-lease", List.of("register"), fault, 2 * BUG_SECONDS, bug, "election-timeout-millis 2000"));
    }

    private Result runWithLeases(
            String mode, List<String> workloads, String faults, int seconds, String bug, String... more)
            throws Exception {
        Prerequisites.require(Namespaces.available(), "root, iproute2 and iptables");
        List<String> directives = Stream.concat(Stream.of("read-consistency " + mode), Stream.of(more))
                .toList();
        Plan plan = new Plan(
                3,
                2,
                seconds,
                workloads,
                Faults.named(List.of(faults.split(",", -1))),
                false,
                0,
                10,
                30,
                1,
                seed(),
                bug,
                out(),
                directives,
                false,
                null,
                null);
        return new Runner(plan, System.out::println).run();
    }

    private Result run(List<String> workloads, List<Fault> faults, int seconds, String bug) throws Exception {
        return run(workloads, faults, false, 0, seconds, bug);
    }

    private Result run(
            List<String> workloads, List<Fault> faults, boolean everyFault, int backupPoints, int seconds, String bug)
            throws Exception {
        Plan plan = new Plan(
                3,
                2,
                seconds,
                workloads,
                faults,
                everyFault,
                backupPoints,
                5,
                12,
                1,
                seed(),
                bug,
                out(),
                List.of(),
                false,
                null,
                null);
        System.out.println(plan.command());
        return new Runner(plan, System.out::println).run();
    }
}
