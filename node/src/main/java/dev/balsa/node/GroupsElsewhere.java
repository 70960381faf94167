package dev.balsa.node;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.observe.StatusReply;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Who leads the groups that this node is no member of: those who are say so. They are asked each second, and sooner
 * while a leader is wanted. Thread-safe.
 */
final class GroupsElsewhere {
    private static final Args STATUS = Args.of("BALSA", "STATUS");
    private static final int HURRY_MILLIS = 50;
    private static final long NOT_YET = Long.MAX_VALUE;
    private static final int ANSWER_SECONDS = 5;

    private final String self;
    private final LeaderTable leaders;
    private final BiFunction<String, Args, CompletableFuture<byte[]>> ask;
    private final EventLoop loop;
    private final AtomicBoolean hurrying = new AtomicBoolean();
    /** Where a leader has said that this node is no member, and how long its log was the next time. */
    private final Map<Integer, Said> without = new HashMap<>();

    private record Said(long term, long lastIndex) {}

    /** @param ask sends a command to a cluster address */
    GroupsElsewhere(NodeView.Identity identity, BiFunction<String, Args, CompletableFuture<byte[]>> ask,
            EventLoop loop) {
        this.self = identity.nodeId();
        this.leaders = identity.leaders();
        this.ask = ask;
        this.loop = loop;
    }

    private boolean isElsewhere(int group) {
        ClusterMap.Group row = leaders.map().group(group);
        return row != null && !row.members().contains(self);
    }

    /** Called about once a second. */
    void look() {
        ClusterMap map = leaders.map();
        List<String> members = map.groups().stream().filter(group -> isElsewhere(group.id()))
                .flatMap(group -> group.members().stream()).distinct().toList();
        for (ClusterMap.Node node : map.nodes()) {
            if (members.contains(node.id())) {
                var _ = ask.apply(node.clusterAddress(), STATUS)
                        .thenAccept(answer -> hear(node, StatusReply.of(answer)));
            }
        }
    }

    private void hear(ClusterMap.Node node, StatusReply status) {
        for (StatusReply group : status.list("groups")) {
            int id = (int) group.number("id");
            if (group.text("role").equals("leader") && isElsewhere(id)) {
                // One that was deposed and does not know it has a lower term than the next.
                leaders.heard(id, group.number("term"), node.raftAddress());
            }
        }
    }

    /**
     * A group's leader is wanted.
     *
     * @param address of the one that is known, and does not lead any more; else empty
     */
    void wanted(int group, String address) {
        if (!isElsewhere(group)) {
            return;
        }
        ClusterMap.Node known = leaders.leader(group);
        if (known != null && known.clusterAddress().equals(address)) {
            leaders.heard(group, leaders.term(group), null);
        }
        if (!loop.isShuttingDown() && hurrying.compareAndSet(false, true)) {
            var _ = loop.schedule(() -> {
                hurrying.set(false);
                look();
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
        StatusReply now = leading(group);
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

    /** A group as its leader sees it; null: nobody says that he leads it. */
    private @Nullable StatusReply leading(int group) throws IOException, InterruptedException {
        ClusterMap.Node leader = leaders.leader(group);
        if (leader == null || leader.id().equals(self)) {
            return null;
        }
        return StatusReply.of(get(ask.apply(leader.clusterAddress(), STATUS))).list("groups").stream()
                .filter(status -> status.number("id") == group && status.text("role").equals("leader"))
                .findFirst().orElse(null);
    }

    private static byte[] get(CompletableFuture<byte[]> answer) throws IOException, InterruptedException {
        try {
            return answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("no answer: " + e, e);
        }
    }
}
