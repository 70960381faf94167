package dev.balsa.raft.jraft;

import static dev.balsa.raft.jraft.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.CliRequests.GetPeersRequest;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.ListMachine;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.jraft.TestCluster.Member;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
final class MembershipTest {
    private static final long MARK = 0x0102030405060000L;

    @TempDir
    Path root;

    @Test
    void a_bootstrap_round_that_outlasts_its_host_fails_like_one_without_a_connection() {
        try (var cluster = TestCluster.started(root, "closed", 1)) {
            Member member = cluster.leader();
            RpcPort port = Objects.requireNonNull(member.host).port();
            member.close();

            assertThatThrownBy(
                            () -> port.ask(Endpoints.parse("127.0.0.1:1"), GetPeersRequest.getDefaultInstance(), 500))
                    .isInstanceOf(RemotingException.class);
        }
    }

    @Test
    void a_group_is_bootstrapped_only_when_all_members_are_there() throws Exception {
        try (var cluster = new TestCluster(root, "founding", 3, c -> c)) {
            Member a = cluster.members.get(0);
            Member b = cluster.members.get(1);
            a.restart();
            b.restart();
            // Two of three are a quorum, but the third may hold the data of an existing group.
            await().during(Duration.ofMillis(1_500))
                    .atMost(TIMEOUT)
                    .until(() -> a.group().node() == null
                            && b.group().node() == null
                            && a.group().status().role().equals("waiting"));
            cluster.members.get(2).restart();
            cluster.write(1);
        }
    }

    @Test
    void a_initial_member_that_died_before_it_voted_is_still_a_initial_member() throws Exception {
        try (var cluster = new TestCluster(root, "late", 3, c -> c)) {
            Member late = cluster.members.get(2);
            late.restart();
            late.close();
            cluster.members.get(0).restart();
            cluster.members.get(1).restart();
            late.restart();
            cluster.write(1);
            late.awaitValue(1);
        }
    }

    @Test
    void a_member_without_its_data_is_not_admitted_before_its_removal_has_committed() throws Exception {
        try (var cluster = TestCluster.calm(root, "half-removed", 4)) {
            Member leader = cluster.leader();
            Member wiped = cluster.follower();
            wiped.loseData();
            // The other two are a quorum of the new members, but not of the old ones.
            cluster.follower().close();
            var _ = leader.group().removePeer(wiped.address);
            await().atMost(TIMEOUT).until(() -> !leader.group().peers().contains(wiped.address));
            wiped.restart();

            assertThat(leader.group().addPeer(wiped.address)).failsWithin(TIMEOUT);
            assertThat(wiped.group().node()).as("the node that could vote").isNull();
        }
    }

    @Test
    void a_member_that_died_before_the_election_is_reported_as_down() throws Exception {
        try (var cluster = TestCluster.started(root, "down", 3)) {
            cluster.write(1);
            Member dead = cluster.leader();
            dead.close();
            cluster.write(2);
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(cluster.leader().group().status().followers())
                                    .hasSize(2)
                                    .filteredOn(follower -> !follower.alive())
                                    .extracting(GroupStatus.Follower::peer)
                                    .containsExactly(dead.address));
        }
    }

    @Test
    void a_wiped_member_does_not_vote_without_the_leader() throws Exception {
        try (var cluster = TestCluster.started(root, "wiped", 3)) {
            cluster.write(1);
            Member leader = cluster.leader();
            List<Member> others =
                    cluster.members.stream().filter(m -> m != leader).toList();
            Member wiped = others.get(0);
            Member behind = others.get(1);
            // The entry is on the leader and on the member that will lose it.
            await().atMost(TIMEOUT).until(() -> behind.machine.size() >= 1);
            behind.close();
            cluster.write(2);
            wiped.awaitValue(2);
            leader.close();
            wiped.loseData();
            wiped.restart();
            behind.restart();
            // Two of three are up: with the wiped one's vote they would elect a leader that never saw entry 2.
            await().during(Duration.ofSeconds(3))
                    .atMost(TIMEOUT)
                    .until(() -> !behind.group().leadership().isLeader()
                            && wiped.group().node() == null);
            leader.restart();
            behind.awaitValue(2);
            // The leader removes the wiped member and adds it again automatically.
            wiped.awaitValue(2);
            await().atMost(TIMEOUT).until(() -> cluster.leader().group().peers().contains(wiped.address));
        }
    }

    @Test
    void a_request_from_before_the_rejoin_does_not_remove_the_member_again() throws Exception {
        try (var cluster = TestCluster.calm(root, "late", 3)) {
            Member wiped = cluster.follower();
            wiped.loseData();
            wiped.restart();
            cluster.awaitMember(wiped);
            cluster.write(1);
            JRaftGroup leader = cluster.leader().group();
            long index = leader.status().lastIndex();

            await().during(Duration.ofSeconds(1)).atMost(TIMEOUT).until(() -> {
                var _ = leader.answerNew(wiped.address, "late");
                return leader.status().lastIndex() == index;
            });
        }
    }

    @Test
    void a_wiped_member_comes_back_when_the_leader_changes_between_taking_it_out_and_in() throws Exception {
        try (var cluster = TestCluster.calm(root, "halfway", 3)) {
            cluster.write(1);
            Member before = cluster.leader();
            Member wiped = cluster.follower();
            wiped.loseData();
            cluster.remove(wiped);
            Member next = cluster.members.stream()
                    .filter(m -> m != before && m != wiped)
                    .findFirst()
                    .orElseThrow();
            TestCluster.handOver(before, next);
            wiped.restart();
            cluster.awaitMember(wiped);
            assertThat(wiped.machine.values()).contains(1L);
            // The member votes: without the old leader these two form a quorum.
            cluster.hasty();
            before.close();
            cluster.write(2);
        }
    }

    @Test
    void a_wiped_member_comes_back_when_its_leader_is_lost_after_it_was_admitted() throws Exception {
        try (var cluster = TestCluster.calm(root, "admitted", 3)) {
            cluster.write(1);
            Member wiped = cluster.follower();
            wiped.loseData();
            cluster.remove(wiped);
            List<Member> others =
                    cluster.members.stream().filter(m -> m != wiped).toList();
            others.forEach(Member::close);
            wiped.restart();
            // This is the only step that the leader completes before it fails.
            assertThat(wiped.group().admit(new LogId())).isNull();
            for (Member other : others) {
                other.restart();
            }
            cluster.awaitMember(wiped);
            assertThat(wiped.machine.values()).contains(1L);
            // The member votes: together with one of the others it forms a quorum.
            others.getFirst().close();
            cluster.write(2);
        }
    }

    @Test
    void a_wiped_member_comes_back_under_a_leader_that_its_configuration_lacks() throws Exception {
        try (var cluster = TestCluster.calm(root, "newcomer", 3)) {
            cluster.write(1);
            List<String> configured = cluster.addresses();
            Member wiped = cluster.follower();
            Member added = cluster.addMember();
            added.start(List.of());
            cluster.leader().group().addPeer(added.address).get(30, TimeUnit.SECONDS);
            cluster.handOverTo(added);

            wiped.loseData();
            wiped.start(configured);

            cluster.awaitMember(wiped);
            assertThat(wiped.machine.values()).contains(1L);
        }
    }

    /** The member's configuration may predate its removal, for example if it comes from a snapshot. */
    @Test
    void a_wiped_member_comes_back_when_it_takes_itself_for_one_still() throws Exception {
        try (var cluster = TestCluster.calm(root, "mistaken", 3)) {
            cluster.write(1);
            Member wiped = cluster.follower();
            wiped.loseData();
            wiped.restart();
            cluster.awaitMember(wiped);
            assertThat(wiped.group().peers()).contains(wiped.address);
            wiped.close();
            cluster.remove(wiped);
            wiped.restart();
            cluster.awaitMember(wiped);
            cluster.write(2);
            wiped.awaitValue(2);
        }
    }

    @Test
    void a_directory_without_its_identity_is_refused() throws Exception {
        try (var cluster = TestCluster.started(root, "orphan", 1)) {
            cluster.write(1);
            Member member = cluster.leader();
            member.close();
            Files.delete(member.directory.resolve("identity"));
            assertThatThrownBy(member::restart).hasMessageContaining("identity").hasMessageContaining("missing");
        }
    }

    @Test
    void damaged_votes_are_named_at_start() throws Exception {
        try (var cluster = TestCluster.started(root, "votes", 1)) {
            cluster.write(1);
            Member member = cluster.leader();
            member.close();
            Path votes = member.directory.resolve("votes").resolve("votes");
            SnapshotTest.flip(votes, 15);
            assertThatThrownBy(member::restart)
                    .hasMessageContaining(votes.toString())
                    .hasMessageContaining("checksum");
        }
    }

    @Test
    void a_damaged_log_entry_is_named_at_start() throws Exception {
        try (var cluster = TestCluster.started(root, "log", 1)) {
            for (long i = 0; i < 50; i++) {
                cluster.write(MARK + i);
            }
            Member member = cluster.leader();
            member.close();
            damage(member.directory.resolve("log"), MARK + 25);
            assertThatThrownBy(member::restart)
                    .hasMessageContaining(member.directory.resolve("log").toString());
        }
    }

    /** Flips one bit of an entry's value. JRaft's own entries and all headers stay intact. */
    private static void damage(Path directory, long value) throws IOException {
        Path largest = directory;
        try (var files = Files.list(directory)) {
            for (Path file : files.toList()) {
                ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
                for (int i = 0; i < bytes.limit() - 7; i++) {
                    if (bytes.getLong(i) == value) {
                        SnapshotTest.flip(file, i + 7L);
                        return;
                    }
                }
                largest = file.toString().endsWith(".sst") ? file : largest;
            }
        }
        // The file is compressed, so any byte of a data block will do.
        SnapshotTest.flip(largest, 40);
    }

    @Test
    void a_member_is_added_catches_up_and_is_removed_again() throws Exception {
        try (var cluster = TestCluster.calm(root, "grow", 1)) {
            cluster.write(1);
            Member leader = cluster.leader();
            Member added = cluster.addMember();
            added.start(List.of());
            leader.group().addPeer(added.address).get(30, TimeUnit.SECONDS);
            assertThat(leader.group().peers()).containsExactlyInAnyOrder(leader.address, added.address);
            added.awaitValue(1);
            cluster.write(2);
            added.awaitValue(2);
            assertThat(leader.group().status().followers()).singleElement().satisfies(f -> {
                assertThat(f.peer()).isEqualTo(added.address);
                assertThat(f.alive()).isTrue();
            });
            assertThatThrownBy(() -> leader.group().removePeer(leader.address).get(30, TimeUnit.SECONDS))
                    .hasMessageContaining("cannot remove itself");
            leader.group().removePeer(added.address).get(30, TimeUnit.SECONDS);
            assertThat(leader.group().peers()).containsExactly(leader.address);
            added.close();
            cluster.write(3);
            await().atMost(30, TimeUnit.SECONDS)
                    .until(() -> leader.group()
                            .readsAlone(leader.group().localReads().deliveredIndex()));
            assertThat(leader.group().readsAlone(1))
                    .as("behind the removed member")
                    .isFalse();
        }
    }

    @Test
    void a_member_that_cannot_be_reached_is_not_added() throws Exception {
        try (var cluster = TestCluster.started(root, "absent", 1)) {
            cluster.write(1);
            Member absent = cluster.addMember();
            var adding = cluster.leader().group().addPeer(absent.address);
            assertThatThrownBy(() -> adding.get(30, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasMessageContaining(absent.address);
            cluster.write(2);
        }
    }

    @Test
    void a_transfer_says_true_only_when_another_leads() throws Exception {
        try (var cluster = TestCluster.calm(root, "transfer", 3)) {
            cluster.write(1);
            Member before = cluster.leader();
            Member target = cluster.follower();
            TestCluster.handOver(before, target);
            await().atMost(TIMEOUT).until(() -> target.group().leadership().isLeader());
            assertThat(before.machine.stops())
                    .isPositive()
                    .isEqualTo(before.machine.leaderTerms().size());
            assertThat(before.group().transferLeadership(target.address).get(30, TimeUnit.SECONDS))
                    .isFalse();
        }
    }

    @Test
    void a_transfer_to_a_failed_member_says_false_and_the_leader_goes_on() throws Exception {
        try (var cluster = TestCluster.calm(root, "deadtransfer", 3)) {
            cluster.write(1);
            Member leader = cluster.leader();
            Member dead = cluster.follower();
            dead.close();
            assertThat(leader.group().transferLeadership(dead.address).get(30, TimeUnit.SECONDS))
                    .isFalse();
            cluster.write(2);
        }
    }

    @Test
    void a_member_is_handed_leadership_only_after_its_process_has_started() throws Exception {
        try (var cluster = TestCluster.calm(root, "starting", 3)) {
            cluster.write(1);
            Member leader = cluster.leader();
            Member target = cluster.follower();
            JRaftHost host = Objects.requireNonNull(target.host);
            host.starting(true);
            assertThat(leader.group().transferLeadership(target.address).get(30, TimeUnit.SECONDS))
                    .isFalse();

            host.starting(false);
            TestCluster.handOver(leader, target);
            await().atMost(TIMEOUT).until(() -> target.group().leadership().isLeader());
        }
    }

    @Test
    void a_member_that_has_yet_to_apply_the_log_is_not_handed_leadership() throws Exception {
        try (var cluster = TestCluster.calm(root, "applying", 3)) {
            cluster.write(1);
            Member leader = cluster.leader();
            Member target = cluster.follower();
            ListMachine held = target.machine;
            synchronized (held) {
                for (int i = 0; i < 400; i++) {
                    var _ = TestCluster.propose(leader.group(), i);
                }
                cluster.write(2);
                assertThat(leader.group().transferLeadership(target.address).get(30, TimeUnit.SECONDS))
                        .isFalse();
                cluster.write(3);
            }
            await().atMost(TIMEOUT).until(() -> held.values().size() > 400);
            assertThat(leader.group().leadership().isLeader()).isTrue();
            TestCluster.handOver(leader, target);
        }
    }

    @Test
    void a_member_whose_machine_has_taken_the_log_and_yet_to_run_it_is_not_handed_leadership() throws Exception {
        try (var cluster = TestCluster.calm(root, "behind", 3)) {
            cluster.write(1);
            Member leader = cluster.leader();
            Member target = cluster.follower();
            target.machine.behind = true;
            assertThat(leader.group().transferLeadership(target.address).get(30, TimeUnit.SECONDS))
                    .isFalse();
            target.machine.behind = false;
            TestCluster.handOver(leader, target);
        }
    }

    @Test
    void members_that_are_all_behind_elect_a_leader_all_the_same() throws Exception {
        try (var cluster = TestCluster.started(root, "all-behind", 3)) {
            cluster.write(1);
            cluster.members.forEach(member -> member.machine.behind = true);
            cluster.leader().close();
            cluster.write(2);
            assertThat(cluster.leader().machine.values()).contains(1L, 2L);
        }
    }

    @Test
    void a_leader_without_majority_answers_no_read_and_no_write() throws Exception {
        try (var cluster = TestCluster.started(root, "minority", 3)) {
            cluster.write(1);
            Member leader = cluster.leader();
            cluster.members.stream().filter(m -> m != leader).forEach(Member::close);
            var write = TestCluster.propose(leader.group(), 2);
            var read = TestCluster.read(leader.group());
            assertThat(read.get(30, TimeUnit.SECONDS).failure()).isNotNull();
            assertThat(write.get(30, TimeUnit.SECONDS).failure())
                    .isInstanceOfAny(RaftFailure.OutcomeUnknown.class, RaftFailure.NotLeader.class);
        }
    }
}
