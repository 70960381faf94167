package dev.balsa.raft.jraft.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.raft.jraft.lease.LeaseSimulation.Bug;
import dev.balsa.raft.jraft.lease.LeaseSimulation.Replica;
import dev.balsa.testkit.Seed;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The lease protocols in a {@link LeaseSimulation}. -Dbalsa.seeds=... lengthens the run. */
class LeasesTest {
    private static final int SEEDS = Integer.getInteger("balsa.seeds", 100);
    private static final int STEPS = 2_000;

    private final long firstSeed = Seed.of(LeasesTest.class);

    private LeaseSimulation run(int number, Bug bug) {
        LeaseSimulation group = new LeaseSimulation(firstSeed + number, number % 4 == 0 ? 5 : 3, bug);
        group.run(STEPS);
        return group;
    }

    @Test
    void no_read_is_stale_through_elections_restarts_losses_and_drift() {
        long leaderReads = 0;
        long followerReads = 0;
        for (int i = 0; i < SEEDS; i++) {
            LeaseSimulation group = run(i, Bug.NONE);
            assertThat(group.staleReads).as("run %d of seed %d", i, firstSeed).isZero();
            leaderReads += group.leaderReads;
            followerReads += group.followerReads;
        }
        assertThat(List.of(leaderReads, followerReads)).allMatch(reads -> reads > 20L * SEEDS);
    }

    @ParameterizedTest
    @EnumSource(value = Bug.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void a_planted_bug_causes_a_stale_read(Bug bug) {
        assertThat(IntStream.range(0, 5_000).anyMatch(i -> run(i, bug).staleReads > 0))
                .isTrue();
    }

    @Test
    void a_dead_holder_delays_writes_once_for_at_most_one_lease() {
        LeaseSimulation group = withLeases();
        Replica leader = group.replicas.getFirst();
        Replica holder = group.replicas.getLast();

        holder.isolated = true;
        // The leader's clock may be slow.
        assertThat(commitMillis(group, leader)).isBetween(100L, (long) LeaseSimulation.LEASE_MILLIS + 5);
        assertThat(commitMillis(group, leader)).isLessThan(6);

        holder.isolated = false;
        long back = group.millis();
        while (!holder.read()) {
            assertThat(commitMillis(group, leader)).isLessThan(6);
            assertThat(group.millis() - back).isLessThan(10_000);
        }
        assertThat(group.millis() - back).as("the probation").isGreaterThan(4_000);
    }

    @Test
    void a_leader_that_is_elected_after_the_election_timeout_does_not_wait() {
        LeaseSimulation group = withLeases();
        group.replicas.getFirst().isolated = true;
        group.advance(350);

        group.replicas.getLast().campaign();

        assertThat(commitMillis(group, group.replicas.getLast())).isLessThan(6);
    }

    @Test
    void leases_lapse_without_reads() {
        LeaseSimulation group = withLeases();

        group.advance(30_000);

        assertThat(group.replicas).noneMatch(Replica::read);
    }

    /** Returns a group that its first replica leads, and in which every replica has a lease. */
    private LeaseSimulation withLeases() {
        LeaseSimulation group = new LeaseSimulation(firstSeed, 3, Bug.NONE);
        group.replicas.getFirst().campaign();
        group.advance(10);
        group.replicas.forEach(Replica::read);
        group.advance(200);
        assertThat(group.replicas).allMatch(Replica::read);
        return group;
    }

    private static long commitMillis(LeaseSimulation group, Replica leader) {
        long start = group.millis();
        int before = group.committedEntries();
        leader.write();
        while (group.committedEntries() == before && group.millis() - start < 5_000) {
            group.advance(1);
        }
        long millis = group.millis() - start;
        group.advance(5);
        return millis;
    }
}
