package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.testkit.FakeRequest;
import dev.balsa.raft.MemberFormats;
import dev.balsa.raft.RaftFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes that are replicated in parts, on a leader and on a follower that applies the same entries. */
class LongWritesTest extends LoopSteps {
    private static final String LONG = "0123456789abcdef".repeat(100_000);

    private final EntryRunner follower = runner();
    private final SlotGroup group = new SlotGroup(
            "g0",
            new SlotGroupConfig(
                    16, 1 << 30, 1 << 20, 4096, 1 << 30, 2, 1 << 20, 1000, 1 << 20, () -> 1 << 30, 1 << 30, false),
            loop,
            new Surroundings(System::currentTimeMillis),
            runner(),
            42);

    @AfterEach
    void close() {
        onLoop(() -> {
            group.close();
            group.keyspace().close();
            follower.keyspace().close();
        });
    }

    @Test
    void others_pass_between_the_parts_and_no_entry_is_large() {
        lead(group);
        onLoop(() -> write("SET", "long", LONG));
        awaitProposed();
        onLoop(() -> write("SET", "short", "1"));
        int largest = 0;
        while (answers.size() < 2) {
            awaitProposed();
            largest = Math.max(largest, raft.proposed.element().entry().remaining());
            commit();
        }
        assertThat(answers).containsExactly("+OK SET short", "+OK SET long");
        assertThat(largest).isLessThan(600_000);
        assertThat(value(follower, "long")).isEqualTo(LONG.length());
        assertThat(digest(follower)).isEqualTo(digest(group.runner()));
    }

    @Test
    void a_replica_that_begins_with_a_snapshot_in_the_middle_ends_with_the_same(@TempDir Path directory)
            throws IOException {
        lead(group);
        onLoop(() -> write("APPEND", "long", LONG));
        awaitProposed();
        commit();
        awaitProposed();
        commit();
        try (StateSnapshot view = follower.state().snapshot()) {
            SnapshotFiles.write(directory, view, new SnapshotFiles.SaveOptions(0, 0, false, 1L << 40));
        }
        String middle = digest(group.runner());
        assertThat(digest(follower)).isEqualTo(middle);
        ReplicaState restored = new ReplicaState(16, 1 << 30);
        long millis = SnapshotFiles.load(directory, restored);
        follower.keyspace().close();
        follower.restore(restored, index, millis);
        assertThat(digest(follower)).isEqualTo(middle);
        while (answers.isEmpty()) {
            awaitProposed();
            commit();
        }
        assertThat(value(follower, "long")).isEqualTo(LONG.length());
        assertThat(digest(follower)).isEqualTo(digest(group.runner()));
    }

    @Test
    void unfinished_work_of_a_leader_is_refused_when_its_term_ends() {
        lead(group);
        onLoop(() -> write("SET", "long", LONG));
        awaitProposed();
        commit();
        onLoop(group::leaderStop);
        assertThat(answers).containsExactly("not executed SET long");
        raft.proposed.clear();
        assertThat(group.state().longCommand().isEmpty()).isFalse();
        term++;
        onLoop(group::leaderStart);
        awaitProposed();
        commit();
        assertThat(group.state().longCommand().isEmpty()).isTrue();
        assertThat(digest(follower)).isEqualTo(digest(group.runner()));
        assertThat(value(follower, "long")).isZero();
    }

    @Test
    void a_failed_last_word_gives_the_whole_command_back() {
        lead(group);
        onLoop(() -> write("SET", "long", LONG));
        while (raft.proposed.isEmpty() || raft.proposed.element().entry().remaining() > 200) {
            awaitProposed();
            if (raft.proposed.element().entry().remaining() > 200) {
                commit();
            }
        }
        onLoop(() -> raft.fail(new RaftFailure.NotLeader("127.0.0.1:2")));
        awaitOnLoop(() -> !answers.isEmpty());
        assertThat(answers).containsExactly("not executed SET long");
    }

    @Test
    void a_member_that_does_not_know_parts_gets_whole_entries_as_long_as_they_fit() {
        raft.formats = new MemberFormats(1, true);
        lead(group);
        onLoop(() -> write("SET", "long", LONG));
        awaitProposed();
        assertThat(raft.proposed.element().entry().remaining()).isGreaterThan(LONG.length());
        commit();
        assertThat(answers).containsExactly("+OK SET long");
        onLoop(() -> write("SET", "long", LONG.repeat(42)));
        awaitOnLoop(() -> answers.size() == 2);
        assertThat(answers.get(1))
                .startsWith("-ERR command of 67200036 bytes exceeds the limit of ")
                .contains("while a member of its group runs an");
    }

    @Test
    void a_silent_member_counts_once_parts_were_used() {
        raft.formats = new MemberFormats(ClusterVersion.NEWEST.advertised(), false);
        lead(group);
        onLoop(() -> write("SET", "long", LONG));
        awaitProposed();
        assertThat(raft.proposed.element().entry().remaining()).isGreaterThan(LONG.length());
        commit();
        onLoop(() -> {
            group.state().longCommand().begin(1, 1);
            group.leaderStop();
            group.leaderStart();
        });
        awaitProposed();
        commit();
        onLoop(() -> write("SET", "long", LONG));
        awaitProposed();
        assertThat(raft.proposed.element().entry().remaining()).isLessThan(600_000);
    }

    // -- steps ----------------------------------------------------------------------------------------------------

    private EntryRunner runner() {
        return new EntryRunner(
                new ReplicaState(16, 1 << 30), new LongReplies(loop), (request, args, took) -> {}, System::nanoTime);
    }

    private void write(String... words) {
        Args args = Args.of(words);
        group.submit(new Asked(args), args);
    }

    private void awaitProposed() {
        awaitOnLoop(() -> !raft.proposed.isEmpty());
    }

    private void commit() {
        onLoop(() -> {
            ScriptedRaft.Proposed next = raft.proposed.remove();
            group.apply(++index, term, next.entry(), next.proposal());
            follower.apply(index, term, next.entry());
        });
    }

    /** Runs on the event loop, which keeps freeing the memory that the group has released. */
    private String digest(EntryRunner of) {
        return loop.submit(() -> {
                    try (StateSnapshot view = of.state().snapshot()) {
                        return view.digest().toString();
                    }
                })
                .syncUninterruptibly()
                .getNow();
    }

    private static int value(EntryRunner of, String key) {
        byte[] name = key.getBytes(StandardCharsets.US_ASCII);
        var database = of.keyspace().database(0);
        long ref = database.find(name, 0, name.length);
        return ref == Keyspace.MISSING ? 0 : database.valueLength(ref);
    }

    /** A request that records its outcome. */
    private final class Asked extends FakeRequest {
        private final String name;

        Asked(Args args) {
            super(loop, Objects.requireNonNull(Commands.TABLE.find(args)).spec());
            this.name = args.text(0) + " " + args.text(1);
        }

        @Override
        protected void ended(String outcome) {
            answers.add(outcome + " " + name);
        }

        @Override
        public void notExecuted(Refusal refusal, Args args) {
            assertThat(args.length(2)).isEqualTo(LONG.length());
            super.notExecuted(refusal, args);
        }
    }
}
