package dev.balsa.node;

import dev.balsa.node.client.ThreadScheduler;
import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.cluster.LeaderUpdates;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.ReplicaStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.PlainValues;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the leaders and slots of the groups that have no replica on this node. Their members are polled in turn, and
 * immediately when a leader is unknown or a slot has moved. The members of a local group are polled only when its
 * leader refuses requests, because a replica whose apply thread is blocked reports no leader change. Thread-safe.
 */
final class RemoteGroups {
    private static final Args STATUS = InternalCommand.STATUS.args();
    private static final int REFRESH_DELAY_MILLIS = 50;
    /** The number of nodes polled per second, regardless of the cluster size. */
    private static final int ASKED_IN_TURN = 8;

    private static final long NOT_YET = Long.MAX_VALUE;
    private static final int ANSWER_SECONDS = 5;

    private final String self;
    private final LeaderTable leaders;
    private final BiFunction<String, Args, CompletableFuture<byte[]>> ask;
    private final EventLoop loop;
    private final Set<Integer> refreshing = ConcurrentHashMap.newKeySet();
    /** The IDs of the nodes with a pending query. */
    private final Set<String> unanswered = ConcurrentHashMap.newKeySet();

    private volatile Map<Integer, List<String>> bootstrapping = Map.of();
    private int turn;
    /** The groups whose leader has reported that this node is not a member, with its last index at the next poll. */
    private final Map<Integer, Sighting> without = new HashMap<>();

    private record Sighting(long term, long lastIndex) {}

    /** @param ask sends a command to a cluster address */
    RemoteGroups(
            String self, LeaderTable leaders, BiFunction<String, Args, CompletableFuture<byte[]>> ask, EventLoop loop) {
        this.self = self;
        this.leaders = leaders;
        // Staggers the rotation, so that nodes do not all poll the same peers at the same time.
        this.turn =
                leaders.map().nodes().stream().map(ClusterMap.Node::id).toList().indexOf(self);
        this.ask = ask;
        this.loop = loop;
    }

    /** Returns the members, or initial members, of a group. */
    private List<String> members(int group) {
        ClusterMap.Group row = leaders.map().group(group);
        return row == null ? bootstrapping.getOrDefault(group, List.of()) : row.members();
    }

    private boolean isRemote(int group) {
        List<String> members = members(group);
        return !members.isEmpty() && !members.contains(self);
    }

    /** Returns whether a member leads in a later term than the one that the local replica has reported. */
    private boolean isSuccessor(int group, ClusterMap.Node node, long term) {
        return leaders.term(group) > 0
                && term > leaders.term(group)
                && members(group).contains(node.id());
    }

    /**
     * Called about once a second, by one thread.
     *
     * @param initialMembers the members of the groups that are being bootstrapped
     */
    void tick(Map<Integer, List<String>> initialMembers) {
        bootstrapping = initialMembers;
        Set<String> all = new TreeSet<>();
        Set<String> asked = new TreeSet<>();
        Set<Integer> groups = new TreeSet<>(initialMembers.keySet());
        leaders.map().groups().forEach(group -> groups.add(group.id()));
        for (int group : groups) {
            List<String> members = isRemote(group) ? members(group) : List.of();
            all.addAll(members);
            ClusterMap.Node leader = leaders.leader(group);
            if (leader == null || !members.contains(leader.id())) {
                asked.addAll(members);
            }
        }
        List<String> inTurn = List.copyOf(all);
        for (int i = 0; i < Math.min(ASKED_IN_TURN, inTurn.size()); i++) {
            turn = (turn + 1) % inTurn.size();
            asked.add(inTurn.get(turn));
        }
        asked.forEach(this::ask);
    }

    private void ask(String id) {
        ClusterMap.Node node = leaders.map().node(id);
        if (node != null && !id.equals(self) && unanswered.add(id)) {
            var _ = ask.apply(node.clusterAddress(), LeaderUpdates.question(leaders))
                    // An older release does not support this query.
                    .thenCompose(answer -> answer[0] == '-'
                            ? ask.apply(node.clusterAddress(), STATUS)
                            : CompletableFuture.completedFuture(answer))
                    .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
                    .whenComplete((_, _) -> unanswered.remove(id))
                    .thenAccept(answer -> onStatus(
                            node, RecordCodec.decode(LeaderUpdates.class, PlainValues.of(RespReply.parse(answer)))));
        }
    }

    private void onStatus(ClusterMap.Node node, LeaderUpdates news) {
        leaders.owners().learn(news.moved());
        for (LeaderUpdates.Role group : news.groups()) {
            int id = group.id();
            if (group.isLeader() && (isRemote(id) || isSuccessor(id, node, group.term()))) {
                // A deposed leader that has not noticed yet has a lower term than its successor.
                leaders.onLeader(id, group.term(), node.raftAddress());
            }
        }
    }

    /** Polls the node at this cluster address, which may know of migrated slots. */
    void slotsDiffer(String address) {
        ClusterMap map = leaders.map();
        if (!map.hasAllGroups(self)) {
            map.nodes().stream()
                    .filter(node -> node.clusterAddress().equals(address))
                    .forEach(node -> ask(node.id()));
        }
    }

    /**
     * Requests a prompt lookup of a group's leader.
     *
     * @param address the address of a known leader that has turned out to be stale, or an empty string
     */
    void wanted(int group, String address) {
        ClusterMap.Node known = leaders.leader(group);
        if (isRemote(group) && known != null && known.clusterAddress().equals(address)) {
            leaders.onLeader(group, leaders.term(group), null);
        }
        if (!loop.isShuttingDown() && refreshing.add(group)) {
            var _ = loop.schedule(
                    () -> {
                        refreshing.remove(group);
                        members(group).forEach(this::ask);
                    },
                    REFRESH_DELAY_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Returns whether this node is still a member of a group. Blocks. It takes at least three calls to return false,
     * because a leader reports a new configuration when it is appended, but the removal is final only when it is
     * committed.
     *
     * @throws IOException if the group's leader does not respond
     */
    synchronized boolean counts(int group) throws IOException, InterruptedException {
        ReplicaStatus now = leaderStatus(group);
        ClusterMap.Node own = leaders.map().node(self);
        List<String> members = now == null ? List.of() : now.members();
        if (now == null
                || own == null
                || members.isEmpty()
                || members.contains(self)
                || members.contains(own.raftAddress())) {
            without.remove(group);
            return true;
        }
        Sighting sighting = without.get(group);
        long term = now.term();
        if (sighting == null || sighting.term != term) {
            // The log index in this report may be older than its member list.
            without.put(group, new Sighting(term, NOT_YET));
        } else if (sighting.lastIndex == NOT_YET) {
            without.put(group, new Sighting(term, now.lastIndex()));
        } else {
            return now.committedIndex() < sighting.lastIndex;
        }
        return true;
    }

    /** Returns the leader's report on a group, or null if no node claims to lead it. */
    private @Nullable ReplicaStatus leaderStatus(int group) throws IOException, InterruptedException {
        ClusterMap.Node leader = leaders.leader(group);
        if (leader == null || leader.id().equals(self)) {
            return null;
        }
        return NodeStatus.read(ThreadScheduler.VIRTUAL.await(
                        ask.apply(leader.clusterAddress(), STATUS), TimeUnit.SECONDS.toMillis(ANSWER_SECONDS)))
                .replica(group)
                .filter(ReplicaStatus::isLeader)
                .orElse(null);
    }
}
