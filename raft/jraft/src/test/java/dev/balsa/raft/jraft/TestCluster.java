package dev.balsa.raft.jraft;

import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.Node;
import dev.balsa.raft.Leadership;
import dev.balsa.raft.ListMachine;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.RaftLimits;
import dev.balsa.testkit.Ports;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Replicas of one group, each with its own host, port and directory. */
final class TestCluster implements AutoCloseable {
    /** The log implementation under test; the tests must pass with both. */
    static final String STORE = System.getProperty("balsa.test.log", "segments");

    static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int ELECTION_MILLIS = 500;
    private static final int CALM_MILLIS = 8_000;

    /** The outcome of a proposal: an index or a failure. */
    record Outcome(long index, @Nullable RaftFailure failure) {}

    final class Member implements AutoCloseable {
        final Path directory;
        String address;
        int port;
        ListMachine machine = new ListMachine();

        @Nullable
        JRaftHost host;

        @Nullable
        JRaftGroup group;

        Member(int number, int port) {
            this.directory = root.resolve("member" + number);
            this.port = port;
            this.address = "127.0.0.1:" + port;
        }

        void start(List<String> initial) {
            start(initial, new ListMachine());
        }

        void start(List<String> initial, ListMachine empty) {
            machine = empty;
            host = new JRaftHost(new JRaftHost.Listen("127.0.0.1", port));
            host.memberIds(ids);
            group = (JRaftGroup) host.start(config.apply(config(this, initial)), machine);
        }

        void restart() {
            start(addresses());
        }

        JRaftGroup group() {
            JRaftGroup open = group;
            if (open == null) {
                throw new IllegalStateException(address + " is closed");
            }
            return open;
        }

        boolean isOpen() {
            return group != null;
        }

        /** Waits until the member's state machine has the value. */
        void awaitValue(long value) {
            await().atMost(TIMEOUT).until(() -> machine.values().contains(value));
        }

        /** Writes a snapshot. */
        void save() throws Exception {
            group().snapshot().get(30, TimeUnit.SECONDS);
        }

        /** Closes the member and wipes its disk. */
        void loseData() throws IOException {
            close();
            List<Path> files;
            try (Stream<Path> all = Files.walk(directory)) {
                files = all.sorted(Comparator.reverseOrder()).toList();
            }
            for (Path file : files) {
                Files.delete(file);
            }
        }

        @Override
        public void close() {
            if (host != null) {
                host.close();
                host = null;
                group = null;
            }
        }
    }

    private final Path root;
    private final String name;
    private final UnaryOperator<RaftConfig> config;
    final List<Member> members = new ArrayList<>();
    /** The IDs by configured address, for members that start from now on. */
    Map<String, String> ids = Map.of();

    TestCluster(Path root, String name, int count, UnaryOperator<RaftConfig> config) {
        this.root = root;
        this.name = name;
        this.config = config;
        for (int i = 0; i < count; i++) {
            members.add(new Member(i, Ports.free()));
        }
    }

    static TestCluster started(Path root, String name, int count) {
        var cluster = new TestCluster(root, name, count, c -> c);
        cluster.members.forEach(Member::restart);
        return cluster;
    }

    /** Like {@link #started}, for tests in which no leader fails: a stalled machine must not cause an election. */
    static TestCluster calm(Path root, String name, int count) {
        return started(root, name, count).calm();
    }

    /** Waits for a leader, then raises the election timeout of the open members. */
    TestCluster calm() {
        await().atMost(TIMEOUT)
                .until(() ->
                        members.stream().allMatch(m -> m.isOpen() && m.group().node() != null));
        Member leader;
        do {
            leader = leader();
            believeLeader(CALM_MILLIS);
        } while (leader != leader());
        return this;
    }

    /** Reverts {@link #calm()}; call it before a leader is stopped. */
    void hasty() {
        believeLeader(ELECTION_MILLIS);
    }

    /** Sets how long a member waits for its leader, and a leader for its quorum. Heartbeats are unchanged. */
    private void believeLeader(int millis) {
        for (Member member : members) {
            Node node = member.isOpen() ? member.group().node() : null;
            if (node != null) {
                node.getOptions().setElectionTimeoutMs(millis);
            }
        }
    }

    /** Assigns a closed member a new address for its next start. */
    void move(Member member) {
        member.port = Ports.free();
        member.address = "127.0.0.1:" + member.port;
    }

    Member addMember() {
        var member = new Member(members.size(), Ports.free());
        members.add(member);
        return member;
    }

    RaftConfig config(Member member, List<String> initial) {
        return new RaftConfig(
                name,
                member.directory,
                member.address,
                initial,
                new RaftConfig.Elections(ELECTION_MILLIS, 200),
                new RaftConfig.Log(STORE, 64L << 20),
                RaftLimits.of(4_096, 1));
    }

    List<String> addresses() {
        return members.stream().map(m -> m.address).toList();
    }

    Member leader() {
        Member known = leaderNow();
        return known != null ? known : await().atMost(TIMEOUT).until(this::leaderNow, m -> m != null);
    }

    private @Nullable Member leaderNow() {
        // A deposed leader may not know yet that it was replaced.
        Member newest = null;
        long term = 0;
        for (Member member : members) {
            Leadership seen = member.isOpen() ? member.group().leadership() : null;
            if (seen != null && seen.isLeader() && seen.term() >= term) {
                newest = member;
                term = seen.term();
            }
        }
        return newest;
    }

    Member follower() {
        Member leader = leader();
        return members.stream()
                .filter(m -> m.isOpen() && m != leader)
                .findFirst()
                .orElseThrow();
    }

    static CompletableFuture<Outcome> propose(RaftGroup group, long value) {
        var outcome = new CompletableFuture<Outcome>();
        group.propose(ByteBuffer.allocate(8).putLong(value).flip(), new ListMachine.Applied() {
            @Override
            public void applied(long index) {
                if (!outcome.complete(new Outcome(index, null))) {
                    throw new IllegalStateException("ended twice");
                }
            }

            @Override
            public void failed(RaftFailure failure) {
                if (!outcome.complete(new Outcome(0, failure))) {
                    throw new IllegalStateException("ended twice");
                }
            }
        });
        return outcome;
    }

    /** Retries the proposal until it is applied; the value may then be in the log more than once. */
    void write(long value) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> propose(leader().group(), value)
                                .get(30, TimeUnit.SECONDS)
                                .failure()
                        == null);
    }

    /** Transfers leadership, and retries while the target has not applied the log in time. */
    static void handOver(Member from, Member to) {
        await().atMost(TIMEOUT)
                .until(() -> from.group().transferLeadership(to.address).get(30, TimeUnit.SECONDS));
    }

    /** Transfers leadership to the member, from whichever leader is elected in the meantime. */
    void handOverTo(Member next) {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(ExecutionException.class)
                .until(() -> {
                    if (!next.group().leadership().isLeader()) {
                        var _ = leader().group()
                                .transferLeadership(next.address)
                                .get(30, TimeUnit.SECONDS);
                    }
                    return next.group().leadership().isLeader();
                });
    }

    /** Makes the current leader remove a member once no other change is in progress. */
    void remove(Member member) {
        await().atMost(TIMEOUT).until(() -> {
            RaftGroup group = leader().group();
            try {
                if (group.peers().contains(member.address)) {
                    group.removePeer(member.address).get(30, TimeUnit.SECONDS);
                }
                return !group.peers().contains(member.address);
            } catch (ExecutionException e) {
                return false;
            }
        });
    }

    /**
     * Waits until the leader lists the member and all members have applied the whole log. No membership change, which
     * needs two majorities (joint consensus), is in progress then.
     */
    void awaitMember(Member member) {
        await().atMost(TIMEOUT).until(() -> {
            RaftGroup group = leader().group();
            long last = group.status().lastIndex();
            return group.peers().contains(member.address)
                    && members.stream()
                            .filter(Member::isOpen)
                            .allMatch(m -> m.group().status().lastIndex() == last
                                    && m.group().status().appliedIndex() == last);
        });
    }

    static CompletableFuture<Outcome> read(RaftGroup group) {
        var outcome = new CompletableFuture<Outcome>();
        group.readIndex(new RaftGroup.ReadDone() {
            @Override
            public void ready(long index) {
                outcome.complete(new Outcome(index, null));
            }

            @Override
            public void failed(RaftFailure failure) {
                outcome.complete(new Outcome(0, failure));
            }
        });
        return outcome;
    }

    @Override
    public void close() {
        members.forEach(Member::close);
    }
}
