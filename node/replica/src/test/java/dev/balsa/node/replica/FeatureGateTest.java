package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.testkit.FakeRequest;
import dev.balsa.raft.MemberFormats;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Scripts store the same values that every member of their group would store, including members of an older release.
 */
class FeatureGateTest extends LoopSteps {
    private static final MemberFormats OLD = new MemberFormats(ClusterVersion.V1.advertised(), true);
    private static final MemberFormats NEW = new MemberFormats(ClusterVersion.V2.advertised(), true);
    private static final MemberFormats NOT_REPORTED = new MemberFormats(ClusterVersion.NEWEST.advertised(), false);
    private static final Args PREPARE = Args.of("BALSA PREPARE 1 2 3 4 5 6 7 8 9 10 11".split(" ", -1));

    private volatile ClusterVersion allowed = ClusterVersion.NEWEST;
    private volatile long nanos;
    private final Surroundings node = new Surroundings(System::currentTimeMillis) {
        @Override
        public ClusterVersion version() {
            return allowed;
        }

        @Override
        public long nanos() {
            return nanos;
        }
    };
    private final SlotGroup group = new SlotGroup(
            "g0",
            new SlotGroupConfig(
                    16, 1 << 30, 1 << 20, 4096, 1 << 30, 2, 1 << 20, 1000, 1 << 20, () -> 1 << 30, 1 << 30, false),
            loop,
            node,
            new EntryRunner(
                    new ReplicaState(16, 1 << 30),
                    new LongReplies(loop),
                    (request, args, took) -> {},
                    System::nanoTime),
            42);

    @AfterEach
    void close() {
        onLoop(() -> {
            group.close();
            group.keyspace().close();
        });
    }

    @Test
    void as_long_as_a_member_is_of_an_older_version_scripts_store_what_it_would_store() {
        raft.formats = OLD;
        lead(group);
        assertThat(stored()).isEqualTo("0.10000000000000001");
        leadAgain(NOT_REPORTED);
        assertThat(stored()).isEqualTo("0.10000000000000001");
        leadAgain(NEW);
        assertThat(stored()).isEqualTo("0.1");
    }

    @ParameterizedTest
    @EnumSource(from = "V3")
    void version_begins_when_every_member_has_it_and_outlasts_a_silent_member(ClusterVersion version) {
        lead(group);
        stored();
        leadAgain(NOT_REPORTED);
        stored();
        assertThat(group.state().version()).isEqualTo(ClusterVersion.V2);

        // The leader detects the new version and records it without a client's write.
        onLoop(() -> raft.formats = new MemberFormats(version.advertised(), true));
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        onLoop(() -> {
            ScriptedRaft.Proposed next = raft.proposed.remove();
            group.apply(++index, term, next.entry(), next.proposal());
        });
        leadAgain(NOT_REPORTED);
        submit(Args.of("INCREX", "n"));
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        assertThat(group.state().version()).isEqualTo(version);
    }

    @Test
    void a_silent_member_counts_once_all_have_reported_support() {
        raft.formats = NEW;
        lead(group);
        assertThat(stored()).isEqualTo("0.1");
        leadAgain(NOT_REPORTED);
        assertThat(stored()).isEqualTo("0.1");
    }

    @ParameterizedTest
    @EnumSource(from = "V2")
    void snapshot_keeps_the_version(ClusterVersion version, @TempDir Path directory) throws IOException {
        lead(group);
        assertThat(stored()).isEqualTo("0.1");
        onLoop(() -> {
            group.state().raiseVersion(version);
            try (StateSnapshot view = group.state().snapshot()) {
                SnapshotFiles.write(directory, view, new SnapshotFiles.SaveOptions(0, 0, true, Long.MAX_VALUE));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        try (ReplicaState restored = new ReplicaState(16, 1 << 30)) {
            SnapshotFiles.load(directory, restored);
            assertThat(restored.version()).isEqualTo(version);
        }
    }

    @Test
    void no_server_is_followed_as_long_as_a_member_would_pass_over_its_changes() {
        raft.formats = OLD;
        lead(group);
        Args follow = Args.of("BALSA", "FOLLOW", "k", "WHERE");
        submit(follow);
        assertThat(answers.removeLast()).contains("TRYAGAIN");
        assertThat(raft.proposed).isEmpty();
        leadAgain(NEW);
        submit(follow);
        awaitOnLoop(() -> !raft.proposed.isEmpty());
    }

    @Test
    void no_write_has_a_number_as_long_as_a_member_would_stop_at_it() {
        raft.formats = OLD;
        lead(group);
        Args open = Args.of("BALSA", "SENDER", "OPEN", "7", "2");
        submit(open);
        assertThat(answers.removeLast()).contains("ERR a member is unreachable, or runs a release");
        assertThat(raft.proposed).isEmpty();
        leadAgain(NEW);
        submit(open);
        awaitOnLoop(() -> !raft.proposed.isEmpty());
    }

    @Test
    void no_key_is_locked_as_long_as_a_member_would_pass_over_it() {
        raft.formats = OLD;
        lead(group);
        Args lend = Args.of("BALSA", "LEND", "1", "2", "1000", "0", "k");
        submit(lend);
        assertThat(answers.removeLast()).contains("NOLOAN a member is unreachable, or runs a release");
        assertThat(raft.proposed).isEmpty();
        leadAgain(NEW);
        submit(lend);
        awaitOnLoop(() -> !raft.proposed.isEmpty());
    }

    @Test
    void a_member_that_is_only_down_does_not_make_frontends_give_up_transactions() {
        raft.formats = NOT_REPORTED;
        lead(group);
        Args lend = Args.of("BALSA", "LEND", "1", "2", "1000", "0", "k");
        submit(lend);
        submit(lend);
        assertThat(answers).hasSize(2).allSatisfy(answer -> assertThat(answer).contains("TRYAGAIN"));
        assertThat(raft.proposed).isEmpty();
    }

    @Test
    void before_the_finalization_a_branch_is_refused_without_waiting_for_the_members() {
        allowed = ClusterVersion.V3;
        raft.silent = true;
        lead(group);
        submit(PREPARE);
        assertThat(answers).singleElement().asString().startsWith("-NOBRANCH ");
    }

    @Test
    void a_branch_waits_for_a_silent_member_for_less_than_the_timeout_of_its_client() {
        raft.silent = true;
        lead(group);
        submit(PREPARE);
        assertThat(answers.removeLast()).startsWith("-TRYAGAIN ");
        nanos = TimeUnit.MILLISECONDS.toNanos(500);
        submit(PREPARE);
        assertThat(answers.removeLast()).startsWith("-NOBRANCH ");
    }

    private void leadAgain(MemberFormats formats) {
        raft.formats = formats;
        onLoop(() -> {
            group.leaderStop();
            group.leaderStart();
        });
    }

    /** Returns the value stored by a script that writes one tenth. */
    private String stored() {
        submit();
        onLoop(() -> {
            ScriptedRaft.Proposed next = raft.proposed.remove();
            group.apply(++index, term, next.entry(), next.proposal());
        });
        return answers.removeLast().split(" ", -1)[1];
    }

    private void submit() {
        submit(Args.of("EVAL", "redis.call('SET', 'k', 0.1) return redis.call('GET', 'k')", "1", "k"));
        awaitOnLoop(() -> !raft.proposed.isEmpty());
    }

    private void submit(Args args) {
        onLoop(() -> group.submit(
                new FakeRequest(
                        loop, Objects.requireNonNull(Commands.TABLE.find(args)).spec()) {
                    @Override
                    protected void ended(String outcome) {
                        answers.add(outcome);
                    }
                },
                args));
    }
}
