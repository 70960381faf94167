package dev.balsa.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.command.Commands;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.log.EntryWriter;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.testkit.FakeRequest;
import dev.balsa.raft.LeasePolicy;
import dev.balsa.raft.LocalReads;
import dev.balsa.raft.RaftFailure;
import dev.balsa.testkit.Seed;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of each connection's commands on every read path. The test thread runs the loop, in virtual time. */
class ReadOrderTest {
    private static final int STEPS = 4_000;

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final ScriptedRaft raft = new ScriptedRaft();
    private final ReplicaState state = new ReplicaState(16, 1 << 30);
    private final List<Client> clients = List.of(new Client(1), new Client(2), new Client(3));
    private final Client coordinator = new Client(4);
    private final List<String> violations = new ArrayList<>();
    private final List<String> replies = new ArrayList<>();
    /** The entries that a follower has received and not applied. */
    private final ArrayDeque<ByteBuffer> received = new ArrayDeque<>();

    private final SlotGroup group;
    private Path path = Path.ROUNDS;
    private long millis = 1_000_000;
    private long index;
    private long overMemoryBytes;
    private boolean leaseValid = true;
    private int transactions;
    private boolean locked;

    enum Path {
        ROUNDS,
        WITNESS,
        LEADER_LEASE,
        STANDALONE,
        FOLLOWER_ROUNDS,
        REPLICA_LEASE
    }

    ReadOrderTest() {
        loop.freezeTime();
        raft.localReads = new Log();
        var config = new SlotGroupConfig(
                16, 1 << 30, 1 << 20, 4096, 1 << 20, 0, 1 << 20, 1000, 1 << 20, () -> 1 << 30, 1 << 30, false);
        var runner =
                new EntryRunner(state, new LongReplies(loop.eventLoop()), (_, _, _) -> {}, () -> millis * 1_000_000);
        group = new SlotGroup("g0", config, loop.eventLoop(), new Node(), runner, 42);
    }

    @AfterEach
    void close() {
        group.close();
        state.close();
    }

    @ParameterizedTest
    @EnumSource
    void commands_run_in_order_whatever_expires_or_is_locked_or_evicted(Path taken) {
        Random random = new Random(Seed.of(ReadOrderTest.class));
        open(taken);

        for (int step = 0; step < STEPS; step++) {
            Client client = clients.get(random.nextInt(clients.size()));
            int key = random.nextInt(4);
            switch (random.nextInt(16)) {
                case 0, 1, 2, 3 -> client.send(read(random, key));
                case 4, 5 -> write(client, expiring(random, key));
                case 6, 7, 8 -> commit();
                case 9, 10 -> endRound();
                case 11 -> millis += random.nextInt(4);
                case 12 -> {
                    leaseValid = random.nextInt(4) > 0;
                    overMemoryBytes = random.nextInt(10) == 0 ? 1 : 0;
                    if (locked || random.nextInt(4) == 0) {
                        toggleLock(key);
                    }
                }
                default -> loop.runPendingTasks();
            }
        }
        overMemoryBytes = 0;
        settle();
        if (locked) {
            toggleLock(0);
            settle();
        }

        assertThat(violations.stream().limit(5)).isEmpty();
        assertThat(clients).allSatisfy(client -> assertThat(client.unanswered).isEmpty());
        assertThat(replies).hasSizeGreaterThan(STEPS / 20).contains("$-1").anyMatch(reply -> reply.startsWith("$7 "));
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUNDS", "WITNESS", "LEADER_LEASE", "STANDALONE"})
    void expired_keys_cost_one_entry_and_delay_no_other_connection(Path taken) {
        expire(taken);
        long before = index;

        for (int i = 0; i < 100; i++) {
            clients.getFirst().send(i % 10 == 0 ? "GET expired" : "GET other");
        }
        clients.getLast().send("GET other");
        loop.runPendingTasks();
        endRound();
        loop.runPendingTasks();
        assertThat(replies).hasSize(1);
        settle();

        assertThat(replies).hasSize(101);
        assertThat(violations).isEmpty();
        assertThat(index).isEqualTo(before + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void postponed_reads_are_refused_when_their_entry_cannot_commit(boolean proposed) {
        expire(Path.WITNESS);
        clients.getFirst().send("GET expired");
        clients.getFirst().send("GET other");

        if (proposed) {
            loop.runPendingTasks();
            raft.fail(new RaftFailure.Busy("the log is full"));
        } else {
            group.leaderStop();
        }
        loop.runPendingTasks();

        assertThat(replies).containsExactly("not executed", "not executed");
    }

    // -- steps ------------------------------------------------------------------------------------------------------

    @ParameterizedTest
    @EnumSource(from = "ROUNDS", to = "STANDALONE")
    void the_reads_of_an_expired_session_are_refused_like_its_writes(Path taken) {
        open(taken);
        List<String> outcomes = new ArrayList<>();
        for (String line : List.of("SET k v", "GET k", "", "GET k", "")) {
            if (line.isEmpty()) {
                settle();
                continue;
            }
            Args args = Args.of(line.split(" ", -1));
            group.submit(
                    new FakeRequest(
                            loop.eventLoop(),
                            Objects.requireNonNull(Commands.TABLE.find(args)).spec()) {
                        @Override
                        public long sessionId() {
                            return 7;
                        }

                        @Override
                        public boolean followsWrite() {
                            return outcomes.isEmpty();
                        }

                        @Override
                        protected void ended(String outcome) {
                            outcomes.add(outcome);
                        }
                    },
                    args);
        }

        assertThat(outcomes).containsExactly("not executed", "not executed", "not executed");
    }

    private void open(Path taken) {
        path = taken;
        raft.alone = taken == Path.STANDALONE;
        group.open(raft);
        write(coordinator, "SET other v");
        commit();
        if (taken != Path.FOLLOWER_ROUNDS && taken != Path.REPLICA_LEASE) {
            group.leaderStart();
        }
        settle();
    }

    private void expire(Path taken) {
        open(taken);
        write(coordinator, "SET expired v PX 10");
        settle();
        millis += 11;
        replies.clear();
    }

    private static String read(Random random, int key) {
        return switch (random.nextInt(6)) {
            case 0 -> "GET other";
            case 1 -> "HGET hash f" + key;
            case 2 -> "EVAL_RO return(redis.call('GET',KEYS[1])) 1 k" + key;
            case 3 -> "VSIM k" + key + ":vectors VALUES 1 1";
            default -> "GET k" + key;
        };
    }

    /** Returns a write whose value is its expiry time. */
    private String expiring(Random random, int key) {
        long at = millis + 1 + random.nextInt(8);
        return random.nextInt(3) == 0
                ? "HSETEX hash PXAT " + at + " FIELDS 1 f" + key + " " + at
                : "SET k" + key + " " + at + " PXAT " + at;
    }

    private void toggleLock(int key) {
        if (coordinator.unanswered.isEmpty()) {
            locked = !locked;
            write(
                    coordinator,
                    locked
                            ? "BALSA LEND " + ++transactions + " 2 1000 1000 VALUES 0 k" + key
                            : "BALSA RETURN " + transactions);
        }
    }

    private void write(Client client, String command) {
        if (group.leads()) {
            client.send(command);
            return;
        }
        EntryWriter entry = new EntryWriter();
        entry.reset();
        entry.append(Args.of(command.split(" ", -1)), 0);
        entry.version(ClusterVersion.NEWEST);
        received.add(entry.finish(millis, 0));
    }

    private void commit() {
        if (!received.isEmpty()) {
            group.apply(++index, 1, received.remove(), null);
        } else if (!raft.proposed.isEmpty()) {
            if (!group.tryAnswerCostlyRead(raft.proposed.getFirst().proposal())) {
                ScriptedRaft.Proposed next = raft.proposed.remove();
                group.apply(++index, 1, next.entry(), next.proposal());
            }
        }
    }

    private void endRound() {
        if (!raft.rounds.isEmpty()) {
            raft.rounds.remove().ready(index);
        }
    }

    private void settle() {
        do {
            commit();
            endRound();
            loop.runPendingTasks();
        } while (!received.isEmpty() || !raft.proposed.isEmpty() || !raft.rounds.isEmpty());
    }

    private enum Kind {
        WRITE,
        READ,
        READ_AFTER_WRITE
    }

    /** A connection, which omits the commands that a frontend would delay. */
    private final class Client {
        final long id;
        final List<Sent> unanswered = new ArrayList<>();

        Client(long id) {
            this.id = id;
        }

        boolean has(Kind kind) {
            return unanswered.stream().anyMatch(sent -> sent.kind == kind);
        }

        void send(String command) {
            Sent sent = new Sent(this, Args.of(command.split(" ", -1)));
            if (sent.kind == Kind.READ ? !has(Kind.READ_AFTER_WRITE) : !has(Kind.READ)) {
                unanswered.add(sent);
                group.submit(sent, sent.args);
            }
        }
    }

    private final class Sent extends FakeRequest {
        final Client client;
        final Args args;
        final Kind kind;
        final boolean afterRead;
        final boolean afterWrite;
        final long arrivalMillis = millis;

        Sent(Client client, Args args) {
            super(
                    loop.eventLoop(),
                    Objects.requireNonNull(Commands.TABLE.find(args)).spec());
            this.client = client;
            this.args = args;
            afterRead = client.has(Kind.READ) || client.has(Kind.READ_AFTER_WRITE);
            afterWrite = client.has(Kind.WRITE);
            kind = spec().isWrite() ? Kind.WRITE : afterWrite ? Kind.READ_AFTER_WRITE : Kind.READ;
        }

        @Override
        public long clientId() {
            return client.id;
        }

        @Override
        public boolean followerMayServe() {
            return kind != Kind.WRITE;
        }

        @Override
        public boolean followsRead() {
            return afterRead;
        }

        @Override
        public boolean followsWrite() {
            return afterWrite;
        }

        @Override
        public boolean tracksKeys() {
            return client.id == 2;
        }

        @Override
        public long confirmedTerm() {
            return path == Path.WITNESS && !tracksKeys() ? 1 : 0;
        }

        /** A follower may refuse a read. The frontend then repeats the later ones, which must not have ended yet. */
        @Override
        protected void ended(String outcome) {
            Sent first = client.unanswered.getFirst();
            client.unanswered.remove(this);
            replies.add(outcome);
            if (outcome.startsWith("-OOM")) {
                return;
            }
            if (!equals(first)) {
                violations.add(args + " has overtaken " + first.args);
            }
            boolean stale = path != Path.FOLLOWER_ROUNDS
                    && outcome.startsWith("$7 ")
                    && Long.parseLong(outcome.substring(3)) < arrivalMillis;
            if (stale || outcome.startsWith("-") || group.leads() && outcome.equals("not executed")) {
                violations.add(args + " at " + arrivalMillis + ": " + outcome);
            }
        }
    }

    private final class Node extends LoopSteps.Surroundings {
        Node() {
            super(() -> millis);
        }

        @Override
        public long nanos() {
            return 0;
        }

        @Override
        public long overMemoryBytes() {
            return overMemoryBytes;
        }

        @Override
        public EvictionSettings eviction() {
            return EvictionSettings.DEFAULT.with("maxmemory-policy", "allkeys-random");
        }
    }

    private final class Log implements LocalReads {
        @Override
        public LeasePolicy.Mode mode() {
            return path == Path.LEADER_LEASE
                    ? LeasePolicy.Mode.LEADER_LEASE
                    : path == Path.REPLICA_LEASE ? LeasePolicy.Mode.REPLICA_LEASE : LeasePolicy.Mode.QUORUM;
        }

        @Override
        public long leaseTerm(boolean asLeader) {
            return leaseValid ? 1 : 0;
        }

        /** In every other millisecond, the oldest entry in flight counts as committed. */
        @Override
        public long commitIndex() {
            return raft.proposed.isEmpty() ? index : index + millis % 2;
        }

        @Override
        public long deliveredIndex() {
            return index;
        }

        @Override
        public long lastIndex() {
            return index + received.size();
        }

        @Override
        public ByteBuffer entry(long at) {
            return List.copyOf(received).get((int) (at - index - 1)).duplicate();
        }
    }
}
