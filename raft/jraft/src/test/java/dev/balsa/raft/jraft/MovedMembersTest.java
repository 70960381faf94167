package dev.balsa.raft.jraft;

import static dev.balsa.raft.jraft.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.raft.jraft.TestCluster.Member;
import dev.balsa.testkit.Integration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that restart at different addresses, and configurations that disagree. */
@Integration
final class MovedMembersTest {
    @TempDir
    Path root;

    @Test
    void a_member_alone_starts_at_another_address_with_its_data() throws Exception {
        try (var cluster = TestCluster.started(root, "alone", 1)) {
            cluster.write(1);
            Member member = cluster.leader();
            String before = member.address;
            member.close();
            cluster.move(member);
            member.restart();
            cluster.write(2);
            assertThat(member.machine.values()).containsExactly(1L, 2L);
            assertThat(member.address).isNotEqualTo(before);
            assertThat(member.group().leadership().leader()).isEqualTo(member.address);
            assertThat(member.group().peers()).containsExactly(member.address);
        }
    }

    @Test
    void all_members_move_at_once_and_find_each_other() throws Exception {
        try (var cluster = TestCluster.started(root, "all", 3)) {
            cluster.write(1);
            cluster.members.forEach(Member::close);
            cluster.members.forEach(cluster::move);
            cluster.members.forEach(Member::restart);
            cluster.write(2);
            List<String> today = cluster.addresses();
            for (Member member : cluster.members) {
                await().atMost(TIMEOUT).until(() -> member.machine.values().containsAll(List.of(1L, 2L)));
                await().atMost(TIMEOUT).untilAsserted(() -> {
                    assertThat(member.group().peers()).containsExactlyInAnyOrderElementsOf(today);
                    assertThat(member.group().leadership().leader()).isEqualTo(cluster.leader().address);
                });
            }
            cluster.handOverTo(cluster.follower());
        }
    }

    /** A rolling move: the other members keep the old address in their configuration until their own restart. */
    @Test
    void members_move_one_after_the_other_while_the_group_works() throws Exception {
        try (var cluster = TestCluster.started(root, "rolling", 3)) {
            long value = 0;
            for (Member moving : List.copyOf(cluster.members)) {
                cluster.write(++value);
                moving.close();
                cluster.move(moving);
                moving.restart();
                cluster.write(++value);
                long expected = value;
                await().atMost(TIMEOUT).until(() -> moving.machine.values().contains(expected));
            }
            // Every member votes: any two form a quorum.
            for (Member member : List.copyOf(cluster.members)) {
                member.close();
                cluster.write(++value);
                member.restart();
                long expected = value;
                await().atMost(TIMEOUT).until(() -> member.machine.values().contains(expected));
            }
        }
    }

    /** All configurations are first updated to the new addresses, and only then are the members restarted in turn. */
    @Test
    void members_move_to_where_all_configurations_expect_them_and_again() throws Exception {
        try (var cluster = TestCluster.started(root, "expected", 3)) {
            List<Member> members = List.copyOf(cluster.members);
            // In the second round the others are at neither the addresses in their names nor the configured ones.
            for (long round = 1; round <= 2; round++) {
                cluster.write(10 * round);
                Member first = members.getFirst();
                first.close();
                members.forEach(cluster::move);
                List<String> after = cluster.addresses();
                cluster.ids = Map.of(after.get(0), "a", after.get(1), "b", after.get(2), "c");
                first.restart();
                long value = 10 * round + 1;
                cluster.write(value);
                await().atMost(TIMEOUT).until(() -> first.machine.values().contains(value));
                for (Member member : members.subList(1, 3)) {
                    member.close();
                    member.restart();
                    cluster.write(value + 1);
                }
                for (Member member : members) {
                    await().atMost(TIMEOUT).untilAsserted(() -> {
                        assertThat(member.machine.values()).contains(value, value + 1);
                        assertThat(member.group().peers()).containsExactlyInAnyOrderElementsOf(after);
                    });
                }
            }
        }
    }

    /** A node knows its peers from its configuration, in which the leader's address differs from its current one. */
    @Test
    void a_leader_that_has_yet_to_move_has_the_address_at_which_it_is_configured() throws Exception {
        try (var cluster = new TestCluster(root, "ids", 3, c -> c)) {
            List<String> now = cluster.addresses();
            cluster.ids = Map.of(now.get(0), "a", now.get(1), "b", now.get(2), "c");
            cluster.members.forEach(Member::restart);
            cluster.calm();
            cluster.write(1);
            Member leader = cluster.leader();
            Member moving = cluster.follower();
            moving.close();
            cluster.move(moving);
            List<String> next = new ArrayList<>(cluster.addresses());
            int position = cluster.members.indexOf(leader);
            next.set(position, "127.0.0.1:1");
            cluster.ids = Map.of(next.get(0), "a", next.get(1), "b", next.get(2), "c");
            moving.start(next);
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(moving.group().leadership().leader()).isEqualTo("127.0.0.1:1"));
            cluster.write(2);
            moving.awaitValue(2);
        }
    }

    @Test
    void members_with_different_lists_do_not_bootstrap_and_report_the_difference() throws Exception {
        try (var cluster = new TestCluster(root, "lists", 4, c -> c)) {
            List<String> all = cluster.addresses();
            List<String> first = List.of(all.get(0), all.get(1), all.get(2));
            List<String> second = List.of(all.get(0), all.get(1), all.get(3));
            cluster.members.get(0).start(first);
            cluster.members.get(1).start(second);
            cluster.members.get(2).start(first);
            cluster.members.get(3).start(second);
            for (Member member : cluster.members) {
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(member.group().status().problem())
                                .contains("cannot bootstrap")
                                .contains(String.join(" ", first))
                                .contains(String.join(" ", second)));
                assertThat(member.group().node()).isNull();
            }
            // With the configuration corrected, the group is bootstrapped.
            Member wrong = cluster.members.get(1);
            wrong.close();
            wrong.start(first);
            cluster.write(1);
            assertThat(cluster.leader().group().peers()).containsExactlyInAnyOrderElementsOf(first);
            assertThat(cluster.leader().group().snapshot()).succeedsWithin(30, TimeUnit.SECONDS);
            assertThat(cluster.members.get(3).group().node()).isNull();
        }
    }
}
