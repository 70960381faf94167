package dev.balsa.raft;

import java.nio.file.Path;
import java.util.List;

/**
 * The configuration of a group's replica. Immutable.
 *
 * @param directory used only by this group, for its log, metadata and snapshots
 * @param self this replica's Raft address {@code host:port}; it may change between starts
 * @param initialPeers the members at bootstrap; ignored once this replica is a member. If the list lacks {@code self},
 *     the replica does not bootstrap and waits to be added
 * @param times listener for the duration of the group's steps
 */
public record RaftConfig(
        String group,
        Path directory,
        String self,
        List<String> initialPeers,
        Elections elections,
        Log log,
        RaftLimits limits,
        StepTimes times) {
    public RaftConfig {
        initialPeers = List.copyOf(initialPeers);
    }

    /** Creates a configuration without a listener for step durations. */
    public RaftConfig(
            String group,
            Path directory,
            String self,
            List<String> initialPeers,
            Elections elections,
            Log log,
            RaftLimits limits) {
        this(group, directory, self, initialPeers, elections, log, limits, StepTimes.NONE);
    }

    /** The election timeout is {@code timeoutMillis} plus a random value of up to {@code spreadMillis}. */
    public record Elections(int timeoutMillis, int spreadMillis) {}

    /**
     * The log storage settings.
     *
     * @param store {@code segments} or {@code rocksdb}
     * @param inMemoryMaxBytes the size of the log tail that is cached in memory for followers
     */
    public record Log(String store, long inMemoryMaxBytes) {}

    public RaftConfig withSelf(String changed) {
        return new RaftConfig(group, directory, changed, initialPeers, elections, log, limits, times);
    }

    public RaftConfig withLimits(RaftLimits changed) {
        return new RaftConfig(group, directory, self, initialPeers, elections, log, changed, times);
    }

    public RaftConfig withTimes(StepTimes changed) {
        return new RaftConfig(group, directory, self, initialPeers, elections, log, limits, changed);
    }
}
