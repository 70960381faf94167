package dev.balsa.raft.jraft;

import static dev.balsa.raft.jraft.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftLimits;
import dev.balsa.raft.StepTimes;
import dev.balsa.raft.jraft.TestCluster.Member;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The behavior of a replica whose disk fails, returns corrupt data or stalls while JRaft depends on it. */
@Integration
final class DiskFaultsTest {
    private static final long MARK = 0x0123_4567_89ab_0000L;
    private static final int STALL_MILLIS = 10_000;

    @TempDir
    Path root;

    /** The fault for each member's next append, by address. It runs on JRaft's log thread. */
    private final Map<String, Runnable> faults = new ConcurrentHashMap<>();

    private TestCluster cluster(String name, int count, RaftLimits limits) {
        var cluster = new TestCluster(
                root,
                name,
                count,
                c -> new RaftConfig(
                        c.group(),
                        c.directory(),
                        c.self(),
                        c.initialPeers(),
                        c.elections(),
                        c.log(),
                        limits,
                        new StepTimes() {
                            @Override
                            public void synced(long nanos) {
                                Runnable fault = faults.remove(c.self());
                                if (fault != null) {
                                    fault.run();
                                }
                            }
                        }));
        cluster.members.forEach(Member::restart);
        return cluster;
    }

    /** The log thread is asked for the last entry on disk while the preceding append fails. */
    @Test
    void a_vote_behind_an_append_that_fails_comes_back_and_the_replica_too() throws Exception {
        try (var cluster = cluster("vote", 3, RaftLimits.of(4_096, 1)).calm()) {
            cluster.write(1);
            Member leader = cluster.leader();
            Member broken = cluster.follower();
            var appending = new CountDownLatch(1);
            var fail = new CountDownLatch(1);
            faults.put(broken.address, () -> {
                appending.countDown();
                waitFor(fail);
                throw new UncheckedIOException(new IOException("Input/output error"));
            });
            cluster.write(2);
            waitFor(appending);
            Thread vote = Thread.ofPlatform().daemon().name("vote").start(() -> ask(broken, leader));
            await().atMost(TIMEOUT)
                    .until(() -> Arrays.stream(vote.getStackTrace())
                            .anyMatch(frame -> frame.getMethodName().equals("getLastLogId")));
            fail.countDown();
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(vote.isAlive()).isFalse());
            // This member and one of the others form a quorum.
            cluster.hasty();
            leader.close();
            cluster.write(3);
            broken.awaitValue(3);
            assertThat(broken.machine.failure.get()).isNull();
        }
    }

    @Test
    void a_replica_reopens_after_an_attempt_that_could_not_read_the_vote() throws Exception {
        try (var cluster = cluster("unread", 3, RaftLimits.of(4_096, 1)).calm()) {
            cluster.write(1);
            Member broken = cluster.follower();
            broken.awaitValue(1);
            Path votes = broken.directory.resolve(Storages.VOTES);
            Path aside = Files.move(votes, root.resolve("aside"));
            faults.put(broken.address, () -> {
                throw new UncheckedIOException(new IOException("Input/output error"));
            });
            cluster.write(2);
            await().atMost(TIMEOUT).until(DiskFaultsTest::endsAFailedStart);
            Files.move(aside, votes);

            broken.awaitValue(2);
            assertThat(broken.machine.failure.get()).isNull();
        }
    }

    private static boolean endsAFailedStart() {
        return Thread.getAllStackTraces().values().stream()
                .anyMatch(frames -> Arrays.stream(frames)
                        .map(StackTraceElement::getMethodName)
                        .toList()
                        .containsAll(List.of("reopen", "open", "end")));
    }

    private static void ask(Member member, Member candidate) {
        var node = (NodeImpl) Objects.requireNonNull(member.group().node());
        try {
            node.handleRequestVoteRequest(RequestVoteRequest.newBuilder()
                    .setGroupId(node.getGroupId())
                    .setServerId(candidate.address)
                    .setPeerId(member.address)
                    .setTerm(member.group().status().term() + 1)
                    .setLastLogTerm(0)
                    .setLastLogIndex(0)
                    .setPreVote(false)
                    .build());
        } catch (IllegalStateException | AssertionError e) {
            // A replica that cannot write its log may refuse to vote.
        }
    }

    private static void waitFor(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void an_entry_that_cannot_be_read_ends_the_leader_that_needs_it_and_is_named() throws Exception {
        try (var cluster = cluster("unreadable", 3, RaftLimits.of(4_096, 1)).calm()) {
            Member leader = cluster.leader();
            Member behind = cluster.follower();
            behind.close();
            for (long i = 0; i < 20; i++) {
                cluster.write(MARK + i);
            }
            String file = damage(leader.directory.resolve("log"), MARK + 10);
            behind.restart();
            await().atMost(TIMEOUT).until(() -> leader.machine.failure.get() != null);
            assertThat(leader.machine.failure.get()).hasMessageContaining(file).hasMessageContaining("at offset");
            // Close the replica, as its process would.
            cluster.hasty();
            leader.close();
            cluster.write(2);
            await().atMost(TIMEOUT).until(() -> behind.machine.values().contains(MARK + 10));
        }
    }

    /** Changes a bit of an entry's value while the log is open. */
    private static String damage(Path directory, long value) throws IOException {
        try (var files = Files.list(directory)) {
            for (Path file : files.filter(f -> f.toString().endsWith(".log")).toList()) {
                ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
                for (int i = 0; i < bytes.limit() - 7; i++) {
                    if (bytes.getLong(i) == value) {
                        SnapshotTest.flip(file, i + 7L);
                        return file.toString();
                    }
                }
            }
        }
        throw new IllegalStateException("no entry " + value);
    }

    private static RaftLimits impatient() {
        RaftLimits d = RaftLimits.DEFAULTS;
        return new RaftLimits(
                d.entriesInFlightMax(),
                1,
                STALL_MILLIS,
                d.readTimeoutMillis(),
                d.readsInFlightMax(),
                d.snapshotBytesPerSecondMax(),
                d.snapshotCloseMaxMillis());
    }

    @Test
    void a_disk_that_never_answers_ends_the_replica() throws Exception {
        var never = new CountDownLatch(1);
        try (var cluster = cluster("hang", 3, impatient()).calm()) {
            Member hanging = cluster.follower();
            faults.put(hanging.address, () -> waitFor(never));
            cluster.write(1);
            await().atMost(TIMEOUT).until(() -> hanging.machine.failure.get() != null);
            assertThat(hanging.machine.failure.get()).hasMessageContaining("has been blocked on disk I/O");
            hanging.close();
            cluster.write(2);
        } finally {
            never.countDown();
        }
    }

    @Test
    void a_lock_of_jraft_that_is_never_given_back_ends_the_replica_and_lets_it_close() throws Exception {
        try (var cluster = cluster("lock", 3, impatient()).calm()) {
            cluster.write(1);
            Member leader = cluster.leader();
            Field field = NodeImpl.class.getDeclaredField("writeLock");
            field.setAccessible(true);
            var lock = (Lock) field.get(leader.group().node());
            lock.lock();
            try {
                await().atMost(TIMEOUT).until(() -> leader.machine.failure.get() != null);
                assertThat(leader.machine.failure.get()).hasMessageContaining("JRaft lock");
                cluster.hasty();
                leader.close();
                cluster.write(2);
            } finally {
                lock.unlock();
            }
        }
    }
}
