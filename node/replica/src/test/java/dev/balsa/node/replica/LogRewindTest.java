package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.Expiry;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.StateSnapshot;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.raft.RaftFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader sets back a log time that a wrong clock has advanced. Expired keys stay in memory until then. */
class LogRewindTest extends LoopSteps {
    private static final long NOW = 1_800_000_000_000L;
    private static final long DAY = 86_400_000;

    private volatile long wallMillis = NOW;
    private volatile ClusterVersion allowed = ClusterVersion.NEWEST;
    private final Surroundings node = new Surroundings(() -> wallMillis) {
        @Override
        public long latestMillis() {
            return wallMillis;
        }

        @Override
        public ClusterVersion version() {
            return allowed;
        }
    };
    private final AtomicLong nanos = new AtomicLong();
    private final ReplicaState state = new ReplicaState(16, 1 << 30);
    private final SlotGroup group = newGroup(state, node, () -> nanos.addAndGet(1_000_000));

    @BeforeEach
    void lead() {
        raft.alone = true;
        lead(group);
        onLoop(() -> group.housekeeping().expiry(Expiry.NEVER));
    }

    @AfterEach
    void close() {
        onLoop(() -> {
            group.close();
            state.close();
        });
    }

    private void commitAll() {
        while (!loop.submit(raft.proposed::isEmpty).syncUninterruptibly().getNow()) {
            onLoop(() -> {
                ScriptedRaft.Proposed next = raft.proposed.remove();
                group.apply(++index, term, next.entry(), next.proposal());
            });
        }
    }

    private String call(String line) {
        int before = answers.size();
        submit(group, 1, line);
        awaitOnLoop(() -> answers.size() > before || !raft.proposed.isEmpty());
        while (answers.size() == before) {
            commitAll();
            awaitOnLoop(() -> answers.size() > before || !raft.proposed.isEmpty());
        }
        return answers.getLast().substring(line.length() + 1);
    }

    private void setClock(long millis) {
        wallMillis = millis;
        onLoop(group::clockChanged);
        commitAll();
    }

    private void jumpAndCorrect() {
        setClock(NOW + DAY);
        call("SET any 1");
        setClock(NOW);
        assertThat(state.rewinds().totalMillis()).isEqualTo(DAY);
    }

    @Test
    void new_keys_expire_on_time_and_expired_ones_stay_expired() {
        call("SET expired 1 EX 3600");
        call("SET lasting 1 PX " + 2 * DAY);
        call("HSET hash short 1 long 2");
        call("HEXPIRE hash 3600 FIELDS 1 short");
        jumpAndCorrect();

        assertThat(call("EXISTS expired")).isEqualTo(":0");
        assertThat(call("HKEYS hash")).isEqualTo("*1 $4 long");
        assertThat(call("PTTL lasting")).isEqualTo(":" + 2 * DAY);
        call("SET session 1 PXAT " + (NOW + 2_000));
        assertThat(call("PTTL session")).isEqualTo(":2000");
        setClock(NOW + 2_000);
        assertThat(call("EXISTS session")).isEqualTo(":0");
    }

    @Test
    void writes_behind_the_rewind_have_the_new_time_although_entries_before_it_are_in_flight() {
        wallMillis = NOW + DAY;
        submit(group, 1, "SET any 1");
        wallMillis = NOW;
        submit(group, 2, "SET first 1 PX 5000");
        commitAll();
        call("SET second 1 PX 5000");

        assertThat(call("PEXPIRETIME first")).isEqualTo(":" + (NOW + 5_000));
        assertThat(call("PEXPIRETIME second")).isEqualTo(":" + (NOW + 5_000));
        assertThat(state.rewinds().totalMillis()).isEqualTo(DAY);
    }

    @Test
    void a_read_that_waits_for_the_wrong_time_is_answered() {
        call("SET key 1 EX 3600");
        wallMillis = NOW + DAY;
        submit(group, 1, "GET key");
        setClock(NOW);
        assertThat(answers.getLast()).isEqualTo("GET key $-1");
        assertThat(call("EXISTS key")).isEqualTo(":0");
    }

    @Test
    void a_rewind_that_the_log_refuses_is_repeated() {
        setClock(NOW + DAY);
        call("SET any 1");
        wallMillis = NOW;
        onLoop(group::clockChanged);
        onLoop(() -> raft.fail(new RaftFailure.NotLeader(null)));
        setClock(NOW);
        assertThat(group.runner().logMillis()).isEqualTo(NOW);
    }

    @Test
    void the_log_time_stays_until_the_upgrade_is_finalized() {
        allowed = ClusterVersion.V4;
        setClock(NOW + DAY);
        call("SET any 1");
        setClock(NOW);
        assertThat(group.runner().logMillis()).isEqualTo(NOW + DAY);
        allowed = ClusterVersion.V5;
        setClock(NOW);
        assertThat(group.runner().logMillis()).isEqualTo(NOW);
    }

    @Test
    void a_blocked_command_keeps_the_rest_of_its_timeout() {
        setClock(NOW + DAY);
        submit(group, 2, "BLPOP list 100");
        commitAll();
        setClock(NOW);
        assertThat(state.waiters().nextTimeoutMillis()).isEqualTo(NOW + 100_000);
        submit(group, 1, "RPUSH list a");
        commitAll();
        assertThat(answers).contains("BLPOP list 100 *2 $4 list $1 a");
    }

    @Test
    void a_watched_key_that_has_expired_stays_changed() {
        byte[] key = {'k'};
        call("SET k 1 EX 60");
        long mark = loop.submit(() -> state.watch(0, key, 0, 1))
                .syncUninterruptibly()
                .getNow();
        jumpAndCorrect();
        assertThat(state.marks().holds(0, key, 0, 1, mark, NOW)).isFalse();
    }

    @Test
    void an_index_has_no_document_of_an_expired_key() {
        call("FT.CREATE index SCHEMA tag TAG");
        call("HSET expired tag a");
        call("HSET lasting tag a");
        call("EXPIRE expired 3600");
        assertThat(call("FT.SEARCH index * LIMIT 0 0")).isEqualTo("*1 :2");
        wallMillis = NOW + DAY;
        submit(group, 1, "SET any 1");
        wallMillis = NOW;
        onLoop(group::clockChanged);
        onLoop(() -> raft.proposed.forEach(next -> group.apply(++index, term, next.entry(), next.proposal())));
        onLoop(raft.proposed::clear);
        assertThat(call("FT.SEARCH index * LIMIT 0 0")).isEqualTo("*1 :1");
    }

    @Test
    void an_aborted_transaction_cannot_commit_after_its_record_has_aged_out() {
        long began = Long.parseLong(call("BALSA SETTLED").substring(1));
        call("BALSA OUTCOME 7");
        setClock(NOW + DAY);
        call("BALSA OUTCOME 8");
        setClock(NOW);
        assertThat(state.transactions().mayCommit(7, began, state.steadyMillis()))
                .isFalse();
        long later = Long.parseLong(call("BALSA SETTLED").substring(1));
        assertThat(state.transactions().mayCommit(9, later, state.steadyMillis()))
                .isTrue();
    }

    @Test
    void an_import_of_slots_begins_again() {
        call("BALSA SLOTIN TAKE 1-16383 1 5 1 0");
        assertThat(state.slots().isReceiving()).isTrue();
        jumpAndCorrect();
        assertThat(call("BALSA SLOTS OWN 1 5 1 0 " + NOW)).isEqualTo("+REFUSED");
    }

    @Test
    void a_snapshot_has_the_rewinds(@TempDir Path directory) throws IOException {
        jumpAndCorrect();
        try (StateSnapshot view = Objects.requireNonNull(
                        loop.submit(state::snapshot).syncUninterruptibly().getNow());
                ReplicaState restored = new ReplicaState(16, 1 << 30)) {
            SnapshotFiles.write(directory, view, new SnapshotFiles.SaveOptions(0, 0, true, Long.MAX_VALUE));
            assertThat(SnapshotFiles.load(directory, restored)).isEqualTo(NOW);
            assertThat(restored.rewinds().totalMillis()).isEqualTo(DAY);
        }
    }
}
