package dev.balsa.node;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.cluster.LeaderUpdates;
import dev.balsa.node.cluster.Placement;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.NodeReport;
import dev.balsa.proto.resp.Args;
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
 * at once when a leader is unknown or a slot has moved. Thread-safe.
 */
final class RemoteGroups {
    private static final Args STATUS = InternalCommand.STATUS.args();
    private static final int HURRY_MILLIS = 50;
    /** So many nodes are asked each second, however many there are. */
    private static final int ASKED_IN_TURN = 8;
    private static final long NOT_YET = Long.MAX_VALUE;
    private static final int ANSWER_SECONDS = 5;

    private final String self;
    private final LeaderTable leaders;
    private final BiFunction<String, Args, CompletableFuture<byte[]>> ask;
    private final EventLoop loop;
    private final Set<Integer> hurrying = ConcurrentHashMap.newKeySet();
    /** Ids of the nodes whose answers are on their way. */
    private final Set<String> unanswered = ConcurrentHashMap.newKeySet();
    private volatile Map<Integer, List<String>> bootstrapping = Map.of();
    private int turn;
    /** Where a leader has said that this node is no member, and how long its log was the next time. */
    private final Map<Integer, Said> without = new HashMap<>();

    private record Said(long term, long lastIndex) {}

    /** @param ask sends a command to a cluster address */
    RemoteGroups(String self, LeaderTable leaders, BiFunction<String, Args, CompletableFuture<byte[]>> ask,
            EventLoop loop) {
        this.self = self;
        this.leaders = leaders;
        // Not all ask the same nodes at the same time.
        this.turn = leaders.map().nodes().stream().map(ClusterMap.Node::id).toList().indexOf(self);
        this.ask = ask;
        this.loop = loop;
    }

    /** The members of a group that has no replica here, else nobody; initial members count. */
    private List<String> members(int group) {
        ClusterMap.Group row = leaders.map().group(group);
        List<String> members = row == null ? bootstrapping.getOrDefault(group, List.of()) : row.members();
        return members.contains(self) ? List.of() : members;
    }

    private boolean isRemote(int group) {
        return !members(group).isEmpty();
    }

    /**
     * Called about once a second, by one thread.
     *
     * @param initialMembers of the groups that are being bootstrapped
     */
    void tick(Map<Integer, List<String>> initialMembers) {
        bootstrapping = initialMembers;
        Set<String> all = new TreeSet<>();
        Set<String> asked = new TreeSet<>();
        Set<Integer> groups = new TreeSet<>(initialMembers.keySet());
        leaders.map().groups().forEach(group -> groups.add(group.id()));
        for (int group : groups) {
            List<String> members = members(group);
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
        if (node != null && unanswered.add(id)) {
            var _ = ask.apply(node.clusterAddress(), LeaderUpdates.question(leaders))
                    // An older version does not know the question.
                    .thenCompose(answer -> answer[0] == '-' ? ask.apply(node.clusterAddress(), STATUS)
                            : CompletableFuture.completedFuture(answer))
                    .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
                    .whenComplete((_, _) -> unanswered.remove(id))
                    .thenAccept(answer -> onStatus(node, NodeReport.of(answer)));
        }
    }

    private void onStatus(ClusterMap.Node node, NodeReport news) {
        leaders.owners().learn(news.text("moved"));
        for (NodeReport group : news.list("groups")) {
            int id = (int) group.number("id");
            if (group.text("role").equals("leader") && isRemote(id)) {
                // One that was deposed and does not know it has a lower term than the next.
                leaders.onLeader(id, group.number("term"), node.raftAddress());
            }
        }
    }

    /** The node with that cluster address may know of slots that have moved. */
    void slotsDiffer(String address) {
        ClusterMap map = leaders.map();
        if (!Placement.hasAll(map, self)) {
            map.nodes().stream().filter(node -> node.clusterAddress().equals(address)).forEach(node -> ask(node.id()));
        }
    }

    /**
     * A group's leader is wanted.
     *
     * @param address of the one that is known, and does not lead any more; else empty
     */
    void wanted(int group, String address) {
        if (!isRemote(group)) {
            return;
        }
        ClusterMap.Node known = leaders.leader(group);
        if (known != null && known.clusterAddress().equals(address)) {
            leaders.onLeader(group, leaders.term(group), null);
        }
        if (!loop.isShuttingDown() && hurrying.add(group)) {
            var _ = loop.schedule(() -> {
                hurrying.remove(group);
                members(group).forEach(this::ask);
            }, HURRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Whether a group counts this node among its members. Blocks; it takes three calls at least until it does not: a
     * leader says it as soon as it stands in its log, and it is so when that is committed.
     *
     * @throws IOException if its leader does not answer
     */
    synchronized boolean counts(int group) throws IOException, InterruptedException {
        NodeReport now = leaderStatus(group);
        ClusterMap.Node own = leaders.map().node(self);
        List<String> members = now == null ? List.of() : List.of(now.text("members").split(",", -1));
        if (now == null || own == null || members.size() < 2 && members.getFirst().isEmpty()
                || members.contains(self) || members.contains(own.raftAddress())) {
            without.remove(group);
            return true;
        }
        Said said = without.get(group);
        long term = now.number("term");
        if (said == null || said.term != term) {
            // What it said of its log may be older than what it said of its members.
            without.put(group, new Said(term, NOT_YET));
        } else if (said.lastIndex == NOT_YET) {
            without.put(group, new Said(term, now.number("last-index")));
        } else {
            return now.number("committed-index") < said.lastIndex;
        }
        return true;
    }

    /** A group as its leader sees it; null if no node claims to lead it. */
    private @Nullable NodeReport leaderStatus(int group) throws IOException, InterruptedException {
        ClusterMap.Node leader = leaders.leader(group);
        if (leader == null || leader.id().equals(self)) {
            return null;
        }
        return NodeReport.of(ThreadScheduler.VIRTUAL.await(ask.apply(leader.clusterAddress(), STATUS),
                TimeUnit.SECONDS.toMillis(ANSWER_SECONDS))).groups().stream()
                .filter(status -> status.number("id") == group && status.text("role").equals("leader"))
                .findFirst().orElse(null);
    }
}
