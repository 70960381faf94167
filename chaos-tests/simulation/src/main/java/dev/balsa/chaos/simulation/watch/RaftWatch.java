package dev.balsa.chaos.simulation.watch;

import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.raft.LocalReads;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftFailure;
import dev.balsa.raft.RaftGroup;
import dev.balsa.raft.StateMachine;
import dev.balsa.raft.jraft.JRaftHost;
import dev.balsa.raft.jraft.rpc.RpcConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Knows the Raft replicas of all processes. Its substitutes check each read barrier and each use of a lease. */
public final class RaftWatch {
    private static final int LAPSE_ONE_IN = 20;

    private final boolean leasesLapse;
    private final Map<String, GroupHistory> histories = new HashMap<>();
    private final Map<Path, StableState> stable = new HashMap<>();
    private final List<WatchedReplica> open = new ArrayList<>();

    /** The name under which the Raft host of a process runs. It changes with each recovery. */
    private static final class ClusterName {
        String text = "";
    }

    /** @param leasesLapse whether some reads find no lease although it is valid */
    public RaftWatch(boolean leasesLapse) {
        this.leasesLapse = leasesLapse;
    }

    private static RaftWatch current() {
        return Scheduler.current().service(RaftWatch.class);
    }

    /** Returns a replica of the running process, or null. */
    static @Nullable WatchedReplica find(Predicate<WatchedReplica> wanted) {
        SimulatedProcess process = SimulatedProcess.current();
        for (WatchedReplica replica : current().open) {
            if (replica.process.equals(process) && wanted.test(replica)) {
                return replica;
            }
        }
        return null;
    }

    /** Returns the replica of the running process that drives a state machine. */
    public static WatchedReplica of(StateMachine machine) {
        return Objects.requireNonNull(find(replica -> replica.has(machine)));
    }

    private static ClusterName clusterName() {
        return SimulatedProcess.current().local(ClusterName.class, ClusterName::new);
    }

    // -- substitutes ------------------------------------------------------------------------------------------------

    public static RpcConfig defaults(String cluster) {
        clusterName().text = cluster;
        return RpcConfig.defaults(cluster);
    }

    public static RaftGroup start(JRaftHost host, RaftConfig config, StateMachine machine) {
        WatchedReplica replica = current().add(config, machine);
        RaftGroup group = host.start(config, replica);
        replica.started(group);
        return group;
    }

    private WatchedReplica add(RaftConfig config, StateMachine machine) {
        if (!Files.exists(config.directory())) {
            stable.remove(config.directory());
        }
        String cluster = WatchedReplica.isStandalone(config) ? "standalone" : clusterName().text;
        WatchedReplica replica = new WatchedReplica(
                config,
                histories.computeIfAbsent(
                        cluster + "/" + config.group(), _ -> new GroupHistory(cluster, config.group())),
                stable.computeIfAbsent(config.directory(), _ -> new StableState()),
                machine);
        open.removeIf(other -> other.config.directory().equals(config.directory()));
        open.add(replica);
        replica.process.onDeath(() -> open.remove(replica));
        return replica;
    }

    /** {@code ReplicaIdentity.bootstrapped} begins. */
    public static void bootstrapped(Object identity, Map<String, String> idsByAddress) {
        WatchedReplica replica = find(one -> one.config.group().equals(Fields.read(identity, "group")));
        if (replica != null && !replica.isStandalone()) {
            replica.history().bootstraps(replica.name(), idsByAddress);
        }
    }

    public static void close(RaftGroup group) {
        group.close();
        current().open.removeIf(replica -> replica.is(group));
    }

    /** A read barrier covers every entry that any replica has applied before. */
    public static void readIndex(RaftGroup group, RaftGroup.ReadDone done) {
        WatchedReplica replica = find(one -> one.is(group));
        long committed = replica == null ? 0 : replica.history().lastIndex();
        group.readIndex(new RaftGroup.ReadDone() {
            @Override
            public void ready(long index) {
                if (replica != null && replica.applied() < committed) {
                    replica.fail("passes a read barrier without the committed entry " + committed);
                }
                done.ready(index);
            }

            @Override
            public void failed(RaftFailure failure) {
                done.failed(failure);
            }
        });
    }

    /** While a lease is valid, no later leader commits, and no entry commits without its holder. */
    public static long leaseTerm(LocalReads reads, boolean asLeader) {
        WatchedReplica replica = find(one -> one.has(reads));
        if (replica == null) {
            return reads.leaseTerm(asLeader);
        }
        long committed = replica.history().lastIndex();
        long committedTerm = replica.history().lastTerm();
        long term = reads.leaseTerm(asLeader);
        if (term != 0 && term < committedTerm) {
            replica.fail("has a lease of term " + term + ", although a leader has committed in term " + committedTerm);
        } else if (term != 0
                && Math.max(replica.applied(), replica.stable.last.index()) < committed
                && (asLeader ? reads.commitIndex() : reads.lastIndex()) < committed) {
            replica.fail("has a lease, but not the committed entry " + committed);
        }
        return current().leasesLapse && Scheduler.current().random().nextInt(LAPSE_ONE_IN) == 0 ? 0 : term;
    }

    /** A witness must not confirm a leader once it has stored a later term, in which it may have voted. */
    public static long followedTerm(LocalReads reads) {
        WatchedReplica replica = find(one -> one.has(reads));
        long stored = replica == null ? 0 : replica.stable.term;
        long term = reads.followedTerm();
        if (replica != null && term != 0 && term < stored) {
            replica.fail("witnesses term " + term + " after it has stored term " + stored);
        }
        return term;
    }

    /** Called when a leader has committed. A lease of an earlier term is a fault even if no read uses it. */
    static void requireNoLeaseBefore(GroupHistory history, long term) {
        for (WatchedReplica replica : current().open) {
            if (replica.history().equals(history) && replica.oldestLeaseTerm() < term) {
                replica.fail("still has a lease, although a leader has committed in the later term " + term);
            }
        }
    }

    // -- the state of a group ---------------------------------------------------------------------------------------

    /** Returns the first entry of the last append of the replica in a directory, or 0 if it is unknown. */
    public long lastBatch(Path directory) {
        return stable.getOrDefault(directory, new StableState()).lastBatch;
    }

    /** Forgets what the replica in a directory has reported as durable, because the directory has been replaced. */
    public void forget(Path directory) {
        stable.remove(directory);
    }

    public int longestEntryBytes(String group) {
        return open.stream()
                .filter(replica -> replica.config.group().equals(group))
                .mapToInt(replica -> replica.history().longestEntryBytes())
                .max()
                .orElse(0);
    }

    /** Returns whether a machine has a replica of the group that has loaded no snapshot. */
    public boolean hasAppliedEachEntry(Machine machine, String group) {
        return open.stream()
                .anyMatch(replica -> replica.process.machine().equals(machine)
                        && replica.config.group().equals(group)
                        && !replica.hasSkippedEntries());
    }

    public List<WatchedReplica> replicas() {
        return List.copyOf(open);
    }

    private Optional<WatchedReplica> leading(String group) {
        return open.stream()
                .filter(replica -> replica.config.group().equals(group)
                        && !replica.isStandalone()
                        && replica.leadership().isLeader())
                .max(Comparator.comparingLong(replica -> replica.leadership().term()));
    }

    /** Returns the term that each open replica has stored. */
    public List<Long> terms() {
        return open.stream().map(replica -> replica.stable.term).toList();
    }

    /** Returns the machine of each replica that considers itself a leader. */
    public List<Machine> leaders() {
        return open.stream()
                .filter(replica ->
                        !replica.isStandalone() && replica.leadership().isLeader())
                .map(replica -> replica.process.machine())
                .toList();
    }

    /** Returns the voters of a group if all have its newest configuration and follow its leader; otherwise none. */
    public Set<String> settledMembers(String group) {
        WatchedReplica leader = leading(group).orElse(null);
        Map.Entry<GroupHistory.Position, GroupHistory.Voters> last =
                leader == null ? null : leader.history().lastConfiguration();
        if (leader == null || last == null || !last.getValue().old().isEmpty()) {
            return Set.of();
        }
        GroupHistory.Position position = last.getKey();
        Set<String> following = open.stream()
                .filter(replica -> replica.history().equals(leader.history())
                        && replica.leadership().leader() != null
                        && replica.leadership().term() == position.term()
                        && (replica.stable.last.compareTo(position) >= 0 || replica.applied() >= position.index()))
                .map(WatchedReplica::name)
                .collect(Collectors.toSet());
        List<String> voters = last.getValue().current();
        return following.containsAll(voters) ? new TreeSet<>(voters) : Set.of();
    }
}
