package dev.balsa.raft.jraft;

import static dev.balsa.raft.jraft.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.balsa.raft.jraft.TestCluster.Member;
import dev.balsa.testkit.Integration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
final class DesiredMembersTest {
    @TempDir
    Path root;

    @Test
    void a_new_leader_does_not_count_on_a_member_that_has_never_answered_it() throws Exception {
        try (var cluster = TestCluster.calm(root, "newly-elected", 3)) {
            cluster.write(1);
            Member stuck = cluster.follower();
            stuck.close();
            // The port accepts connections, as that of a process which has hung, but no group is open.
            stuck.host = new JRaftHost(new JRaftHost.Listen("127.0.0.1", stuck.port));
            Member next = cluster.follower();
            cluster.handOverTo(next);

            next.group().setDesiredMembers(Map.of(next.address, "next", stuck.address, "stuck"));

            assertThatThrownBy(() -> next.group().changeMembers()).hasMessageContaining("no quorum");
        }
    }

    @Test
    void another_one_takes_the_place_of_a_failed_member() throws Exception {
        try (var cluster = TestCluster.calm(root, "replace", 3)) {
            cluster.write(1);
            Member dead = cluster.follower();
            dead.close();
            Member next = cluster.addMember();
            next.start(List.of());
            List<String> desired = cluster.members.stream()
                    .filter(m -> m != dead)
                    .map(m -> m.address)
                    .toList();
            request(cluster, desired);
            awaitMembers(cluster, desired);
            assertThat(next.machine.values()).contains(1L);
            // The new member votes: together with the leader it forms a quorum.
            Member third = cluster.members.stream()
                    .filter(m -> m != dead && m != next && m != cluster.leader())
                    .findFirst()
                    .orElseThrow();
            third.close();
            cluster.write(2);
            next.awaitValue(2);
        }
    }

    @Test
    void a_member_that_the_quorum_needs_is_not_removed() throws Exception {
        try (var cluster = TestCluster.calm(root, "needed", 3)) {
            cluster.write(1);
            Member leader = cluster.leader();
            List<Member> others =
                    cluster.members.stream().filter(m -> m != leader).toList();
            others.getFirst().close();
            await().atMost(TIMEOUT)
                    .until(() -> leader.group().status().followers().stream().anyMatch(f -> !f.alive()));
            // Removing the live follower would leave the leader alone with a dead one.
            request(cluster, List.of(leader.address, others.getFirst().address));
            assertThatThrownBy(() -> leader.group().changeMembers()).hasMessageContaining("no quorum");
            assertThat(leader.group().peers()).hasSize(3);
            cluster.write(2);
        }
    }

    @Test
    void a_member_that_has_moved_is_not_looked_for_where_it_was() throws Exception {
        try (var cluster = new TestCluster(root, "moved", 3, c -> c)) {
            cluster.ids = cluster.members.stream().collect(Collectors.toMap(m -> m.address, m -> "id of " + m.address));
            cluster.members.forEach(Member::restart);
            cluster.calm();
            Map<String, String> before = cluster.ids;
            Member moved = cluster.follower();
            String id = Objects.requireNonNull(before.get(moved.address));
            moved.close();
            cluster.move(moved);
            cluster.ids = Map.of(moved.address, id);
            moved.restart();
            Member leader = cluster.leader();
            AddressBook book = Objects.requireNonNull(leader.host).resources().book();
            await().atMost(TIMEOUT)
                    .until(() -> book.lines().stream()
                            .anyMatch(line -> line.contains("/" + moved.address + "/") && line.endsWith("/" + id)));
            // The map may hold either the member's old address or its new one.
            for (Map<String, String> map : List.of(before, after(before, moved.address, id))) {
                leader.group().setDesiredMembers(map);
                assertThat(leader.group().hasDesiredMembers()).isTrue();
                leader.group().changeMembers().get(30, TimeUnit.SECONDS);
                assertThat(leader.group().members()).hasSize(3);
            }
            cluster.write(1);
            moved.awaitValue(1);
        }
    }

    @Test
    void an_undesired_member_stays_out_although_it_is_configured() throws Exception {
        try (var cluster = TestCluster.calm(root, "out", 3)) {
            cluster.write(1);
            Member gone = cluster.follower();
            List<String> desired = cluster.members.stream()
                    .filter(m -> m != gone)
                    .map(m -> m.address)
                    .toList();
            request(cluster, desired);
            awaitMembers(cluster, desired);
            gone.loseData();
            gone.restart();
            await().during(Duration.ofSeconds(2))
                    .atMost(TIMEOUT)
                    .until(() -> gone.group().node() == null
                            && cluster.leader().group().peers().size() == 2);
            cluster.write(2);
        }
    }

    private static Map<String, String> after(Map<String, String> before, String address, String id) {
        Map<String, String> after = new HashMap<>(before);
        after.values().remove(id);
        after.put(address, id);
        return after;
    }

    private static void request(TestCluster cluster, List<String> members) {
        // These IDs match none that a member has reported.
        var desired = members.stream().collect(Collectors.toMap(address -> address, address -> "id of " + address));
        cluster.members.stream().filter(Member::isOpen).forEach(m -> m.group().setDesiredMembers(desired));
    }

    private static void awaitMembers(TestCluster cluster, List<String> members) {
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
            cluster.leader().group().changeMembers().get(30, TimeUnit.SECONDS);
            return Set.copyOf(cluster.leader().group().peers()).equals(Set.copyOf(members));
        });
    }
}
