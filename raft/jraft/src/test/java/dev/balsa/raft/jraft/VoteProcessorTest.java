package dev.balsa.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.raft.jraft.Contacts.Stamp;
import dev.balsa.raft.jraft.TestCluster.Member;
import dev.balsa.testkit.Integration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The votes of a replica that is being added or removed. */
@Integration
final class VoteProcessorTest {
    private static final LogId ADMISSION = new LogId(100, 5);

    @TempDir
    Path root;

    @Test
    void it_supports_a_candidate_that_its_configuration_lacks() throws Exception {
        try (var cluster = TestCluster.started(root, "unknown-candidate", 1)) {
            Member voter = admitted(cluster);

            assertThat(grants(voter, true, ADMISSION)).isTrue();
            assertThat(grants(voter, false, ADMISSION)).isTrue();
        }
    }

    @Test
    void it_refuses_a_candidate_whose_log_precedes_the_admission_also_after_a_restart() throws Exception {
        try (var cluster = TestCluster.started(root, "stale-candidate", 1)) {
            Member voter = admitted(cluster);
            voter.close();
            voter.start(List.of());

            for (LogId stale : List.of(new LogId(99, 5), new LogId(200, 4))) {
                assertThat(grants(voter, true, stale)).isFalse();
                assertThat(grants(voter, false, stale)).isFalse();
            }
        }
    }

    @Test
    void a_recovery_makes_it_forget_the_admission() throws Exception {
        try (var cluster = TestCluster.started(root, "recovered", 1)) {
            Member voter = admitted(cluster);
            voter.close();
            ForcedMembership.request(voter.directory);
            voter.start(List.of());

            assertThat(voter.group().admission()).isEqualTo(new LogId());
        }
    }

    @Test
    void a_follower_with_a_leader_supports_nobody() throws Exception {
        try (var cluster = TestCluster.calm(root, "led", 3)) {
            cluster.write(1);

            assertThat(grants(cluster.follower(), true, ADMISSION)).isFalse();
        }
    }

    @Test
    void it_does_not_elect_itself_in_a_configuration_that_precedes_the_admission() throws Exception {
        try (var cluster = TestCluster.started(root, "replayed", 1)) {
            cluster.write(1);
            Member member = cluster.leader();
            member.close();
            ReplicaIdentity.readOrDraw(cluster.config(member, List.of()))
                    .admitted(ADMISSION)
                    .write(member.directory);
            member.start(List.of());

            // A sole voter is elected during its start.
            Node node = Objects.requireNonNull(member.group().node());
            assertThat(node.isLeader()).isFalse();
            assertThat(member.group().status().problem()).contains("lacks committed entries");

            // It still notices the loss of its next leader.
            Object _ = ask(member, heartbeat(member));
            await().atMost(TestCluster.TIMEOUT).until(() -> member.group().writtenTerm() == ADMISSION.getTerm() + 1);
            assertThat(node.isLeader()).isFalse();
        }
    }

    @Test
    void a_leaving_member_supports_the_last_voter_although_it_has_more_entries() throws Exception {
        try (var cluster = TestCluster.started(root, "leaving", 1)) {
            Member voter = admitted(cluster, new LogId());
            EntryMeta.Builder alone = EntryMeta.newBuilder()
                    .setTerm(5)
                    .setType(EntryType.ENTRY_TYPE_CONFIGURATION)
                    .addPeers("127.0.0.1:1");
            AppendEntriesRequest removal = heartbeat(voter).toBuilder()
                    .addEntries(alone.clone().addPeers(voter.address))
                    .addEntries(alone.clone().addOldPeers("127.0.0.1:1").addOldPeers(voter.address))
                    .addEntries(alone)
                    .setData(ByteString.EMPTY)
                    .build();
            Object _ = ask(voter, heartbeat(voter));
            await().atMost(TestCluster.TIMEOUT)
                    .until(() ->
                            ask(voter, removal) instanceof AppendEntriesResponse response && response.getSuccess());

            await().atMost(TestCluster.TIMEOUT).until(() -> grants(voter, true, new LogId(2, 5)));
            assertThat(grants(voter, false, new LogId(1, 5)))
                    .as("without the joint configuration")
                    .isFalse();
            assertThat(grants(voter, false, new LogId(2, 5))).isTrue();
        }
    }

    private static Member admitted(TestCluster cluster) throws Exception {
        return admitted(cluster, ADMISSION);
    }

    private static Member admitted(TestCluster cluster, LogId admission) throws Exception {
        Member member = cluster.addMember();
        member.start(List.of());
        var request = AdmissionProcessor.request(member.group().name(), "127.0.0.1:1", admission, member.address);
        Object _ = ask(member, request);
        return member;
    }

    private static AppendEntriesRequest heartbeat(Member voter) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId(voter.group().name())
                .setServerId("127.0.0.1:1")
                .setPeerId(voter.address)
                .setTerm(5)
                .setPrevLogIndex(0)
                .setPrevLogTerm(0)
                .setCommittedIndex(0)
                .build();
    }

    private static boolean grants(Member voter, boolean preVote, LogId log) throws Exception {
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setGroupId(voter.group().name())
                .setServerId("127.0.0.1:1")
                .setPeerId(voter.address)
                .setTerm(6)
                .setLastLogIndex(log.getIndex())
                .setLastLogTerm(log.getTerm())
                .setPreVote(preVote)
                .build();
        return ((RequestVoteResponse) ask(voter, request)).getGranted();
    }

    private static Object ask(Member member, Message request) throws Exception {
        if (member.group().node() != null) {
            // The request leaves through the member's own port, so the member is its own peer too.
            for (String peer : List.of("127.0.0.1:1", member.address)) {
                OldCopyCheck check = member.group().oldCopyCheck();
                var _ = check.answer(new ContactProcessor.Contact(peer, Stamp.NONE, Stamp.NONE, false));
                await().atMost(TestCluster.TIMEOUT).pollDelay(Duration.ZERO).until(() -> check.refusal(peer) == null);
            }
        }
        return Objects.requireNonNull(member.host).port().ask(Endpoints.parse(member.address), request, 30_000);
    }
}
