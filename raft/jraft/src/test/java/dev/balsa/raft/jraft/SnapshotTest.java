package dev.balsa.raft.jraft;

import static dev.balsa.raft.jraft.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.platform.commons.support.ReflectionSupport.invokeMethod;
import static org.junit.platform.commons.support.ReflectionSupport.tryToReadFieldValue;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.util.ThreadId;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.raft.ListMachine;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftStartException;
import dev.balsa.raft.jraft.TestCluster.Member;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SnapshotTest {
    @TempDir
    Path root;

    @Test
    void a_follower_accepts_every_range_of_the_entries_that_it_has_compacted() throws Exception {
        try (var cluster = TestCluster.calm(root, "resent", 3)) {
            Member follower = compactedFollower(cluster);
            long last = follower.group().status().lastIndex();

            for (long previous = 0; previous <= last; previous++) {
                for (long end = previous; end <= last; end++) {
                    assertThat(accepts(cluster, follower, previous, end))
                            .as("the entries after %d, up to %d", previous, end)
                            .isTrue();
                }
            }
            assertThat(accepts(cluster, follower, last + 1, last + 2)).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void a_follower_appends_the_entry_that_follows_compacted_ones(long previous) throws Exception {
        try (var cluster = TestCluster.calm(root, "resent-after-" + previous, 3)) {
            Member follower = compactedFollower(cluster);
            long next = follower.group().status().lastIndex() + 1;

            assertThat(accepts(cluster, follower, previous, next)).isTrue();
            follower.awaitValue(next);
        }
    }

    @Test
    void a_follower_acknowledges_a_snapshot_that_it_is_ahead_of() throws Exception {
        try (var cluster = TestCluster.calm(root, "ahead", 3)) {
            Member follower = cluster.follower();
            for (long value = 1; value <= 2; value++) {
                cluster.write(value);
                follower.awaitValue(value);
            }

            assertThat(ask(cluster, follower, installation(cluster, follower, 1)))
                    .isInstanceOfSatisfying(
                            InstallSnapshotResponse.class,
                            reply -> assertThat(reply.getSuccess()).isTrue());
        }
    }

    @Test
    void a_request_that_is_repeated_while_its_snapshot_loads_waits_for_the_outcome() throws Exception {
        try (var cluster = TestCluster.calm(root, "repeated", 3)) {
            Member away = closedFollowerBehindLog(cluster);
            var loading = new CompletableFuture<Boolean>();
            var repeated = new CompletableFuture<Boolean>();
            ListMachine machine = new ListMachine();
            machine.beforeLoad = () -> {
                loading.complete(true);
                repeated.join();
            };
            away.start(cluster.addresses(), machine);
            try {
                assertThat(loading).succeedsWithin(TIMEOUT);
                long index = cluster.leader().group().status().snapshotIndex();

                // This interrupts the leader's request, whose retry in turn interrupts this one.
                assertThat(ask(cluster, away, installation(cluster, away, index)))
                        .asString()
                        .contains("Interrupted by the retry");
            } finally {
                repeated.complete(true);
            }
            away.awaitValue(200);
        }
    }

    private static InstallSnapshotRequest installation(TestCluster cluster, Member follower, long index) {
        long term = cluster.leader().group().leadership().term();
        return InstallSnapshotRequest.newBuilder()
                .setGroupId(cluster.leader().group().name())
                .setServerId(cluster.leader().address)
                .setPeerId(follower.address)
                .setTerm(term)
                .setMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(term))
                .setUri("")
                .build();
    }

    private static Member compactedFollower(TestCluster cluster) throws Exception {
        Member follower = cluster.follower();
        for (long value = 1; value <= 2; value++) {
            cluster.write(value);
            follower.awaitValue(value);
            follower.save();
        }
        await().atMost(TIMEOUT).until(() -> follower.group().status().firstIndex() > 1);
        return follower;
    }

    /** Sends committed entries in the leader's name. The value of each is its index. */
    private static boolean accepts(TestCluster cluster, Member follower, long previous, long last) throws Exception {
        long term = follower.group().leadership().term();
        var request = AppendEntriesRequest.newBuilder()
                .setGroupId(follower.group().name())
                .setServerId(cluster.leader().address)
                .setPeerId(follower.address)
                .setTerm(term)
                .setPrevLogIndex(previous)
                .setPrevLogTerm(previous == 0 ? 0 : term)
                .setCommittedIndex(last);
        ByteBuffer data = ByteBuffer.allocate((int) (last - previous) * Long.BYTES);
        for (long index = previous + 1; index <= last; index++) {
            request.addEntries(EntryMeta.newBuilder()
                    .setTerm(term)
                    .setType(EntryType.ENTRY_TYPE_DATA)
                    .setDataLen(Long.BYTES));
            data.putLong(index);
        }
        request.setData(ByteString.copyFrom(data.array()));
        return ((AppendEntriesResponse) ask(cluster, follower, request.build())).getSuccess();
    }

    private static Object ask(TestCluster cluster, Member follower, Message request) throws Exception {
        return Objects.requireNonNull(cluster.leader().host)
                .port()
                .ask(Endpoints.parse(follower.address), request, 30_000);
    }

    @Test
    void a_snapshot_that_cannot_be_completed_fails_and_the_log_is_kept() throws Exception {
        try (var cluster = TestCluster.started(root, "incomplete", 1)) {
            Member member = cluster.leader();
            cluster.write(1);
            member.machine.obstacles = List.of(Snapshot.JRAFT_SNAPSHOT_META_FILE + ".tmp");

            assertThatThrownBy(member::save).isInstanceOf(ExecutionException.class);

            member.close();
            member.restart();
            member.awaitValue(1);
        }
    }

    @Test
    void a_gap_between_the_snapshot_and_the_log_is_named_at_start() throws Exception {
        try (var cluster = TestCluster.started(root, "gap", 1)) {
            Member member = cluster.leader();
            File snapshots = member.directory.resolve("snapshots").toFile();
            for (long value = 1; value <= 3; value++) {
                cluster.write(value);
                member.save();
                FileUtils.copyDirectory(snapshots, root.resolve("copy" + value).toFile());
            }
            member.close();
            FileUtils.deleteDirectory(snapshots);
            FileUtils.copyDirectory(root.resolve("copy1").toFile(), snapshots);

            assertThatThrownBy(member::restart)
                    .isInstanceOf(RaftStartException.class)
                    .hasMessageContaining("and the log are missing");
        }
    }

    @Test
    void a_postponed_snapshot_is_retried() throws Exception {
        try (var cluster = TestCluster.started(root, "postponed", 1)) {
            cluster.write(1);
            cluster.leader().machine.postponements.set(3);

            cluster.leader().save();

            assertThat(cluster.leader().group().status().snapshotIndex()).isPositive();
        }
    }

    @Test
    void a_restart_loads_the_snapshot_and_replays_what_came_after_it() throws Exception {
        try (var cluster = TestCluster.started(root, "replay", 1)) {
            Member member = cluster.leader();
            cluster.write(1);
            cluster.write(2);
            member.save();
            cluster.write(3);
            assertThat(member.group().status().snapshotIndex()).isPositive();
            member.close();
            member.restart();
            cluster.leader();
            assertThat(member.machine.values()).containsExactly(1L, 2L, 3L);
            assertThat(member.machine.loads()).isEqualTo(1);
        }
    }

    /** JRaft's default of five minutes would restart the transfer of a large group forever. */
    @Test
    void the_duration_of_a_transfer_has_no_practical_limit() throws Exception {
        try (var cluster = TestCluster.started(root, "limit", 1)) {
            Node node = Objects.requireNonNull(cluster.leader().group().node());
            assertThat(Duration.ofMillis(node.getOptions().getRpcInstallSnapshotTimeout()))
                    .isGreaterThan(Duration.ofDays(1));
        }
    }

    @Test
    void a_follower_that_was_away_installs_the_snapshot_when_the_log_is_gone() throws Exception {
        try (var cluster = TestCluster.calm(root, "install", 3)) {
            Member away = closedFollowerBehindLog(cluster);
            away.restart();
            List<Long> expected = LongStream.rangeClosed(0, 200).boxed().toList();
            away.awaitValue(200);
            // A retried write may appear twice.
            assertThat(away.machine.values().stream().distinct()).isEqualTo(expected);
            assertThat(away.machine.loads()).isPositive();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_follower_catches_up_after_the_leader_has_abandoned_a_transfer(boolean heartbeatFails) throws Exception {
        try (var cluster = TestCluster.calm(root, "abandoned", 3)) {
            Member away = closedFollowerBehindLog(cluster);
            JRaftGroup leader = cluster.leader().group();
            long term = leader.status().term();
            var abandoned = new CompletableFuture<Boolean>();
            ListMachine machine = new ListMachine();
            machine.beforeLoad = () -> abandoned.complete(rejectEntriesDuringTransfer(leader, heartbeatFails));

            away.start(cluster.addresses(), machine);

            assertThat(abandoned).succeedsWithin(TIMEOUT).isEqualTo(true);
            away.awaitValue(200);
            assertThat(leader.status().term()).isEqualTo(term);
        }
    }

    /** Does what JRaft does when a follower rejects entries. Returns whether a transfer was running. */
    private static boolean rejectEntriesDuringTransfer(JRaftGroup leader, boolean heartbeatFails) {
        try {
            var replicators = (ReplicatorGroup)
                    tryToReadFieldValue(NodeImpl.class.getDeclaredField("replicatorGroup"), leader.node())
                            .get();
            for (ThreadId id : Objects.requireNonNull(replicators).listReplicators()) {
                if (id.toString().contains("state=Snapshot")) {
                    Object replicator = id.lock();
                    invokeMethod(Replicator.class.getDeclaredMethod("resetInflights"), replicator);
                    if (heartbeatFails) {
                        var setState = Replicator.class.getDeclaredMethod("setState", Replicator.State.class);
                        invokeMethod(setState, replicator, Replicator.State.Probe);
                        id.unlock();
                    } else {
                        invokeMethod(Replicator.class.getDeclaredMethod("sendProbeRequest"), replicator);
                    }
                    return true;
                }
            }
            return false;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes the values 0 to 200, and returns a closed follower that needs a snapshot. */
    private static Member closedFollowerBehindLog(TestCluster cluster) throws Exception {
        cluster.write(0);
        Member away = cluster.follower();
        away.awaitValue(0);
        away.close();
        for (long i = 1; i < 100; i++) {
            cluster.write(i);
        }
        // The log is retained back to the second-to-last snapshot.
        Member leader = cluster.leader();
        leader.save();
        for (long i = 100; i < 200; i++) {
            cluster.write(i);
        }
        leader.save();
        await().atMost(TIMEOUT).until(() -> leader.group().status().firstIndex() > 50);
        cluster.write(200);
        return away;
    }

    @Test
    void a_damaged_snapshot_is_named_at_start_and_the_replica_does_not_open() throws Exception {
        try (var cluster = TestCluster.started(root, "damaged", 1)) {
            Member member = cluster.leader();
            for (long i = 0; i < 10; i++) {
                cluster.write(i);
            }
            member.save();
            member.close();
            Path values = find(member.directory.resolve("snapshots"), "values");
            flip(values, 13);
            assertThatThrownBy(member::restart)
                    .isInstanceOf(RaftStartException.class)
                    .hasMessageContaining(values.toString())
                    .hasMessageContainingAll("checksum", "away and restart");
        }
    }

    @Test
    void a_lack_of_memory_is_not_reported_as_a_damaged_snapshot() throws Exception {
        try (var cluster = TestCluster.started(root, "small", 1)) {
            Member member = cluster.leader();
            cluster.write(1);
            member.save();
            member.close();
            ListMachine small = new ListMachine();
            small.withoutMemory = true;
            assertThatThrownBy(() -> member.start(cluster.addresses(), small))
                    .hasMessageContainingAll("no memory", "do not modify or delete them")
                    .hasMessageNotContaining("away");
            member.close();
            member.restart();
            member.awaitValue(1);
        }
    }

    @Test
    void damaged_snapshot_metadata_is_named_at_start() throws Exception {
        try (var cluster = TestCluster.started(root, "damagedmeta", 1)) {
            Member member = cluster.leader();
            cluster.write(1);
            member.save();
            member.close();
            Path manifest = find(member.directory.resolve("snapshots"), "manifest");
            flip(manifest, 20);
            assertThatThrownBy(member::restart)
                    .isInstanceOf(RaftStartException.class)
                    .hasMessageContaining(manifest.toString());
        }
    }

    /** The state machine or its client may already have an entry that JRaft does not yet count as applied. */
    @Test
    void a_snapshot_has_what_was_applied_when_it_was_wanted() throws Exception {
        try (var cluster = TestCluster.started(root, "wanted", 1)) {
            cluster.write(1);
            Member member = cluster.leader();
            JRaftGroup group = member.group();
            JRaftHost host = Objects.requireNonNull(member.host);
            group.snapshot().get(30, TimeUnit.SECONDS);
            var workers = new Phaser(3);
            var written = new CompletableFuture<Long>();
            var saved = new CompletableFuture<Void>();
            group.propose(ByteBuffer.allocate(8).putLong(2).flip(), new ListMachine.Applied() {
                @Override
                public void applied(long index) {
                    var _ = group.snapshot().thenAccept(saved::complete);
                    // Once both workers arrive, one of them has called JRaft, which is still applying this entry.
                    host.resources().workers().execute(workers::arriveAndAwaitAdvance);
                    host.resources().workers().execute(workers::arriveAndAwaitAdvance);
                    workers.arriveAndAwaitAdvance();
                    written.complete(index);
                }

                @Override
                public void failed(RaftFailure failure) {
                    written.completeExceptionally(new IllegalStateException(failure.toString()));
                }
            });
            long index = written.get(30, TimeUnit.SECONDS);
            saved.get(30, TimeUnit.SECONDS);
            assertThat(group.status().snapshotIndex()).isGreaterThanOrEqualTo(index);
        }
    }

    /** Simulates a replica that was reopened in place with its state and is replaying the log. */
    @Test
    void there_is_no_snapshot_of_a_state_that_is_ahead_of_its_index() throws Exception {
        try (var cluster = TestCluster.started(root, "ahead", 1)) {
            cluster.write(1);
            JRaftGroup group = cluster.leader().group();
            Field adapter = JRaftGroup.class.getDeclaredField("adapter");
            adapter.setAccessible(true);
            Field applied = JRaftStateMachine.class.getDeclaredField("appliedIndex");
            applied.setAccessible(true);
            applied.setLong(adapter.get(group), group.status().lastIndex() + 1);
            assertThat(group.snapshot()).failsWithin(30, TimeUnit.SECONDS);
            assertThat(group.status().snapshotIndex()).isZero();
        }
    }

    static Path find(Path directory, String name) throws IOException {
        try (var files = Files.walk(directory)) {
            return files.filter(file -> file.getFileName().toString().equals(name))
                    .findFirst()
                    .orElseThrow();
        }
    }

    static void flip(Path file, long offset) throws IOException {
        try (var content = new RandomAccessFile(file.toFile(), "rw")) {
            content.seek(offset);
            int old = content.read();
            content.seek(offset);
            content.write(old ^ 0x10);
        }
    }
}
