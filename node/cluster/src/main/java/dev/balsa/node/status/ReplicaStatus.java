package dev.balsa.node.status;

import dev.balsa.proto.internal.RecordCodec.Added;
import dev.balsa.proto.internal.RecordCodec.Joined;
import dev.balsa.raft.GroupStatus;
import java.util.List;
import java.util.Optional;

/**
 * One replica in a {@link NodeStatus}; see also {@link GroupStatus}. Immutable.
 *
 * @param id of the group
 * @param leader the ID of its node, or empty
 * @param logMillis the time of the last applied entry
 * @param workNanos the time spent in the group's commands
 * @param loop identifies the group's event loop
 * @param loopNanos the CPU time of that loop
 * @param skippedCommands the positions of the commands that {@code skip-commands} has kept out of the replica's state,
 *     separated by commas; absent if the release does not record them
 * @param problem why the replica accepts no entries, or empty
 * @param members the Raft members: node IDs, or addresses if the node's map lacks them
 */
public record ReplicaStatus(
        int id,
        String slots,
        String role,
        long term,
        String leader,
        long firstIndex,
        long lastIndex,
        long committedIndex,
        long appliedIndex,
        long snapshotIndex,
        long keys,
        long usedBytes,
        long logBytes,
        long logMillis,
        @Added long lastTerm,
        @Added boolean leaderAlive,
        @Added long workNanos,
        @Added long loop,
        @Added long loopNanos,
        Optional<String> skippedCommands,
        String problem,
        @Added @Joined List<String> members,
        List<Follower> followers,
        Optional<GroupStatus.Download> download) {
    public static final String LEADER = "leader";

    /** @param id like an element of {@link ReplicaStatus#members} */
    public record Follower(String id, long matchIndex, long lag, boolean alive) {
        public boolean isUpToDate() {
            return alive && lag <= GroupStatus.Follower.LAG_MAX;
        }
    }

    public boolean isLeader() {
        return role.equals(LEADER);
    }

    /** Returns whether the replica waits to be bootstrapped or added to its group. */
    public boolean isWaiting() {
        return role.equals("waiting");
    }

    /** Returns whether the replica has a log, but must not vote because that log is an old copy. */
    public boolean isOutdated() {
        return role.equals(GroupStatus.OUTDATED);
    }

    /** Returns the positions of {@link #skippedCommands}. */
    public List<String> skipped() {
        return skippedCommands
                .filter(all -> !all.isEmpty())
                .map(all -> List.of(all.split(",", -1)))
                .orElse(List.of());
    }

    /** Returns whether the replica has executed the command at a position, such as {@code g0:1234:2}. */
    public boolean hasExecuted(String position) {
        return skippedCommands.isPresent()
                && appliedIndex >= Long.parseLong(position.split(":", -1)[1])
                && !skipped().contains(position);
    }

    public boolean isReceivingSnapshot() {
        // An older release reports a download only as a problem.
        return download.isPresent() || problem.startsWith(GroupStatus.RECEIVING_SNAPSHOT);
    }

    public Optional<Follower> follower(String node) {
        return followers.stream().filter(follower -> follower.id.equals(node)).findFirst();
    }
}
