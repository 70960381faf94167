package dev.balsa.node.cli.remote;

import dev.balsa.node.client.ClusterReport;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.NodeReport;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares the Raft membership of the groups with the cluster map, which it follows. Stateless. */
public final class MembershipChanges {
    /** The problem that a replica reports while it downloads a snapshot. */
    private static final Pattern DOWNLOAD = Pattern.compile("receiving a snapshot, (\\d+) of ([1-9]\\d*) MiB");

    private MembershipChanges() {}

    /** Returns the Raft members of a group: node ids, or addresses if the leader's map lacks them. */
    private static Set<String> members(ClusterReport.Lead lead) {
        return lead.report() == null
                ? Set.of()
                : Set.copyOf(List.of(lead.report().text("members").split(",", -1)));
    }

    /** Returns whether a group has a leader and the members that the map lists. */
    static boolean isSettled(ClusterReport.Lead lead) {
        return members(lead).equals(Set.copyOf(lead.group().members()));
    }

    /** Returns the name of a removed node that is still a member of some group, or null. */
    public static @Nullable String leaving(ClusterReport report) {
        return report.leads().stream()
                .map(ClusterReport.Lead::report)
                .filter(Objects::nonNull)
                .flatMap(group -> group.list("followers").stream())
                .map(follower -> follower.text("id"))
                .filter(id -> report.map().node(id) == null)
                .findFirst()
                .map(id -> report.removed().stream()
                        .filter(node -> id.equals(node.id()) || id.equals(node.raftAddress()))
                        .findFirst()
                        .map(report.map()::name)
                        .orElse(id))
                .orElse(null);
    }

    /**
     * Returns a warning if a group would have no failure tolerance with the placement {@code after}, or null. Nodes
     * that do not respond count as failed.
     */
    public static @Nullable String toleranceWarning(ClusterReport report, ClusterMap after) {
        List<Integer> fragile = after.groups().stream()
                .filter(group -> !group.equals(report.map().group(group.id())))
                .filter(group -> group.members().stream()
                                .filter(id -> report.statusOf(id) != null)
                                .count()
                        <= group.members().size() / 2 + 1)
                .map(ClusterMap.Group::id)
                .toList();
        return fragile.isEmpty()
                ? null
                : "warning: afterwards, one more failure stops " + groups(fragile)
                        + ". Keep at least three replicas running; 'balsa node --join' adds a node";
    }

    /** Waits until a node has left every group, and its successors have the data. Returns false on timeout. */
    public static boolean awaitGone(
            Supplier<ClusterReport> reports, ClusterMap.Node node, long untilNanos, ChangeProgress progress)
            throws InterruptedException {
        return await(
                reports,
                report -> {
                    List<Integer> counting = report.counting(node);
                    return report.leads().stream()
                            .filter(lead -> counting.contains(lead.group().id()) || !isSettled(lead))
                            .map(lead -> lead.group().id())
                            .toList();
                },
                untilNanos,
                progress);
    }

    /** Waits until {@code changing} returns no groups. Returns false on timeout. */
    static boolean await(
            Supplier<ClusterReport> reports,
            Function<ClusterReport, List<Integer>> changing,
            long untilNanos,
            ChangeProgress progress)
            throws InterruptedException {
        return Polling.until(untilNanos, () -> {
            ClusterReport report = reports.get();
            List<Integer> left = changing.apply(report);
            if (!left.isEmpty()) {
                progress.update("members are changing in " + groups(left), left.size(), bytesLeft(report));
            }
            return left.isEmpty();
        });
    }

    /** Estimates the data that the future members of all groups still lack. */
    static long bytesLeft(ClusterReport report) {
        long left = 0;
        for (ClusterReport.Lead lead : report.leads()) {
            for (String node : lead.group().members()) {
                if (!members(lead).contains(node)) {
                    left += lacking(report.statusOf(node), lead.group().id(), Copying.bytes(lead));
                }
            }
        }
        return left;
    }

    private static long lacking(@Nullable NodeReport node, int group, long bytes) {
        for (NodeReport replica : node == null ? List.<NodeReport>of() : node.groups()) {
            if (replica.number("id") == group) {
                Matcher download = DOWNLOAD.matcher(replica.text("problem"));
                long has = download.find()
                        ? bytes * Long.parseLong(download.group(1)) / Long.parseLong(download.group(2))
                        : replica.number("used-bytes");
                return Math.max(0, bytes - has);
            }
        }
        return bytes;
    }

    /** Returns "group 1" or "groups 1, 2". */
    public static String groups(List<Integer> ids) {
        return (ids.size() == 1 ? "group " : "groups ")
                + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
