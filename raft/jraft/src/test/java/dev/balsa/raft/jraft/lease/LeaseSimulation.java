package dev.balsa.raft.jraft.lease;

import dev.balsa.raft.LeasePolicy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A group whose replicas run the real {@link Leases} on a small model of Raft, in one thread and in virtual time. Any
 * replica may be elected at any moment, a deposed leader does not notice, messages are delayed and lost, processes
 * restart, and clocks drift. A read is stale if its replica lacks a committed entry.
 */
final class LeaseSimulation {
    static final int LEASE_MILLIS = 250;

    private static final long MILLI = 1_000_000;

    /** A deviation from the protocol or its assumptions. */
    enum Bug {
        NONE,
        NEW_LEADER_DOES_NOT_WAIT,
        COMMITS_BEFORE_HOLDERS,
        CHECKS_BEFORE_ARRIVAL,
        FORGETS_AT_RESTART,
        DRIFT
    }

    private record Event(long nanos, long order, Runnable action) {}

    final List<Replica> replicas = new ArrayList<>();
    int leaderReads;
    int followerReads;
    int staleReads;
    double lossRate;
    int delayMillisMax = 2;

    private final Random random;
    private final Bug bug;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::order));
    private long now;
    private long order;
    /** The terms of the committed entries. */
    private List<Long> committed = List.of();

    LeaseSimulation(long seed, int size, Bug bug) {
        this.random = new Random(seed);
        this.bug = bug;
        for (int i = 0; i < size; i++) {
            replicas.add(new Replica(Integer.toString(i)));
        }
    }

    long millis() {
        return now / MILLI;
    }

    int committedEntries() {
        return committed.size();
    }

    void advance(long millis) {
        long until = now + millis * MILLI;
        for (Event next = events.peek(); next != null && next.nanos <= until; next = events.peek()) {
            now = events.remove().nanos;
            next.action.run();
        }
        now = until;
    }

    /** Runs random reads, writes and faults. */
    void run(int steps) {
        lossRate = random.nextInt(3) * 0.05;
        delayMillisMax = 1 << random.nextInt(7);
        for (int step = 0; step < steps; step++) {
            Replica any = replicas.get(random.nextInt(replicas.size()));
            int choice = random.nextInt(1_000);
            if (choice < 6) {
                any.campaign();
            } else if (choice < 8) {
                any.restart();
            } else if (choice < 9) {
                any.others().forEach(Replica::restart);
                any.others().getFirst().campaign();
            } else if (choice < 15) {
                any.isolated = !any.isolated && random.nextBoolean();
            } else if (choice < 300) {
                any.write();
            } else {
                any.read();
            }
            advance(random.nextInt(8));
        }
    }

    private void after(long nanos, Runnable action) {
        events.add(new Event(now + nanos, order++, action));
    }

    private void deliver(Replica from, Replica to, Runnable action) {
        if (!from.isolated && !to.isolated && random.nextDouble() >= lossRate) {
            after(1 + random.nextLong(delayMillisMax * MILLI), action);
        }
    }

    final class Replica {
        boolean isolated;

        private final String name;
        private final double rate;
        private Run run;
        private long term;
        private List<Long> log = List.of();
        private int commitIndex;

        Replica(String name) {
            this.name = name;
            rate = random.nextBoolean() ? 1 : bug == Bug.DRIFT ? 0.5 : 0.9;
            run = new Run(this, clock() - Promise.NANOS_MAX);
        }

        private long clock() {
            return (long) ((double) now * rate);
        }

        private List<Replica> others() {
            return replicas.stream().filter(other -> !other.name.equals(name)).toList();
        }

        void restart() {
            run = new Run(this, clock() - (bug == Bug.FORGETS_AT_RESTART ? Promise.NANOS_MAX : 0));
        }

        private long lastTerm() {
            return log.isEmpty() ? 0 : log.getLast();
        }

        private boolean votesFor(Replica candidate) {
            return !isolated
                    && (candidate.lastTerm() > lastTerm()
                            || candidate.lastTerm() == lastTerm() && candidate.log.size() >= log.size());
        }

        /** Wins with the smallest quorum, so the other replicas stay in their terms. */
        void campaign() {
            List<Replica> voters = new ArrayList<>(
                    others().stream().filter(other -> other.votesFor(this)).toList());
            if (isolated || voters.size() < replicas.size() / 2) {
                return;
            }
            Collections.shuffle(voters, random);
            long next = 1
                    + replicas.stream().mapToLong(replica -> replica.term).max().orElseThrow();
            voters.subList(0, replicas.size() / 2).forEach(voter -> voter.enter(next));
            enter(next);
            run.ledTerm = next;
            run.matched.clear();
            write();
        }

        private void enter(long next) {
            term = next;
            if (bug == Bug.NEW_LEADER_DOES_NOT_WAIT) {
                run = new Run(this, clock() - Promise.NANOS_MAX);
            }
            // JRaft reports a change of role later, on another thread.
            Run reported = run;
            after(random.nextLong(delayMillisMax * MILLI), () -> {
                if (reported.servedTerm < next && reported.followedTerm < next) {
                    reported.leases.follows(null, next);
                }
            });
        }

        void write() {
            if (run.ledTerm == term && term > 0) {
                log = Stream.concat(log.stream(), Stream.of(term)).toList();
                Run leader = run;
                List<Long> entries = log;
                others().forEach(other -> deliver(this, other, () -> other.append(leader, entries)));
            }
        }

        private void append(Run leader, List<Long> entries) {
            long ofTerm = entries.getLast();
            if (ofTerm > term) {
                enter(ofTerm);
            }
            if (ofTerm < term) {
                return;
            }
            if (run.followedTerm < term) {
                run.followedTerm = term;
                run.leases.follows(leader.replica.name, term);
            }
            if (run.leases.acceptsEntries(term)) {
                log = lastTerm() < term || log.size() < entries.size() ? entries : log;
                deliver(this, leader.replica, () -> leader.onAcknowledged(name, ofTerm, entries.size()));
            }
        }

        /** Returns whether the replica had a lease. */
        boolean read() {
            boolean asLeader = run.servedTerm > run.followedTerm;
            if (run.leases.term(asLeader) == 0) {
                return false;
            }
            if (bug == Bug.CHECKS_BEFORE_ARRIVAL) {
                after(random.nextLong(LEASE_MILLIS * MILLI), () -> verify(asLeader));
            } else {
                verify(asLeader);
            }
            return true;
        }

        private void verify(boolean asLeader) {
            leaderReads += asLeader ? 1 : 0;
            followerReads += asLeader ? 0 : 1;
            int visible = asLeader ? commitIndex : log.size();
            boolean current = visible >= committed.size()
                    && log.subList(0, committed.size()).equals(committed);
            staleReads += current ? 0 : 1;
        }
    }

    /** The volatile state of a replica. */
    private final class Run implements LeaseContext {
        private final Replica replica;
        private final Leases leases;
        private final Map<String, Integer> matched = new HashMap<>();
        private long ledTerm;
        private long servedTerm;
        private long followedTerm;

        Run(Replica replica, long startNanos) {
            this.replica = replica;
            leases = new Leases(this, new Promise(startNanos), "g", replica.name);
        }

        @SuppressWarnings("ReferenceEquality")
        private boolean isAlive() {
            return replica.run == this;
        }

        private Runnable ifAlive(Runnable action) {
            return () -> {
                if (isAlive()) {
                    action.run();
                }
            };
        }

        void onAcknowledged(String member, long ofTerm, int index) {
            Runnable count = ifAlive(() -> count(member, ofTerm, index));
            if (bug == Bug.COMMITS_BEFORE_HOLDERS && servedTerm == ofTerm) {
                count.run();
            }
            ifAlive(() -> leases.acknowledged(member, ofTerm, index, count)).run();
        }

        private void count(String member, long ofTerm, int index) {
            if (ofTerm != replica.term) {
                return;
            }
            matched.merge(member, index, Math::max);
            if (matched.values().stream().filter(other -> other >= index).count() >= replicas.size() / 2) {
                replica.commitIndex = Math.max(replica.commitIndex, index);
                committed = index > committed.size() ? List.copyOf(replica.log.subList(0, index)) : committed;
                if (servedTerm < ofTerm) {
                    servedTerm = ofTerm;
                    leases.leads(
                            ofTerm,
                            replica.others().stream().map(other -> other.name).toList());
                }
            }
        }

        @Override
        public LeasePolicy policy() {
            return new LeasePolicy(LeasePolicy.Mode.REPLICA_LEASE, LEASE_MILLIS);
        }

        @Override
        public long nanos() {
            return replica.clock();
        }

        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            after((long) ((double) delayNanos / replica.rate) + 1, ifAlive(task));
        }

        @Override
        public void send(String member, LeaseMessage request, Consumer<LeaseMessage> onGranted) {
            Replica to = replicas.get(Integer.parseInt(member));
            deliver(replica, to, () -> {
                LeaseMessage reply = to.run.leases.answer(
                        Objects.requireNonNull(LeaseMessage.of(ByteBuffer.wrap(request.toBytes()))));
                if (reply.nanos() > 0) {
                    deliver(to, replica, ifAlive(() -> onGranted.accept(reply)));
                }
            });
        }

        @Override
        public boolean isTerm(long asked) {
            return replica.term == asked;
        }

        @Override
        public boolean hasEntry(long index, long ofTerm) {
            return index <= replica.log.size() && replica.log.get((int) index - 1) == ofTerm;
        }
    }
}
