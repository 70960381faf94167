package dev.balsa.node.metrics;

import dev.balsa.proto.cluster.ClusterMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The newest 256 events of this node and the groups that it leads, detected by comparing consecutive samples. Only one
 * node reports each event: a leader reports its own election and its unreachable members. Thread-safe (synchronized).
 */
public final class EventLog {
    private static final int KEPT_MAX = 256;

    /** @param kind a machine-readable keyword: start, leader, member, problem, snapshot or dump */
    public record Event(long millis, String kind, String text) {}

    /** The state of a group in the previous sample. */
    private record Seen(boolean leads, long term, @Nullable String problem, long snapshots,
            Map<String, Boolean> followers) {
        static Seen of(GroupState group) {
            Map<String, Boolean> followers = new HashMap<>();
            group.raft().followers().forEach(follower -> followers.put(follower.peer(), follower.alive()));
            return new Seen(group.leads(), group.raft().term(), group.raft().problem(), group.saved().count(),
                    followers);
        }

        Seen alone() {
            return new Seen(leads, term, problem, snapshots, Map.of());
        }
    }

    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private final Map<Integer, Seen> groups = new HashMap<>();
    private long dumps;

    /** Compares a sample with the previous one. Call it about once per second. */
    public synchronized void detectEvents(NodeSample now) {
        if (events.isEmpty()) {
            add(now.node().startMillis(), "start", "this node started");
        }
        for (GroupState group : now.groups()) {
            Seen seen = Seen.of(group);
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

    private void compare(NodeSample now, String name, Seen before, Seen seen) {
        if (seen.leads && (!before.leads || seen.term != before.term)) {
            add(now.millis(), "leader", "this node leads " + name + " (term " + seen.term + ")");
        }
        if (!Objects.equals(seen.problem, before.problem)) {
            add(now.millis(), "problem", name + (seen.problem == null ? " is healthy again" : ": " + seen.problem));
        }
        if (seen.snapshots > before.snapshots) {
            add(now.millis(), "snapshot", "a snapshot of " + name + " was written");
        }
        seen.followers.forEach((peer, alive) -> {
            if (!alive.equals(before.followers.getOrDefault(peer, true))) {
                add(now.millis(), "member", address(now, peer) + " is " + (alive ? "reachable again in "
                        : "unreachable in ") + name);
            }
        });
    }

    private static String address(NodeSample now, String peer) {
        ClusterMap.Node node = now.node().leaders().nodeAt(peer);
        return node == null ? peer : node.host() + ":" + node.port();
    }

    private void add(long millis, String kind, String text) {
        events.addFirst(new Event(millis, kind, text));
        if (events.size() > KEPT_MAX) {
            events.removeLast();
        }
    }

    /** Returns up to {@code count} events, newest first. */
    public synchronized List<Event> newest(long count) {
        return new ArrayList<>(events).subList(0, (int) Math.min(Math.max(0, count), events.size()));
    }
}
