package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.engine.DataDigest;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.testkit.FakeRequest;
import dev.balsa.raft.RaftFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocked clients on a leader and a follower, with a log whose commits the test controls. */
class WaitingClientsTest extends LoopSteps {
    private static final String OTHER_LEADER =
            "-UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)";

    /** A clock that advances by one millisecond on every read. */
    private final AtomicLong nanos = new AtomicLong();

    private final ReplicaState state = new ReplicaState(new Keyspace(16, 1 << 30, true));
    private final EntryRunner follower = runner(new ReplicaState(new Keyspace(16, 1 << 30, true)));
    private final AtomicLong wallMillis = new AtomicLong(1_000_000);
    private SlotGroup group;

    @TempDir
    private Path directory;

    private EntryRunner runner(ReplicaState of) {
        return new EntryRunner(
                of, new LongReplies(loop), (request, args, nanos) -> {}, () -> nanos.addAndGet(1_000_000));
    }

    @BeforeEach
    void lead() {
        SlotGroupConfig config = new SlotGroupConfig(
                16, 1 << 30, 1 << 20, 4096, 1 << 20, 1, 1 << 20, 3, 1 << 20, () -> 1 << 30, 1 << 30, false);
        EntryRunner runner = runner(state);
        group = new SlotGroup("g0", config, loop, new Surroundings(wallMillis::get), runner, 42);
        lead(group);
    }

    @AfterEach
    void close() {
        onLoop(() -> {
            group.close();
            state.close();
            follower.keyspace().close();
        });
    }

    @Test
    void a_push_serves_the_first_blocked_client_within_its_entry_after_its_own_reply() {
        ask("first", "BLPOP", "k", "0");
        ask("second", "BRPOP", "other", "k", "0");
        commit();
        assertThat(answers).isEmpty();
        ask("pusher", "RPUSH", "k", "a", "b", "c");
        commit();
        assertThat(answers).containsExactly("pusher :3", "first *2 $1 k $1 a", "second *2 $1 k $1 c");
        followerAgrees();
    }

    @Test
    void a_served_client_may_serve_the_next_one() {
        ask("end", "BLPOP", "c", "0");
        ask("middle", "BLMOVE", "b", "c", "LEFT", "LEFT", "0");
        ask("begin", "BRPOPLPUSH", "a", "b", "0");
        ask("pusher", "RPUSH", "a", "x");
        commit();
        assertThat(answers).containsExactly("pusher :1", "begin $1 x", "middle $1 x", "end *2 $1 c $1 x");
        followerAgrees();
    }

    @Test
    void a_transaction_serves_at_its_end_and_waits_for_nothing_itself() {
        ask("waits", "BLPOP", "k", "0");
        ask(
                "several", "BALSA", "EXEC", "0", "0", "3", "BLPOP", "k", "0", "0", "3", "RPUSH", "k", "a", "0", "2",
                "LPOP", "k", "0", "3", "RPUSH", "k", "b");
        commit();
        assertThat(answers).containsExactly("several *4 *-1 :1 $1 a :1", "waits *2 $1 k $1 b");
    }

    @Test
    void log_time_ends_waits_in_the_order_of_their_timeouts_and_serves_no_client_late() {
        ask("third", "BLPOP", "k", "0.5");
        ask("first", "BLMOVE", "k", "l", "LEFT", "LEFT", "0.125");
        ask("second", "BZPOPMIN", "z", "0.25");
        commit();
        wallMillis.addAndGet(500);
        // The entry of the push carries the time of the last deadline.
        ask("pusher", "RPUSH", "k", "a");
        commit();
        assertThat(answers).containsExactly("first *-1", "second *-1", "third *-1", "pusher :1");
        followerAgrees();
    }

    @Test
    void a_timeout_advances_log_time_without_writes() {
        ask("waits", "BLPOP", "k", "0.02");
        commit();
        assertThat(raft.proposed).isEmpty();
        wallMillis.addAndGet(20);
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        commit();
        assertThat(answers).containsExactly("waits *-1");
        followerAgrees();
    }

    @ParameterizedTest
    @ValueSource(strings = {"timeout", "disconnect", "election"})
    void an_entry_that_unblocks_a_client_is_proposed_again_if_the_log_refuses_it(String cause) {
        Asked blocked = ask("blocked", "BLPOP", "k", "0.02");
        commit();
        switch (cause) {
            case "timeout" -> wallMillis.addAndGet(20);
            case "disconnect" -> onLoop(() -> blocked.unblock(Request.Unblock.GONE));
            default -> {
                onLoop(group::leaderStop);
                term++;
                onLoop(group::leaderStart);
            }
        }

        for (RaftFailure failure : List.of(new RaftFailure.Busy("busy"), new RaftFailure.Closed("the disk is full"))) {
            awaitOnLoop(() -> !raft.proposed.isEmpty());
            onLoop(() -> raft.fail(failure));
        }

        awaitOnLoop(() -> !raft.proposed.isEmpty());
        commit();
        assertThat(answers).containsExactly("blocked " + (cause.equals("election") ? OTHER_LEADER : "*-1"));
        followerAgrees();
    }

    @Test
    void an_unblocked_or_closed_client_leaves_the_log_before_later_commands() {
        Asked error = ask("error", "BLPOP", "k", "0");
        Asked timeout = ask("timeout", "BLPOP", "k", "0");
        Asked gone = ask("gone", "BLPOP", "k", "0");
        commit();
        onLoop(() -> {
            error.unblock(Request.Unblock.ERROR);
            timeout.unblock(Request.Unblock.TIMEOUT);
            gone.unblock(Request.Unblock.GONE);
        });
        ask("pusher", "RPUSH", "k", "a");
        commit();
        assertThat(answers)
                .containsExactly(
                        "error -UNBLOCKED client unblocked via CLIENT UNBLOCK", "timeout *-1", "gone *-1", "pusher :1");
        followerAgrees();
    }

    @Test
    void a_client_that_disconnects_early_does_not_block() {
        Asked gone = ask("gone", "BLPOP", "k", "0");
        onLoop(() -> gone.unblock(Request.Unblock.GONE));
        commit();
        awaitOnLoop(() -> !answers.isEmpty() || !raft.proposed.isEmpty());
        assertThat(answers).containsExactly("gone *-1");
        onLoop(() -> assertThat(state.waiters().isEmpty()).isTrue());
    }

    @Test
    void a_leader_that_leads_anew_ends_all_waiting_with_its_first_entry() {
        ask("unblocked", "BLPOP", "l", "0");
        commit();
        onLoop(group::leaderStop);
        assertThat(answers).isEmpty();
        term++;
        onLoop(group::leaderStart);
        commit();
        assertThat(answers).containsExactly("unblocked " + OTHER_LEADER);
        onLoop(() -> assertThat(state.waiters().isEmpty()).isTrue());
        followerAgrees();
    }

    @Test
    void a_replica_that_leads_no_longer_answers_when_the_new_term_says_so() {
        ask("served", "BLPOP", "k", "0");
        ask("unblocked", "BLPOP", "l", "0");
        commit();
        onLoop(group::leaderStop);
        commitOfOthers("RPUSH", "k", "a");
        assertThat(answers).containsExactly("served *2 $1 k $1 a");
        term++;
        commitOfOthers("RPUSH", "l", "b");
        assertThat(answers).containsExactly("served *2 $1 k $1 a", "unblocked " + OTHER_LEADER);
        onLoop(() -> assertThat(state.keyspace().database(0).size()).isEqualTo(1));
        followerAgrees();
    }

    @Test
    void a_restored_replica_serves_the_same_blocked_clients() throws IOException {
        ask("a", "XGROUP", "CREATE", "s", "g", "$", "MKSTREAM");
        ask("b", "XREADGROUP", "GROUP", "g", "one", "BLOCK", "0", "STREAMS", "s", ">");
        ask("c", "BLPOP", "k", "l", "7");
        commit();
        ReplicaState restored = new ReplicaState(new Keyspace(16, 1 << 30, true));
        onLoop(() -> {
            try (StateSnapshot view = state.snapshot()) {
                SnapshotFiles.write(directory, view, new SnapshotFiles.SaveOptions(0, 0, true, Long.MAX_VALUE));
                SnapshotFiles.load(directory, restored);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
        assertThat(restored.waiters().size()).isEqualTo(2);
        ReplicaState old = follower.state();
        follower.restore(restored, index, wallMillis.get());
        old.close();
        followerAgrees();
        ask("d", "XADD", "s", "1-1", "f", "v");
        ask("e", "RPUSH", "l", "x", "y");
        commit();
        assertThat(answers).contains("c *2 $1 l $1 x");
        followerAgrees();
        onLoop(() -> assertThat(state.waiters().isEmpty()).isTrue());
    }

    @Test
    void the_digest_includes_blocked_clients() {
        DataDigest before = digest(state);
        ask("waits", "BLPOP", "k", "0");
        commit();
        assertThat(digest(state)).isNotEqualTo(before);
    }

    @Test
    void a_snapshot_from_elsewhere_leaves_the_outcome_unknown() {
        ask("waits", "BLPOP", "k", "0");
        commit();
        onLoop(() -> group.runner().restore(state, 7, wallMillis.get()));
        assertThat(answers).containsExactly("waits unknown");
    }

    @Test
    void more_clients_than_allowed_are_refused() {
        for (int i = 0; i < 3; i++) {
            ask("waits", "BLPOP", "k", "0");
        }
        commit();
        ask("fourth", "BLPOP", "k", "0");
        assertThat(answers).containsExactly("fourth -ERR too many blocked clients (blocked-clients-max 3)");
    }

    @Test
    void a_read_of_streams_waits_here_alone_until_an_entry_is_added_or_its_time_is_over() {
        ask("added", "XADD", "s", "1-1", "f", "v");
        commit();
        ask("waits", "XREAD", "BLOCK", "0", "STREAMS", "s", "$");
        ask("ends", "XREAD", "BLOCK", "20", "STREAMS", "t", "0");
        roundReady();
        roundReady();
        awaitOnLoop(() -> answers.contains("ends *-1"));
        ask("writes", "XADD", "s", "2-1", "f", "w");
        commit();
        assertThat(answers)
                .containsExactly(
                        "added $3 1-1", "ends *-1", "writes $3 2-1", "waits *1 *2 $1 s *1 *2 $3 2-1 *2 $1 f $1 w");
        ask("stays", "XREAD", "BLOCK", "0", "STREAMS", "s", "$");
        roundReady();
        onLoop(group::leaderStop);
        assertThat(answers.getLast()).isEqualTo("stays " + OTHER_LEADER);
    }

    @Test
    void a_read_times_out_while_the_timeout_of_a_write_waits_for_the_log() {
        ask("write", "BLPOP", "k", "0.02");
        commit();
        ask("read", "XREAD", "BLOCK", "200", "STREAMS", "s", "0");
        roundReady();
        onLoop(() -> wallMillis.addAndGet(20));
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        nanos.addAndGet(200_000_000);
        awaitOnLoop(() -> answers.contains("read *-1"));
        commit();
        assertThat(answers).containsExactly("read *-1", "write *-1");
    }

    @Test
    void entries_of_an_older_version_wait_for_nothing() {
        EntryRunner old = runner(new ReplicaState(new Keyspace(16, 1 << 30, true)));
        ask("waits", "BLPOP", "k", "0");
        ByteBuffer entry = raft.proposed.peek().entry();
        entry.put(1, (byte) 0);
        old.apply(1, 1, entry);
        assertThat(old.state().waiters().isEmpty()).isTrue();
        old.keyspace().close();
    }

    // -- steps ----------------------------------------------------------------------------------------------------

    private Asked ask(String name, String... words) {
        Args args = Args.of(words);
        Asked asked = new Asked(name, args);
        onLoop(() -> group.submit(asked, args));
        return asked;
    }

    /** Commits all requests submitted so far. */
    private void commit() {
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        while (!raft.proposed.isEmpty()) {
            onLoop(this::applyNext);
            onLoop(() -> {});
            onLoop(() -> {});
        }
    }

    private void applyNext() {
        ScriptedRaft.Proposed next = raft.proposed.remove();
        group.apply(++index, term, next.entry(), next.proposal());
        follower.apply(index, term, next.entry());
    }

    private void applyWithoutProposal(ByteBuffer entry) {
        group.apply(++index, term, entry, null);
        follower.apply(index, term, entry);
    }

    /** Applies an entry that another leader has proposed. */
    private void commitOfOthers(String... words) {
        EntryWriter entry = new EntryWriter();
        entry.reset();
        entry.append(Args.of(words), 0);
        ByteBuffer bytes = entry.finish(wallMillis.get(), 5);
        onLoop(() -> applyWithoutProposal(bytes));
    }

    private void followerAgrees() {
        assertThat(digest(follower.state())).isEqualTo(digest(state));
    }

    private DataDigest digest(ReplicaState of) {
        return loop.submit(() -> {
                    try (StateSnapshot view = of.snapshot()) {
                        return view.digest();
                    }
                })
                .syncUninterruptibly()
                .getNow();
    }

    /** A request that records its outcome. */
    private final class Asked extends FakeRequest {
        private final String name;
        private @Nullable Unblock unblocked;

        Asked(String name, Args args) {
            super(loop, Objects.requireNonNull(Commands.TABLE.find(args)).spec());
            this.name = name;
        }

        void unblock(Unblock how) {
            unblocked = how;
            group.unblock(this);
        }

        @Override
        public @Nullable Unblock unblocked() {
            return unblocked;
        }

        @Override
        protected void ended(String outcome) {
            answers.add(name + " " + outcome);
        }
    }
}
