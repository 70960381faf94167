package dev.balsa.raft.jraft;

import static dev.balsa.raft.jraft.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.jraft.TestCluster.Member;
import dev.balsa.testkit.Integration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that start from copies of their directories. */
@Integration
final class OldCopiesTest {
    @TempDir
    Path root;

    private TestCluster cluster;
    private Member first;
    private Member second;
    private Member third;

    @BeforeEach
    void start() {
        cluster = TestCluster.started(root, "copies", 3);
        first = cluster.members.get(0);
        second = cluster.members.get(1);
        third = cluster.members.get(2);
        cluster.write(100);
        cluster.members.forEach(member -> member.awaitValue(100));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void an_old_copy_forms_no_quorum_and_rejoins_with_the_writes_that_it_has_forgotten() throws Exception {
        Path copy = outdatedCopy(second);
        third.close();
        cluster.write(200);
        cluster.close();

        restore(second, copy);
        second.restart();
        third.restart();
        await().atMost(TIMEOUT).until(() -> isOutdated(second));
        await().during(Duration.ofSeconds(2)).atMost(TIMEOUT).until(() -> knowsNoLeader(third));
        assertThat(second.group().status().problem()).contains("old copy");
        assertThat(second.group().isTerm(second.group().writtenTerm())).isFalse();

        // The finding outlasts a restart without the peer that has made it.
        cluster.close();
        second.restart();
        assertThat(isOutdated(second)).isTrue();

        first.restart();
        third.restart();
        cluster.members.forEach(member -> member.awaitValue(200));
        cluster.awaitMember(second);
        first.close();
        cluster.write(300);
        second.awaitValue(300);
    }

    @Test
    void a_copy_from_before_a_rejoin_is_recognized_again() throws Exception {
        Path copy = outdatedCopy(second);
        for (int round = 0; round < 2; round++) {
            long before = second.group().admission().getIndex();
            restore(second, copy);
            second.restart();
            await().atMost(TIMEOUT).until(() -> second.group().admission().getIndex() > before);
            cluster.awaitMember(second);
            awaitLaterStamp(second, copy);
        }
    }

    @Test
    void copies_of_all_members_from_one_moment_continue() throws Exception {
        cluster.close();
        List<Path> copies = new ArrayList<>();
        for (Member member : cluster.members) {
            copies.add(copy(member));
        }
        cluster.members.forEach(Member::restart);
        cluster.write(200);
        awaitLaterStamp(first, copies.getFirst());

        cluster.close();
        for (Member member : cluster.members) {
            restore(member, copies.removeFirst());
        }
        cluster.members.forEach(Member::restart);
        cluster.write(300);
        for (Member member : cluster.members) {
            member.awaitValue(300);
            assertThat(member.machine.values()).contains(100L).doesNotContain(200L);
            assertThat(member.group().admission().getIndex()).isZero();
        }
    }

    @Test
    void a_majority_of_old_copies_keeps_its_logs_for_a_recovery() throws Exception {
        Path ofFirst = outdatedCopy(first);
        Path ofSecond = outdatedCopy(second);
        cluster.close();
        restore(first, ofFirst);
        restore(second, ofSecond);
        cluster.members.forEach(Member::restart);
        await().atMost(TIMEOUT).until(() -> isOutdated(first) && isOutdated(second));
        cluster.close();

        ForcedMembership.request(second.directory);
        second.restart();
        cluster.write(200);
        assertThat(second.machine.values()).contains(100L, 200L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_member_stops_and_keeps_its_files_if_the_leader_lacks_a_committed_entry(boolean compacted) throws Exception {
        // The first keeps its term, which the others have seen. They would otherwise use the next one again.
        cluster.handOverTo(first);
        cluster.calm();
        // No peer but the first can tell this copy from the current directory.
        cluster.write(101);
        cluster.members.forEach(member -> member.awaitValue(101));
        third.close();
        second.close();
        Path copy = copy(second);
        second.restart();
        cluster.write(200);
        first.awaitValue(200);
        if (compacted) {
            first.save();
            cluster.write(201);
            first.awaitValue(201);
            first.save();
        }
        cluster.close();
        restore(second, copy);
        second.restart();
        third.restart();
        cluster.write(300);

        first.restart();
        await().atMost(TIMEOUT).until(() -> first.machine.failure.get() != null);
        assertThat(first.machine.failure.get()).hasMessageContainingAll("lacks committed entries", "are intact");

        cluster.close();
        ForcedMembership.request(first.directory);
        first.restart();
        first.awaitValue(200);
        assertThat(first.machine.values()).doesNotContain(300L);
    }

    private static boolean isOutdated(Member member) {
        return member.group().status().role().equals(GroupStatus.OUTDATED);
    }

    private static boolean knowsNoLeader(Member member) {
        return member.group().leadership().leader() == null;
    }

    /** Returns a copy that all peers can tell from the member's directory. */
    private Path outdatedCopy(Member member) throws IOException {
        member.close();
        Path copy = copy(member);
        member.restart();
        awaitLaterStamp(member, copy);
        return copy;
    }

    private void awaitLaterStamp(Member member, Path copy) throws IOException {
        Contacts old = Contacts.read(copy);
        for (Member peer : cluster.members) {
            Contacts.Stamp stamp = old.own().getOrDefault(peer.address, Contacts.Stamp.NONE);
            await().atMost(TIMEOUT)
                    .until(() -> peer == member
                            || Contacts.read(peer.directory)
                                            .seen()
                                            .getOrDefault(member.address, stamp)
                                            .compareTo(stamp)
                                    > 0);
        }
    }

    private Path copy(Member stopped) throws IOException {
        Path copy = Files.createTempDirectory(root, "copy").resolve("replica");
        copyTree(stopped.directory, copy);
        return copy;
    }

    private static void restore(Member member, Path copy) throws IOException {
        member.loseData();
        copyTree(copy, member.directory);
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
