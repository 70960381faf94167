package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.testkit.FakeRequest;
import dev.balsa.raft.LeasePolicy;
import dev.balsa.raft.LocalReads;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads that need no ReadIndex round or share pipelined ones, with a log and a lease that the test controls. */
class ReadPathTest extends LoopSteps {
    private static final long START_MILLIS = 1_000_000;
    private static final long FOUR_MILLIS = 4_000_000;

    private final ReplicaState state = new ReplicaState(16, 1 << 30);
    private final List<ByteBuffer> log = new ArrayList<>();
    private long wallMillis = START_MILLIS;
    private final AtomicLong nanos = new AtomicLong();
    private long leaseTerm;
    private long commitIndex;
    private SlotGroup group;

    private enum Trait {
        CONFIRMED,
        FOLLOWS_READ
    }

    @BeforeEach
    void open() {
        raft.localReads = new Lease();
        var config = new SlotGroupConfig(
                16, 1 << 30, 1 << 20, 4096, 1 << 20, 0, 1 << 20, 1000, 1 << 20, () -> 1 << 30, 1 << 30, false);
        var runner = new EntryRunner(state, new LongReplies(loop), (_, _, _) -> {}, nanos::get);
        group = new SlotGroup("g0", config, loop, new Surroundings(() -> wallMillis), runner, 42);
        onLoop(() -> group.open(raft));
        receive("MSET a old b old");
        applyAll();
    }

    @AfterEach
    void close() {
        onLoop(() -> {
            group.close();
            state.close();
        });
    }

    // -- the leader -------------------------------------------------------------------------------------------------

    @ParameterizedTest
    @CsvSource({"100000, 1, 2", "4000000, 5, 5"})
    void the_windows_grow_with_the_round_trip_time(long roundTripNanos, int rounds, int entries) {
        onLoop(group::leaderStart);
        raft.roundTripNanos = roundTripNanos;

        for (int i = 0; i < 5; i++) {
            submit("GET a");
            submit("SET b new");
            nanos.addAndGet(FOUR_MILLIS / 5);
        }

        assertThat(raft.rounds).hasSize(rounds);
        assertThat(raft.proposed).hasSize(entries);
    }

    @Test
    void requests_that_follow_a_message_closely_share_the_next_one() {
        onLoop(group::leaderStart);
        raft.roundTripNanos = FOUR_MILLIS;

        for (int i = 0; i < 5; i++) {
            submit("GET a");
            submit("SET b new");
        }
        assertThat(raft.rounds).hasSize(1);
        assertThat(raft.proposed).hasSize(1);
        nanos.addAndGet(FOUR_MILLIS / 5);

        awaitOnLoop(() -> raft.rounds.size() == 2 && raft.proposed.size() == 2);
    }

    @Test
    void a_round_confirms_the_earlier_reads_in_order_and_no_later_one() {
        onLoop(group::leaderStart);
        raft.roundTripNanos = FOUR_MILLIS;
        for (String read : List.of("GET a", "STRLEN a", "EXISTS a")) {
            submit(read);
            nanos.addAndGet(FOUR_MILLIS / 5);
        }

        raft.rounds.remove();
        roundReady();

        assertThat(answers).containsExactly("$3 old", ":3");
    }

    @Test
    void a_confirmed_read_waits_for_the_commit_index_and_for_no_round() {
        onLoop(group::leaderStart);
        submit("STRLEN b");
        submit("GET a", Trait.CONFIRMED);
        assertThat(answers).containsExactly("$3 old");

        commitIndex = receive("SET a new");
        submit("GET a", Trait.CONFIRMED);
        assertThat(answers).hasSize(1);
        applyAll();

        assertThat(answers).containsExactly("$3 old", "$3 new");
        assertThat(raft.rounds).hasSize(1);
    }

    @Test
    void a_confirmation_of_another_term_does_not_count() {
        onLoop(group::leaderStart);
        term = raft.leadership().term() + 1;

        submit("GET a", Trait.CONFIRMED);
        assertThat(answers).isEmpty();
        roundReady();

        assertThat(answers).containsExactly("$3 old");
    }

    @Test
    void a_lease_first_answers_the_reads_that_wait_for_a_round() {
        onLoop(group::leaderStart);
        submit("STRLEN a");

        leaseTerm = 1;
        submit("GET a", Trait.FOLLOWS_READ);
        assertThat(answers).containsExactly(":3", "$3 old");

        leaseTerm = 0;
        submit("GET a");
        assertThat(answers).hasSize(2);
    }

    // -- a follower -------------------------------------------------------------------------------------------------

    @Test
    void a_follower_waits_only_for_the_entries_that_touch_a_read() {
        leaseTerm = 1;
        receive("SET a new");

        submit("GET a");
        submit("GET b");
        submit("STRLEN b", Trait.FOLLOWS_READ);
        assertThat(answers).containsExactly("$3 old");
        applyAll();

        assertThat(answers).containsExactly("$3 old", "$3 new", ":3");
        assertThat(raft.rounds).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FLUSHALL                                | EXISTS a | :0
            SWAPDB 0 1                              | EXISTS a | :0
            EVAL redis.call('DEL','a') 1 other      | EXISTS a | :0
            RENAME a c                              | EXISTS c | :1
            RPUSH l 1;SORT l STORE c                | EXISTS c | :1
            BLMOVE l c LEFT LEFT 0;RPUSH l 1        | EXISTS c | :1
            BRPOPLPUSH l c 0;apply;RPUSH l 1        | EXISTS c | :1
            RPUSH l a;apply;SET a new               | SORT_RO l BY nosort GET * | *1 $3 new
            """)
    void a_follower_waits_for_writes_that_reach_a_key_indirectly(String entries, String read, String reply) {
        leaseTerm = 1;
        for (String entry : entries.split(";", -1)) {
            if (entry.equals("apply")) {
                applyAll();
            } else {
                receive(entry);
            }
        }

        submit(read);
        applyAll();

        assertThat(answers).containsExactly(reply);
    }

    @Test
    void a_key_that_has_expired_by_the_clock_or_by_an_unapplied_entry_is_left_to_the_leader() {
        leaseTerm = 1;
        receive("PEXPIRE a 100");
        applyAll();
        submit("GET a");

        wallMillis += 101;
        submit("GET a");
        receive("SET b new");
        wallMillis = START_MILLIS;
        submit("GET a");

        assertThat(answers).containsExactly("$3 old", "redirected", "redirected");
    }

    @Test
    void a_read_whose_entry_is_never_applied_falls_back_to_a_round() {
        leaseTerm = 1;
        receive("SET a new");
        submit("GET a");

        roundReady();

        assertThat(answers).containsExactly("$3 old");
    }

    @Test
    void the_entries_of_a_new_leader_are_examined_again() {
        leaseTerm = 1;
        receive("SET b new");
        submit("GET a");

        log.removeLast();
        receive("SET a new");
        leaseTerm = 2;
        submit("GET a");
        applyAll();

        assertThat(answers).containsExactly("$3 old", "$3 new");
    }

    @Test
    void no_command_that_reports_a_remaining_time_is_served_under_a_replica_lease() {
        assertThat(Commands.TABLE.all())
                .map(Command::spec)
                .filteredOn(CommandSpec::isLeasable)
                .map(CommandSpec::name)
                .contains("get", "mget", "hgetall", "zrange", "xrange")
                .noneMatch(name -> name.endsWith("ttl") || name.startsWith("eval") || name.equals("xpending"));
    }

    // -- steps ------------------------------------------------------------------------------------------------------

    /** Appends an entry to the log, and returns its index. */
    private long receive(String command) {
        EntryWriter entry = new EntryWriter();
        entry.reset();
        entry.append(Args.of(command.split(" ", -1)), 0);
        entry.waits();
        entry.version(ClusterVersion.NEWEST);
        log.add(entry.finish(wallMillis, 0));
        return log.size();
    }

    private void applyAll() {
        while (index < log.size()) {
            onLoop(() -> group.apply(++index, term, log.get((int) index - 1).duplicate(), null));
        }
    }

    private void submit(String command, Trait... traits) {
        Args args = Args.of(command.split(" ", -1));
        onLoop(() -> group.submit(new Asked(args, Set.of(traits)), args));
    }

    private final class Lease implements LocalReads {
        @Override
        public LeasePolicy.Mode mode() {
            return LeasePolicy.Mode.REPLICA_LEASE;
        }

        @Override
        public long leaseTerm(boolean asLeader) {
            return leaseTerm;
        }

        @Override
        public long commitIndex() {
            return commitIndex;
        }

        @Override
        public long deliveredIndex() {
            return index;
        }

        @Override
        public long lastIndex() {
            return log.size();
        }

        @Override
        public ByteBuffer entry(long at) {
            return log.get((int) at - 1).duplicate();
        }
    }

    private final class Asked extends FakeRequest {
        private final Set<Trait> traits;

        Asked(Args args, Set<Trait> traits) {
            super(loop, Objects.requireNonNull(Commands.TABLE.find(args)).spec());
            this.traits = traits;
        }

        @Override
        public boolean followerMayServe() {
            return true;
        }

        @Override
        public boolean followsRead() {
            return traits.contains(Trait.FOLLOWS_READ);
        }

        @Override
        public long confirmedTerm() {
            return traits.contains(Trait.CONFIRMED) ? term : 0;
        }

        @Override
        protected void ended(String outcome) {
            answers.add(outcome);
        }

        @Override
        public void notExecuted(Refusal refusal, Args args) {
            answers.add("redirected");
        }
    }
}
