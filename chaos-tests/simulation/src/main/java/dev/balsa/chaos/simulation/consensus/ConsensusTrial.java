package dev.balsa.chaos.simulation.consensus;

import dev.balsa.chaos.simulation.RareState;
import dev.balsa.chaos.simulation.disk.Disk;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.trial.Choices;
import dev.balsa.chaos.simulation.trial.Episode;
import dev.balsa.chaos.simulation.trial.Failure;
import dev.balsa.chaos.simulation.trial.Fault;
import dev.balsa.chaos.simulation.trial.Host;
import dev.balsa.chaos.simulation.trial.LastingSlowness;
import dev.balsa.chaos.simulation.trial.Progress;
import dev.balsa.chaos.simulation.trial.Testbed;
import dev.balsa.chaos.simulation.trial.Trial;
import dev.balsa.raft.LeasePolicy;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A run of the consensus tier. Its processes start in milliseconds, so it meets far more elections, power failures,
 * snapshot transfers and membership changes in a CPU second than the cluster tier.
 */
public final class ConsensusTrial implements Trial<ConsensusTrial>, LastingSlowness.Service {
    static final List<LeasePolicy> LEASE_POLICIES = List.of(
            LeasePolicy.NONE,
            LeasePolicy.NONE,
            new LeasePolicy(LeasePolicy.Mode.LEADER_LEASE, 250),
            new LeasePolicy(LeasePolicy.Mode.LEADER_LEASE, LeasePolicy.MILLIS_MAX),
            new LeasePolicy(LeasePolicy.Mode.REPLICA_LEASE, 50),
            new LeasePolicy(LeasePolicy.Mode.REPLICA_LEASE, 250),
            new LeasePolicy(LeasePolicy.Mode.REPLICA_LEASE, LeasePolicy.MILLIS_MAX));

    private static final int RECOVERY_SECONDS = 120;
    /** Longer than the replicas remember a delay. */
    private static final int STABLE_LEADER_SECONDS = 70;

    private final Testbed testbed;
    private final Choices choices;
    private final int initialCount;
    private final int spareCount;
    private final List<String> groups;
    private final int electionMillis;
    private final int cachedBytes;
    private final int pauseMicros;
    private final int snapshotOdds;
    private final boolean disturbsBootstrap;
    private final Aim aim;
    private final Optional<LastingSlowness> slowness;

    private final List<Fault<? super ConsensusTrial>> faults = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private final Proposals proposals = new Proposals();
    private final Map<String, NavigableMap<Long, Long>> hashes = new HashMap<>();
    private final String topology;
    private List<String> desired = List.of();
    private LeasePolicy leasePolicy;
    private int generation;
    private int wipes;
    private boolean lacksData;
    private boolean desiredChanges;
    private boolean hasClients = true;
    private long reads;

    /** The subject of the faults that each episode has in addition to the random ones. */
    private enum Aim {
        NONE,
        TRUNCATION,
        COMPACTION,
        LEASES,
        MEMBERSHIP,
        DISK,
        LOST_REPLIES
    }

    public ConsensusTrial(Testbed testbed, Choices choices) {
        this.testbed = testbed;
        this.choices = choices;
        initialCount = choices.pick(1, 3, 3, 3, 3, 3, 4, 5);
        groups = IntStream.range(0, choices.pick(1, 1, 2, 3))
                .mapToObj(id -> "g" + id)
                .toList();
        electionMillis = choices.pick(100, 200, 350);
        cachedBytes = choices.pick(4 << 10, 64 << 20);
        pauseMicros = choices.pick(10_000, 30_000) * groups.size();
        snapshotOdds = choices.pick(50, 200, Integer.MAX_VALUE);
        disturbsBootstrap = choices.oneIn(4);
        aim = choices.any(List.of(Aim.values()));
        leasePolicy = choices.any(LEASE_POLICIES);
        Stream.generate(() -> choices.any(List.of(Failure.values())))
                .limit(choices.pick(1, 2, 3, 5))
                .forEach(faults::add);
        Stream.generate(() -> choices.any(Maintenance.OVERLAPPING))
                .limit(choices.pick(0, 1, 1, 2, 3))
                .forEach(faults::add);
        faults.add(choices.any(List.of(Failure.POWER_OFF, Failure.POWER_OFF_ALL, choices.any(Failure.DEPOSING))));
        spareCount = faults.contains(Maintenance.CHANGE_MEMBERS) ? choices.pick(0, 1, 2) : 0;
        slowness = LastingSlowness.choose(testbed, choices);
        topology = "consensus tier, members " + initialCount + ", spares " + spareCount + ", groups " + groups.size()
                + (snapshotOdds == Integer.MAX_VALUE ? "" : ", snapshots") + ", election timeout " + electionMillis
                + " ms, " + leasePolicy;
    }

    @Override
    public ConsensusTrial system() {
        return this;
    }

    @Override
    public String topology() {
        return topology;
    }

    @Override
    public void start() throws IOException, InterruptedException {
        List<Machine> machines = IntStream.rangeClosed(1, initialCount + spareCount)
                .mapToObj(testbed::addMachine)
                .toList();
        desired = machines.stream().limit(initialCount).map(Member::address).toList();
        for (Machine machine : machines) {
            Disk disk = testbed.addDisk(machine, "member" + machine.number());
            members.add(testbed.add(new Member(machine, disk, desired, this)));
            members.getLast().start(0);
        }
        if (slowness.filter(LastingSlowness::isFromStart).isPresent()) {
            Runnable end = slowness.orElseThrow().begin();
            Progress.await("the groups must bootstrap", 2 * RECOVERY_SECONDS, this::unsettledGroup);
            end.run();
        }
        if (!disturbsBootstrap) {
            settle();
        }
    }

    @Override
    public void plan(Episode<ConsensusTrial> episode) {
        if (episode.followsCalm() && choices.oneIn(6)) {
            episode.add(0, null, choices.any(List.of(Maintenance.LOSE_MINORITY, Maintenance.OLD_COPY)));
            return;
        }
        episode.addSome(faults, RareState.RAFT_STEPS, 2);
        switch (aim) {
            case NONE -> {}
            case TRUNCATION -> {
                episode.add(0, null, Failure.ISOLATE, 3 * electionMillis);
                episode.add(
                        0,
                        choices.any(List.of(RareState.LOG_TRUNCATED, RareState.TRUNCATION_INTENT_STORED)),
                        Failure.CRASH_LOOP,
                        1);
            }
            case COMPACTION -> {
                if (groups.size() == 1) {
                    episode.add(0, RareState.LOG_COMPACTED, Failure.POWER_OFF);
                } else if (choices.oneIn(2)) {
                    episode.add(
                            0,
                            RareState.JOURNAL_CHECKPOINTED,
                            choices.any(List.of(Failure.POWER_OFF, Failure.POWER_OFF, Failure.TERMINATE)));
                } else {
                    episode.add(0, null, Maintenance.STALL_CHECKPOINT, 3 * electionMillis);
                }
            }
            case LEASES -> {
                if (choices.oneIn(4)) {
                    episode.add(episode.millis() / 2, null, Maintenance.RESTART_OTHERS, 4 * electionMillis);
                } else if (choices.oneIn(2)) {
                    episode.add(0, null, Maintenance.SHORTEN_LEASES, 4 * electionMillis);
                } else {
                    episode.add(0, null, Maintenance.CHANGE_LEASES);
                    episode.add(choices.pick(10, 100, 400), null, Failure.PAUSE, 4 * electionMillis);
                }
            }
            case MEMBERSHIP -> {
                // The next leader is elected in a joint configuration.
                episode.add(10, null, Maintenance.SHRINK);
                episode.add(
                        0,
                        RareState.CONFIGURATION_PROPOSED,
                        choices.any(List.of(Failure.DEAFEN, Failure.PAUSE, Failure.STALL_THREAD)),
                        2 * electionMillis);
                episode.add(
                        electionMillis, RareState.LEADER_ELECTED, choices.any(Failure.DEPOSING), 3 * electionMillis);
            }
            case DISK ->
                episode.add(
                        0, null, choices.any(List.of(Maintenance.DAMAGE, Maintenance.DAMAGE, Maintenance.FAIL_SYNCS)));
            case LOST_REPLIES -> {
                // The leader then sends entries or a snapshot that the follower is ahead of.
                episode.add(0, null, Failure.MUTE, choices.pick(500, 1_500));
                episode.add(50, null, Maintenance.SNAPSHOT);
                episode.add(choices.pick(100, 300), null, Maintenance.SNAPSHOT);
            }
        }
    }

    @Override
    public void settle() throws InterruptedException {
        Progress.await("the groups must have the desired members", RECOVERY_SECONDS, this::unsettledGroup);
        lacksData = false;
        desiredChanges = false;
        awaitNewEntries(RECOVERY_SECONDS, _ -> true);
    }

    @Override
    public void awaitWrites(int seconds, Predicate<Host> among) throws InterruptedException {
        awaitNewEntries(seconds, among::test);
    }

    @Override
    public boolean survivesOneFailure() {
        return desired.size() >= 3;
    }

    void awaitNewEntries(int seconds, Predicate<Member> among) throws InterruptedException {
        for (int group = 0; group < groups.size(); group++) {
            int id = group;
            long reached = indexes(id, among).max().orElseThrow();
            Progress.await(
                    "the members must apply new entries",
                    seconds,
                    () -> indexes(id, among).allMatch(index -> index > reached) ? "" : groups.get(id) + " has stalled");
        }
    }

    private LongStream indexes(int group, Predicate<Member> among) {
        return members.stream()
                .filter(among.and(member -> desired.contains(member.address())))
                .mapToLong(member -> member.replicas().isEmpty()
                        ? 0
                        : member.replicas().get(group).ledger().index());
    }

    private String unsettledGroup() {
        return groups.stream()
                .filter(group -> !testbed.raft().settledMembers(group).equals(Set.copyOf(desired)))
                .findFirst()
                .map(group -> group + " lacks a leader, or its members are not " + desired)
                .orElse(proposals.awaitsMembershipChange() ? "a membership change is in progress" : "");
    }

    @Override
    public void finish() throws InterruptedException {
        settle();
        if (slowness.isPresent()) {
            slowness.get().endure(this, STABLE_LEADER_SECONDS);
        }
        hasClients = false;
        Progress.await("every proposal must be answered", RECOVERY_SECONDS, proposals::unanswered);
    }

    @Override
    public long operations() {
        return proposals.acknowledged() + reads;
    }

    // -- for the faults ---------------------------------------------------------------------------------------------

    List<Member> members() {
        return members;
    }

    List<String> addresses() {
        return members.stream().map(Member::address).toList();
    }

    /** A member that has lost its data must have rejoined first, or the group could shrink to a lost quorum. */
    void desire(List<String> voters) {
        if (!lacksData) {
            desired = voters.stream().sorted().toList();
            desiredChanges = true;
        }
    }

    /** Returns whether all members have the data and no change is in progress, so that a disk may be lost. */
    boolean tryLoseData() {
        boolean may = !lacksData && !desiredChanges && unsettledGroup().isEmpty();
        lacksData |= may;
        return may;
    }

    /**
     * The first victim keeps its configuration. If all did, they could bootstrap the groups again. If its configured
     * peers have left, a node is called by the controllers of its cluster, which this tier does not run.
     */
    void wipe(Member member) throws IOException {
        member.wipe();
        if (wipes++ > 0
                || generation > 0
                || initialCount == 1
                || !desired.containsAll(addresses().subList(0, initialCount))) {
            member.joins(addresses());
        }
    }

    void nextGeneration() {
        generation++;
    }

    void leasePolicy(LeasePolicy policy) {
        leasePolicy = policy;
    }

    // -- for the members --------------------------------------------------------------------------------------------

    List<String> groups() {
        return groups;
    }

    String clusterName() {
        return "generation-" + generation;
    }

    RaftConfig config(String group, Path directory, String self, List<String> initialPeers) {
        return new RaftConfig(
                group,
                directory.resolve(group),
                self,
                initialPeers,
                new RaftConfig.Elections(electionMillis, electionMillis / 2),
                new RaftConfig.Log("segments", cachedBytes),
                RaftLimits.of(256, RaftLimits.DEFAULTS.diskFreeBytesMin()));
    }

    boolean hasFaultyDisk() {
        return testbed.log().expectsErrors();
    }

    Ledger newLedger(String group, Random random, Consumer<Throwable> onFailure) {
        return new Ledger(
                proposals, hashes.computeIfAbsent(generation + group, _ -> new TreeMap<>()), random, onFailure);
    }

    List<String> desiredMembers() {
        return desired;
    }

    LeasePolicy leasePolicy() {
        return leasePolicy;
    }

    Proposals proposals() {
        return proposals;
    }

    boolean hasClients() {
        return hasClients;
    }

    int pauseMicros() {
        return pauseMicros;
    }

    int snapshotOdds() {
        return snapshotOdds;
    }

    void countRead() {
        reads++;
    }
}
