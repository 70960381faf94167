package dev.balsa.chaos.simulation.raft;

import dev.balsa.chaos.simulation.network.Network;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The state of the model that outlives processes: the disks, and the means to disturb and to inspect all groups. */
public final class RaftCluster {
    private final Scheduler scheduler;
    private final Network network;
    private final Path snapshots;
    private final long syncNanos;
    private final Map<Path, RaftStorage> storages = new HashMap<>();
    private final Map<String, RaftHostModel> hosts = new TreeMap<>();
    private final Set<String> bootstrapped = new HashSet<>();
    private final Map<String, Map<Long, RaftStorage.Entry>> committed = new HashMap<>();
    private final List<Machine> slowDisks = new ArrayList<>();
    private final List<Machine> overloaded = new ArrayList<>();
    private int snapshotCount;

    /**
     * @param snapshots an empty directory
     * @param syncNanos the usual duration of an fsync
     */
    public RaftCluster(Scheduler scheduler, Network network, Path snapshots, long syncNanos) {
        this.scheduler = scheduler;
        this.network = network;
        this.snapshots = snapshots;
        this.syncNanos = syncNanos;
    }

    static RaftCluster current() {
        return Scheduler.current().service(RaftCluster.class);
    }

    /** The substitute for {@code RecoveryFile.hasData}. */
    public static boolean hasData(Path nodeDirectory) {
        Path directory = nodeDirectory.resolve("g0");
        RaftStorage storage = current().storages.get(directory);
        return storage != null && storage.admitted && Files.isDirectory(directory);
    }

    Network network() {
        return network;
    }

    RandomGenerator random() {
        return scheduler.random();
    }

    // -- disks ------------------------------------------------------------------------------------------------------

    /** Returns the storage in a directory, which is empty if the directory has been removed. */
    RaftStorage open(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
            storages.remove(directory);
        }
        RaftStorage storage = storages.computeIfAbsent(directory, _ -> new RaftStorage());
        storage.recover(random());
        return storage;
    }

    Path newSnapshotDirectory() {
        try {
            return Files.createDirectory(snapshots.resolve(Integer.toString(++snapshotCount)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long syncNanos(Machine machine) {
        return random().nextLong(slowDisks.contains(machine) ? TimeUnit.MILLISECONDS.toNanos(600) : 2 * syncNanos);
    }

    /** Makes each fsync of a machine take up to 600 ms. Returns the action that ends this. */
    public Runnable slowDownDisk(Machine machine) {
        slowDisks.add(machine);
        return () -> slowDisks.remove(machine);
    }

    /** Makes a machine refuse some proposals and reads, as a full queue or a full disk does. */
    public Runnable overload(Machine machine) {
        overloaded.add(machine);
        return () -> overloaded.remove(machine);
    }

    boolean refuses(Machine machine) {
        return overloaded.contains(machine) && random().nextInt(3) == 0;
    }

    // -- replicas ---------------------------------------------------------------------------------------------------

    Map<String, RaftHostModel> hosts() {
        return hosts;
    }

    private List<ReplicaModel> replicas(String group) {
        return hosts.values().stream()
                .map(host -> host.replica(group))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Bootstraps a group once, as soon as all its initial members are open, can reach each other, and agree. */
    void tryBootstrap(String group, List<String> members) {
        List<ReplicaModel> all = replicas(group).stream()
                .filter(replica -> members.contains(replica.self()) && replica.mayBootstrap(members))
                .toList();
        boolean connected = all.stream()
                .allMatch(from -> all.stream().allMatch(to -> network.isReachable(from.machine(), to.machine())));
        if (all.size() == members.size() && connected) {
            if (!bootstrapped.add(group)) {
                throw new AssertionError("group " + group + " is bootstrapped for the second time, by " + members);
            }
            all.forEach(replica -> replica.bootstrap(members));
        }
    }

    /** Checks the safety of the model itself: all replicas apply the same entry at an index. */
    void applied(String group, long index, RaftStorage.Entry entry) {
        RaftStorage.Entry first =
                committed.computeIfAbsent(group, _ -> new HashMap<>()).putIfAbsent(index, entry);
        if (first != null && first.term() != entry.term()) {
            throw new AssertionError("the Raft model has committed two entries at index " + index + " of " + group);
        }
    }

    /** Returns the machine of the leader with the highest term, or null. */
    public @Nullable Machine leader(String group) {
        return replicas(group).stream()
                .filter(replica -> replica.leadership().isLeader())
                .max(Comparator.comparingLong(replica -> replica.leadership().term()))
                .map(ReplicaModel::machine)
                .orElse(null);
    }

    /** Returns whether a group has a leader, exactly these voters, and the data on all of them. */
    public boolean isComplete(String group, Set<String> members) {
        List<ReplicaModel> open = replicas(group).stream()
                .filter(replica -> members.contains(replica.self()))
                .toList();
        return leader(group) != null
                && open.size() == members.size()
                && open.stream().allMatch(replica -> Set.copyOf(replica.peers()).equals(members));
    }
}
