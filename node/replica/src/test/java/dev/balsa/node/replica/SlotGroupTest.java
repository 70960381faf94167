package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.command.Commands;
import dev.balsa.node.engine.Snapshot;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.testkit.FakeRequest;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.RaftFailure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A slot group's guarantees for ordering, time and failures, with a log whose commits the test controls. */
class SlotGroupTest extends LoopSteps {
    private final ReplicaState state = new ReplicaState(16, 1 << 30);
    private long wallMillis = 1_000_000;
    /** A clock that advances by one millisecond on every read. */
    private final AtomicLong nanos = new AtomicLong();

    private final List<Long> tookNanos = new ArrayList<>();
    private Request.@Nullable Rest rest;
    private long maxMemoryBytes;
    private boolean holdsTooMuch;
    private boolean evictionFails;
    private EvictionSettings eviction = EvictionSettings.DEFAULT;
    private EncodingLimits limits = EncodingLimits.DEFAULT;
    private SlotGroup group;
    private long outcomeTimeoutMillis;

    @BeforeEach
    void lead() {
        leadWithWindow(1);
    }

    private void leadWithWindow(int entries) {
        SlotGroupConfig config = new SlotGroupConfig(
                16, 1 << 30, 1 << 20, 4096, 1 << 20, entries, 1 << 20, 1000, 1 << 20, () -> 1 << 30, 1 << 30, false);
        EntryRunner runner = new EntryRunner(
                state,
                new LongReplies(loop),
                (request, args, took) -> tookNanos.add(took),
                () -> nanos.addAndGet(1_000_000));
        group = new SlotGroup("g0", config, loop, new Limited(), runner, 42);
        lead(group);
    }

    @AfterEach
    void close() {
        onLoop(() -> {
            group.close();
            state.close();
        });
    }

    @Test
    void writes_of_one_turn_leave_as_one_entry_and_are_answered_in_order() {
        onLoop(() -> {
            write("SET", "a", "1");
            write("INCR", "a");
            write("INCR", "a");
        });
        assertThat(raft.proposed).hasSize(1);
        assertThat(answers).isEmpty();
        commit();
        assertThat(answers).containsExactly("+OK", ":2", ":3");
    }

    @Test
    void commands_that_arrive_during_a_proposal_form_the_next_entry() {
        onLoop(() -> write("SET", "a", "1"));
        onLoop(() -> write("INCR", "a"));
        onLoop(() -> write("INCR", "a"));
        assertThat(raft.proposed).hasSize(1);
        commit();
        // The proposal may be delayed briefly for the client that was just answered.
        awaitOnLoop(() -> raft.proposed.size() == 1);
        commit();
        assertThat(answers).containsExactly("+OK", ":2", ":3");
    }

    @Test
    void a_batch_waits_for_a_larger_entry_in_flight() {
        onLoop(group::close);
        leadWithWindow(3);
        onLoop(() -> {
            write("INCR", "a");
            write("INCR", "a");
        });
        onLoop(() -> write("INCR", "a"));
        assertThat(raft.proposed).hasSize(1);
        onLoop(() -> write("INCR", "a"));
        assertThat(raft.proposed).hasSize(2);
        onLoop(() -> write("INCR", "a"));
        commit();
        commit();
        awaitOnLoop(() -> raft.proposed.size() == 1);
        commit();
        assertThat(answers).containsExactly(":1", ":2", ":3", ":4", ":5");
    }

    @Test
    void a_read_behind_a_write_rides_along_and_sees_it_and_not_the_write_after_it() {
        onLoop(() -> {
            write("SET", "a", "1");
            read(true, "GET", "a");
            write("SET", "a", "2");
        });
        assertThat(raft.rounds).isEmpty();
        commit();
        assertThat(answers).containsExactly("+OK", "$1 1", "+OK");
    }

    @Test
    void a_read_that_the_callback_of_a_reply_submits_does_not_change_the_time_of_the_entry() {
        raft.alone = true;
        long logged = wallMillis;
        onLoop(() -> {
            Args flush = Args.of("FLUSHDB");
            group.submit(
                    InternalRequest.intercepting(new Asked(flush, false), _ -> {
                        read(false, "DBSIZE");
                        read(false, "EXISTS", "b");
                    }),
                    flush);
            write("SET", "a", "1", "PX", "60000");
        });
        wallMillis += 1_000;
        commit();
        onLoop(() -> read(false, "PEXPIRETIME", "a"));
        assertThat(answers).endsWith(":" + (logged + 60_000)).startsWith("+OK", ":1", ":0");
    }

    @Test
    void a_deferred_request_is_refused_if_a_step_after_the_commands_of_the_entry_fails() {
        onLoop(() -> {
            Args flush = Args.of("FLUSHDB");
            group.submit(
                    InternalRequest.intercepting(new Asked(flush, false), _ -> {
                        read(false, "DBSIZE");
                        evictionFails = true;
                    }),
                    flush);
        });

        assertThatThrownBy(this::commit).hasMessageContaining("planted");

        assertThat(answers).containsExactly("not executed DBSIZE");
    }

    @Test
    void a_replica_lacks_a_leader_only_while_it_knows_none() {
        assertThat(group.lacksLeader()).isFalse();
        raft.leadership = new Leadership(2, null, false);
        assertThat(group.lacksLeader()).isTrue();
        raft.leadership = new Leadership(2, "127.0.0.1:2", false);
        assertThat(group.lacksLeader()).isFalse();
    }

    @Test
    void writes_that_need_memory_wait_for_a_snapshot_that_retains_too_much() {
        for (int i = 0; i < 400; i++) {
            String key = "k" + i;
            onLoop(() -> write("SETRANGE", key, "50000", "x"));
            commit();
        }
        Snapshot snapshot =
                loop.submit(state.keyspace()::snapshot).syncUninterruptibly().getNow();
        onLoop(() -> write("FLUSHALL"));
        commit();
        answers.clear();
        onLoop(() -> {
            holdsTooMuch = true;
            write("SET", "a", "1");
            write("DEL", "a");
        });
        commit();
        assertThat(answers).containsExactly("not executed " + Args.of("SET", "a", "1"), ":0");

        onLoop(() -> {
            snapshot.close();
            write("SET", "a", "1");
        });
        commit();
        assertThat(answers).endsWith("+OK");
    }

    @Test
    void an_entry_has_few_costly_commands() {
        state.raiseVersion(ClusterVersion.V3);
        onLoop(() -> {
            for (int i = 0; i < 20; i++) {
                write("VADD", "v", "VALUES", "1", "1", "e" + i);
            }
        });
        commit();
        assertThat(answers).hasSize(4).containsOnly(":1");
    }

    @Test
    void each_costly_read_of_a_round_is_a_task_of_its_own() {
        state.raiseVersion(ClusterVersion.V3);
        onLoop(() -> {
            read(false, "VSIM", "v", "ELE", "a");
            read(false, "VSIM", "v", "ELE", "b");
            read(false, "EXISTS", "v");
        });
        awaitOnLoop(() -> !raft.rounds.isEmpty());
        onLoop(() -> {
            raft.rounds.remove().ready(index);
            group.applied().execute(() -> answers.add("other"));
        });
        awaitOnLoop(() -> answers.size() == 4);
        assertThat(answers).containsExactly("*0", "other", "*0", ":0");
    }

    @Test
    void a_committed_write_waits_while_the_costly_reads_before_it_are_answered_one_by_one() {
        state.raiseVersion(ClusterVersion.V3);
        onLoop(() -> {
            read(false, "VSIM", "v", "ELE", "a");
            read(false, "VSIM", "v", "ELE", "a");
            write("VADD", "v", "VALUES", "1", "1", "a");
        });
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        onLoop(() -> {
            while (group.tryAnswerCostlyRead(raft.proposed.element().proposal())) {
                answers.add("pause");
            }
        });
        commit();
        assertThat(answers).containsExactly("*0", "pause", "*0", "pause", ":1");
    }

    @Test
    void a_function_that_only_reads_needs_no_entry_unless_it_is_loaded_anew_meanwhile() {
        String code = "#!lua name=l\nredis.register_function{function_name='f', callback=function() return 1 end%s}";
        onLoop(() -> write("FUNCTION", "LOAD", code.formatted(", flags={'no-writes'}")));
        commit();
        onLoop(() -> write("FUNCTION", "LOAD", "REPLACE", code.formatted("")));
        onLoop(() -> write("FCALL", "f", "0"));
        commit();
        roundReady();
        assertThat(answers).containsExactly("$1 l", "$1 l", "not executed FCALL f 0");
    }

    @Test
    void each_command_of_a_batch_takes_the_time_since_the_one_before() {
        onLoop(() -> {
            write("SET", "a", "1");
            read(true, "GET", "a");
            write("SET", "a", "2");
        });
        nanos.addAndGet(1_000_000_000);
        commit();
        assertThat(tookNanos).as("and none that which it waited").containsExactly(1_000_000L, 1_000_000L, 1_000_000L);
    }

    @Test
    void freeing_much_leaves_the_loop_to_others_between_slices() throws Exception {
        onLoop(() -> {
            byte[] key = new byte[8];
            for (int i = 0; i < 200_000; i++) {
                ByteBuffer.wrap(key).putLong(i);
                state.keyspace().database(0).setInteger(key, 0, key.length, i, 0);
            }
            write("FLUSHALL");
        });
        CompletableFuture<Long> leftWhenOthersRun = new CompletableFuture<>();
        loop.execute(() -> {
            applyNext();
            var _ = loop.schedule(
                    () -> leftWhenOthersRun.complete(state.keyspace().usedBytes()), 0, TimeUnit.NANOSECONDS);
        });
        assertThat(leftWhenOthersRun.get()).isPositive();
        awaitOnLoop(() -> state.keyspace().usedBytes() == 0);
    }

    @Test
    void a_value_is_held_until_its_client_has_left() {
        onLoop(() -> {
            for (int i = 0; i < 5_000; i++) {
                write("RPUSH", "list", "element " + i);
            }
        });
        while (!raft.proposed.isEmpty()) {
            commit();
        }
        onLoop(() -> read(false, "LRANGE", "list", "0", "-1"));
        roundReady();
        Request.Rest left = Objects.requireNonNull(rest);
        onLoop(() -> write("FLUSHALL"));
        commit();
        awaitOnLoop(() -> state.keyspace().space().heapBytes() == 0);
        assertThat(state.keyspace().space().deferredBytes()).isGreaterThan(5_000 * 10);
        onLoop(left::cancel);
        assertThat(state.keyspace().space().deferredBytes()).isZero();
        awaitOnLoop(() -> state.keyspace().usedBytes() == 0);
    }

    @Test
    void reads_wait_for_a_round_that_began_after_they_arrived() {
        onLoop(() -> read(false, "GET", "a"));
        assertThat(raft.rounds).hasSize(1);
        onLoop(() -> read(false, "GET", "b"));
        assertThat(raft.rounds).hasSize(1);
        roundReady();
        assertThat(answers).containsExactly("$-1");
        awaitOnLoop(() -> raft.rounds.size() == 1);
        roundReady();
        assertThat(answers).containsExactly("$-1", "$-1");
    }

    @Test
    void a_read_that_fails_keeps_no_other_from_its_answer() {
        onLoop(() -> {
            read(false, "GET", "broken");
            read(false, "GET", "k");
        });
        roundReady();
        assertThat(answers).containsExactly("unknown GET broken", "$-1");
        onLoop(() -> read(false, "GET", "k"));
        roundReady();
        assertThat(answers).endsWith("$-1", "$-1");
    }

    @Test
    void a_write_never_overtakes_a_read_that_was_sent_before_it() {
        onLoop(() -> {
            read(false, "GET", "a");
            write("SET", "a", "1");
        });
        assertThat(raft.rounds).hasSize(1);
        // The entry commits before the ReadIndex round completes. The commit answers the read from the state before the
        // write.
        commit();
        assertThat(answers).containsExactly("$-1", "+OK");
        roundReady();
        assertThat(answers).hasSize(2);
    }

    @Test
    void a_read_alone_behind_a_write_that_is_on_its_way_keeps_its_place() {
        onLoop(() -> write("SET", "a", "1"));
        onLoop(() -> read(true, "GET", "a"));
        commit();
        // The write has been answered, so the read needs its own ReadIndex round (none in a single-member group).
        assertThat(raft.rounds).hasSize(1);
        roundReady();
        assertThat(answers).containsExactly("+OK", "$1 1");
    }

    @Test
    void a_read_that_meets_a_key_due_by_the_clock_has_log_time_moved_first() {
        onLoop(() -> write("SET", "a", "1", "PX", "100"));
        commit();
        wallMillis += 101;
        onLoop(() -> read(false, "GET", "a"));
        roundReady();
        assertThat(answers).containsExactly("+OK");
        assertThat(raft.proposed).hasSize(1);
        commit();
        assertThat(answers).containsExactly("+OK", "$-1");
        assertThat(group.runner().logMillis()).isEqualTo(wallMillis);
    }

    @Test
    void a_key_due_is_not_answered_at_the_time_of_an_older_entry_that_is_on_its_way() {
        onLoop(() -> write("SET", "a", "1", "PX", "100"));
        commit();
        onLoop(() -> write("SET", "b", "1"));
        awaitOnLoop(() -> raft.proposed.size() == 1);
        wallMillis += 101;
        onLoop(() -> read(false, "GET", "a"));
        awaitOnLoop(() -> raft.rounds.size() == 1);
        roundReady();
        commit();
        assertThat(answers).containsExactly("+OK", "+OK");
        awaitOnLoop(() -> raft.proposed.size() == 1);
        commit();
        assertThat(answers).containsExactly("+OK", "+OK", "$-1");
    }

    @Test
    void log_time_never_goes_back_with_the_clock() {
        onLoop(() -> write("SET", "a", "1"));
        commit();
        long before = group.runner().logMillis();
        wallMillis -= 10_000;
        onLoop(() -> write("SET", "a", "2"));
        commit();
        assertThat(group.runner().logMillis()).isGreaterThanOrEqualTo(before);
    }

    @Test
    void an_idle_leader_moves_log_time_when_a_key_is_due_and_only_then() {
        onLoop(() -> write("SET", "a", "1", "PX", "100"));
        commit();
        // The expiry index holds a new expiry time only approximately until housekeeping has sorted it.
        awaitOnLoop(() -> state.keyspace().nextExpiryMillis() > wallMillis);
        onLoop(group.housekeeping()::tickIfDue);
        assertThat(raft.proposed).isEmpty();
        wallMillis += 2_000;
        onLoop(group.housekeeping()::tickIfDue);
        assertThat(raft.proposed).hasSize(1);
        commit();
        awaitOnLoop(() -> state.keyspace().database(0).size() == 0);
    }

    @Test
    void writes_wait_while_quiesced_and_those_in_flight_get_their_outcomes() {
        CompletableFuture<Void> quiet = new CompletableFuture<>();
        onLoop(() -> write("SET", "a", "1"));
        onLoop(() -> group.quiesce(quiet));
        onLoop(() -> write("SET", "b", "2"));
        assertThat(quiet).isNotDone();
        assertThat(raft.proposed).hasSize(1);
        commit();
        assertThat(quiet).isDone();
        assertThat(raft.proposed).isEmpty();
        assertThat(answers).containsExactly("+OK");
        onLoop(group::release);
        assertThat(raft.proposed).hasSize(1);
        commit();
        assertThat(answers).containsExactly("+OK", "+OK");
    }

    @Test
    void a_leader_refuses_waiting_requests_as_not_executed_after_a_transfer() {
        onLoop(() -> group.quiesce(new CompletableFuture<>()));
        onLoop(() -> write("SET", "a", "1"));
        onLoop(group::leaderStop);
        onLoop(group::release);
        assertThat(raft.proposed).isEmpty();
        assertThat(answers).containsExactly("not executed SET a 1");
    }

    @Test
    void an_idle_leader_looks_by_itself_when_the_next_key_is_due() {
        onLoop(() -> write("SET", "a", "1", "PX", "100"));
        commit();
        wallMillis += 2_000;
        long until = System.nanoTime() + 10_000_000_000L;
        while (raft.proposed.isEmpty() && System.nanoTime() < until) {
            onLoop(Thread::onSpinWait);
        }
        assertThat(raft.proposed).hasSize(1);
    }

    @Test
    void a_group_of_one_answers_reads_without_a_round() {
        raft.alone = true;
        onLoop(() -> read(false, "GET", "a"));
        assertThat(raft.rounds).isEmpty();
        assertThat(answers).containsExactly("$-1");
    }

    @Test
    void an_unknown_outcome_is_reported_to_writes_and_never_to_the_reads_between_them() {
        onLoop(() -> {
            write("SET", "a", "1");
            read(true, "GET", "a");
            write("SET", "a", "2");
        });
        onLoop(() -> raft.fail(new RaftFailure.OutcomeUnknown("stepped down")));
        onLoop(() -> {});
        assertThat(answers).containsExactly("unknown SET a 1", "not executed GET a", "unknown SET a 2");
    }

    @Test
    void a_read_does_not_overtake_an_undecided_write_of_its_connection() {
        outcomeTimeoutMillis = 60_000;
        onLoop(() -> write("SET", "a", "1"));
        onLoop(() -> read(true, "GET", "a"));
        ByteBuffer undecided = raft.proposed.getFirst().entry();
        // Raft fails the proposals before it reports the end of the leadership.
        onLoop(() -> raft.fail(new RaftFailure.OutcomeUnknown("stepped down")));
        awaitOnLoop(() -> !raft.rounds.isEmpty() || !raft.proposed.isEmpty());
        onLoop(() -> raft.rounds.forEach(round -> round.ready(0)));
        onLoop(() -> raft.proposed.forEach(tick -> tick.proposal().failed(new RaftFailure.NotLeader(null))));
        awaitOnLoop(() -> !answers.isEmpty());
        onLoop(() -> group.apply(1, 1, undecided, null));

        assertThat(answers).containsExactly("not executed GET a", "+OK");
    }

    @ParameterizedTest
    @CsvSource({"0, unknown SET a 1", "60000, +OK"})
    void a_write_with_an_unknown_outcome_does_not_overtake_the_reads_before_it(long timeoutMillis, String outcome) {
        outcomeTimeoutMillis = timeoutMillis;
        onLoop(() -> read(true, "GET", "a"));
        awaitOnLoop(() -> !raft.rounds.isEmpty());
        onLoop(() -> write("SET", "a", "1"));
        ByteBuffer undecided = raft.proposed.getFirst().entry();
        onLoop(() -> raft.fail(new RaftFailure.OutcomeUnknown("stepped down")));

        // The replica is elected again, and commits the entry before the round ends.
        onLoop(() -> group.apply(++index, 1, undecided, null));
        roundReady();

        assertThat(answers).containsExactly("not executed GET a", outcome);
    }

    @Test
    void a_leader_that_steps_down_refuses_its_unproposed_requests() {
        onLoop(() -> write("SET", "a", "1"));
        onLoop(() -> write("SET", "b", "1"));
        onLoop(group::leaderStop);
        assertThat(answers).containsExactly("not executed SET b 1");
        onLoop(() -> write("SET", "c", "1"));
        assertThat(answers).contains("not executed SET c 1");
    }

    @Test
    void a_read_is_left_to_the_next_leader_when_this_one_steps_down_before_its_round_is_over() {
        onLoop(() -> write("SET", "a", "1", "PX", "100"));
        commit();
        onLoop(() -> read(false, "GET", "a"));
        // The key has expired by the wall clock, but no entry has advanced the log time.
        wallMillis += 2_000;
        onLoop(group::leaderStop);
        raft.rounds.remove().ready(0);
        awaitOnLoop(() -> answers.size() == 2);
        assertThat(answers).containsExactly("+OK", "not executed GET a");
    }

    @Test
    void waiting_bytes_over_the_limit_are_refused_as_busy_without_affecting_other_clients() {
        String half = "x".repeat(600_000);
        onLoop(() -> write("SET", "first", "1"));
        onLoop(() -> {
            write("SET", "a", half);
            write("SET", "b", half);
        });
        assertThat(answers).singleElement().asString().startsWith("not executed SET b");
        commit();
        commit();
        assertThat(answers).filteredOn("+OK"::equals).hasSize(2);
    }

    @Test
    void a_leader_puts_its_encoding_limits_into_the_log_and_only_if_they_differ() {
        onLoop(group::shareSettings);
        assertThat(raft.proposed).isEmpty();
        limits = limits.with("hash-max-listpack-entries", 7).with("list-max-listpack-size", -1);
        onLoop(group::shareSettings);
        onLoop(() -> assertThat(state.keyspace().limits()).isEqualTo(EncodingLimits.DEFAULT));
        commit();
        onLoop(() -> assertThat(state.keyspace().limits()).isEqualTo(limits));
        onLoop(group::leaderStop);
        limits = EncodingLimits.DEFAULT;
        onLoop(group::shareSettings);
        assertThat(raft.proposed).isEmpty();
    }

    @Test
    void limits_that_the_log_refuses_are_proposed_again() {
        limits = limits.with("hash-max-listpack-entries", 7);
        onLoop(group::shareSettings);

        onLoop(() -> raft.fail(new RaftFailure.Busy("busy")));

        awaitOnLoop(() -> !raft.proposed.isEmpty());
        commit();
        onLoop(() -> assertThat(state.keyspace().limits()).isEqualTo(limits));
    }

    @Test
    void limits_that_are_set_back_while_they_are_on_their_way_do_not_stay() {
        limits = limits.with("hash-max-listpack-entries", 7);
        onLoop(group::shareSettings);
        limits = EncodingLimits.DEFAULT;
        onLoop(group::shareSettings);
        while (!raft.proposed.isEmpty()) {
            commit();
        }
        onLoop(() -> assertThat(state.keyspace().limits()).isEqualTo(EncodingLimits.DEFAULT));
        onLoop(group::shareSettings);
        assertThat(raft.proposed).isEmpty();
    }

    @Test
    void a_part_of_a_larger_request_is_read_and_written_as_any_other() {
        Args whole = Args.of("MSET", "a", "1", "b", "2");
        Args part = new Args();
        part.reset(whole.array());
        part.add(whole.offset(0), 4);
        part.add(whole.offset(3), 1);
        part.add(whole.offset(4), 1);
        Args all = Args.of("EXISTS", "a", "b");
        Args one = new Args();
        one.reset(all.array());
        one.add(all.offset(0), 6);
        one.add(all.offset(2), 1);
        onLoop(() -> group.submit(new Asked(part, false), part));
        commit();
        onLoop(() -> group.submit(new Asked(one, false), one));
        roundReady();
        assertThat(answers).containsExactly("+OK", ":1");
    }

    @Test
    void a_full_group_names_keys_to_evict_ahead_of_the_write_that_needs_space() {
        eviction = eviction.with("maxmemory-policy", "allkeys-random");
        onLoop(group::evictionChanged);
        onLoop(() -> {
            write("SET", "old", "x".repeat(1000));
            write("SET", "older", "x".repeat(1000));
        });
        commit();
        maxMemoryBytes = 1000;
        onLoop(() -> write("SET", "new", "1"));
        maxMemoryBytes = 0;
        commit();
        assertThat(answers).containsExactly("+OK", "+OK", "+OK");
        onLoop(() -> {
            assertThat(state.keyspace().database(0).size()).isEqualTo(1);
            assertThat(group.runner().removals().evictedKeys()).isEqualTo(2);
        });
    }

    @Test
    void keys_on_their_way_out_are_not_evicted_twice() {
        eviction = eviction.with("maxmemory-policy", "allkeys-lru");
        onLoop(group::evictionChanged);
        onLoop(() -> {
            for (int i = 0; i < 20; i++) {
                write("SET", "k" + i, "x".repeat(1000));
            }
        });
        commit();
        onLoop(() -> maxMemoryBytes = state.keyspace().usedBytes() - 1500);
        onLoop(() -> {
            for (int i = 0; i < 10; i++) {
                write("APPEND", "k0", "1");
            }
        });
        onLoop(() -> maxMemoryBytes = 0);
        commit();
        onLoop(() -> assertThat(group.runner().removals().evictedKeys()).isEqualTo(2));
    }

    @Test
    void without_a_key_to_evict_a_full_group_refuses() {
        eviction = eviction.with("maxmemory-policy", "volatile-lru");
        onLoop(group::evictionChanged);
        onLoop(() -> write("SET", "a", "x"));
        commit();
        maxMemoryBytes = 1;
        onLoop(() -> {
            write("SET", "b", "x");
            write("DEL", "a");
        });
        commit();
        assertThat(answers).containsExactly("+OK", "-OOM command not allowed when used memory > 'maxmemory'.", ":1");
    }

    // -- steps ----------------------------------------------------------------------------------------------------

    private void write(String... words) {
        Args args = Args.of(words);
        group.submit(new Asked(args, false), args);
    }

    private void read(boolean followsWrite, String... words) {
        Args args = Args.of(words);
        group.submit(new Asked(args, followsWrite), args);
    }

    /** Commits the oldest proposal, which may be delayed briefly for the client that was just answered. */
    private void commit() {
        awaitOnLoop(() -> !raft.proposed.isEmpty());
        onLoop(this::applyNext);
        onLoop(() -> {});
    }

    private void applyNext() {
        ScriptedRaft.Proposed next = raft.proposed.remove();
        group.apply(++index, term, next.entry(), next.proposal());
    }

    private final class Limited extends Surroundings {
        Limited() {
            super(() -> wallMillis);
        }

        @Override
        public long overMemoryBytes() {
            if (evictionFails) {
                throw new IllegalStateException("planted");
            }
            return maxMemoryBytes == 0
                    ? 0
                    : state.keyspace().usedBytes() - state.keyspace().leavingBytes() - maxMemoryBytes;
        }

        @Override
        public boolean holdsTooMuch() {
            return holdsTooMuch;
        }

        @Override
        public EvictionSettings eviction() {
            return eviction;
        }

        @Override
        public EncodingLimits encodingLimits() {
            return limits;
        }
    }

    /** A request that records its outcome. */
    private final class Asked extends FakeRequest {
        private final String text;
        private final boolean followsWrite;

        Asked(Args args, boolean followsWrite) {
            super(loop, Objects.requireNonNull(Commands.TABLE.find(args)).spec());
            this.text = args.toString();
            this.followsWrite = followsWrite;
        }

        @Override
        public boolean followsWrite() {
            return followsWrite;
        }

        @Override
        public long outcomeTimeoutMillis() {
            return outcomeTimeoutMillis;
        }

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            if (text.contains("broken")) {
                throw new StackOverflowError("planted");
            }
            super.reply(bytes, offset, length);
        }

        @Override
        protected void ended(String outcome) {
            answers.add(outcome);
        }

        @Override
        public boolean takesParts() {
            return true;
        }

        @Override
        public void replyPart(byte[] bytes, int offset, int length, Rest next) {
            rest = next;
        }

        @Override
        public void notExecuted(Refusal refusal, Args args) {
            answers.add("not executed " + args);
        }

        @Override
        public void outcomeUnknown(String reason) {
            answers.add("unknown " + text);
        }
    }
}
