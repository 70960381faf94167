package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.command.Commands;
import dev.balsa.node.engine.AccessPolicy;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.ScriptLimits;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.EntryReader;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.testkit.FakeRequest;
import dev.balsa.raft.StateMachine;
import dev.balsa.testkit.Integration;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A long-running script on a leader, and then on a follower that applies the same entries. */
@Integration
class ScriptWatchTest extends LoopSteps {
    private static final String WITHOUT_END = "while true do end redis.call('SET', 'k', 'v')";
    private static final String LATE = "for i = 1, 2e8 do end return redis.call('SET', 'k', 'v')";
    private static final String WRITES =
            "redis.call('SET', 'k', 'v') while true do" + " if redis.call('GET', 'k') == 'x' then return end end";
    /** On a fast machine, an endless loop reaches the default limit within a second. */
    private static final ScriptLimits LIMITS = ScriptLimits.DEFAULT.with("script-instructions-max", 1L << 50);

    private final List<String> reported = new CopyOnWriteArrayList<>();
    private volatile long busyMillis = 1;
    private final SlotGroupConfig config = new SlotGroupConfig(
            16, 1 << 30, 1 << 20, 4096, 1 << 30, 2, 1 << 20, 1000, 1 << 20, () -> 1 << 30, 1 << 30, false);
    private final SlotGroup leader = group("g1");
    private final SlotGroup follower = group("g0");

    @BeforeEach
    void lead() {
        lead(leader);
    }

    @AfterEach
    void close() {
        onLoop(() -> {
            for (SlotGroup group : new SlotGroup[] {leader, follower}) {
                group.close();
                group.keyspace().close();
            }
        });
    }

    @Test
    void one_that_is_ended_before_it_writes_leaves_nothing_on_any_replica() {
        ByteBuffer entry = run(WITHOUT_END);
        await().until(leader::isBusy);
        ask("GET", "k");
        await().until(() -> !reported.isEmpty());
        assertThat(reported.removeFirst()).startsWith("-BUSY Redis is busy running a script.");
        ask("FUNCTION", "KILL");
        await().until(() -> !reported.isEmpty());
        assertThat(reported.removeFirst()).startsWith("-BUSY ");
        ask("SCRIPT", "KILL");
        ByteBuffer verdict = verdict();
        await().until(() -> reported.size() == 2);
        assertThat(reported).contains("+OK").anyMatch(line -> line.contains("killed by user"));
        follow(entry, verdict);
        assertThat(has(leader)).isFalse();
        assertThat(has(follower)).isFalse();
    }

    @Test
    void one_that_writes_late_writes_on_every_replica() {
        ByteBuffer entry = run(LATE);
        ByteBuffer verdict = verdict();
        await().until(() -> !reported.isEmpty());
        assertThat(reported).containsExactly("+OK");
        follow(entry, verdict);
        assertThat(has(leader)).isTrue();
        assertThat(has(follower)).isTrue();
    }

    @Test
    void one_that_has_written_goes_on() {
        ByteBuffer entry = run(WRITES);
        await().until(leader::isBusy);
        ask("SCRIPT", "KILL");
        await().until(() -> !reported.isEmpty());
        assertThat(reported).singleElement().asString().startsWith("-UNKILLABLE ");
        assertThat(EntryReader.isVerdict(entry)).isFalse();
        // Only shutting down the node stops this script.
        leader.scripts().close();
    }

    @Test
    void the_loop_goes_on_beside_it_long_before_others_receive_busy() {
        busyMillis = 600_000;
        run(WITHOUT_END);
        // This task can run only if the event loop is serviced during the script.
        assertThat(loop.submit(() -> leader.scripts().isRunning() && !leader.isBusy())
                        .syncUninterruptibly()
                        .getNow())
                .isTrue();
        ask("SCRIPT", "KILL");
        verdict();
        await().until(() -> reported.size() == 2);
    }

    @Test
    void a_request_queued_before_busy_begins_also_gets_busy_and_is_not_served_later() {
        busyMillis = 600_000;
        run(WITHOUT_END);
        ask("SET", "k", "early");
        onLoop(() -> busyMillis = 1);
        await().until(() -> !reported.isEmpty());
        assertThat(reported.removeFirst()).startsWith("-BUSY Redis is busy running a script.");
        ask("SCRIPT", "KILL");
        verdict();
        await().until(() -> reported.size() == 2);
        ask("SET", "k", "late");
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        assertThat(StandardCharsets.ISO_8859_1
                        .decode(raft.proposed.remove().entry())
                        .toString())
                .contains("late")
                .doesNotContain("early");
    }

    @Test
    void a_transaction_that_only_reads_may_run_one() {
        Args transaction = Args.of("BALSA", "EXECREAD", "0");
        assertThat(ScriptReach.mayTakeLong(
                        Objects.requireNonNull(Commands.TABLE.find(transaction)).spec()))
                .isTrue();
    }

    @Test
    void its_queries_about_the_node_are_the_same_on_every_replica() {
        ByteBuffer entry = run("return redis.call('SET', 'k', redis.call('INFO', 'server'))");
        ByteBuffer answer = verdict();
        await().until(() -> !reported.isEmpty());
        assertThat(reported).containsExactly("+OK");
        follow(entry, answer);
        assertThat(value(leader)).startsWith("INFO server ").isEqualTo(value(follower));
    }

    @Test
    void the_idle_time_of_a_key_reaches_a_script_through_the_log() {
        onLoop(() -> leader.state().raiseVersion(ClusterVersion.V4));
        ByteBuffer entry = run("redis.call('SET', KEYS[1], 'v')"
                + " return redis.call('SET', KEYS[1], redis.call('OBJECT', 'IDLETIME', KEYS[1]))");
        ByteBuffer answer = verdict();
        await().until(() -> !reported.isEmpty());

        onLoop(() -> follower.keyspace().accessPolicy(AccessPolicy.FREQUENCY));
        follow(entry, answer);
        assertThat(value(follower)).isEqualTo("0").isEqualTo(value(leader));
    }

    @Test
    void a_script_stops_waiting_for_a_verdict_that_a_snapshot_has_replaced() {
        ask("EVAL", "return redis.call('SET', 'k', redis.call('INFO', 'server'))", "1", "k");
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        ScriptedRaft.Proposed entry = raft.proposed.remove();
        leader.scripts().snapshotFollows(true);

        onLoop(() -> assertThatThrownBy(() -> leader.apply(1, term, entry.entry(), entry.proposal()))
                .isInstanceOf(ScriptWatch.Abandoned.class));

        assertThat(reported).containsExactly("unknown");
        assertThat(leader.scripts().isRunning()).isFalse();
    }

    /** Raft installs no snapshot while it saves one, and only the leader's snapshot might end the script's wait. */
    @Test
    void a_snapshot_does_not_wait_behind_a_script_that_receives_no_verdict() {
        SlotGroupStateMachine machine = machine(leader);
        run("return redis.call('SET', 'k', redis.call('INFO', 'server'))");

        machine.save(Path.of("unused"), new StateMachine.SnapshotDone() {
            @Override
            public void saved(List<String> fileNames) {
                reported.add("saved");
            }

            @Override
            public void failed(Throwable cause) {
                reported.add(cause.toString());
            }
        });

        await().until(() -> !reported.isEmpty());
        verdict();
        await().until(() -> reported.size() == 2);
        assertThat(reported)
                .containsExactly("java.io.IOException: a script is waiting for the leader: try again", "+OK");
    }

    /** The leader of the other group could be suspended in the same way, inside a script that waits for this one. */
    @Test
    void a_script_of_a_lower_group_does_not_start_inside_a_script_but_its_other_commands_run() {
        ask("SET", "k", "v");
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        ScriptedRaft.Proposed write = raft.proposed.remove();
        ByteBuffer plain = ByteBuffer.allocate(write.entry().remaining())
                .put(write.entry().duplicate())
                .flip();
        onLoop(() -> leader.apply(++index, term, write.entry(), write.proposal()));
        ByteBuffer waiting = run("return redis.call('SET', 'k', redis.call('INFO', 'server'))");
        waiting = ByteBuffer.allocate(waiting.remaining())
                .put(waiting.duplicate())
                .flip();
        ByteBuffer answer = verdict();
        await().until(() -> reported.size() == 2);

        run(WITHOUT_END);
        await().until(leader::isBusy);
        SlotGroupStateMachine other = machine(follower);
        other.apply(1, term, plain, null);
        other.apply(2, term, waiting, null);
        await().until(() -> has(follower));
        ask("SCRIPT", "KILL");
        verdict();
        await().until(() -> reported.size() == 4);

        other.apply(3, term, answer, null);
        await().until(() -> value(follower).startsWith("INFO server "));
    }

    @Test
    void a_blocked_command_times_out_although_a_read_only_script_ran_at_its_deadline() {
        busyMillis = 600_000;
        ask("XREAD", "BLOCK", "1000", "STREAMS", "s", "$");
        roundReady();
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1_100);
        ask("EVAL_RO", "while true do end", "0");
        awaitOnLoop(() -> !raft.rounds.isEmpty());
        raft.rounds.remove().ready(index);
        awaitOnLoop(() -> leader.scripts().isRunning() && System.nanoTime() - deadlineNanos > 0);

        ask("SCRIPT", "KILL");

        await().until(() -> reported.contains("*-1"));
    }

    /** The client would wait for the end of the script, and could not send another kill. */
    @Test
    void a_kill_that_arrives_before_a_script_starts_does_not_queue_behind_it() {
        ask("EVAL_RO", "while true do end", "0");
        ask("SCRIPT", "KILL");
        ask("FUNCTION", "KILL");

        await().until(() -> reported.size() == 2);
        assertThat(reported).allMatch(line -> line.startsWith("-NOTBUSY "));
    }

    /** The script of another group may start in that iteration, and the killed one cannot end before it. */
    @Test
    void the_kill_of_a_read_only_script_is_answered_while_the_script_is_suspended() {
        ask("EVAL_RO", "while true do end", "0");
        awaitOnLoop(() -> !raft.rounds.isEmpty());
        raft.rounds.remove().ready(index);
        await().until(leader::isBusy);

        assertThat(loop.submit(() -> {
                            ask("SCRIPT", "KILL");
                            return List.copyOf(reported);
                        })
                        .syncUninterruptibly()
                        .getNow())
                .containsExactly("+OK");

        await().until(() -> reported.size() == 2);
        assertThat(reported.getLast()).contains("killed by user");
    }

    @Test
    void a_read_only_script_that_the_closing_of_its_replica_ends_is_routed_again() {
        ask("EVAL_RO", "while true do end", "0");
        awaitOnLoop(() -> !raft.rounds.isEmpty());
        raft.rounds.remove().ready(index);
        await().until(leader::isBusy);

        onLoop(leader::close);

        await().until(() -> !reported.isEmpty());
        assertThat(reported).containsExactly("not executed");
    }

    @Test
    void a_write_that_arrives_just_after_a_script_does_not_overtake_one_that_has_waited_for_it() {
        busyMillis = 600_000;
        ask("EVAL_RO", "while true do end", "0");
        awaitOnLoop(() -> !raft.rounds.isEmpty());
        raft.rounds.remove().ready(index);
        awaitOnLoop(() -> leader.scripts().isRunning());

        onLoop(() -> {
            leader.applied().execute(() -> ask(true, "SET", "k", "second"));
            ask("SET", "k", "first");
            ask("SCRIPT", "KILL");
        });
        applyUntilReported(4);

        assertThat(value(leader)).isEqualTo("second");
    }

    @Test
    void a_write_that_arrives_during_a_script_does_not_overtake_one_that_waits_for_the_end_of_its_entry() {
        busyMillis = 600_000;
        onLoop(() -> {
            submit(false, _ -> ask(true, "SET", "k", "first"), "DEL", "k");
            ask("EVAL", LATE, "1", "k");
        });
        applyNext();
        awaitOnLoop(() -> leader.scripts().isRunning());
        ask(true, "SET", "k", "second");
        verdict();
        applyUntilReported(3);

        assertThat(value(leader)).isEqualTo("second");
    }

    // -- steps ----------------------------------------------------------------------------------------------------

    private SlotGroupStateMachine machine(SlotGroup group) {
        return new SlotGroupStateMachine(
                group,
                config,
                new SlotGroupStateMachine.Parts(
                        () -> new ReplicaState(16, 1 << 30),
                        loop,
                        new SnapshotTrigger(() -> 1 << 30, () -> {}),
                        new SlotGroupStateMachine.Views(),
                        new SavedState(),
                        (_, _) -> {},
                        "self",
                        failure -> reported.add(failure.toString())));
    }

    private SlotGroup group(String name) {
        ReplicaState state = new ReplicaState(16, 1 << 30);
        state.scripts().limits(LIMITS);
        return new SlotGroup(
                name,
                config,
                loop,
                new Impatient(),
                new EntryRunner(
                        state,
                        new LongReplies(loop),
                        (request, args, took) -> {},
                        System::nanoTime,
                        new ScriptReach(List.of(new SlotRange(0, Slots.COUNT - 1)), new Talkative())),
                42);
    }

    /** Other clients get BUSY after a millisecond, or after the time that the test sets. */
    private final class Impatient extends Surroundings {
        Impatient() {
            super(System::currentTimeMillis);
        }

        @Override
        public long busyReplyMillis() {
            return busyMillis;
        }

        @Override
        public ScriptLimits scriptLimits() {
            return LIMITS;
        }
    }

    /** Returns a different reply each time. */
    private static final class Talkative implements MessageSink {
        @Override
        public void answer(Args args, RespWriter reply) {
            reply.bulk(args.text(0) + " " + args.text(1) + " " + System.nanoTime());
        }
    }

    /** Makes the leader start applying an entry with the script. */
    private ByteBuffer run(String script) {
        ask("EVAL", script, "1", "k");
        return applyNext();
    }

    private ByteBuffer applyNext() {
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        ScriptedRaft.Proposed next = raft.proposed.remove();
        leader.applied().execute(() -> {
            try {
                leader.apply(++index, term, next.entry(), next.proposal());
            } catch (ScriptWatch.Closed end) {
                index = 0;
            }
        });
        return next.entry();
    }

    private void applyUntilReported(int outcomes) {
        awaitOnLoop(() -> {
            ScriptedRaft.Proposed next = leader.scripts().isRunning() ? null : raft.proposed.poll();
            if (next != null) {
                leader.apply(++index, term, next.entry(), next.proposal());
            }
            return reported.size() == outcomes;
        });
    }

    /** Commits and returns the verdict entry that the leader proposes for the script. */
    private ByteBuffer verdict() {
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        ByteBuffer entry = raft.proposed.remove().entry();
        assertThat(EntryReader.isVerdict(entry)).isTrue();
        leader.scripts().verdicts().committed(entry);
        return entry;
    }

    private void follow(ByteBuffer entry, ByteBuffer verdict) {
        follower.scripts().verdicts().committed(verdict);
        onLoop(() -> {
            follower.apply(1, term, entry, null);
            follower.apply(2, term, verdict, null);
        });
        assertThat(follower.scripts().isRunning()).isFalse();
    }

    private void ask(String... words) {
        ask(false, words);
    }

    private void ask(boolean afterWrite, String... words) {
        submit(afterWrite, reported::add, words);
    }

    private void submit(boolean afterWrite, Consumer<String> onOutcome, String... words) {
        Args args = Args.of(words);
        leader.submit(
                new FakeRequest(
                        loop, Objects.requireNonNull(Commands.TABLE.find(args)).spec()) {
                    @Override
                    public boolean followsWrite() {
                        return afterWrite;
                    }

                    @Override
                    protected void ended(String outcome) {
                        onOutcome.accept(outcome);
                    }
                },
                args);
    }

    private String value(SlotGroup group) {
        Args args = Args.of("GET", "k");
        RespWriter reply = new RespWriter(256);
        onLoop(() -> Objects.requireNonNull(Commands.TABLE.find(args))
                .body()
                .run(Commands.call(group.state(), args, reply)));
        return new String(reply.copy(), StandardCharsets.US_ASCII)
                .lines()
                .toList()
                .getLast();
    }

    private boolean has(SlotGroup group) {
        byte[] name = "k".getBytes(StandardCharsets.US_ASCII);
        return loop.submit(() -> group.keyspace().database(0).find(name, 0, 1) != Keyspace.MISSING)
                .syncUninterruptibly()
                .getNow();
    }
}
