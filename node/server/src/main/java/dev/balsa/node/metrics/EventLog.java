package dev.balsa.node.metrics;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.raft.GroupStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The newest 256 events, detected by comparing consecutive samples. Every node reports the changes of the {@link
 * ClusterConfiguration}, so that they outlast the restart or removal of a node. Only one node reports any other event:
 * a leader reports its own election, its unreachable members and its slot migrations. Thread-safe (synchronized).
 */
public final class EventLog {
    /** The kind of the events that all nodes report. */
    public static final String CLUSTER = "cluster";

    private static final String SNAPSHOT = "snapshot";
    private static final int KEPT_MAX = 256;
    /** Snapshots are frequent under load, and must not displace the other events. */
    private static final int SNAPSHOTS_MAX = 32;

    /** @param kind a machine-readable keyword: start, cluster, migration, leader, member, problem, snapshot or dump */
    public record Event(long millis, String kind, String text) {}

    /** The state of a group in the previous sample. */
    private record Seen(
            boolean leads, long term, @Nullable String problem, long snapshots, Map<String, Boolean> followers) {
        static Seen of(GroupState group, NodeState node) {
            Map<String, Boolean> followers = new HashMap<>();
            ClusterMap.Group assigned = node.map().group(group.id());
            for (GroupStatus.Follower follower : group.raft().followers()) {
                ClusterMap.Node member = node.leaders().nodeAt(follower.peer());
                // A replica that is being removed stops responding, which is not a failure.
                if (member != null && assigned != null && assigned.members().contains(member.id())) {
                    followers.put(node.map().name(member), follower.alive());
                }
            }
            return new Seen(
                    group.leads(),
                    group.raft().term(),
                    group.raft().problem(),
                    group.saved().count(),
                    followers);
        }

        Seen alone() {
            return new Seen(leads, term, problem, snapshots, Map.of());
        }
    }

    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private final Map<Integer, Seen> groups = new HashMap<>();
    private Set<String> migrating = Set.of();
    private @Nullable ClusterConfiguration configuration;
    private long dumps;

    /** Compares a sample with the previous one. Call it about once per second. */
    public synchronized void detectEvents(NodeSample now) {
        if (events.isEmpty()) {
            add(now.node().startMillis(), "start", "this node started");
        }
        detectClusterChanges(now);
        detectMigrations(now);
        for (GroupState group : now.groups()) {
            Seen seen = Seen.of(group, now.node());
            Seen before = groups.getOrDefault(group.id(), new Seen(false, 0, null, seen.snapshots, Map.of()));
            if (seen.leads && (!before.leads || seen.term != before.term)) {
                // A new leader has not contacted its followers yet, so ignore them until the next sample.
                seen = seen.alone();
            }
            groups.put(group.id(), seen);
            compare(now, "group " + group.id(), before, seen);
        }
        long written = now.node().dump().count();
        if (written > dumps) {
            add(now.millis(), "dump", "a dump of all groups was written");
        }
        dumps = written;
    }

    private void detectClusterChanges(NodeSample now) {
        ClusterConfiguration before = configuration;
        // A starting node replays its log. Those changes are old, so the comparison begins after the replay.
        if (before != null || now.groups().stream().allMatch(group -> hasCaughtUp(now, group))) {
            ClusterConfiguration current = ClusterConfiguration.of(now);
            configuration = current;
            if (before != null) {
                current.changesSince(before).forEach(change -> add(now.millis(), CLUSTER, change));
            }
        }
    }

    /** Returns false until the metadata group has applied its whole log, or an entry written since the start. */
    private static boolean hasCaughtUp(NodeSample now, GroupState group) {
        GroupStatus raft = group.raft();
        return group.id() != 0
                || group.data().logMillis() >= now.node().startMillis()
                || group.leader() != null && raft.appliedIndex() >= Math.max(1, raft.lastIndex());
    }

    private void detectMigrations(NodeSample now) {
        // Each sentence begins with "group N:".
        Set<String> sources =
                now.node().moves().stream().map(move -> move.split(":", 2)[0]).collect(Collectors.toSet());
        sources.stream()
                .filter(group -> !migrating.contains(group))
                .forEach(group -> add(now.millis(), "migration", group + " began to migrate slots"));
        migrating = sources;
    }

    private void compare(NodeSample now, String name, Seen before, Seen seen) {
        if (seen.leads && (!before.leads || seen.term != before.term)) {
            add(now.millis(), "leader", "this node leads " + name + " (term " + seen.term + ")");
        }
        if (!isSameProblem(seen.problem, before.problem)) {
            add(now.millis(), "problem", name + (seen.problem == null ? " is healthy again" : ": " + seen.problem));
        }
        if (seen.snapshots > before.snapshots) {
            add(now.millis(), SNAPSHOT, "a snapshot of " + name + " was written");
        }
        seen.followers.forEach((member, alive) -> {
            if (!alive.equals(before.followers.getOrDefault(member, true))) {
                add(
                        now.millis(),
                        "member",
                        member + (alive ? " is reachable again in " : " is unreachable in ") + name);
            }
        });
    }

    /** Ignores numbers, which change with the progress of a snapshot transfer. */
    static boolean isSameProblem(@Nullable String one, @Nullable String other) {
        return one == null || other == null
                ? Objects.equals(one, other)
                : one.replaceAll("\\d", "").equals(other.replaceAll("\\d", ""));
    }

    synchronized void add(long millis, String kind, String text) {
        events.addFirst(new Event(millis, kind, text));
        List<Event> snapshots =
                events.stream().filter(event -> event.kind.equals(SNAPSHOT)).toList();
        if (snapshots.size() > SNAPSHOTS_MAX) {
            events.removeLastOccurrence(snapshots.getLast());
        }
        if (events.size() > KEPT_MAX) {
            events.removeLast();
        }
    }

    /** Returns up to {@code count} events, newest first. */
    public synchronized List<Event> newest(long count) {
        return new ArrayList<>(events).subList(0, (int) Math.min(Math.max(0, count), events.size()));
    }
}
