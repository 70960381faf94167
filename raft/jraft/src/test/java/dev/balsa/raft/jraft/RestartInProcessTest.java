package dev.balsa.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.raft.ListMachine;
import dev.balsa.raft.StepTimes;
import dev.balsa.raft.jraft.lease.LeaseMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host that is closed and started again in one process, as in a recovery from a lost quorum. */
final class RestartInProcessTest {
    @TempDir
    Path root;

    @Test
    void a_promise_outlives_its_host() {
        try (var cluster = TestCluster.started(root, "promised", 1)) {
            cluster.write(1);
            TestCluster.Member member = cluster.leader();
            long term = member.group().leadership().term();
            var request = new LeaseMessage(
                    LeaseMessage.Verb.PROMISE, "promised", member.address, term, TimeUnit.HOURS.toNanos(1), 0);
            assertThat(member.group().localReads().leases().answer(request).nanos())
                    .isPositive();

            member.close();
            member.restart();

            assertThat(member.group().localReads().leases().suspend()).isGreaterThan(TimeUnit.MINUTES.toNanos(30));
        }
    }

    @Test
    void a_member_that_crashed_after_logging_its_forced_membership_starts_again() throws Exception {
        try (var cluster = TestCluster.started(root, "crashed", 1)) {
            cluster.write(1);
            TestCluster.Member survivor = cluster.leader();
            survivor.close();
            ForcedMembership.request(survivor.directory);
            ListMachine replaying = new ListMachine();
            synchronized (replaying) {
                survivor.start(List.of(survivor.address), replaying);
            }

            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> TestCluster.read(survivor.group()).get().failure() == null);
            assertThat(replaying.values()).contains(1L);
        }
    }

    @Test
    void a_forced_member_serves_no_read_before_it_has_committed_its_log() throws Exception {
        var disk = new AtomicReference<>(CompletableFuture.completedFuture(true));
        Thread opener = Thread.currentThread();
        StepTimes stalls = new StepTimes() {
            @Override
            public void synced(long nanos) {
                if (!opener.equals(Thread.currentThread())) {
                    disk.get().join();
                }
            }
        };
        try (var cluster = new TestCluster(root, "forced", 2, c -> c.withTimes(stalls))) {
            cluster.members.forEach(TestCluster.Member::restart);
            cluster.write(1);
            TestCluster.Member survivor = cluster.leader();
            cluster.members.forEach(TestCluster.Member::close);
            ForcedMembership.request(survivor.directory);
            disk.set(new CompletableFuture<Boolean>().completeOnTimeout(true, 30, TimeUnit.SECONDS));
            try {
                survivor.restart();
                await().atMost(TestCluster.TIMEOUT)
                        .until(() ->
                                Objects.requireNonNull(survivor.group().node()).isLeader(false));

                assertThat(TestCluster.read(survivor.group()).get().failure()).isNotNull();
            } finally {
                disk.get().complete(true);
            }
            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> TestCluster.read(survivor.group()).get().failure() == null);
            assertThat(survivor.machine.values()).contains(1L);
        }
    }
}
