package dev.balsa.node.change;

import dev.balsa.node.change.Outcome.Progress;
import dev.balsa.node.status.ClusterReport;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.ReplicaStatus;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the Raft membership of the groups with the cluster map, which it follows. Stateless. */
final class Membership {

    private Membership() {}

    /** Returns the Raft members of a group: node ids, or addresses if the leader's map lacks them. */
    static Set<String> members(ClusterReport.Lead lead) {
        return lead.report() == null ? Set.of() : Set.copyOf(lead.report().members());
    }

    /** Returns whether a group has a leader and the members that the map lists. */
    static boolean isSettled(ClusterReport.Lead lead) {
        return members(lead).equals(Set.copyOf(lead.group().members()));
    }

    /** Returns the name of a removed node that is still a member of some group, or null. */
    static @Nullable String leaving(ClusterReport report) {
        return report.leads().stream()
                .flatMap(lead -> removedFollowers(report, lead))
                .findFirst()
                .map(id -> report.removed().stream()
                        .filter(node -> id.equals(node.id()) || id.equals(node.raftAddress()))
                        .findFirst()
                        .map(report.map()::name)
                        .orElse(id))
                .orElse(null);
    }

    /** Estimates the data that the future members of all groups still lack. */
    static long bytesLeft(ClusterReport report) {
        long left = 0;
        for (ClusterReport.Lead lead : report.leads()) {
            for (String node : lead.group().members()) {
                if (!members(lead).contains(node)) {
                    left += lacking(report.statusOf(node), lead.group().id(), lead.usedBytes());
                }
            }
        }
        return left;
    }

    private static long lacking(@Nullable NodeStatus node, int group, long bytes) {
        ReplicaStatus replica = node == null ? null : node.replica(group).orElse(null);
        if (replica == null) {
            return bytes;
        }
        long received = replica.download()
                .filter(download -> download.totalBytes() > 0)
                .map(download -> Math.round((double) bytes * download.receivedBytes() / download.totalBytes()))
                .orElse(replica.usedBytes());
        return Math.max(0, bytes - received);
    }

    /** A change is done when the map places each group as desired, and the group's members agree with the map. */
    static Progress progress(ClusterReport report, Predicate<ClusterMap.Group> isPlaced) {
        List<Integer> left = report.leads().stream()
                .filter(lead -> !isPlaced.test(lead.group())
                        || !isSettled(lead)
                        || removedFollowers(report, lead).findAny().isPresent())
                .map(lead -> lead.group().id())
                .toList();
        return left.isEmpty()
                ? Progress.done(report.map())
                : Progress.pending("members are changing in " + Phrases.groups(left), left.size(), bytesLeft(report));
    }

    private static Stream<String> removedFollowers(ClusterReport report, ClusterReport.Lead lead) {
        return lead.report() == null
                ? Stream.of()
                : lead.report().followers().stream()
                        .map(ReplicaStatus.Follower::id)
                        .filter(id -> report.map().node(id) == null);
    }
}
